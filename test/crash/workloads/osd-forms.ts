import {
  CronJob,
  Deployment,
  Job,
  Node,
  PersistentVolumeClaim,
  Secret,
} from "../../../src/library/kube/kinds.ts";
import { disksAnnotation } from "../../../src/library/simkube/controllers/nodes.ts";
import type { CephClusterSpec } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import {
  osdOfDeployment,
  type PlacedOsd,
} from "../../../src/operator/cluster/storage/placed-osd.ts";
import { claimTemplate, withSet } from "../../support/osd-world.ts";
import { type CrashWorld, clusterKey } from "../crash-world.ts";
import { smallCluster } from "../small-cluster.ts";
import { editObject, removeObject, setClusterSpec, withMetadata } from "../user-acts.ts";
import { removeCluster, type Workload } from "../workload.ts";
import { bothRotate } from "./rotation.ts";

const { namespace } = clusterKey;

const osds = ({ user }: CrashWorld): PlacedOsd[] =>
  user.list(Deployment, namespace).flatMap((each) => osdOfDeployment(each) ?? []);

/** Exactly the OSDs with these ids run, in Ceph and in Kubernetes, and no removal is left. */
const running =
  (ids: readonly number[], is: (osd: PlacedOsd) => boolean = () => true) =>
  (world: CrashWorld): string | undefined => {
    const inCeph = [...(world.sim.ceph.state()?.osds.values() ?? [])]
      .filter((osd) => osd.up && osd.in)
      .map(({ id }) => id);
    const found = [inCeph, osds(world).flatMap((osd) => (is(osd) ? osd.id : []))].map((some) =>
      some.toSorted((a, b) => a - b).join(),
    );
    if (world.user.list(Job, namespace).some(({ metadata }) => metadata.name?.includes("wipe")))
      return "a Job that wipes is left";
    return found.every((some) => some === ids.join())
      ? undefined
      : `Ceph has OSDs ${found[0]}, Kubernetes ${found[1]}`;
  };

const isEncrypted = (osd: PlacedOsd) => osd.isEncrypted === true;

/** With one copy, the data of each OSD can move to another one of the same node. */
const oneCopy = (storage: CephClusterSpec["storage"], more: CephClusterSpec = {}) =>
  smallCluster({ cephConfig: { global: { osd_pool_default_size: "1" } }, storage, ...more });

const all = { useAllNodes: true, useAllDevices: true };
const onVolumes = { ...all, config: { encryptedDevice: "true", metadataDevice: "nvme0n1" } };
const encryptedSet = (count: number, size = "10Gi") =>
  withSet({
    count,
    encrypted: true,
    portable: true,
    volumeClaimTemplates: [claimTemplate("data", size), claimTemplate("metadata")],
  });
const migration = { confirmation: "yes-really-migrate-osds" };

const request = (goal: string) => (world: CrashWorld) =>
  editObject(world, Deployment, "rook-ceph-osd-1", (osd) =>
    withMetadata(osd, {
      annotations: {
        ...osd.metadata.annotations,
        [`osd.rook.io/${goal}`]: `yes-really-${goal}-osd-1`,
      },
    }),
  );

/** Gives node1 these disks in place of its own. */
function plugDisks({ user }: CrashWorld, disks: string): void {
  const node = user.get(Node, { name: "node1" });
  if (node === undefined) throw new Error("there is no node1");
  const annotations = { ...node.metadata.annotations, [disksAnnotation]: disks };
  user.change(Node, node, (each) => withMetadata(each, { annotations }));
}

const ceph = { onlyCephTells: "that an OSD is safe to destroy", restForMs: 30_000 };
const twoDisks = { nodes: 1, disks: () => "sdb#a sdc#b" };
const noDisks = { nodes: 1, disks: () => "" };

