import { describe, expect, test } from "@jest/globals";
import { limitRangeOf, quotaOf } from "../../../../test/support/namespace-limits.ts";
import { objectOf, storeSpec } from "../../../../test/support/store-objects.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import {
  Deployment,
  Job,
  LimitRange,
  Node,
  Pod,
  ResourceQuota,
} from "../../../library/kube/kinds.ts";
import { powerAnnotation } from "../../../library/simkube/index.ts";
import { CephCluster, type CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { markOsdsOut } from "../../ceph/commands/osd.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const old = "quay.io/ceph/ceph:v20.2.5";
const next = "quay.io/ceph/ceph:v21.2.0";
const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const nodeSelectorTerms = [
  { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "NotIn", values: ["node4"] }] },
];
const placement = {
  all: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
};
const start = () =>
  createSettledWorld({
    nodes: 4,
    devices,
    spec: { cephVersion: { image: old, allowUnsupported: true }, placement },
  });

/** Changes the spec, and runs a pass every 15 s. */
async function change(world: TestWorld, spec: CephClusterSpec, passes = 20): Promise<void> {
  await world.kube.mergePatch(CephCluster, key, { spec });
  for (let pass = 0; pass < passes; pass += 1) {
    await world.reconcile(key);
    await world.clock.advance(15_000);
  }
}

/** The nodes on which a Job has started with the new image, in order. `failing` cannot run it. */
function watchTrials(world: TestWorld, failing?: string): string[] {
  const nodes: string[] = [];
  world.sim.faults.onStart(({ spec }, { metadata: { name = "" } }) => {
    if (spec?.containers[0]?.image !== next || spec.nodeSelector === undefined) return undefined;
    const isJob = spec.restartPolicy === "Never";
    if (spec.containers[0].name === "cmd-reporter") nodes.push(name);
    const failure = { exitCode: 127, log: "Fatal glibc error: CPU does not support x86-64-v3\n" };
    return name !== failing
      ? undefined
      : isJob
        ? { type: "end", afterMs: 100, ...failure }
        : { type: "crash", ...failure };
  });
  return nodes;
}

async function monImages({ kube }: TestWorld): Promise<unknown[]> {
  const mons = await kube.list(Deployment, { labels: { app: "rook-ceph-mon" } });
  return [...new Set(mons.map(({ spec }) => spec?.template.spec?.containers[0]?.image))];
}

const trialJobs = async ({ kube }: TestWorld) =>
  (await kube.list(Job))
    .map(({ metadata }) => metadata.name)
    .filter((name) => name?.startsWith("rook-ceph-detect-version-"));

const messages = (world: TestWorld) =>
  world
    .events()
    .map(({ message }) => message)
    .join("\n");

const said = async (world: TestWorld) => JSON.stringify(await world.condition("Progressing"));

test("the Job that detects the version prefers the operator's node, among those of the mons", async () => {
  const world = await start();
  const jobKey = { namespace: "rook-ceph", name: "rook-ceph-detect-version" };
  const podAffinityTerm = {
    labelSelector: { matchLabels: { app: "rook-ceph-operator" } },
    topologyKey: "kubernetes.io/hostname",
  };

  const job = await world.kube.get(Job, jobKey);

  expect(job?.spec?.template.spec?.affinity).toEqual({
    nodeAffinity: placement.all.nodeAffinity,
    podAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }],
    },
  });
  // no Pod of the operator exists here, as if it ran outside Kubernetes
  expect(job?.status?.succeeded).toBe(1);
});

