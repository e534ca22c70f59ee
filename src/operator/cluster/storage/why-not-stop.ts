import type { OsdStopReport } from "../../ceph/commands/osd.ts";
import type { PoolDetail } from "../../ceph/commands/pool.ts";
import { sayHowToAddCopies } from "../../hazards/explain-node-loss.ts";
import { counted, plural } from "../../text.ts";
import type { OsdStopRefusal } from "./ask-to-stop-osds.ts";

/** Maximum number of pools to name for each reason. */
const mostPools = 3;

/** Explains why an OSD must not stop: the pools whose PGs need it, and the remedy. */
export function whyNotStop(refusal: OsdStopRefusal, pools: readonly PoolDetail[]): string {
  switch (refusal.type) {
    case "noMgr":
      return "without an active mgr, Ceph cannot say whether it is safe to stop";
    case "noAnswer":
      return `the active mgr does not answer whether it is safe to stop: ${refusal.words}`;
    case "lastInSite":
      return `some PGs would have no replica in ${refusal.site.type} ${refusal.site.name}, and in stretch mode their clients would wait; they need a second replica there first, so bring back any OSD that is down there, or add a storage node (see docs/sites/stretch.md)`;
    case "refused":
      return `Ceph says it is not ok to stop: ${sayReport(refusal.report, pools) || refusal.words}`;
  }
}

function sayReport(report: OsdStopReport, pools: readonly PoolDetail[]): string {
  const groups = (pgs: readonly string[] = []) =>
    [
      ...Map.groupBy(pgs, (pg) =>
        pools.find((pool) => String(pool.pool ?? pool.pool_id) === pg.split(".")[0]),
      ),
    ].slice(0, mostPools);
  const reasons = [
    ...groups(report.bad_already_inactive).map(
      ([pool, pgs]) => `${sayPgs(pgs, pool)} ${plural(pgs.length, "is", "are")} already inactive`,
    ),
    ...groups(report.bad_become_inactive).map(
      ([pool, pgs]) => `${sayPgs(pgs, pool)} would become inactive${sayCause(pool)}`,
    ),
    ...groups(report.unknown_pgs).map(
      ([pool, pgs]) => `the mgr does not know the state of ${sayPgs(pgs, pool)} yet`,
    ),
    ...groups(report.bad_no_pool_pgs).map(
      ([pool, pgs]) => `no pool is known for ${sayPgs(pgs, pool)}`,
    ),
  ];
  return reasons.join("; ");
}

/** Why a pool's PGs would become inactive, or what a user can do about it. */
function sayCause(pool: PoolDetail | undefined): string {
  if (pool === undefined || pool.size > pool.min_size) return ", because replicas are missing";
  if (pool.size > 1) return "; raise its size or lower min_size";
  const withoutObject = sayHowToAddCopies(pool.pool_name);
  return `; raise its replicated.size, or if no object describes it, ${withoutObject}; or set skipUpgradeChecks: then its clients wait while the OSD restarts`;
}

/** `12 PGs of pool rbd (size 2, min_size 2)` */
function sayPgs(pgs: readonly string[], pool: PoolDetail | undefined): string {
  const count = counted(pgs.length, "PG");
  return pool === undefined
    ? `${count} (${pgs[0] ?? ""})`
    : `${count} of pool ${pool.pool_name} (size ${pool.size}, min_size ${pool.min_size})`;
}