/** OSDs on logical volumes and on claims, and their replacement. */
export const osdFormWorkloads: readonly Workload[] = [
  {
    name: "add-encrypted-osds-with-a-metadata-device",
    nodes: 1,
    disks: () => "sdb sdc sdd nvme0n1",
    from: oneCopy({ nodes: [{ name: "node1", devices: [{ name: "sdb" }] }] }),
    act: (world) => setClusterSpec(world, { storage: onVolumes }),
    wants: running([0, 1, 2], (osd) => isEncrypted(osd) === osd.id > 0),
  },
  {
    name: "rotate-keys-of-an-encrypted-osd",
    nodes: 1,
    disks: () => "sdb nvme0n1",
    mayDiffer: bothRotate,
    underFaults: {
      only: [
        "write:kill",
        "write:pause",
        "write:stale",
        "command:kill",
        "command:timeOutBefore",
        "command:timeOutAfter",
        "twoOperators",
      ],
      why: "it is long; these faults can part a key from its OSD, and the others only repeat a pass",
    },
    from: oneCopy(onVolumes),
    act: (world) =>
      setClusterSpec(world, {
        security: { cephx: { daemon: { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 } } },
      }),
    wants: (world) => {
      const pending = [...(world.sim.ceph.state()?.entities ?? [])].filter(
        ([name, entity]) => name.includes("osd") && "pendingKey" in entity,
      );
      return pending.length > 0
        ? `${pending[0]?.[0]} has a pending key`
        : running([0], ({ takesPendingKey }) => takesPendingKey === true)(world);
    },
  },
  {
    name: "add-an-osd-on-encrypted-claims",
    ...noDisks,
    from: oneCopy(encryptedSet(1)),
    act: (world) => setClusterSpec(world, { storage: encryptedSet(2) }),
    wants: (world) =>
      world.user.list(PersistentVolumeClaim, namespace).length === 4
        ? running([0, 1], isEncrypted)(world)
        : "not four claims",
  },
  {
    name: "enlarge-the-claim-of-an-osd",
    ...noDisks,
    from: oneCopy(encryptedSet(1)),
    act: (world) => setClusterSpec(world, { storage: encryptedSet(1, "20Gi") }),
    restForMs: 90_000,
    wants: running([0], ({ claims }) => claims?.size === "20Gi"),
  },
  {
    name: "delete-deployment-of-an-osd-on-claims",
    ...noDisks,
    from: oneCopy(encryptedSet(1)),
    act: (world) => removeObject(world, Deployment, "rook-ceph-osd-0"),
    wants: running([0], isEncrypted),
  },
  {
    name: "schedule-the-rotation-of-passphrases",
    ...noDisks,
    from: oneCopy(encryptedSet(1)),
    act: (world) => setClusterSpec(world, { security: { keyRotation: { enabled: true } } }),
    wants: ({ user }) =>
      user.list(CronJob, namespace).length === 1 ? undefined : "there is no CronJob",
  },
  {
    name: "destroy-a-cluster-with-osds-on-claims",
    ...noDisks,
    from: oneCopy(encryptedSet(1), { cleanupPolicy: { confirmation: "yes-really-destroy-data" } }),
    act: removeCluster,
    ends: "gone",
    wants: ({ user }) =>
      [...user.list(PersistentVolumeClaim, namespace), ...user.list(Secret, namespace)].some(
        ({ metadata }) => metadata.name?.includes("set1"),
      )
        ? "a claim or its passphrase is still there"
        : undefined,
  },
  {
    name: "replace-an-osd-with-a-spare-disk",
    nodes: 1,
    disks: () => "sdb#a sdc#b nvme0n1",
    from: oneCopy(onVolumes),
    act: (world) => {
      plugDisks(world, "sdb#a sdc#b sdd#c nvme0n1");
      request("replace")(world);
    },
    ...ceph,
    mayDiffer: {
      what: /^Job .*\.env\[FORMER_NAMES\]\.value$/,
      under: /^write:stale/,
      why: "a Job gets the disks' names when it is created, and an older view lacks the new OSD; the Job after the next boot gets that name too",
    },
    wants: running([0, 1], ({ id, device }) => id === 0 || device === "/dev/sdd"),
  },
  {
    name: "remove-an-osd",
    ...twoDisks,
    from: oneCopy(all),
    act: request("remove"),
    ...ceph,
    wants: running([0]),
  },
  {
    name: "swap-the-disk-of-a-purged-osd",
    ...twoDisks,
    from: oneCopy(all),
    act: (world) => {
      plugDisks(world, "sdb#a sdc#c");
      const state = world.sim.ceph.state();
      state?.osds.delete(1);
      state?.entities.delete("osd.1");
      removeObject(world, Job, "rook-ceph-osd-prepare-node1");
    },
    wants: running([0, 1]),
  },
  {
    name: "cancel-the-replacement-of-an-osd",
    nodes: 3,
    from: smallCluster({ storage: all }),
    before: request("replace"),
    act: (world) =>
      editObject(world, Deployment, "rook-ceph-osd-1", (osd) => {
        const { "osd.rook.io/replace": _request, ...annotations } = osd.metadata.annotations ?? {};
        return withMetadata(osd, { annotations });
      }),
    ...ceph,
    wants: running([0, 1, 2]),
  },
  {
    name: "replace-an-osd-on-claims",
    ...noDisks,
    from: oneCopy(encryptedSet(2)),
    act: request("replace"),
    ...ceph,
    wants: running([0, 1]),
  },
  {
    name: "migrate-osds-on-devices-to-encryption",
    ...twoDisks,
    from: oneCopy(all),
    act: (world) =>
      setClusterSpec(world, {
        storage: { ...all, config: { encryptedDevice: "true" }, migration },
      }),
    ...ceph,
    wants: running([0, 1], isEncrypted),
  },
  {
    name: "migrate-osds-on-claims-to-encryption",
    ...noDisks,
    from: oneCopy(withSet({ count: 2 })),
    act: (world) =>
      setClusterSpec(world, { storage: { ...withSet({ count: 2, encrypted: true }), migration } }),
    ...ceph,
    wants: running([0, 1], isEncrypted),
  },
];
