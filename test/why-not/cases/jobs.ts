import { forbiddenAs } from "../../../src/library/simkube/api/refused.ts";
import type { Row, WhyNotCase } from "../why-not-case.ts";
import {
  changeSpec,
  cordon,
  fewDaemons,
  namespace,
  powerOff,
  refusePods,
  startAs,
  taint,
} from "./plant.ts";

const job = "rook-ceph-detect-version";
const image = "quay.io/ceph/ceph:v20.2.4";
const tooMuch = { requests: { memory: "64Gi" } };
/** node3 is asked for, and has no OSD yet. */
const onNode3 = {
  storage: { nodes: [1, 2, 3].map((n) => ({ name: `node${n}`, devices: [{ name: "sdb" }] })) },
};
const denied = 'admission webhook "policy.example.com" denied the request';
const prepare = { app: "osd-prepare", node: "node3" };

/** Something that keeps Pods from being made or placed, from the first one on. */
const early = (row: Row, more: Partial<WhyNotCase> & Pick<WhyNotCase, "plant">): WhyNotCase => ({
  ...row,
  isThereBefore: true,
  ...more,
  spec: { ...fewDaemons, ...more.spec },
});
/** Such a thing that the very first Job meets. */
const first = (row: Row, more: Partial<WhyNotCase> & Pick<WhyNotCase, "plant">): WhyNotCase =>
  early(row, { ...more, values: { image, job, ...more.values } });

/**
 * Causes that lie in Jobs: the one that asks the image's version, and those that prepare devices.
 */
