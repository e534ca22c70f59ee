import { ConfigMap, Deployment, Namespace } from "../../../src/library/kube/kinds.ts";
import { CephClient } from "../../../src/operator/api/ceph-client/ceph-client.ts";
import { CephCluster } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../../../src/operator/ceph/ceph-error.ts";
import { type CrashWorld, clusterKey, clusterOf } from "../../crash/crash-world.ts";
import { giveHomeRights, takeHomeRights } from "../../support/give-rights.ts";
import { setNodeAddresses } from "../../support/set-node-addresses.ts";
import type { Row, WhyNotCase } from "../why-not-case.ts";
import { changeObject, changeSpec, failAs, namespace, removeObject } from "./plant.ts";

const reef = "quay.io/ceph/ceph:v18.2.7";
const tentacle = "quay.io/ceph/ceph:v20.2.4";
const want = (world: CrashWorld, image: string): void =>
  changeSpec(world, { cephVersion: { image } });
const end = { type: "crash", exitCode: 1, message: "" } as const;

/** Lets this version of Rook write every Deployment. */
function asRook(
  world: CrashWorld,
  version: string,
  edit: (deployment: Deployment) => void = () => {},
): void {
  const { store } = world.sim;
  for (const found of structuredClone(world.user.list(Deployment, namespace))) {
    edit(found);
    const metadata = {
      ...found.metadata,
      labels: { ...found.metadata.labels, "rook-version": version },
    };
    world.byUser(() =>
      store.update(store.resource(Deployment), { ...found, metadata }, { fieldManager: "rook" }),
    );
  }
}

/** An image that is asked for and not taken. */
const image = (row: Row, from: string, to: string, values: Record<string, string>): WhyNotCase => ({
  ...row,
  spec: { cephVersion: { image: from } },
  plant: (world) => {
    want(world, to);
    return () => want(world, from);
  },
  values: { image: to, ...values },
});

