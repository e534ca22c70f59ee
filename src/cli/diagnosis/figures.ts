// The figures at the top of the screen.

import type { Deployment } from "../../library/kube/index.ts";
import { layOut } from "../../operator/capacity/layout.ts";
import type { RoomFacts } from "../../operator/capacity/observe.ts";
import { estimateRoom, tightestPool } from "../../operator/capacity/room.ts";
import { compareCephVersions, parseCephVersion } from "../../operator/ceph/ceph-version.ts";
import { type CephStatus, listedGateways } from "../../operator/ceph/commands/cluster.ts";
import { classesOf, hasRegistered } from "../../operator/csi/observe/drivers.ts";
import { presenceOf } from "../../operator/daemons/daemon-state.ts";
import { sayLabel } from "../../operator/daemons/image/daemon-images.ts";
import { cephVersionLabel } from "../../operator/daemons/labels.ts";
import { labelled } from "../../operator/daemons/lookups.ts";
import { daemonTypes } from "../../operator/kinds/index.ts";
import { known } from "../cluster/fact.ts";
import { lastCheckOf } from "../rules/operator.ts";
import { isQuorumLost } from "./observe/ask-ceph.ts";
import { isUnready, type Observed } from "./observe.ts";
import { recordOf } from "./problems/ceph.ts";
import { osdsWithoutDeployment } from "./problems/missing-osds.ts";
import { countPgs } from "./problems/placement-groups.ts";

/** How much a cluster has of everything. */
export interface Figures {
  /**
   * `isLive` is false if the figures are from the CephCluster's status, as of `checkedAt`.
   * Undefined if neither Ceph nor a current status has any.
   */
  readonly ceph:
    | { readonly health: string; readonly isLive: boolean; readonly checkedAt?: string | undefined }
    | undefined;
  /** The versions of Ceph that the daemons' Deployments have, the oldest first. */
  readonly versions: readonly string[];
  readonly capacity: { readonly usedBytes: number; readonly totalBytes: number } | undefined;
  /**
   * For each group of pools that share disks, the estimate of what its largest pool could still
   * store there, without copies. Undefined if Ceph has not told it.
   */
  readonly room:
    | readonly {
        readonly roots: readonly string[];
        readonly pool: string;
        readonly roomBytes: number;
      }[]
    | undefined;
  /** `moving` counts those that Ceph recovers or backfills, and those that wait for that. */
  readonly placementGroups:
    | Readonly<Record<"total" | "clean" | "inactive" | "moving", number>>
    | undefined;
  /** Copies of objects that Ceph has yet to make or move; undefined if there are none. */
  readonly recovery: Recovery | undefined;
  readonly daemons: readonly DaemonCount[];
  /** For each type, how many daemons run the newest version; undefined if all do. */
  readonly update: readonly DaemonCount[] | undefined;
  /**
   * The CSI drivers of the cluster's StorageClasses and of ceph-csi-operator, and on how many nodes
   * each is registered.
   */
  readonly drivers: readonly {
    readonly name: string;
    readonly nodes: number;
    readonly isMissing: boolean;
  }[];
}

/** Of the daemons of a type. */
export interface DaemonCount {
  readonly type: string;
  readonly ready: number;
  readonly wanted: number;
}

interface Recovery {
  readonly degraded: number;
  readonly misplaced: number;
  readonly copies: number;
  readonly bytesPerSecond: number;
}

/** The fields that `ceph status` has only while there is something to recover. */
type Recovering = Partial<
  Record<`${"degraded" | "misplaced"}_${"objects" | "total"}` | "recovering_bytes_per_sec", number>
>;

