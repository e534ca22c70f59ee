import { type Stretch, stretchRule, stretchSize } from "../api/ceph-cluster/stretch.ts";
import { isErasureCoded, type PoolSpec, sizeOf, type WantedPool } from "../api/shared/pool-spec.ts";
import type { Ceph } from "../ceph/ceph.ts";
import { isCephError } from "../ceph/ceph-error.ts";
import type { CephStatus } from "../ceph/commands/cluster.ts";
import { type CrushMap, type CrushRule, crushDump } from "../ceph/commands/crush.ts";
import { failureDomainOf } from "../ceph/commands/crush-map.ts";
import { noOsd, type StuckPg, undersizedPgs } from "../ceph/commands/pg.ts";
import { hasFlag, type PoolDetail, setPool } from "../ceph/commands/pool.ts";
import type { ConfOption } from "../ceph/conf-options.ts";
import { orUndefined } from "../ceph/or-undefined.ts";
import { hasPgWith } from "../ceph/pg-state.ts";
import { gate, nothing, type Permission, type Refusal } from "../reconciler/deletion/gate.ts";
import { inactiveSeconds, observeInactive } from "../reconciler/health/observe.ts";
import type { Sentence } from "../reconciler/pass/findings.ts";
import { done, recheckDelay, type StepOutcome } from "../reconciler/pass/outcome.ts";
import type { Act } from "../reconciler/pass/pass.ts";
import type { DifferingSetting } from "../reconciler/status/undone-change.ts";
import { counted } from "../text.ts";
import { ensureCreationOptions } from "./creation-options.ts";
import { countDomains, isPlain, placesOf } from "./crush-places.ts";
import { neededDomains, ruleOf, wantedPlaces } from "./crush-rules.ts";
import { outcomeOfObstacle, outcomeOfTrouble } from "./decide-outcome.ts";
import { differingSettings } from "./differing-settings.ts";
import { sayLeftovers, sayLost, sayRemark } from "./explain.ts";
import { leftoversOf } from "./leftovers.ts";
import { lookAtCopies, minSizeToRestore } from "./look-at-copies.ts";
import { lookAtPool, type PoolMaps, type PoolView } from "./look-at-pool.ts";
import { planCreation } from "./plan-creation.ts";
import { planSettings } from "./plan-settings.ts";
import { type PoolAction, perform } from "./pool-action.ts";
import type { PoolPgs, PoolTrouble, RejectedAction, SizeDelay } from "./pool-trouble.ts";
import type { PoolReason } from "./reasons.ts";
import { willRefuseSize } from "./refused-size.ts";
import { goalOf, isResizing, nextSizeStep } from "./size-steps.ts";
import { stretched } from "./stretched.ts";

/** What a pass knows in addition to the pool. */
export interface PoolPass extends Pick<Act, "ceph" | "record"> {
  /** The output of `ceph status` at the start of the pass. */
  readonly status: CephStatus;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** The cluster is new: OSDs will probably add what is missing in CRUSH. */
  readonly isForming: boolean;
  /** Whether such a cluster has no OSD yet, or more are on their way. */
  readonly awaitsOsds?: () => Promise<boolean>;
  /** Whether a drain may stop an OSD now, although the operator keeps budgets; not if absent. */
  readonly mayEvictOsds?: () => Promise<boolean>;
  /** Whether the operator has just stopped an OSD, which Ceph may not know yet; not if absent. */
  readonly restartsOsd?: () => Promise<boolean>;
  /** The options that the mons need before they create a pool. */
  readonly creationOptions?: readonly ConfOption[];
  /** The object's last status shows that its pools existed. It decides only about an event. */
  readonly hadPools?: boolean;
  /** Gets each setting of an existing pool that differs from the spec. */
  readonly warnOfSetBack?: (setting: DifferingSetting) => void;
  /** Set in a stretch cluster. */
  readonly stretch?: Stretch | undefined;
}

