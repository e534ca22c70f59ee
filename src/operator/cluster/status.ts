import { isOwnedBy, isSameJson } from "../../library/kube/index.ts";
import {
  type CephCluster,
  type CephClusterStatus,
  isExternal,
} from "../api/ceph-cluster/ceph-cluster.ts";
import type { CephStatus, CephVersions } from "../ceph/commands/cluster.ts";
import { oldestImage } from "../daemons/image/plan-versions.ts";
import { appOf } from "../daemons/labels.ts";
import type { Harm } from "../reconciler/pass/findings.ts";
import type { DeletionState } from "../reconciler/pass/pass-result.ts";
import { cut } from "../reconciler/status/message.ts";
import type { Verdict } from "../reconciler/status/verdict.ts";
import { apps } from "./for-steps/names.ts";
import { judgeQuorumInPass } from "./for-steps/quorum.ts";
import type { EventReason } from "./for-steps/reasons.ts";
import type { World } from "./for-steps/world.ts";
import type { ClusterPass } from "./reconcile.ts";

/** Rook's fields `state` and `message` for a verdict, and its `phase` for an external cluster. */
export function stateOf(
  { isReady, isBlocked, message }: Verdict,
  deletion: DeletionState<EventReason> | undefined,
  cluster: CephCluster,
): Pick<CephClusterStatus, "phase" | "state" | "message"> {
  if (isExternal(cluster) && deletion === undefined) {
    const phase = isReady ? "Connected" : "Connecting";
    return { phase, state: isBlocked ? "Error" : phase, message };
  }
  const open = isBlocked ? "Error" : "Creating";
  return {
    state: deletion !== undefined ? "Deleting" : isReady ? "Created" : open,
    message: deletion?.state === "blocked" ? cut(deletion.message) : message,
  };
}

/** The status fields that only a CephCluster has. All of them are derived again in each pass. */
export function statusFields(
  pass: ClusterPass & { readonly deviceClasses: readonly string[] | undefined },
): Partial<CephClusterStatus> {
  const { seen, versions, identity, osds, deviceClasses, cephx = {} } = pass;
  const runs = versions && oldestImage(versions.plan);
  const time = new Date(seen.now).toISOString().replace(/\.\d+Z$/, "Z");
  return {
    ...(runs === undefined ? {} : { version: { image: runs.image, version: runs.label } }),
    ...(Object.keys(cephx).length === 0
      ? {}
      : { cephx: { ...seen.cluster.status?.cephx, ...cephx } }),
    ...cephOf(
      {
        fsid: identity?.fsid,
        ceph: seen.ceph?.status,
        versions: seen.ceph?.versions,
        hasRun: isExternal(seen.cluster) ? identity !== undefined : hasRun(seen),
        isQuorumUnknown: !isExternal(seen.cluster) && judgeQuorumInPass(seen) === "unknown",
      },
      time,
    ),
    ...(osds === undefined || osds.wanted === 0
      ? {}
      : {
          storage: {
            ...(deviceClasses ? { deviceClasses: deviceClasses.map((name) => ({ name })) } : {}),
            osd: { storeType: { bluestore: osds.wanted } },
          },
        }),
  };
}

/** The commands do not ask an external Ceph, so its status has these harms as data, too. */
export function stoppedClientsOf(
  cluster: CephCluster,
  harms: readonly Harm[],
): Pick<CephClusterStatus, "stoppedClients"> {
  if (!isExternal(cluster) || harms.length === 0) return {};
  return {
    stoppedClients: harms.map(({ reason, message, pools }) => ({
      reason,
      message,
      ...(pools && { pools: [...pools] }),
    })),
  };
}

interface SaidByCeph {
  /** The cluster's fsid; undefined while it has no identity. */
  readonly fsid: string | undefined;
  /** Undefined while Ceph does not answer. */
  readonly ceph: CephStatus | undefined;
  readonly versions: CephVersions | undefined;
  readonly hasRun: boolean;
  readonly isQuorumUnknown: boolean;
}

/** Whether this CephCluster once had a quorum: only then does it get OSDs. */
function hasRun({ cluster, deployments }: World): boolean {
  return deployments.some(
    (deployment) => appOf(deployment) === apps.osd && isOwnedBy(deployment, cluster.metadata.uid),
  );
}

/**
 * Ceph's own status. While Ceph does not answer, a new cluster has only its fsid. A cluster that has
 * run is in error, or has a warning if its mons may have a quorum.
 */
function cephOf(
  { fsid, ceph: status, versions, hasRun, isQuorumUnknown }: SaidByCeph,
  time: string,
): Pick<CephClusterStatus, "ceph"> {
  if (status === undefined && hasRun) {
    const health = isQuorumUnknown ? "HEALTH_WARN" : "HEALTH_ERR";
    const details = { error: { severity: health, message: "the mons do not answer" } };
    return {
      ceph: {
        health,
        details,
        ...(fsid === undefined ? {} : { fsid }),
        lastChecked: time,
      },
    };
  }
  if (status === undefined) return fsid === undefined ? {} : { ceph: { fsid } };
  return {
    ceph: {
      health: status.health.status,
      details: Object.fromEntries(
        Object.entries(status.health.checks).map(([code, check]) => [
          code,
          { severity: check.severity, message: check.summary.message },
        ]),
      ),
      fsid: status.fsid,
      lastChecked: time,
      capacity: {
        bytesTotal: status.pgmap.bytes_total,
        bytesUsed: status.pgmap.bytes_used,
        bytesAvailable: status.pgmap.bytes_avail,
        lastUpdated: time,
      },
      ...(versions
        ? {
            versions: Object.fromEntries(
              Object.entries(versions).map(([daemon, counts]) => [daemon, { ...counts }]),
            ),
          }
        : {}),
    },
  };
}

/**
 * Whether two statuses are equivalent for a reader: times of checks do not count, nor do usage
 * changes of up to 5 % of the capacity.
 */
export function tellsTheSame(left: CephClusterStatus, right: CephClusterStatus): boolean {
  return (
    isSameJson(essence(left), essence(right)) &&
    Math.abs((left.ceph?.capacity?.bytesUsed ?? 0) - (right.ceph?.capacity?.bytesUsed ?? 0)) <=
      (right.ceph?.capacity?.bytesTotal ?? 0) / 20
  );
}

function essence(status: CephClusterStatus): unknown {
  const { ceph, conditions = [] } = status;
  return {
    ...status,
    conditions: conditions.map((condition) => ({ ...condition, lastTransitionTime: undefined })),
    ceph: ceph && { ...ceph, lastChecked: undefined, capacity: ceph.capacity?.bytesTotal },
  };
}