describe("the image of a new release", () => {
  test("runs once on each node with daemons, also on a cordoned one, and its Jobs go when the update ends", async () => {
    const world = await start();
    const tried = watchTrials(world);
    await world.kube.mergePatch(Node, { name: "node3" }, { spec: { unschedulable: true } });

    await change(world, { cephVersion: { image: next } });

    expect(tried.toSorted()).toEqual(["node1", "node2", "node3"]);
    expect(await monImages(world)).toContain(next);
    await world.kube.mergePatch(Node, { name: "node3" }, { spec: { unschedulable: false } });
    await change(world, {});
    expect(await trialJobs(world)).toEqual([]);
  });

  test("reaches no mon while a node cannot run it, and the user can go back", async () => {
    const world = await start();
    watchTrials(world, "node3");

    await change(world, {
      cephVersion: { image: next },
      continueUpgradeAfterChecksEvenIfNotHealthy: true,
    });

    expect(await monImages(world)).toEqual([old]);
    expect(messages(world)).toMatch(
      /2 of 3 have run it; Job rook-ceph-detect-version-node3 on node3 terminated .*CPU does not support x86-64-v3; this image needs a newer CPU.*stays at 20.2.5/,
    );
    await change(world, { cephVersion: { image: old } });
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await trialJobs(world)).toEqual([]);
  });

  test("reaches no mon when the node that cannot run it is switched off", async () => {
    const world = await start();
    watchTrials(world, "node3");
    await world.kube.mergePatch(CephCluster, key, {
      spec: { cephVersion: { image: next }, continueUpgradeAfterChecksEvenIfNotHealthy: true },
    });
    for (let pass = 0; pass < 3; pass += 1) {
      await world.reconcile(key);
      await world.clock.advance(5000);
    }
    await world.kube.mergePatch(
      Node,
      { name: "node3" },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    await world.clock.advance(60_000);

    // the Pod that told the version was on that node too, and goes meanwhile
    await change(world, {}, 28);

    expect(await said(world)).toContain("2 of 3 have run it; Job rook-ceph-detect-version-node3");
  });

  test("is tried again where another image has run", async () => {
    const world = await start();
    await world.kube.mergePatch(
      Node,
      { name: "node3" },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    await world.clock.advance(60_000);
    await change(world, { cephVersion: { image: "quay.io/ceph/ceph:v21.1.0" } });
    const tried = watchTrials(world);

    await change(world, { cephVersion: { image: next } });

    expect(tried.toSorted()).toEqual(["node1", "node2"]);
  });

  test("waits for a node that is down, unless the user goes on without it", async () => {
    const world = await start();
    await world.kube.mergePatch(
      Node,
      { name: "node3" },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    await world.clock.advance(60_000);

    await change(world, { cephVersion: { image: next } });
    expect(await monImages(world)).toEqual([old]);
    expect(await said(world)).toContain(
      "2 of 3 have run it; node3 is not ready; bring it back, or set continueUpgradeAfterChecksEvenIfNotHealthy",
    );

    await change(world, { continueUpgradeAfterChecksEvenIfNotHealthy: true });
    expect(await said(world)).not.toContain("Trying the image");
  });

  test("is not tried with skipUpgradeChecks", async () => {
    const world = await start();
    const tried = watchTrials(world);

    await change(world, { cephVersion: { image: next }, skipUpgradeChecks: true });

    expect(tried).toEqual([]);
    expect(await monImages(world)).toEqual([next]);
  });
});

describe("the image of a patch release", () => {
  const patch = "quay.io/ceph/ceph:v20.2.6";
  const onFirstThree = {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [
          {
            matchExpressions: [
              { key: "kubernetes.io/hostname", operator: "In", values: Object.keys(devices) },
            ],
          },
        ],
      },
    },
  };
  const nine = Array.from({ length: 9 }, (_, n) => `node${n + 1}`);
  const startNine = () =>
    createSettledWorld({
      nodes: 9,
      devices: Object.fromEntries(nine.map((node) => [node, ["sdb"]])),
      spec: { cephVersion: { image: old }, placement: { mon: onFirstThree, mgr: onFirstThree } },
    });
  const cannotPull = (world: TestWorld, nodes: readonly string[]) =>
    world.sim.faults.onStart(({ spec }, { metadata: { name = "" } }) =>
      spec?.containers[0]?.image === patch && nodes.includes(name)
        ? { type: "noImage", message: "502 Bad Gateway" }
        : undefined,
    );
  /** Runs passes until the version of the new image is known, and no node has tried it. */
  const detect = async (world: TestWorld) => {
    // the first pass deletes the Job of the old image
    await change(world, { cephVersion: { image: patch } }, 2);
    expect(await trialJobs(world)).toEqual([]);
  };
  const namesOf = async ({ kube }: TestWorld, isMeant: (each: Deployment) => boolean) =>
    (await kube.list(Deployment)).filter(isMeant).map(({ metadata }) => metadata.name);
  const unready = (world: TestWorld) => namesOf(world, ({ status }) => !status?.readyReplicas);
  const osdsBehind = (world: TestWorld) =>
    namesOf(
      world,
      ({ metadata, spec }) =>
        metadata.labels?.["app"] === "rook-ceph-osd" &&
        spec?.template.spec?.containers[0]?.image !== patch,
    );

  test("stops no daemon on a node that cannot pull it, and goes on once it can", async () => {
    const world = await startNine();
    const end = cannotPull(world, ["node8", "node9"]);

    await change(world, { cephVersion: { image: patch } }, 30);

    expect(await unready(world)).toEqual([]);
    expect(await osdsBehind(world)).toHaveLength(2);
    expect(await trialJobs(world)).toHaveLength(2);
    expect(await said(world)).toMatch(
      /on node8 .*cannot pull its image.*waits: its node node8 has not run the new image yet/,
    );
    end();
    await change(world, {}, 30);
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await trialJobs(world)).toEqual([]);
  });

  test("is pulled by five nodes at a time, first by those of the mons", async () => {
    const world = await startNine();
    await detect(world);
    cannotPull(world, nine);

    await change(world, {}, 5);

    expect(await trialJobs(world)).toEqual(
      nine.slice(0, 5).map((node) => `rook-ceph-detect-version-${node}`),
    );
    expect(await monImages(world)).toEqual([old]);
  });

  test("waits on a node that is away only with the daemons of that node", async () => {
    const world = await startNine();
    await world.kube.mergePatch(
      Node,
      { name: "node9" },
      { metadata: { annotations: { [powerAnnotation]: "no-kubelet" } } },
    );
    await world.clock.advance(60_000);

    await change(world, { cephVersion: { image: patch } }, 10);

    expect(await monImages(world)).toEqual([patch]);
    expect(await trialJobs(world)).not.toContain("rook-ceph-detect-version-node9");
  });

  test("holds back no change that keeps the image", async () => {
    const world = await start();
    await detect(world);
    cannotPull(world, ["node1", "node2", "node3"]);
    await change(world, {}, 2);

    await change(world, { cephVersion: { image: old }, annotations: { osd: { team: "x" } } });

    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await trialJobs(world)).toEqual([]);
  });

  test("cures a daemon that does not run, although its node has not tried it", async () => {
    const world = await start();
    await detect(world);
    world.sim.faults.onStart(({ metadata, spec }) => {
      if (spec?.containers[0]?.name === "cmd-reporter") return { type: "hang" };
      const isFaulty = metadata.labels?.["mon"] === "a" && spec?.containers[0]?.image === old;
      return isFaulty ? { type: "crash", exitCode: 1 } : undefined;
    });
    const [pod] = await world.kube.list(Pod, { labels: { mon: "a" } });
    world.sim.controllers.crash({ ...key, name: pod?.metadata.name ?? "" }, "abort");

    await change(world, {}, 6);

    expect(await monImages(world)).toEqual([patch, old]);
    expect(await unready(world)).toEqual([]);
  });

  test.each([
    ["does not reach a daemon that only lacks its node", {}, [old]],
    ["does not reach it beside another change", { annotations: { mon: { team: "x" } } }, [old]],
  ])("%s", async (_name, alongside, images) => {
    const world = await start();
    await detect(world);
    cannotPull(world, ["node1", "node2", "node3"]);
    await world.kube.mergePatch(Node, { name: "node1" }, { spec: { unschedulable: true } });
    const [pod] = await world.kube.list(Pod, { labels: { mon: "a" } });
    await world.kube.delete(Pod, { ...key, name: pod?.metadata.name ?? "" });

    await change(world, alongside, 8);

    expect(await monImages(world)).toEqual(images);
  });

  const cannotRun = (world: TestWorld, nodes: readonly string[]) =>
    world.sim.faults.onStart(({ spec }, { metadata: { name = "" } }) =>
      spec?.containers[0]?.image === patch && nodes.includes(name)
        ? { type: "crash", exitCode: 127 }
        : undefined,
    );
  /** The Pods with these labels crash from now on, unless they have the annotation `cure`. */
  const breakDaemon = async (world: TestWorld, label: string, value: string) => {
    world.sim.faults.onStart(({ metadata }) =>
      metadata.labels?.[label] === value && metadata.annotations?.["cure"] === undefined
        ? { type: "crash", exitCode: 1 }
        : undefined,
    );
    const [pod] = await world.kube.list(Pod, { labels: { [label]: value } });
    world.sim.controllers.crash({ ...key, name: pod?.metadata.name ?? "" }, "abort");
  };

  test.each([
    ["cannot pull", cannotPull],
    ["fails to run", cannotRun],
  ])("is no part of a cure on a node that %s it", async (_name, spoil) => {
    const world = await start();
    await detect(world);
    const end = spoil(world, Object.keys(devices));
    await change(world, {}, 2);
    await breakDaemon(world, "mon", "a");

    // a failed trial is repeated several times meanwhile
    await change(world, {}, 12);
    expect(await monImages(world)).toEqual([old]);

    await change(world, { annotations: { mon: { cure: "yes" } } }, 3);
    expect(await monImages(world)).toEqual([old]);
    expect(await unready(world)).toEqual([]);

    end();
    await change(world, {}, 40);
    expect(await monImages(world)).toEqual([patch]);
    expect(await trialJobs(world)).toEqual([]);
  });

  test("does not reach daemons that only have yet to start again after a reboot", async () => {
    const world = await start();
    await detect(world);
    const warning = { reason: "NetworkNotReady", message: "the CNI is not initialized" };
    world.sim.faults.onStart(({ metadata, spec }) => {
      if (spec?.containers[0]?.name === "cmd-reporter") return { type: "hang" };
      return metadata.labels?.["mon"] === "a" ? { type: "stuck", warning } : undefined;
    });
    const setPower = (to: string) =>
      world.kube.mergePatch(
        Node,
        { name: "node1" },
        { metadata: { annotations: { [powerAnnotation]: to } } },
      );
    await setPower("off");
    await world.clock.advance(60_000);
    await setPower("on");

    await change(world, {}, 3);

    expect(await monImages(world)).toEqual([old]);
    expect(await said(world)).toMatch(/mon a on node1 .*cannot start.*the CNI is not initialized/);
    expect(messages(world)).not.toContain("exit code 255");
  });

  test("does not reach an OSD that is out, while its node cannot pull it", async () => {
    const world = await startNine();
    cannotPull(world, ["node9"]);
    await change(world, { cephVersion: { image: patch } }, 30);
    const behind = await osdsBehind(world);
    const id = behind[0]?.replace("rook-ceph-osd-", "") ?? "";

    await breakDaemon(world, "ceph-osd-id", id);
    await markOsdsOut(world.ceph.admin(), [Number(id)]);
    await change(world, {}, 6);

    expect(await osdsBehind(world)).toEqual([`rook-ceph-osd-${id}`]);
    expect(await said(world)).toContain(
      `osd.${id} waits: its node node9 has not run the new image`,
    );
  });

  test("is tried again at once, and without a fault, if a drain evicts the trial", async () => {
    const world = await start();
    await detect(world);
    const end = world.sim.faults.onStart(({ spec }) =>
      spec?.containers[0]?.name === "cmd-reporter" ? { type: "hang" } : undefined,
    );
    await change(world, {}, 1);
    const ofTrial = { labels: { "job-name": "rook-ceph-detect-version-node2" } };
    const [evicted] = await world.kube.list(Pod, ofTrial);
    await world.kube.delete(Pod, { ...key, name: evicted?.metadata.name ?? "" });
    await world.clock.advance(100);
    end();

    await change(world, {}, 2);

    expect(messages(world) + (await said(world))).not.toContain("backoff limit");
    const pods = await world.kube.list(Pod, ofTrial);
    expect(pods.map(({ status }) => status?.phase)).toEqual(["Succeeded"]);
  });

  describe("with the chart's resources for the Jobs", () => {
    const requests = { cpu: "500m", memory: "100Mi" };
    const ofChart = { "cmd-reporter": { limits: { memory: "1Gi" }, requests } };
    const requestsOfTrial = async (world: TestWorld) => {
      const job = await world.kube.get(Job, { ...key, name: "rook-ceph-detect-version-node3" });
      return job?.spec?.template.spec?.containers[0]?.resources?.requests;
    };

    test("is tried with small requests, and never with more than those of the spec", async () => {
      const world = await start();
      const resources = { "cmd-reporter": { requests: { ...requests, cpu: "1m" } } };

      await change(world, { cephVersion: { image: patch }, resources }, 3);

      expect(await requestsOfTrial(world)).toEqual({ cpu: "1m", memory: "16Mi" });
    });

    test("is tried with the requests of the spec if a LimitRange refuses small ones", async () => {
      const world = await start();
      const min = { cpu: "50m", memory: "32Mi" };
      await world.kube.create(LimitRange, limitRangeOf(key.namespace, "floor", { min }));

      await change(world, { cephVersion: { image: patch }, resources: ofChart }, 3);
      expect(await requestsOfTrial(world)).toEqual(requests);

      await change(world, {}, 25);
      expect(await monImages(world)).toEqual([patch]);
      expect(await osdsBehind(world)).toEqual([]);
    });
  });

  test("says how many Pods a quota must allow for the trials, and goes on with that many", async () => {
    const world = await start();
    await detect(world);
    const { length: used } = await world.kube.list(Pod);
    const allow = (more: number) => quotaOf(key.namespace, { "count/pods": String(used + more) });
    await world.kube.create(ResourceQuota, allow(0));

    await change(world, {}, 4);
    expect(await said(world)).toMatch(
      /has no Pod.*the quota must allow 3 more Pods.*set skipUpgradeChecks/,
    );

    await world.kube.mergePatch(ResourceQuota, { ...key, name: "team" }, { spec: allow(3).spec });
    await change(world, {}, 30);
    expect(await osdsBehind(world)).toEqual([]);
  });

  test("leaves no Job behind if no node can pull it, and the user goes back", async () => {
    const world = await start();
    cannotPull(world, ["node1", "node2", "node3"]);
    await change(world, { cephVersion: { image: patch } }, 3);
    expect(await world.names(Job)).toContain("rook-ceph-detect-version");

    // without agents, the daemons tell all that the Job would
    const noAgents = { crashCollector: { disable: true }, monitoring: { metricsDisabled: true } };
    await change(world, { cephVersion: { image: old }, ...noAgents }, 3);

    const images = (await world.kube.list(Pod)).map(({ spec }) => spec?.containers[0]?.image);
    expect(images).not.toContain(patch);
  });

  test("keeps a gateway on its old image until its own node has run the new one", async () => {
    const world = await start();
    const onNode4 = structuredClone(onFirstThree);
    onNode4.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms = [
      { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["node4"] }] },
    ];
    const store = { ...storeSpec(3), gateway: { port: 80, placement: onNode4 } };
    await world.kube.create(CephObjectStore, objectOf(CephObjectStore, "my-store", store));
    await world.settle();
    cannotPull(world, ["node4"]);

    await change(world, { cephVersion: { image: patch } });
    await world.reconcileOthers();

    expect(await osdsBehind(world)).toEqual([]);
    const { status } = (await world.kube.get(CephObjectStore, { ...key, name: "my-store" })) ?? {};
    expect(JSON.stringify(status)).toContain("its node node4 has not run the new image yet");
  });
});
