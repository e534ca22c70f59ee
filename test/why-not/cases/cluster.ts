import { CephClient } from "../../../src/api/ceph-client/ceph-client.ts";
import { CephCluster } from "../../../src/api/ceph-cluster/ceph-cluster.ts";
import { CephError } from "../../../src/ceph/ceph-error.ts";
import { ConfigMap, Deployment, Namespace } from "../../../src/kube/kinds.ts";
import { type CrashWorld, clusterKey, clusterOf } from "../../crash/crash-world.ts";
import { giveHomeRights, takeHomeRights } from "../../support/give-rights.ts";
import { setNodeAddresses } from "../../support/set-node-addresses.ts";
import type { WhyNotCase } from "../why-not-case.ts";
import { changeObject, changeSpec, failAs, namespace, removeObject } from "./plant.ts";

const reef = "quay.io/ceph/ceph:v18.2.7";
const tentacle = "quay.io/ceph/ceph:v20.2.4";
const want = (world: CrashWorld, image: string): void => changeSpec(world, { cephVersion: { image } });
const end = { type: "crash", exitCode: 1, message: "" } as const;

/** Lets this version of Rook write every Deployment. */
function asRook(world: CrashWorld, version: string, edit: (deployment: Deployment) => void = () => {}): void {
  const { store } = world.sim;
  for (const found of structuredClone(world.user.list(Deployment, namespace))) {
    edit(found);
    const metadata = { ...found.metadata, labels: { ...found.metadata.labels, "rook-version": version } };
    world.byUser(() => store.update(store.resource(Deployment), { ...found, metadata }, { fieldManager: "rook" }));
  }
}

/** An image that is asked for and not taken. */
const image = (cause: string, from: string, to: string, values: Record<string, string>): WhyNotCase => ({
  cause,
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
    isThereBefore: true,
    plant: (world) => {
      takeHomeRights(world.user, namespace);
      return () => giveHomeRights(world.user, namespace);
    },
    values: { verb: "list", resource: "deployments.apps", namespace },
  },
  image("a Ceph older than the running one", tentacle, reef, { version: "18.2.7" }),
  image("a Ceph that is too old", tentacle, "quay.io/ceph/ceph:v17.2.7", { version: "17.2.7" }),
  image("a Ceph that is known to damage data", "quay.io/ceph/ceph:v18.2.4", "quay.io/ceph/ceph:v18.2.6", { version: "18.2.6" }),
  image("an update that is known to fail", "quay.io/ceph/ceph:v19.2.6", "quay.io/ceph/ceph:v20.2.3", { version: "20.2.3" }),
  {
    ...image("an update while Ceph is in HEALTH_ERR", reef, tentacle, {}),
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
    values: { mon: "b", other: "c" },
    plant: (world) => {
      const ends = ["b", "c"].map((id) => failAs(world, { app: "mon", id }, end));
      return () => ends.forEach((stop) => stop());
    },
  },
  {
    cause: "no mgr",
    values: { mgr: "a" },
    plant: (world) => failAs(world, { app: "mgr" }, end),
  },
  {
    cause: "the mons run and do not answer",
    plant: (world) =>
      world.sim.ceph.intercept((command) => {
        throw new CephError("timedOut", command.prefix, "no answer within 15 s");
      }),
  },
  {
    cause: "an IP family that Kubernetes does not assign to Services",
    plant: (world) => {
      changeSpec(world, { network: { ipFamily: "IPv6" } });
      return () => changeSpec(world, { network: {} });
    },
    values: { mon: "d", family: "IPv6" },
  },
  {
    cause: "an IP family without addresses on the nodes",
    spec: { network: { provider: "host" } },
    plant: (world) => {
      changeSpec(world, { network: { provider: "host", ipFamily: "IPv6" } });
      return () => changeSpec(world, { network: { provider: "host" } });
    },
    values: { mon: "a", node: "node1", address: "192.0.2.1", family: "IPv6" },
  },
  {
    cause: "a node without an address, on the host network",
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
    told: (world) => world.user.get(CephCluster, { namespace, name: "another" }),
    plant: (world) => void world.user.create(CephCluster, { ...clusterOf(), metadata: { namespace, name: "another" } }),
    incurable: "a namespace has room for one",
    values: { namespace, name: clusterKey.name },
  },
  {
    cause: "a second CephCluster with the same dataDirHostPath",
    told: (world) => world.user.get(CephCluster, { namespace: "elsewhere", name: "another" }),
    plant: (world) => {
      world.user.create(Namespace, { apiVersion: "v1", kind: "Namespace", metadata: { name: "elsewhere" } });
      giveHomeRights(world.user, "elsewhere");
      world.user.create(CephCluster, { ...clusterOf(), metadata: { namespace: "elsewhere", name: "another" } });
    },
    incurable: "a cluster that is made takes no other folder",
    values: { path: "/var/lib/rook", name: "rook-ceph/rook-ceph", namespace: "elsewhere" },
  },
  {
    cause: "daemons of Rook that the operator cannot run",
    plant: (world) => {
      const setEncrypted = (encrypted: string) => {
        const { store } = world.sim;
        const found = world.user.get(Deployment, { namespace, name: "rook-ceph-osd-0" });
        if (found === undefined) throw new Error("osd.0 has no Deployment");
        const metadata = { ...found.metadata, labels: { ...found.metadata.labels, encrypted } };
        store.update(store.resource(Deployment), { ...found, metadata }, { fieldManager: "rook" });
      };
      setEncrypted("true");
      return () => setEncrypted("false");
    },
    values: { osd: "osd.0" },
  },
  {
    cause: "Rook runs the daemons on the host network, against the spec",
    spec: { mon: { count: 1 } },
    plant: (world) =>
      asRook(world, "v1.20.6", ({ metadata, spec }) => {
        if (spec?.template.spec !== undefined && metadata.labels?.["app"] !== "rook-ceph-mon") spec.template.spec.hostNetwork = true;
      }),
    incurable: "with the remedy, the operator replaces the mon",
    values: {},
  },
  {
    cause: "a Rook older than 1.20 runs the CSI drivers",
    plant: (world) => {
      asRook(world, "v1.17.9");
      const metadata = { namespace, name: "rook-ceph-csi-config" };
      const data = { "csi-cluster-config-json": JSON.stringify([{ clusterID: namespace, monitors: ["192.0.2.1:6789"] }]) };
      world.user.create(ConfigMap, { apiVersion: "v1", kind: "ConfigMap", metadata, data });
      return () => asRook(world, "v1.20.6");
    },
    values: { version: "v1.17.9" },
  },
  {
    cause: "a CephCluster with the label do-not-reconcile",
    status: "Unknown",
    plant: (world) => {
      const set = (labels: Record<string, string>) => () =>
        changeObject(world, CephCluster, clusterKey.name, (c) => ({ ...c, metadata: { ...c.metadata, labels } }));
      set({ "ceph.rook.io/do-not-reconcile": "true" })();
      return set({});
    },
  },
  {
    cause: "dependents of a CephCluster that is being deleted",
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