/** Result of reconciling a pool. */
export interface PoolFindings {
  readonly outcome: StepOutcome<PoolReason>;
  /** The pool, if it exists. */
  readonly pool: PoolDetail | undefined;
  /** Whether clients can write to it, whatever else differs from the spec. */
  readonly serves: boolean;
  /** Its actual failure domain, if known. */
  readonly failureDomain: string | undefined;
  /** Accepted differences from the spec. */
  readonly remarks: readonly string[];
  /** The CRUSH map in which the pool exists. */
  readonly crush?: CrushMap;
}

/** The remarks about several pools, each with its pool's name. */
export function remarksOfPools(found: readonly PoolFindings[]): Sentence[] {
  return found.flatMap(({ pool, remarks }) =>
    remarks.map((message) => ({ message, pool: pool?.pool_name })),
  );
}

const absent = { pool: undefined, serves: false, failureDomain: undefined, remarks: [] } as const;

/**
 * Reconciles one pool with its CRUSH rule or erasure code profile, its settings, quotas and
 * application, as far as possible now. Idempotent, and writes only differences. `done` means that
 * the pool exists, matches its spec and serves clients. Throws Ceph's errors, except for rejected
 * settings, which it reports. A caller with many pools passes the `maps` that it has just read.
 */
export async function ensurePool(
  pass: PoolPass,
  asked: WantedPool,
  maps?: PoolMaps,
): Promise<PoolFindings> {
  const { ceph, stretch } = pass;
  const isStretchable = !isErasureCoded(asked.spec) && sizeOf(asked.spec) === stretchSize;
  const wanted = stretch !== undefined && isStretchable ? stretched(asked, stretch) : asked;
  let view = await lookAtPool(ceph, wanted, maps);
  if (
    stretch !== undefined &&
    !(isStretchable && view.crush.rules.some(({ rule_name }) => rule_name === stretchRule))
  ) {
    const outcome = outcomeOfTrouble(wanted.name, {
      type: isStretchable ? "noStretchRule" : "notStretchable",
    });
    return { ...absent, outcome, pool: view.pool, serves: view.pool !== undefined };
  }
  const stage = { isCreatingOsds: (await pass.awaitsOsds?.()) ?? false };
  const isNew = view.pool === undefined;
  if (isNew) {
    if (pass.hadPools)
      pass.record({ type: "Warning", reason: "PoolLost", message: sayLost(wanted.name) });
    const creation = planCreation(view, wanted, pass.isForming);
    if (creation.state === "obstacle")
      return { outcome: outcomeOfObstacle(wanted.name, creation.obstacle, stage), ...absent };
    await ensureCreationOptions(ceph, pass.creationOptions);
    for (const action of creation.actions) await perform(ceph, wanted.name, action);
    view = await lookAtPool(ceph, wanted);
  }
  const before = view.pool;
  if (before === undefined)
    return { outcome: outcomeOfTrouble(wanted.name, { type: "notListed" }), ...absent };
  const plan = planSettings(view, before, wanted);
  const isOwn = plan.obstacle?.type !== "poolOfAnother";
  const formerMinSize = isOwn ? await minSizeToRestore(pass, before, plan.actions) : undefined;
  if (formerMinSize !== undefined) {
    await setPool(ceph, wanted.name, "min_size", String(formerMinSize));
    return ensurePool(pass, wanted);
  }
  // in a stretch cluster, Ceph itself changes the size, min_size and the rule
  if (!isNew && stretch === undefined)
    for (const setting of differingSettings(view, before, wanted.spec, plan.actions))
      pass.warnOfSetBack?.(setting);
  const { actions, delay } = await limitToNextStep(pass, before, plan.actions);
  const rejected = await performAll(pass, before, actions);
  // the findings describe the state after the changes
  if (actions.length > 0) view = await lookAtPool(ceph, wanted);
  const pool = view.pool ?? before;
  // the new rule may allow the size
  if (plan.obstacle?.type === "sizeUnsafe" && pool.crush_rule !== before.crush_rule)
    return ensurePool(pass, wanted);
  const rule = ruleOf(view.crush, pool);
  const obstacle = plan.obstacle && outcomeOfObstacle(wanted.name, plan.obstacle);
  const remarks = [
    ...plan.remarks.map((remark) => sayRemark(wanted.name, remark)),
    // the operator does not change a pool of another service
    ...(plan.obstacle === undefined ? sayLeftovers(wanted.name, leftoversOf(pool, wanted)) : []),
  ];
  const lacking = isCountable(rule)
    ? shortage(pass, view, pool, wanted)
    : await unplaced(pass, pool, rule);
  const explained = (trouble: PoolTrouble | undefined) =>
    trouble && outcomeOfTrouble(wanted.name, trouble, remarks, stage);
  const idle = await service(pass, pool);
  const growing = explained(delay && { ...delay, pool });
  const outcomes = [explained(rejected), obstacle, explained(lacking), explained(idle), growing];
  return {
    outcome: outcomes.find((outcome) => outcome !== undefined) ?? done,
    pool,
    serves: !stopsClients(idle) && isOwn && (lacking?.type !== "tooFewDomains" || lacking.canWrite),
    failureDomain: rule && failureDomainOf(rule),
    remarks,
    crush: view.crush,
  };
}

