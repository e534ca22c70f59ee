import { ConfigMap } from "../../../src/kube/kinds.ts";
import type { WhyNotCase } from "../why-not-case.ts";
import { changeObject, changeSpec, cordon, failAs, namespace, Pod, podsOf, powerOff, refusePods, setDisks, startAs } from "./plant.ts";

const osdOf = { app: "osd", id: "1" };
const monB = { app: "mon", id: "b" };
const mgrA = { app: "mgr", id: "a" };

const denied = "/var/lib/ceph/mon/ceph-b";

/** Causes that lie in daemons' Pods. */
export const daemonCases: readonly WhyNotCase[] = [
  {
    cause: "too few nodes for the mons",
    isThereBefore: true,
    nodes: 2,
    plant: () => {},
    cure: (world) => changeSpec(world, { mon: { count: 1 } }),
    values: { wanted: "3", usable: "2", nodes: "2" },
  },
  {
    cause: "a mon's node is cordoned, and its Pod gone",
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
    plant: (world) => powerOff(world, "node2"),
    values: { mon: "b", node: "node2" },
  },
  {
    cause: "a mon's folder belongs to another cluster",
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
    plant: (world) => {
      const write = (config: string) => changeObject(world, ConfigMap, "rook-config-override", (map) => ({ ...map, data: { config } }));
      write("[global\nmon_lease = 10");
      for (const pod of podsOf(world, monB)) world.user.remove(Pod, pod);
      return () => write("[global]\nmon_lease = 10");
    },
    values: { mon: "b", line: "1", position: "8" },
  },
  {
    cause: "a daemon without access to its folder (SELinux)",
    plant: (world) =>
      failAs(world, monB, { type: "crash", exitCode: 1, message: `install: cannot create directory '${denied}': Permission denied` }),
    values: { mon: "b", folder: denied },
  },
  {
    cause: "a mon that runs out of memory",
    spec: { resources: { mon: { limits: { memory: "512Mi" } } } },
    plant: (world) => failAs(world, monB, { type: "crash", exitCode: 137, message: "", reason: "OOMKilled" }),
    values: { mon: "b", limit: "512Mi" },
  },
  {
    cause: "dataDirHostPath cannot be written to",
    plant: (world) =>
      failAs(world, monB, {
        type: "stuck",
        warning: {
          reason: "FailedMount",
          message: 'MountVolume.SetUp failed for volume "ceph-daemon-data" : mkdir /var/lib/rook/mon-b: read-only file system',
        },
      }),
    values: { mon: "b", path: "/var/lib/rook/mon-b" },
  },
  {
    cause: "a failing probe",
    plant: (world) =>
      failAs(world, monB, {
        type: "unready",
        warning: { reason: "Unhealthy", message: "Startup probe failed: no answer from the admin socket" },
      }),
    values: { mon: "b", words: "Startup probe failed: no answer from the admin socket" },
  },
  {
    cause: "a daemon's Pod that is refused",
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
    cause: "an mgr that is crash-looping",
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
    plant: (world) => setDisks(world, "node2", ""),
    values: { osd: "osd.1", node: "node2" },
  },
  {
    cause: "an OSD that cannot read its label",
    plant: (world) =>
      failAs(world, osdOf, { type: "crash", exitCode: 1, message: "labelUnreadable node=node2 osd=1 device=/dev/sdb words=bad crc" }),
    values: { osd: "osd.1", node: "node2", device: "/dev/sdb", id: "1", error: "bad crc" },
  },
  {
    cause: "a purged OSD whose Pod restarts",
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
    plant: (world) => failAs(world, osdOf, { type: "crash", exitCode: 137, message: "", reason: "OOMKilled" }),
    values: { osd: "osd.1" },
  },
  {
    cause: "no room for an OSD on its node",
    plant: (world) => {
      changeSpec(world, { resources: { osd: { requests: { memory: "64Gi" } } } });
      return () => changeSpec(world, { resources: {} });
    },
    values: { deployment: "rook-ceph-osd-0", resource: "memory" },
  },
  {
    cause: "a placement of mons that no node matches",
    plant: (world) => {
      const nodeSelectorTerms = [{ matchExpressions: [{ key: "example.com/fast", operator: "Exists" }] }];
      changeSpec(world, {
        placement: { mon: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } },
      });
      return () => changeSpec(world, { placement: {} });
    },
    values: { mon: "a" },
  },
  {
    cause: "OSDs with a limit below their request",
    plant: (world) => {
      changeSpec(world, { resources: { osd: { requests: { memory: "2Gi" }, limits: { memory: "1Gi" } } } });
      return () => changeSpec(world, { resources: {} });
    },
  },
  {
    cause: "an OSD whose asynchronous I/O is refused (aio-max-nr)",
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
    plant: (world) => {
      void world.sim.ceph.admin().command({ prefix: "osd out", ids: ["1"] });
      return () => void world.sim.ceph.admin().command({ prefix: "osd in", ids: ["1"] });
    },
    values: { osd: "osd.1", id: "1" },
  },
  {
    cause: "an OSD that the flag noup keeps down",
    plant: (world) => {
      void world.sim.ceph.admin().command({ prefix: "osd set", key: "noup" });
      for (const pod of podsOf(world, osdOf)) world.user.remove(Pod, pod);
      return () => void world.sim.ceph.admin().command({ prefix: "osd unset", key: "noup" });
    },
    values: { osd: "osd.1" },
  },
  {
    cause: "a Pod that was evicted by its node",
    plant: (world) => {
      const end = startAs(world, osdOf, {
        type: "stuck",
        warning: {
          reason: "FailedCreatePodSandBox",
          message: "Failed to create pod sandbox: rpc error: code = Unknown desc = no space left on device",
        },
      });
      for (const pod of podsOf(world, osdOf)) world.user.remove(Pod, pod);
      return end;
    },
    values: { osd: "osd.1" },
  },
];
