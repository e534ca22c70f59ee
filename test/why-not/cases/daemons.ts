import { ConfigMap } from "../../../src/library/kube/kinds.ts";
import type { WhyNotCase } from "../why-not-case.ts";
import {
  changeObject,
  changeSpec,
  cordon,
  failAs,
  namespace,
  Pod,
  podsOf,
  powerOff,
  refusePods,
  setDisks,
  startAs,
} from "./plant.ts";

const osdOf = { app: "osd", id: "1" };
const monB = { app: "mon", id: "b" };
const mgrA = { app: "mgr", id: "a" };

const denied = "/var/lib/ceph/mon/ceph-b";

/** Causes that lie in daemons' Pods. */
export const daemonCases: readonly WhyNotCase[] = [
  {
    cause: "too few nodes for the mons",
    reason: "NotEnoughNodes",
    message:
      "mon.count is <wanted>, but only <usable> of <nodes> nodes can take a mon; add nodes, lower mon.count, or set mon.allowMultiplePerNode (not for production)",
    isThereBefore: true,
    nodes: 2,
    plant: () => {},
    cure: (world) => changeSpec(world, { mon: { count: 1 } }),
    values: { wanted: "3", usable: "2", nodes: "2" },
  },
  {
    cause: "a mon's node is cordoned, and its Pod gone",
    reason: "NodeDrained",
    message:
      "node2 is cordoned: mon.<mon> is out of quorum. Starting mons: 2 of 3 in quorum; mon <mon> on node2 cannot be scheduled (since <time>): 0/3 nodes are available: 1 node(s) were unschedulable; kubectl uncordon node2; mon <mon> will be replaced at <time> unless it comes back",
    plant: (world) => {
      const [pod] = podsOf(world, monB);
      const end = cordon(world, pod?.spec?.nodeName ?? "");
      if (pod) world.user.remove(Pod, pod);
      return end;
    },
    values: { mon: "b" },
  },
  {
    cause: "a node that is lost",
    reason: "StartingMons",
    message:
      "Starting mons: 2 of 3 in quorum; mon <mon> on <node> waits for <node>, which is not ready (since <time>): Kubelet stopped posting node status; bring the node back up; if it is permanently lost, delete its Node object; mon <mon> will be replaced within <minutes> min unless it comes back",
    plant: (world) => powerOff(world, "node2"),
    values: { mon: "b", node: "node2" },
  },
  {
    cause: "a mon's folder belongs to another cluster",
    reason: "StartingMons",
    message:
      "Starting mons: 2 of 3 in quorum; mon <mon> on node2 cannot start (since <time>): exit code 1: its store in dataDirHostPath belongs to another cluster; to get that cluster back with its data, as after a reinstallation: jackdaw recover; to leave it as it is, use another dataDirHostPath; only if nobody needs that cluster's data, remove folder mon-<mon> on node2; mon <mon> will be replaced at <time> unless it comes back",
    plant: (world) =>
      failAs(world, monB, {
        type: "crash",
        exitCode: 1,
        message: "foreignStore mon=b node=node2 claim=",
      }),
    values: { mon: "b" },
  },
  {
    cause: "a syntax error in the user's ceph.conf",
    reason: "StartingMons",
    message:
      "Starting mons: 2 of 3 in quorum; mon <mon> on node2 is crash-looping (since <time>): exit code 1: global_init: error reading config file. parse error: expected '\"]\"' in line <line> at position <position>; correct ConfigMap rook-config-override; mon <mon> will be replaced at <time> unless it comes back; warning: Ceph cannot read ConfigMap rook-config-override, so no daemon can start again: line <line> of its key config is neither a [section] nor of the form name = value; correct or remove it [OverrideUnreadable]",
    plant: (world) => {
      const write = (config: string) =>
        changeObject(world, ConfigMap, "rook-config-override", (map) => ({
          ...map,
          data: { config },
        }));
      write("[global\nmon_lease = 10");
      for (const pod of podsOf(world, monB)) world.user.remove(Pod, pod);
      return () => write("[global]\nmon_lease = 10\n");
    },
    values: { mon: "b", line: "1", position: "8" },
  },
  {
    cause: "a daemon without access to its folder (SELinux)",
    reason: "StartingMons",
    message:
      "Starting mons: 2 of 3 in quorum; mon <mon> on node2 is crash-looping (since <time>): exit code 1: install: cannot create directory '<folder>': Permission denied; its node denies access to that directory, probably because of SELinux: set ROOK_HOSTPATH_REQUIRES_PRIVILEGED to true in the operator's Deployment; mon <mon> will be replaced at <time> unless it comes back",
    plant: (world) =>
      failAs(world, monB, {
        type: "crash",
        exitCode: 1,
        message: `install: cannot create directory '${denied}': Permission denied`,
      }),
    values: { mon: "b", folder: denied },
  },
  {
    cause: "a mon that runs out of memory",
    reason: "StartingMons",
    message:
      "Starting mons: 2 of 3 in quorum; mon <mon> on node2 was OOMKilled (since <time>): its limit is <limit>; raise resources.mon.limits.memory; mon <mon> will be replaced at <time> unless it comes back",
    spec: { resources: { mon: { limits: { memory: "512Mi" } } } },
    plant: (world) =>
      failAs(world, monB, { type: "crash", exitCode: 137, message: "", reason: "OOMKilled" }),
    values: { mon: "b", limit: "512Mi" },
  },
  {
    cause: "dataDirHostPath cannot be written to",
    reason: "StartingMons",
    message:
      'Starting mons: 2 of 3 in quorum; mon <mon> on node2 cannot start (since <time>): MountVolume.SetUp failed for volume "ceph-daemon-data" : mkdir <path>: read-only file system; make it writable; the kernel remounts a failing disk read-only and logs the reason; mon <mon> will be replaced at <time> unless it comes back',
    plant: (world) =>
      failAs(world, monB, {
        type: "stuck",
        warning: {
          reason: "FailedMount",
          message:
            'MountVolume.SetUp failed for volume "ceph-daemon-data" : mkdir /var/lib/rook/mon-b: read-only file system',
        },
      }),
    values: { mon: "b", path: "/var/lib/rook/mon-b" },
  },
  {
    cause: "a failing probe",
    reason: "StartingMons",
    message:
      "Starting mons: 2 of 3 in quorum; mon <mon> on node2 fails its probe (since <time>): <words>; see kubectl logs -n rook-ceph <pod>; if the node is only slow, lengthen healthCheck.startupProbe; mon <mon> will be replaced at <time> unless it comes back",
    plant: (world) =>
      failAs(world, monB, {
        type: "unready",
        warning: {
          reason: "Unhealthy",
          message: "Startup probe failed: no answer from the admin socket",
        },
      }),
    values: { mon: "b", words: "Startup probe failed: no answer from the admin socket" },
  },
  {
    cause: "a daemon's Pod that is refused",
    reason: "StartingMons",
    message:
      'Starting mons: 2 of 3 in quorum; mon <mon> on node2 has no Pod (since <time>): error looking up service account rook-ceph/<account>: serviceaccount "<account>" not found; create the service account: with Helm, install or upgrade the chart that contains it; without Helm, manifests/common.yaml contains those of namespace rook-ceph, and every other namespace requires its own',
    plant: (world) => {
      const end = refusePods(
        world,
        `error looking up service account ${namespace}/rook-ceph-default: serviceaccount "rook-ceph-default" not found`,
      );
      for (const pod of podsOf(world, monB)) world.user.remove(Pod, pod);
      return end;
    },
    values: { mon: "b", account: "rook-ceph-default" },
  },
  {
    cause: "a standby mgr that is crash-looping",
    reason: "ClusterCreated",
    status: "True",
    message:
      "Cluster created successfully; warning: it serves without mgr.<mgr>; mgr <mgr> is crash-looping (since <time>): exit code 1: <words>; see kubectl logs -n rook-ceph <pod> --previous",
    plant: (world) =>
      failAs(world, mgrA, {
        type: "crash",
        exitCode: 1,
        log: "debug 2026-11-23T12:00:00.000+0000 7f00aa11bb22 -1 mgr init failed: (13) Permission denied",
      }),
    values: { mgr: "a", words: "mgr init failed: (13) Permission denied" },
  },
  {
    cause: "a missing disk of an OSD",
    reason: "StartingOSDs",
    message:
      "Starting OSDs: 2 of 3 up; <osd> on <node> is crash-looping (since <time>): exit code 1: no device on node <node> contains OSD <id> (uuid <uuid>); it was <device>; reattach the disk; if it is lost, replace the OSD: kubectl -n rook-ceph annotate deployment rook-ceph-osd-<id> osd.rook.io/replace=yes-really-replace-osd-<id>",
    plant: (world) => setDisks(world, "node2", ""),
    values: { osd: "osd.1", node: "node2" },
  },
  {
    cause: "an OSD that cannot read its label",
    reason: "StartingOSDs",
    message:
      "Starting OSDs: 2 of 3 up; <osd> on <node> is crash-looping (since <time>): exit code 1: <device> on node <node> may contain OSD <id>, but its label could not be read: <error>; keep the disk as it is; check the node's kernel log",
    plant: (world) =>
      failAs(world, osdOf, {
        type: "crash",
        exitCode: 1,
        message: "labelUnreadable node=node2 osd=1 device=/dev/sdb words=bad crc",
      }),
    values: { osd: "osd.1", node: "node2", device: "/dev/sdb", id: "1", error: "bad crc" },
  },
  {
    cause: "a purged OSD whose Pod restarts",
    reason: "StartingOSDs",
    message:
      "Starting OSDs: 2 of 3 up; <osd> on <node> is crash-looping (since <time>): the OSD on this disk is not Ceph's <osd>: it was purged, or the mons have lost it; if you have purged it, delete its Deployment: jackdaw disks -o wide then shows how to wipe its device for a new OSD; otherwise keep the disk",
    plant: (world) => {
      const ceph = world.sim.ceph.state();
      ceph?.osds.delete(1);
      ceph?.entities.delete("osd.1");
      for (const pod of podsOf(world, osdOf)) world.user.remove(Pod, pod);
    },
    incurable: "the disk has to be wiped",
    values: { osd: "osd.1", node: "node2" },
  },
  {
    cause: "an OSD that runs out of memory",
    reason: "StartingOSDs",
    message:
      "Starting OSDs: 2 of 3 up; <osd> on node2 was OOMKilled (since <time>): its node has no memory left; free resources on the node, or set resources.osd.limits.memory or lower osd_memory_target, so that it caches less",
    plant: (world) =>
      failAs(world, osdOf, { type: "crash", exitCode: 137, message: "", reason: "OOMKilled" }),
    values: { osd: "osd.1" },
  },
  {
    cause: "no room for an OSD on its node",
    reason: "UpdatingOSDs",
    message:
      "Updating OSDs: 0 of 3; Deployment <deployment> is not updated, because no node could run its new Pod: node1 has too little <resource> for resources.osd; lower resources.osd; <others>",
    plant: (world) => {
      changeSpec(world, { resources: { osd: { requests: { memory: "64Gi" } } } });
      return () => changeSpec(world, { resources: {} });
    },
    values: { deployment: "rook-ceph-osd-0", resource: "memory" },
  },
  {
    cause: "a placement of mons that no node matches",
    reason: "NotEnoughNodes",
    message:
      "mon <mon> on node1 keeps running there, although its node does not match placement.mon.nodeAffinity; no node can take a new mon: <others>; change placement.mon.nodeAffinity, or provide a node that it allows",
    plant: (world) => {
      const nodeSelectorTerms = [
        { matchExpressions: [{ key: "example.com/fast", operator: "Exists" }] },
      ];
      changeSpec(world, {
        placement: {
          mon: {
            nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
          },
        },
      });
      return () => changeSpec(world, { placement: {} });
    },
    values: { mon: "a" },
  },
  {
    cause: "OSDs with a limit below their request",
    reason: "UpdatingOSDs",
    message:
      "Updating OSDs: 0 of 3; Deployment rook-ceph-osd-0 (also <others>) is refused by the API server: <words>; correct resources.osd",
    plant: (world) => {
      changeSpec(world, {
        resources: { osd: { requests: { memory: "2Gi" }, limits: { memory: "1Gi" } } },
      });
      return () => changeSpec(world, { resources: {} });
    },
  },
  {
    cause: "an OSD whose asynchronous I/O is refused (aio-max-nr)",
    reason: "StartingOSDs",
    message:
      "Starting OSDs: 2 of 3 up; <osd> on node2 is crash-looping (since <time>): exit code 1: bdev(/var/lib/ceph/osd/ceph-1/block) _aio_start io_setup(2) failed with EAGAIN; try increasing /proc/sys/fs/aio-max-nr; raise fs.aio-max-nr on the node, for example: sysctl -w fs.aio-max-nr=1048576",
    plant: (world) =>
      failAs(world, osdOf, {
        type: "crash",
        exitCode: 1,
        log: "bdev(0x55a0a420ac00 /var/lib/ceph/osd/ceph-1/block) _aio_start io_setup(2) failed with EAGAIN; try increasing /proc/sys/fs/aio-max-nr\n ** ERROR: osd init failed: (11) Resource temporarily unavailable",
      }),
    values: { osd: "osd.1" },
  },
  {
    cause: "an OSD that is out",
    reason: "StartingOSDs",
    message:
      "Starting OSDs: 2 of 3 up; <osd> on node2 is up but out; to use it, run ceph osd in <id>",
    plant: (world) => {
      void world.sim.ceph.admin().command({ prefix: "osd out", ids: ["1"] });
      return () => void world.sim.ceph.admin().command({ prefix: "osd in", ids: ["1"] });
    },
    values: { osd: "osd.1", id: "1" },
  },
  {
    cause: "an OSD that the flag noup keeps down",
    reason: "StartingOSDs",
    message:
      "Starting OSDs: 2 of 3 up; <osd> on node2 runs but is not up; the flag noup keeps it down: ceph osd unset noup",
    plant: (world) => {
      void world.sim.ceph.admin().command({ prefix: "osd set", key: "noup" });
      for (const pod of podsOf(world, osdOf)) world.user.remove(Pod, pod);
      return () => void world.sim.ceph.admin().command({ prefix: "osd unset", key: "noup" });
    },
    values: { osd: "osd.1" },
  },
  {
    cause: "a Pod that was evicted by its node",
    reason: "StartingOSDs",
    message:
      "Starting OSDs: 2 of 3 up; <osd> on node2 cannot start (since <time>): Failed to create pod sandbox: rpc error: code = Unknown desc = no space left on device; free up disk space on the node",
    plant: (world) => {
      const end = startAs(world, osdOf, {
        type: "stuck",
        warning: {
          reason: "FailedCreatePodSandBox",
          message:
            "Failed to create pod sandbox: rpc error: code = Unknown desc = no space left on device",
        },
      });
      for (const pod of podsOf(world, osdOf)) world.user.remove(Pod, pod);
      return end;
    },
    values: { osd: "osd.1" },
  },
];