/** Whether a pool that the caller does not manage serves clients. */
export async function isServing(pass: PoolPass, pool: PoolDetail): Promise<boolean> {
  return !stopsClients(await service(pass, pool));
}

/** Clients need no mgr. */
const stopsClients = (trouble: PoolTrouble | undefined) =>
  trouble !== undefined && trouble.type !== "pgsUnknown";

/**
 * The spec for a new pool with as many copies as this replicated one, in the same type of failure
 * domain.
 */
export async function specOfCopies(ceph: Ceph, pool: PoolDetail): Promise<PoolSpec> {
  const rule = ruleOf(await crushDump(ceph), pool);
  const { root, failureDomain } = (rule && placesOf(rule)) ?? {};
  return { replicated: { size: pool.size }, crushRoot: root, failureDomain };
}

/** Those of the actions that stop no client, not even with a drain, and what the others wait for. */
async function limitToNextStep(
  pass: PoolPass,
  pool: PoolDetail,
  actions: readonly PoolAction[],
): Promise<{ readonly actions: readonly PoolAction[]; readonly delay?: SizeDelay | undefined }> {
  // a new pool has no data to copy
  if (hasFlag(pool, "creating")) return { actions };
  const facts = await lookAtCopies(pass, pool, actions);
  const { actions: next, progress } = nextSizeStep(pool, actions, facts);
  const goal = goalOf(pool, actions, facts.option);
  const isRising = goal.minSize > pool.min_size && next.some(isResizing);
  const risk = isRising ? await riskOfStop(pass) : undefined;
  // no budget closes for a size that Ceph refuses, and only the attempt gets Ceph's reason
  const step = goalOf(pool, next, facts.option);
  // that also holds for a step towards such a size, which is harmless if it keeps min_size
  const size = step.minSize > pool.min_size ? step.size : goal.size;
  if (risk !== undefined && !(await willRefuseSize(pass, pool, size)))
    return { actions: next.filter((action) => !isResizing(action)), delay: { type: risk, goal } };
  return { actions: next, delay: progress && { type: "addingCopies", ...progress } };
}

/** Why an OSD that the PGs count on may stop now; undefined if none may. */
async function riskOfStop(pass: PoolPass): Promise<"budgetOpen" | "osdRestarts" | undefined> {
  if ((await pass.mayEvictOsds?.()) === true) return "budgetOpen";
  return (await pass.restartsOsd?.()) === true ? "osdRestarts" : undefined;
}

/** Performs all actions, and reports those that Ceph rejected. */
async function performAll(
  pass: PoolPass,
  pool: PoolDetail,
  actions: readonly PoolAction[],
): Promise<PoolTrouble | undefined> {
  const rejected: RejectedAction[] = [];
  for (const action of actions)
    try {
      const isShrinking =
        action.type === "set" && action.name === "size" && Number(action.value) < pool.size;
      const client = isShrinking ? await askToShrink(pass, pool, action.value) : pass.ceph;
      if ("command" in client) await perform(client, pool.pool_name, action);
      else rejected.push({ action, error: client.message });
    } catch (error) {
      if (!isCephError(error, "EINVAL", "EPERM", "ENOTSUP", "EOPNOTSUPP", "ERANGE", "ENOENT"))
        throw error;
      rejected.push({ action, error: error.message });
    }
  return rejected.length === 0 ? undefined : { type: "settingsRejected", rejected };
}

