import { isExternal } from "../../api/ceph-cluster/ceph-cluster.ts";
import type { PoolDetail } from "../../ceph/commands/pool.ts";
import { asHarm, asRemark, asWarning } from "../pass/findings.ts";
import {
  blocked,
  done,
  doneFor,
  recheck,
  type StepOutcome,
  unsure,
  waiting,
} from "../pass/outcome.ts";
import type { Act, World } from "../pass/pass.ts";
import type { StepResult } from "../pass/steps.ts";
import { formatFault, sayPgsUnknown } from "./explain.ts";
import { type Fault, healthFaults } from "./faults.ts";
import { type HealthFacts, observeHealth } from "./observe.ts";
import type { HealthReason } from "./reasons.ts";

/** A quota has its cause in a pool, so a CephCluster never reports it. */
type ClusterReason = Exclude<HealthReason, "PoolQuotaReached">;

/**
 * The last step of a CephCluster; it only reports. Only a fault that stops the clients of all pools
 * takes Ready away, because tools wait for the CephCluster before they apply anything else; and PGs
 * that are inactive while its own OSDs are down, because scripts wait for it before they reboot a
 * node. What has its cause in a pool is left to that pool's object.
 */
export async function checkClusterHealth(
  world: World,
  { ceph }: Act,
): Promise<StepResult<never, ClusterReason>> {
  if (world.ceph === undefined) return { outcome: done };
  const isOwn = !isExternal(world.cluster);
  const seen = await observeHealth(ceph, world.ceph.status, world.now);
  // the step of the mgrs reports that none is active
  const facts = isOwn && !seen.status.mgrmap.available ? { ...seen, isUnknown: false } : seen;
  const faults = healthFaults(facts).filter(
    (each) => each.osds.length > 0 || each.isClusterWide || each.code === "unfound",
  );
  const endsReady = ({ isClusterWide, code }: Fault) =>
    isClusterWide || (code === "inactive" && isOwn);
  return resultOf(faults, world, {
    facts,
    reasons: clusterReasons,
    endsReady,
    warnsOf: ["unfound", "nearlyFull"],
  });
}

/**
 * The last step of an object whose data is in pools; it only reports. `poolsOf` runs only if the
 * cluster has a fault, and gets all pools. `earlier` are the outcomes of the other steps.
 */
export async function checkPoolsHealth(
  world: World,
  { ceph }: Act,
  {
    poolsOf,
    earlier,
  }: { readonly poolsOf: PoolsOf; readonly earlier: readonly StepOutcome<string>[] },
): Promise<StepResult<never, HealthReason>> {
  const facts = world.ceph && (await observeHealth(ceph, world.ceph.status, world.now));
  if (facts?.osdMap === undefined) return { outcome: doneWith(facts) };
  const lacksDomains = earlier.some(
    (outcome) => "reason" in outcome && outcome.reason === "NotEnoughDomains",
  );
  // that step names the cause of these PGs, and the right remedy
  const isExplained = ({ code, osds }: Fault) =>
    code === "inactive" && osds.length === 0 && lacksDomains;
  const faults = healthFaults(facts, await poolsOf(facts.osdMap.pools)).filter(
    (fault) => !isExplained(fault),
  );
  return resultOf(faults, world, {
    facts,
    reasons: poolReasons,
    endsReady: () => true,
    warnsOf: ["unfound"],
  });
}

type PoolsOf = (all: readonly PoolDetail[]) => readonly string[] | Promise<readonly string[]>;

const clusterReasons = {
  paused: "ClientsPaused",
  inactive: "PlacementGroupsInactive",
  osdsFull: "OSDsFull",
} as const;
const poolReasons = { ...clusterReasons, quotaReached: "PoolQuotaReached" } as const;

/**
 * A silent mgr stops no client, so it takes Ready from no object; but the question is asked again
 * soon.
 */
function doneWith(facts?: HealthFacts): StepOutcome<"PlacementGroupsInactive"> {
  if (facts?.isUnknown) return pgsUnknown();
  return facts?.lacksPgs ? doneFor(recheck.slowWork) : done;
}

/** The outcome while no mgr can say whether PGs serve. */
export function pgsUnknown(): StepOutcome<"PlacementGroupsInactive"> {
  return unsure(waiting("PlacementGroupsInactive", sayPgsUnknown(), recheck.slowWork));
}

/** How a kind judges faults. */
interface Judging<R> {
  readonly facts: HealthFacts;
  readonly reasons: Readonly<Partial<Record<Fault["code"], R>>>;
  readonly endsReady: (fault: Fault) => boolean;
  readonly warnsOf: readonly Fault["code"][];
}

function resultOf<R extends HealthReason>(
  faults: readonly Fault[],
  { cluster }: World,
  { facts, reasons, endsReady, warnsOf }: Judging<R>,
): StepResult<never, R | "PlacementGroupsInactive"> {
  const harms = faults.flatMap((fault) => {
    const reason = reasons[fault.code];
    if (reason === undefined) return [];
    const message = formatFault(fault, cluster);
    return [{ fault, reason, message, ...(!fault.isClusterWide && { pools: fault.pools }) }];
  });
  const parts = harms
    .filter(({ fault }) => endsReady(fault))
    // OSDs often return by themselves, but space does not
    .map(({ fault, reason, message }) =>
      fault.code === "inactive"
        ? waiting(reason, message, recheck.slowWork)
        : blocked(reason, message, recheck.repair),
    );
  const [outcome = doneWith(facts)] = parts;
  const say = (codes: typeof warnsOf) =>
    faults.filter(({ code }) => codes.includes(code)).map((fault) => formatFault(fault, cluster));
  return {
    outcome,
    parts: parts.length === 0 ? [outcome] : parts,
    findings: [
      ...harms.map(asHarm),
      ...say(["degraded"]).map(asRemark),
      ...say(warnsOf).map(asWarning),
    ],
  };
}
