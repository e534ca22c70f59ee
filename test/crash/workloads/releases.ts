import { readFileSync } from "node:fs";
import { CephCluster } from "../../../src/operator/api/ceph-cluster/ceph-cluster.ts";
import { msgr2Port } from "../../../src/operator/ceph/mon-host.ts";
import { CephConnection } from "../../../src/operator/csi/configure/ceph-connection.ts";
import { type Release, releases } from "../../releases/releases.ts";
import type { CrashWorld } from "../crash-world.ts";
import { changedIdentity } from "../releases/identity.ts";
import { notReady } from "../releases/not-ready.ts";
import { openCluster } from "../releases/open-cluster.ts";
import {
  type ClusterName,
  type RecordedCluster,
  readCluster,
  surroundings,
} from "../releases/recorded-cluster.ts";
import { type Restarts, watchRestarts } from "../restarts.ts";
import type { Workload } from "../workload.ts";

/** The types of daemons that the manual says restart in the update from a release. */
const restartedTypes: Readonly<Record<string, readonly string[]>> = {
  e7e7b783: ["mon", "mgr", "mds", "rgw", "rbd-mirror", "fs-mirror"],
};

/**
 * Today's operator starts in a cluster of a release: all objects become Ready with the same
 * identity, and each daemon restarts once at most.
 */
export function updateFrom({ commit, clusters }: Release, name: ClusterName): Workload {
  let read: RecordedCluster | undefined;
  const cluster = () => (read ??= readCluster(readFileSync(clusters, "utf8"), name));
  const restarts = new WeakMap<CrashWorld, Restarts>();
  return {
    name: `update-the-operator-from-${commit}-${name}`,
    nodes: surroundings[name].nodes,
    takesOver: () => openCluster(cluster()),
    act: (world) => {
      // a release without requireMsgr2 has left the mons at both ports
      const monsTwice =
        name === "host-network" &&
        world.sim.ceph.state()?.mons.some(({ port }) => port !== msgr2Port) === true;
      restarts.set(world, watchRestarts(world, { monsTwice, only: restartedTypes[commit] }));
    },
    // the operator waits before it calls an election for a mon with new ports
    ...(name === "host-network" ? { restForMs: 30_000 } : {}),
    wants: (world) => {
      const csi =
        world.user.list(CephConnection).length === world.user.list(CephCluster).length
          ? []
          : ["a CephCluster has no CephConnection"];
      const problems = [
        ...(restarts.get(world)?.problems() ?? []),
        ...notReady(world),
        ...changedIdentity(world, cluster()),
        ...csi,
      ];
      return problems.join("; ") || undefined;
    },
    underFaults: {
      only: ["write:kill", "command:kill"],
      why: "the workloads that change templates and ports run the same steps under all faults",
    },
  };
}

/**
 * The cluster with most to change, of each release, and the one whose S3 users and accounts get
 * their marks. `test/releases/test-clusters.ts` runs all recorded clusters without a fault.
 */
export const releaseWorkloads: readonly Workload[] = releases.flatMap((release) => [
  updateFrom(release, "host-network"),
  ...(release.commit === "16ac5eea" ? [updateFrom(release, "buckets")] : []),
]);