/**
 * Asks the gate whether a pool may lose copies. `planSettings` plans that only for a pool of the
 * object, and if its rule still spreads them.
 */
function askToShrink(
  pass: PoolPass,
  { pool_name, size }: PoolDetail,
  wanted: string,
): Promise<Permission | Refusal> {
  return gate(pass, {
    what: `reduce pool ${pool_name} from ${size} to ${counted(Number(wanted), "replica")}`,
    request: { yes: "its spec asks for that" },
    ownership: { yes: "it belongs to no other service" },
    contents: nothing,
  });
}

/**
 * Whether the operator can count the failure domains for a rule. Only Ceph can evaluate a rule with
 * several roots or of another form.
 */
function isCountable(rule: CrushRule | undefined): boolean {
  return rule === undefined || placesOf(rule) !== undefined;
}

/** PGs for which a rule finds too few OSDs although all OSDs with data are up. */
async function unplaced(
  pass: PoolPass,
  pool: PoolDetail,
  rule: CrushRule | undefined,
): Promise<PoolTrouble | undefined> {
  const { osdmap, pgmap, mgrmap } = pass.status;
  const hasUndersized = hasPgWith(pgmap.pgs_by_state, "undersized");
  if (!hasUndersized || osdmap.num_up_osds < osdmap.num_in_osds) return undefined;
  const undersized = mgrmap.available
    ? await orUndefined(undersizedPgs(pass.ceph, inactiveSeconds))
    : undefined;
  if (undersized === undefined) return { type: "pgsUnknown" };
  // a PG is also undersized while Ceph fills an OSD that the rule has found
  const lacksOsds = ({ up = [] }: StuckPg) => up.filter((osd) => osd !== noOsd).length < pool.size;
  const pgs = stuckPgsOf(pool, undersized.filter(lacksOsds));
  return pgs && { type: "unplaced", rule: rule?.rule_name ?? String(pool.crush_rule), pgs };
}

/** Those of the PGs that belong to the pool; undefined if none does. */
function stuckPgsOf(
  { pool_id, pool, pg_num }: PoolDetail,
  pgs: readonly StuckPg[],
): PoolPgs | undefined {
  const own = pgs.filter(({ pgid }) => pgid.startsWith(`${pool_id ?? pool ?? ""}.`));
  const [first] = own;
  return first && { count: own.length, total: pg_num, first };
}

/**
 * Reports too few failure domains for the copies or chunks. Domains with down OSDs count, since
 * they come back.
 */
function shortage(
  pass: PoolPass,
  view: PoolView,
  pool: PoolDetail,
  wanted: WantedPool,
): PoolTrouble | undefined {
  const rule = ruleOf(view.crush, pool);
  const places = (rule && placesOf(rule)) ?? wantedPlaces(wanted);
  const needs = neededDomains(
    wanted.spec,
    rule !== undefined && isPlain(rule) ? 1 : places.within?.copies,
  );
  const has = countDomains(view.crush, places, needs.osdsEach);
  if (has >= needs.domains) return undefined;
  return {
    type: "tooFewDomains",
    places,
    needs,
    has,
    canWrite: has >= pool.min_size || needs.osdsEach !== 1,
    isComing: pass.isForming || view.crush.devices.length < pass.status.osdmap.num_osds,
  };
}

/** Checks that the pool serves clients: Ceph has created all its PGs, and none is inactive. */
async function service(pass: PoolPass, pool: PoolDetail): Promise<PoolTrouble | undefined> {
  if (hasFlag(pool, "creating")) {
    const { create_time: createTime, pg_num_target: total } = pool;
    const recheckAfterMs = recheckDelay(Date.parse(createTime.replace(/\+0000$/, "Z")), pass.now);
    return { type: "pgsMissing", total, createTime, recheckAfterMs };
  }
  const { inactive, isUnknown } = await observeInactive(pass.ceph, pass.status, pass.now);
  const pgs = stuckPgsOf(pool, inactive);
  if (pgs !== undefined) return { type: "pgsInactive", pgs };
  return isUnknown ? { type: "pgsUnknown" } : undefined;
}