/** Ceph's own figures, or else those in the CephCluster's status. */
export function cephFigures(
  seen: Observed,
  isOperatorDown: boolean,
): Pick<Figures, "ceph" | "capacity" | "room" | "placementGroups" | "recovery"> {
  const capacityOf = (usedBytes = 0, totalBytes = 0) =>
    totalBytes === 0 ? undefined : { usedBytes, totalBytes };
  if (seen.ceph.type !== "answered") {
    const record = isQuorumLost(seen.ceph) ? undefined : recordOf(seen, isOperatorDown);
    const { health, capacity } = record ?? {};
    const ceph =
      health === undefined ? undefined : { health, isLive: false, checkedAt: lastCheckOf(seen) };
    return {
      ceph,
      capacity: capacityOf(capacity?.bytesUsed, capacity?.bytesTotal),
      room: undefined,
      placementGroups: undefined,
      recovery: undefined,
    };
  }
  const { health } = seen.ceph.health.status;
  const pgmap: CephStatus["pgmap"] & Recovering = seen.ceph.health.status.pgmap;
  const {
    degraded_objects: degraded = 0,
    misplaced_objects: misplaced = 0,
    recovering_bytes_per_sec: bytesPerSecond = 0,
  } = pgmap;
  const copies = pgmap.degraded_total ?? pgmap.misplaced_total ?? 0;
  return {
    ceph: { health: health.status, isLive: true },
    capacity: capacityOf(pgmap.bytes_used, pgmap.bytes_total),
    room: seen.ceph.space && roomIn(seen.ceph.space),
    placementGroups: countPgs(seen.ceph.health.status),
    recovery:
      degraded + misplaced > 0 ? { degraded, misplaced, copies, bytesPerSecond } : undefined,
  };
}

function roomIn(space: RoomFacts): Figures["room"] {
  return estimateRoom(space, layOut(space)).groups.flatMap((group) => {
    const { roots } = group;
    const pool = tightestPool(group);
    return pool === undefined ? [] : { roots, pool: pool.name, roomBytes: pool.roomBytes };
  });
}

/** How many daemons serve, and which versions they have. */
export function daemonFigures(seen: Observed): Pick<Figures, "daemons" | "versions" | "update"> {
  const { deployments, ceph } = seen;
  const status = ceph.type === "answered" ? ceph.health.status : undefined;
  const fsmap = status?.fsmap;
  // a daemon may run and still not serve
  const serving: Readonly<Record<string, number | undefined>> = {
    mon: status?.quorum.length,
    mgr: status && Number(status.mgrmap.available) + status.mgrmap.num_standbys,
    osd: status?.osdmap.num_up_osds,
    mds: fsmap?.by_rank && fsmap.by_rank.length + (fsmap["up:standby"] ?? 0),
    rgw: status && listedGateways(status)?.length,
  };
  const labelOf = ({ metadata }: Deployment) => metadata.labels?.[cephVersionLabel];
  const versions = [...new Set(deployments.flatMap((each) => labelOf(each) ?? []))]
    .flatMap((label) => {
      const version = parseCephVersion(label);
      return version === undefined ? [] : [{ label, version }];
    })
    .sort((a, b) => compareCephVersions(a.version, b.version))
    .map(({ label }) => label);
  const countsOf = (readyOf: (deployment: Deployment) => number): DaemonCount[] =>
    daemonTypes.flatMap(({ type, app }) => {
      const all = labelled(deployments, "app", app);
      const deployed = all.reduce((sum, { spec }) => sum + Math.max(spec?.replicas ?? 1, 1), 0);
      const wanted = deployed + (type === "osd" ? osdsWithoutDeployment(seen).length : 0);
      const ready = all.reduce((sum, each) => sum + readyOf(each), 0);
      return wanted === 0
        ? []
        : [{ type, ready: Math.min(ready, wanted, serving[type] ?? wanted), wanted }];
    });
  const readyOf = (deployment: Deployment) => {
    const { isUp, readyPods } = presenceOf(deployment);
    return isUp ? readyPods : 0;
  };
  const updatedOf = (each: Deployment) =>
    labelOf(each) === versions.at(-1) && !isUnready(each) ? readyOf(each) : 0;
  return {
    versions: versions.map(sayLabel),
    daemons: countsOf(readyOf),
    update: versions.length > 1 ? countsOf(updatedOf) : undefined,
  };
}

/** On how many nodes each CSI driver is registered. */
export function driverFigures({ csi, nodes, namespace }: Observed): Figures["drivers"] {
  const names = [
    ...classesOf(known(csi.classes) ?? [], namespace).map(({ provisioner }) => provisioner),
    ...csi.drivers.map(({ metadata }) => metadata.name),
  ];
  return [...new Set(names)].sort().map((name) => ({
    name,
    nodes: nodes.filter((node) => hasRegistered(node, name)).length,
    isMissing: csi.lack?.provisioners.includes(name) === true,
  }));
}