export const jobCases: readonly WhyNotCase[] = [
  first(
    {
      cause: "no node has room for a Job's Pod",
      reason: "DetectingVersion",
      message:
        "Detecting Ceph version of <image>: Job <job> cannot be scheduled (since <time>): 0/3 nodes are available: 3 Insufficient <resource>; free resources on a node, or lower resources.cmd-reporter.requests",
    },
    {
      spec: { resources: { "cmd-reporter": tooMuch } },
      plant: () => {},
      cure: (world) => changeSpec(world, { resources: {} }),
      values: { resource: "memory" },
    },
  ),
  first(
    {
      cause: "a taint that a Job's Pod does not tolerate",
      reason: "DetectingVersion",
      message:
        "Detecting Ceph version of <image>: Job <job> cannot be scheduled (since <time>): 0/3 nodes are available: 3 node(s) had untolerated taint(s); remove the taint, or tolerate it in placement.mon.tolerations",
    },
    {
      plant: (world) => {
        const ends = ["node1", "node2", "node3"].map((node) => taint(world, node, "dedicated"));
        return () => ends.forEach((end) => end());
      },
    },
  ),
  first(
    {
      cause: "an image that cannot be pulled",
      reason: "DetectingVersion",
      message:
        "Detecting Ceph version of <image>: Job <job> cannot pull its image <image> (since <time>): <words>; correct the image, or give the node access to its registry; Kubernetes retries at least every 5 minutes",
    },
    {
      spec: { cephVersion: { image: "quay.io/ceph/ceph:nosuch" } },
      plant: () => {},
      cure: (world) => changeSpec(world, { cephVersion: { image } }),
      values: {
        image: "quay.io/ceph/ceph:nosuch",
        words: "the simulated registry has only Ceph images with a version for a tag",
      },
    },
  ),
  first(
    {
      cause: "an image that is not Ceph's",
      reason: "DetectingVersion",
      message:
        "Detecting Ceph version of <image>: Job <job> terminated (since <time>): exit code <code>: <words>; see kubectl logs -n rook-ceph <pod>; is it a Ceph image? The operator retries every 30 s",
    },
    {
      plant: (world) =>
        startAs(
          world,
          { app: "detect-version" },
          { type: "crash", exitCode: 127, log: "/bin/bash: line 3: ceph-mon: command not found\n" },
        ),
      values: { code: "127", words: "/bin/bash: line 3: ceph-mon: command not found" },
    },
  ),
  first(
    {
      cause: "no service account",
      reason: "DetectingVersion",
      message:
        'Detecting Ceph version of <image>: Job <job> has no Pod (since <time>): error looking up service account rook-ceph/<account>: serviceaccount "<account>" not found; create the service account: with Helm, install or upgrade the chart that contains it; without Helm, manifests/common.yaml contains those of namespace rook-ceph, and every other namespace requires its own',
    },
    {
      plant: (world) =>
        refusePods(
          world,
          `error looking up service account ${namespace}/rook-ceph-cmd-reporter: serviceaccount "rook-ceph-cmd-reporter" not found`,
        ),
      values: { account: "rook-ceph-cmd-reporter" },
    },
  ),
  first(
    {
      cause: "an exhausted quota",
      reason: "DetectingVersion",
      message:
        "Detecting Ceph version of <image>: Job <job> has no Pod (since <time>): <quota>; raise the namespace's ResourceQuota, or set resources in the spec that fit within it",
    },
    {
      plant: (world) =>
        refusePods(
          world,
          "exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2",
        ),
      values: { quota: "exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2" },
    },
  ),
  first(
    {
      cause: "no priority class",
      reason: "DetectingVersion",
      message:
        "Detecting Ceph version of <image>: Job <job> has no Pod (since <time>): no PriorityClass with name <name> was found; create that PriorityClass, or correct priorityClassNames in the spec",
    },
    {
      plant: (world) => refusePods(world, "no PriorityClass with name system-osd was found"),
      values: { name: "system-osd" },
    },
  ),
  first(
    {
      cause: "a namespace that forbids privileged Pods",
      reason: "DetectingVersion",
      message:
        'Detecting Ceph version of <image>: Job <job> has no Pod (since <time>): violates PodSecurity "<level>": <words>; allow privileged Pods in the namespace: label it pod-security.kubernetes.io/enforce=privileged',
    },
    {
      plant: (world) =>
        refusePods(
          world,
          'violates PodSecurity "restricted:latest": privileged (container "osd" must not set securityContext.privileged=true)',
        ),
      values: {
        level: "restricted:latest",
        words: 'privileged (container "osd" must not set securityContext.privileged=true)',
      },
    },
  ),
  early(
    {
      cause: "no memory for a preparing Job",
      reason: "PreparingOSDs",
      message:
        "Preparing OSDs: Job rook-ceph-osd-prepare-<node> was OOMKilled (since <time>): its node has no memory left; free resources on the node, or reserve memory with resources.prepareosd.requests.memory; the operator retries every 30 s",
    },
    {
      plant: (world) =>
        startAs(world, prepare, { type: "crash", exitCode: 137, message: "", reason: "OOMKilled" }),
      values: { node: "node3" },
    },
  ),
  early(
    {
      cause: "a preparing Job that fails",
      reason: "PreparingOSDs",
      message:
        "Preparing OSDs: Job rook-ceph-osd-prepare-<node> terminated (since <time>): exit code <code>: <words>; see kubectl logs -n rook-ceph <pod>; the operator retries every 30 s",
    },
    {
      plant: (world) =>
        startAs(world, prepare, {
          type: "crash",
          exitCode: 1,
          message:
            "Traceback (most recent call last):\nrados.TimedOut: [errno 110] error connecting to the cluster",
        }),
      values: {
        node: "node3",
        code: "1",
        words: "rados.TimedOut: [errno 110] error connecting to the cluster",
      },
    },
  ),
  early(
    {
      cause: "no node has room for a preparing Job",
      reason: "PreparingOSDs",
      message:
        "Preparing OSDs: Job rook-ceph-osd-prepare-<node> (also <others>) cannot be scheduled (since <time>): 0/3 nodes are available: 1 Insufficient <resource>; free resources on a node, or lower resources.prepareosd.requests",
    },
    {
      spec: { resources: { prepareosd: tooMuch } },
      plant: () => {},
      cure: (world) => changeSpec(world, { resources: {} }),
      values: { resource: "memory", node: "node1" },
    },
  ),
  early(
    {
      cause: "a preparing Job that a policy forbids",
      reason: "PreparingOSDs",
      message:
        "Preparing OSDs: Job rook-ceph-osd-prepare-<node> is refused by the API server: <words>; change that policy, or exempt the namespace from it; the operator retries every 30 s",
    },
    {
      plant: (world) => {
        world.sim.store.setWebhook((resource, object) => {
          if (resource.kind === "Job" && object.metadata.name === "rook-ceph-osd-prepare-node3")
            throw forbiddenAs(resource, object.metadata.name, denied);
          return object;
        });
        return () => world.sim.store.setWebhook(undefined);
      },
      values: { node: "node3", words: denied },
    },
  ),
  early(
    {
      cause: "a preparing Job with a limit below its request",
      reason: "PreparingOSDs",
      message:
        "Preparing OSDs: Job rook-ceph-osd-prepare-<node> (also <others>) is refused by the API server: <words>; correct resources.prepareosd; the operator retries every 30 s",
    },
    {
      spec: {
        resources: { prepareosd: { requests: { memory: "2Gi" }, limits: { memory: "1Gi" } } },
      },
      plant: () => {},
      cure: (world) => changeSpec(world, { resources: {} }),
      values: { node: "node1" },
    },
  ),
  early(
    {
      cause: "a node in storage.nodes with a taint",
      reason: "DevicesRefused",
      message:
        "Starting OSDs: 2 of at least 3 up; <node> has an untolerated taint: <taint>; tolerate it in placement.osd.tolerations, or remove it",
    },
    {
      nodes: 4,
      spec: { ...onNode3 },
      plant: (world) => taint(world, "node3", "dedicated"),
      values: { node: "node3", taint: "dedicated:NoSchedule" },
    },
  ),
  early(
    {
      cause: "a cordoned node in storage.nodes",
      reason: "DevicesRefused",
      message:
        "Starting OSDs: 2 of at least 3 up; <node> is cordoned (since <time>); kubectl uncordon <node>",
    },
    {
      nodes: 4,
      spec: onNode3,
      plant: (world) => cordon(world, "node3"),
      values: { node: "node3" },
    },
  ),
  early(
    {
      cause: "a node in storage.nodes that is not ready",
      reason: "StartingMons",
      message:
        "Adding a mon: 2 of 3 in quorum, 3 wanted; mon <mon> on <node> waits for <node>, which is not ready (since <time>): Kubelet stopped posting node status; bring the node back up; if it is permanently lost, delete its Node object. Starting OSDs: 2 of at least 3 up; <node> is not ready (since <time>): Kubelet stopped posting node status",
    },
    {
      nodes: 4,
      // until three mons run, Kubernetes has noticed that the node is lost
      spec: { ...onNode3, mon: { count: 3 } },
      plant: (world) => powerOff(world, "node3"),
      values: { node: "node3" },
    },
  ),
];
