import { readFileSync } from "node:fs";
import { msgr2Port } from "../../../src/ceph/mon-host.ts";
import { CephConnection } from "../../../src/csi/ceph-connection.ts";
import type { SimClusterState } from "../../../src/simceph/sim-cluster.ts";
import { fieldsOf, type SimObject } from "../../../src/simkube/api/sim-object.ts";
import { type Release, releases } from "../../releases/releases.ts";
import type { CrashWorld } from "../crash-world.ts";
import { notReady } from "../releases/not-ready.ts";
import { openCluster } from "../releases/open-cluster.ts";
import { type ClusterName, clusterNodes, type RecordedCluster, readCluster } from "../releases/recorded-cluster.ts";
import { type Restarts, watchRestarts } from "../restarts.ts";
import type { Workload } from "../workload.ts";

/** What clients and data depend on, by name. */
function identityOf({ ceph, disks, folders }: Omit<SimClusterState, "store">, objects: readonly SimObject[]): Map<string, unknown> {
  const named = <T>(each: Iterable<T>, entry: (it: T) => readonly [string, unknown]) => [...each].map(entry);
  const secrets = objects.filter(({ kind }) => kind === "Secret");
  return new Map([
    ["the fsid", [...ceph.keys()]],
    ...[...ceph.values()].flatMap(({ mons, osds, pools, entities, fsMap, dashboardUsers }) => [
      ["the set of mons", mons.map(({ name, host }) => `${name} ${host}`).sort()] as const,
      ["the set of OSDs", [...osds.values()].map(({ id, uuid, location, deviceClass }) => [id, uuid, location, deviceClass])] as const,
      ["the set of pools", pools.map(({ pool, pool_name, size, crush_rule }) => [pool, pool_name, size, crush_rule])] as const,
      ...named(fsMap.filesystems.values(), ({ name, id, dataPools, groups }) => [
        `file system ${name}`,
        [id, dataPools, [...groups.keys()]],
      ]),
      ...named(entities, ([name, { key }]) => [`the key of ${name}`, key]),
      ...named(dashboardUsers, ([name, password]) => [`the password of ${name}`, password]),
    ]),
    ...named(disks, ([name, { content }]) => [`disk ${name}`, ["fsid", "uuid"].map((field) => fieldsOf(content)[field])]),
    ...[...folders].flatMap(([node, paths]) => named(paths.keys(), (path) => [`folder ${path} of ${node}`, "exists"])),
    ...named(secrets, ({ metadata }) => [`Secret ${metadata.name ?? ""}`, metadata.uid]),
    ...named(
      objects.filter(({ apiVersion }) => apiVersion === CephConnection.apiVersion),
      ({ kind, metadata, spec }) => [`${kind} ${metadata.name ?? ""}`, [metadata.uid, fieldsOf(spec)["monitors"]]],
    ),
  ]);
}

function changedIdentity({ sim }: CrashWorld, cluster: RecordedCluster): string[] {
  const objects = sim.store.resources().flatMap((resource) => sim.store.list(resource));
  const now = identityOf({ ceph: sim.ceph.save(), disks: sim.disks.save(), folders: sim.folders.save() }, objects);
  return [...identityOf(cluster, cluster.objects)].flatMap(([what, was]) =>
    JSON.stringify(now.get(what)) === JSON.stringify(was) ? [] : `${what} has changed`,
  );
}

/** Today's operator starts in a cluster of a release: all objects become Ready with the same identity, and each daemon restarts once at most. */
export function updateFrom({ commit, clusters }: Release, name: ClusterName): Workload {
  let read: RecordedCluster | undefined;
  const cluster = () => (read ??= readCluster(readFileSync(clusters, "utf8"), name));
  const restarts = new WeakMap<CrashWorld, Restarts>();
  return {
    name: `update-the-operator-from-${commit}-${name}`,
    nodes: clusterNodes[name],
    takesOver: () => openCluster(cluster()),
    act: (world) => {
      // a release without requireMsgr2 has left the mons at both ports
      const monsTwice = name === "host-network" && world.sim.ceph.state()?.mons.some(({ port }) => port !== msgr2Port) === true;
      restarts.set(world, watchRestarts(world, { monsTwice }));
    },
    wants: (world) => {
      const csi = world.user.list(CephConnection).length === 1 ? [] : ["there is no CephConnection"];
      const problems = [...(restarts.get(world)?.problems() ?? []), ...notReady(world), ...changedIdentity(world, cluster()), ...csi];
      return problems.join("; ") || undefined;
    },
    // the workloads that change templates and ports run the same steps under all faults
    underFaults: ["write:kill", "command:kill"],
  };
}

/** The cluster with most to change, of each release. `test/releases/clusters.test.ts` runs all recorded clusters without a fault. */
export const releaseWorkloads: readonly Workload[] = releases.map((release) => updateFrom(release, "host-network"));