/** Causes that concern the cluster as a whole. */
export const clusterCases: readonly WhyNotCase[] = [
  {
    cause: "a namespace in which the operator has no rights",
    reason: "MissingRights",
    message:
      'The operator is not allowed to <verb> <resource> in namespace <namespace>: run "kubectl -n rook-ceph exec deploy/rook-ceph-operator -- rook rights rook-ceph | kubectl apply -f -"',
    isThereBefore: true,
    plant: (world) => {
      takeHomeRights(world.user, namespace);
      return () => giveHomeRights(world.user, namespace);
    },
    values: { verb: "list", resource: "deployments.apps", namespace },
  },
  image(
    {
      cause: "a Ceph older than the running one",
      reason: "DowngradeRefused",
      message:
        "cephVersion.image <image> contains Ceph <version>, older than the running <running>; Ceph cannot downgrade to an older release: revert the image to <former>; meanwhile the cluster stays at <kept>",
    },
    tentacle,
    reef,
    { version: "18.2.7", running: "20.2.4", former: tentacle },
  ),
  image(
    {
      cause: "a Ceph that is too old",
      reason: "UnsupportedVersion",
      message:
        "cephVersion.image <image> contains Ceph <version>; the oldest supported version is 18.2",
    },
    tentacle,
    "quay.io/ceph/ceph:v17.2.7",
    { version: "17.2.7" },
  ),
  image(
    {
      cause: "a Ceph that is known to damage data",
      reason: "UnsupportedVersion",
      message:
        "cephVersion.image <image> contains Ceph <version>, whose BlueStore has a critical regression (<source>); use 18.2.7 or later, or set cephVersion.allowUnsupported to use it anyway",
    },
    "quay.io/ceph/ceph:v18.2.4",
    "quay.io/ceph/ceph:v18.2.6",
    { version: "18.2.6" },
  ),
  image(
    {
      cause: "an update that is known to fail",
      reason: "UpgradeRefused",
      message:
        "cephVersion.image <image> contains Ceph <version>, which lacks the cephx key type aes256k (<source>), but daemons run 19.2.6; use 20.2.6 or later",
    },
    "quay.io/ceph/ceph:v19.2.6",
    "quay.io/ceph/ceph:v20.2.3",
    { version: "20.2.3" },
  ),
  {
    ...image(
      {
        cause: "an update while Ceph is in HEALTH_ERR",
        reason: "UpgradeRefused",
        message:
          "The update to Ceph 20.2.4 cannot start while Ceph's health is HEALTH_ERR (<checks>: 1 full osd(s)); fix these errors, or set skipUpgradeChecks",
      },
      reef,
      tentacle,
      {},
    ),
    plant: (world) => {
      world.sim.ceph.setHealth("OSD_FULL", { severity: "HEALTH_ERR", message: "1 full osd(s)" });
      want(world, tentacle);
      return () => {
        world.sim.ceph.setHealth("OSD_FULL", undefined);
        want(world, reef);
      };
    },
    values: { checks: "OSD_FULL" },
  },
  {
    cause: "an update that a pool does not allow (ok-to-stop)",
    reason: "UpdatingOSDs",
    message:
      "Updating OSDs: 0 of 3 at <version>; <osd> waits: Ceph says it is not ok to stop: 1 PG of pool <pool> (size 3, min_size 3) would become inactive; raise its size or lower min_size",
    spec: { cephVersion: { image: reef } },
    plant: (world) => {
      const ceph = world.sim.ceph.admin();
      void ceph.command({ prefix: "osd pool set", pool: ".mgr", var: "min_size", val: "3" });
      want(world, tentacle);
    },
    values: { osd: "osd.0", pool: ".mgr", version: "20.2.4" },
    incurable: "the rest of an update takes longer than a minute",
  },
  {
    cause: "a majority of the mons is down",
    reason: "StartingMons",
    message:
      "Starting mons: 0 of 3 in quorum; mon <mon> on node2 is crash-looping (since <time>): exit code 1; see kubectl logs -n rook-ceph <pod> --previous; mon <other> on node3 is crash-looping (since <time>): exit code 1; see kubectl logs -n rook-ceph <other pod> --previous",
    values: { mon: "b", other: "c" },
    plant: (world) => {
      const ends = ["b", "c"].map((id) => failAs(world, { app: "mon", id }, end));
      return () => ends.forEach((stop) => stop());
    },
  },
  {
    cause: "no mgr",
    reason: "StartingMgrs",
    message:
      "Starting mgrs: 0 of 2 running, none active; mgr <mgr> is crash-looping (since <time>): exit code 1; see kubectl logs -n rook-ceph <pod> --previous",
    values: { mgr: "a" },
    plant: (world) => failAs(world, { app: "mgr" }, end),
  },
  {
    cause: "the mons run and do not answer",
    reason: "StartingMons",
    message:
      "Starting mons: 3 of 3 running, quorum unknown; their Pods have been running since <start>, but Ceph does not answer in time; check the load on their nodes and disks, and that mons and operator can reach the mons on ports 3300 and 6789: kubectl logs -n rook-ceph -l app=rook-ceph-mon",
    plant: (world) =>
      world.sim.ceph.intercept((command) => {
        throw new CephError("timedOut", command.prefix, "no answer within 15 s");
      }),
  },
  {
    cause: "an IP family that Kubernetes does not assign to Services",
    reason: "StartingMons",
    message:
      "mon <mon> gets no address: Kubernetes assigns no <family> addresses to Services here; set spec.network.ipFamily to a family that it assigns",
    plant: (world) => {
      changeSpec(world, { network: { ipFamily: "IPv6" } });
      return () => changeSpec(world, { network: {} });
    },
    values: { mon: "d", family: "IPv6" },
  },
  {
    cause: "an IP family without addresses on the nodes",
    reason: "NetworkChangeBlocked",
    message:
      "Replacing mon <mon> on <node>: it listens on <address>, but spec.network.ipFamily is <family>; no node can take the new mon: node1 has no IPv6 address, node2 has no IPv6 address, node3 has no IPv6 address; give the nodes IPv6 addresses (or name one in annotation network.rook.io/mon-ip), or revert spec.network",
    spec: { network: { provider: "host" } },
    plant: (world) => {
      changeSpec(world, { network: { provider: "host", ipFamily: "IPv6" } });
      return () => changeSpec(world, { network: { provider: "host" } });
    },
    values: { mon: "a", node: "node1", address: "192.0.2.1", family: "IPv6" },
  },
  {
    cause: "a node without an address, on the host network",
    reason: "NotEnoughNodes",
    message:
      "mon.count is 3, but only 2 of 3 nodes can take a mon; give <node> an IPv4 address (or name one in annotation network.rook.io/mon-ip), add nodes, lower mon.count, or set mon.allowMultiplePerNode (not for production)",
    spec: { network: { provider: "host" } },
    isThereBefore: true,
    plant: (world) => {
      setNodeAddresses(world.user, "node2");
      return () => setNodeAddresses(world.user, "node2", "192.0.2.2");
    },
    values: { node: "node2" },
  },
  {
    cause: "new addresses of all nodes, on the host network",
    reason: "MonFailoverBlocked",
    message:
      "Starting mons: 0 of 3 in quorum; mon a on node1 cannot serve: the monmap lists it at 192.0.2.1, but node1 now has 192.0.2.101; mon b on node2 cannot serve: the monmap lists it at 192.0.2.2, but node2 now has 192.0.2.102; mon c on node3 cannot serve: the monmap lists it at 192.0.2.3, but node3 now has 192.0.2.103; no mon can be replaced without a majority: add the former addresses next to the new ones (ip address add: 192.0.2.1 on node1, 192.0.2.2 on node2, 192.0.2.3 on node3) and restart Ceph's Pods; once Ready is True, remove the former address and restart the mon, one node at a time: the operator then replaces it",
    spec: { network: { provider: "host" } },
    plant: (world) => {
      for (const n of [1, 2, 3]) setNodeAddresses(world.user, `node${n}`, `192.0.2.10${n}`);
      return () => {
        for (const n of [1, 2, 3]) setNodeAddresses(world.user, `node${n}`, `192.0.2.${n}`);
      };
    },
  },
  {
    cause: "a second CephCluster in the namespace",
    reason: "NamespaceTaken",
    message:
      "Namespace <namespace> already contains CephCluster <name>; only one CephCluster per namespace is supported: create this one in another namespace",
    told: (world) => world.user.get(CephCluster, { namespace, name: "another" }),
    plant: (world) =>
      void world.user.create(CephCluster, {
        ...clusterOf(),
        metadata: { namespace, name: "another" },
      }),
    incurable: "a namespace has room for one",
    values: { namespace, name: clusterKey.name },
  },
  {
    cause: "a second CephCluster with the same dataDirHostPath",
    reason: "DataDirTaken",
    message:
      "spec.dataDirHostPath is <path>, which CephCluster <name> already uses: on a shared node, their mons would use the same folders; the field cannot be changed, so if this CephCluster is new, delete it, and create it again with another folder, such as <path>-<namespace>",
    told: (world) => world.user.get(CephCluster, { namespace: "elsewhere", name: "another" }),
    plant: (world) => {
      world.user.create(Namespace, {
        apiVersion: "v1",
        kind: "Namespace",
        metadata: { name: "elsewhere" },
      });
      giveHomeRights(world.user, "elsewhere");
      world.user.create(CephCluster, {
        ...clusterOf(),
        metadata: { namespace: "elsewhere", name: "another" },
      });
    },
    incurable: "a cluster that is made takes no other folder",
    values: { path: "/var/lib/rook", name: "rook-ceph/rook-ceph", namespace: "elsewhere" },
  },
  {
    cause: "daemons of Rook that the operator cannot run",
    reason: "DaemonsNotSupported",
    message:
      "Rook created daemons that this operator cannot run yet: <osd> (encrypted or with a metadata device, on a node's devices without LVM); it changes nothing in this cluster; install Rook's operator again",
    plant: (world) => {
      const setMetadata = (value: string) => {
        const { store } = world.sim;
        const found = world.user.get(Deployment, { namespace, name: "rook-ceph-osd-0" });
        if (found === undefined) throw new Error("osd.0 has no Deployment");
        const changed = structuredClone(found);
        for (const container of changed.spec?.template.spec?.containers ?? [])
          container.env = [
            ...(container.env ?? []).filter(({ name }) => name !== "ROOK_WAL_DEVICE"),
            { name: "ROOK_WAL_DEVICE", value },
          ];
        store.update(
          store.resource(Deployment),
          { ...changed, metadata: { ...changed.metadata } },
          { fieldManager: "rook" },
        );
      };
      setMetadata("/dev/sdc");
      return () => setMetadata("");
    },
    values: { osd: "osd.0" },
  },
  {
    cause: "Rook runs the daemons on the host network, against the spec",
    reason: "DaemonsNotSupported",
    message:
      "Rook runs the daemons on the host network, but the spec asks for the Pod network, and ROOK_ENFORCE_HOST_NETWORK has no effect; the operator changes nothing in this cluster, because clients would lose the mons; set spec.network.provider to host",
    spec: { mon: { count: 1 } },
    plant: (world) =>
      asRook(world, "v1.20.6", ({ metadata, spec }) => {
        if (spec?.template.spec !== undefined && metadata.labels?.["app"] !== "rook-ceph-mon")
          spec.template.spec.hostNetwork = true;
      }),
    incurable: "with the remedy, the operator replaces the mon",
    values: {},
  },
  {
    cause: "Rook exports the mons to other Kubernetes clusters",
    reason: "DaemonsNotSupported",
    message:
      "Rook's mons depend on spec.network.multiClusterService, which has no effect; the operator changes nothing in this cluster, because it could lose the quorum; install Rook's operator again",
    spec: { mon: { count: 1 }, network: { multiClusterService: { enabled: true } } },
    plant: (world) => asRook(world, "v1.20.6", () => undefined),
    incurable: "with the remedy, Rook runs the cluster",
    values: {},
  },
  {
    cause: "a Rook older than 1.20 runs the CSI drivers",
    reason: "DaemonsNotSupported",
    message:
      "Rook <version> runs the CSI drivers without ceph-csi-operator, and they would not learn the addresses of new mons; the operator changes nothing in this cluster; install Rook's operator again, and update it to 1.20 first",
    plant: (world) => {
      asRook(world, "v1.17.9");
      const metadata = { namespace, name: "rook-ceph-csi-config" };
      const data = {
        "csi-cluster-config-json": JSON.stringify([
          { clusterID: namespace, monitors: ["192.0.2.1:6789"] },
        ]),
      };
      world.user.create(ConfigMap, { apiVersion: "v1", kind: "ConfigMap", metadata, data });
      return () => asRook(world, "v1.20.6");
    },
    values: { version: "v1.17.9" },
  },
  {
    cause: "a CephCluster with the label do-not-reconcile",
    reason: "NotReconciled",
    message:
      "The label ceph.rook.io/do-not-reconcile is set: the operator does not reconcile this object until the label is removed; its pools, file systems and other objects are still reconciled, unless they have the label too",
    status: "Unknown",
    plant: (world) => {
      const set = (labels: Record<string, string>) => () =>
        changeObject(world, CephCluster, clusterKey.name, (c) => ({
          ...c,
          metadata: { ...c.metadata, labels },
        }));
      set({ "ceph.rook.io/do-not-reconcile": "true" })();
      return set({});
    },
  },
  {
    cause: "dependents of a CephCluster that is being deleted",
    reason: "ObjectHasDependents",
    message:
      'CephCluster "rook-ceph/rook-ceph" will not be deleted until all dependents are removed: <kind>: [<names>] (<count>); if the deletion is a mistake, delete nothing else, suspend GitOps, and run jackdaw recover --namespace rook-ceph; delete them only if nobody needs their data',
    condition: "DeletionIsBlocked",
    status: "True",
    plant: (world) => {
      world.user.create(CephClient, {
        apiVersion: "ceph.rook.io/v1",
        kind: "CephClient",
        metadata: { namespace, name: "images" },
        spec: { caps: { mon: "profile rbd" } },
      });
      removeObject(world, CephCluster, clusterKey.name);
    },
    incurable: "without it there is no CephCluster any more",
    values: { kind: "CephClient", names: "images", count: "1" },
  },
];
