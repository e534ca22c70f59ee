import type { PoolDetail } from "../../ceph/commands/pool.ts";
import { blocked, done, doneFor, recheck, type StepOutcome, waiting } from "../pass/outcome.ts";
import type { Act, World } from "../pass/pass.ts";
import type { StepResult } from "../pass/steps.ts";
import { formatFault } from "./explain.ts";
import { type Fault, healthFaults } from "./faults.ts";
import { type HealthFacts, observeHealth } from "./observe.ts";
import type { HealthReason } from "./reasons.ts";

type Result = StepResult<never, HealthReason>;

/**
 * The last step of a CephCluster; it only reports. Only a fault that stops the clients of all pools takes Ready away, because tools wait for
 * the CephCluster before they apply anything else. What has its cause in a pool is left to that pool's object.
 */
export async function checkClusterHealth(world: World, { ceph }: Act): Promise<Result> {
  if (world.ceph === undefined) return { outcome: done };
  const facts = await observeHealth(ceph, world.ceph.status, world.now);
  const faults = healthFaults(facts).filter((each) => each.osds.length > 0 || each.isClusterWide);
  const warnings = faults.filter(({ code }) => code === "nearlyFull").map((fault) => formatFault(fault, world.cluster));
  return { ...resultOf(faults, world, { facts, endsReady: ({ isClusterWide }) => isClusterWide }), warnings };
}

/**
 * The last step of an object whose data is in pools; it only reports. `poolsOf` runs only if the cluster has a fault, and gets all pools.
 * `earlier` are the outcomes of the other steps.
 */
export async function checkPoolsHealth(
  world: World,
  { ceph }: Act,
  { poolsOf, earlier }: { readonly poolsOf: PoolsOf; readonly earlier: readonly StepOutcome<string>[] },
): Promise<Result> {
  const facts = world.ceph && (await observeHealth(ceph, world.ceph.status, world.now));
  if (facts?.osdMap === undefined) return { outcome: doneWith(facts) };
  const lacksDomains = earlier.some((outcome) => "reason" in outcome && outcome.reason === "NotEnoughDomains");
  // that step names the cause of these PGs, and the right remedy
  const isExplained = ({ code, osds }: Fault) => code === "inactive" && osds.length === 0 && lacksDomains;
  const faults = healthFaults(facts, await poolsOf(facts.osdMap.pools)).filter((fault) => !isExplained(fault));
  return resultOf(faults, world, { facts, endsReady: () => true });
}

type PoolsOf = (all: readonly PoolDetail[]) => readonly string[] | Promise<readonly string[]>;

const reasons: Readonly<Partial<Record<Fault["code"], HealthReason>>> = {
  paused: "ClientsPaused",
  inactive: "PlacementGroupsInactive",
  osdsFull: "OSDsFull",
  quotaReached: "PoolQuotaReached",
};

/** A silent mgr stops no client, so it takes Ready from no object; but the question is asked again soon. */
const doneWith = (facts?: HealthFacts): StepOutcome<never> => (facts?.lacksPgs ? doneFor(recheck.slowWork) : done);

function resultOf(
  faults: readonly Fault[],
  { cluster }: World,
  { facts, endsReady }: { readonly facts: HealthFacts; readonly endsReady: (fault: Fault) => boolean },
): Result {
  const harms = faults.flatMap((fault) => {
    const reason = reasons[fault.code];
    return reason === undefined ? [] : [{ fault, reason, message: formatFault(fault, cluster) }];
  });
  const parts = harms
    .filter(({ fault }) => endsReady(fault))
    // OSDs often return by themselves, but space does not
    .map(({ fault, reason, message }) =>
      fault.code === "inactive" ? waiting(reason, message, recheck.slowWork) : blocked(reason, message, recheck.repair),
    );
  const [outcome = doneWith(facts)] = parts;
  const remarks = faults.filter(({ code }) => code === "degraded").map((fault) => formatFault(fault, cluster));
  return { outcome, parts: parts.length === 0 ? [outcome] : parts, harms, remarks };
}
