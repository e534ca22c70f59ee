import { isDeepStrictEqual } from "node:util";
import {
  applyWhenDifferent,
  type Deployment,
  type KubeReader,
  Node,
  type Pod,
  PodDisruptionBudget,
  type Stored,
} from "../../../library/kube/index.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { crushRules, setGroupFlag, unsetGroupFlag } from "../../ceph/commands/crush.ts";
import { type OsdMap, osdDump, osdMapTime, osdTree } from "../../ceph/commands/osd.ts";
import { presenceOf } from "../../daemons/daemon-state.ts";
import { appOf } from "../../daemons/labels.ts";
import { applier } from "../../daemons/names.ts";
import { hasBudgets } from "../../daemons/pod/has-budgets.ts";
import { boundTo } from "../../daemons/pod/pods.ts";
import { asNotice, asRemark, withSeverity } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../for-steps/act.ts";
import { closedSince } from "../for-steps/close-budget.ts";
import { closedNodes } from "../for-steps/closure.ts";
import { apps, names } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { done, doneFor, type Outcome, waiting, withDeadline } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { askToStopOsds } from "../storage/ask-to-stop-osds.ts";
import { blockingOsdBudget, osdBudget } from "./build.ts";
import { type CheckedDecision, decideOnCurrentPgs } from "./check-decision.ts";
import { type DrainRegime, drainedDomain, questionableRest } from "./decide.ts";
import { type ExhaustedBudget, exhaustedBudgets } from "./exhausted-budgets.ts";
import { type DrainStory, explainDrain, sayExhausted, sayRising, sayUnclean } from "./explain.ts";
import { type FailureDomains, failureDomainsOf } from "./failure-domain.ts";
import { isOnlyHostOfSite } from "./is-only-host-of-site.ts";
import { isPlacedAsLabelled } from "./is-placed-as-labelled.ts";
import { leftOpen } from "./left-open.ts";
import { carriersOfFlag, nooutBuckets } from "./noout-flag.ts";
import { decisiveEpochs, type OsdOutage, osdOutages, withDownTimes } from "./osd-outages.ts";
import { type PgHealth, pgHealthOf } from "./pg-health.ts";
import {
  type BudgetAction,
  type BudgetWorld,
  isFulfilled,
  type OsdBudget,
  openDomain,
  planBudgets,
  planNoBudgets,
  readOsdBudget,
} from "./plan-budgets.ts";

/**
 * Decides which OSDs a drain may evict: one at a time while all is well, and all of one failure
 * domain once a node of that domain is drained. Ceph leaves the data of that domain in place for a
 * while. Everything depends on the cordoned nodes, the OSDs, the PGs and the existing budgets. Also
 * reports every budget of the cluster's Pods that a drain waits for.
 *
 * A closed budget cannot get stricter, and whether it may open depends on the restarts of this pass.
 * So it is only reported as found, and left to `ensureClosedOsdBudget`.
 */
export async function ensureOsdBudgets(world: World, act: Act): Promise<StepResult<"closed">> {
  const budgets = await budgetsOf(world, act.kube);
  const isClosed = budgets.some((each) => each.type === "any" && each.maxUnavailable === 0);
  return isClosed ? { outcome: done, found: "closed" } : followAndReport(world, act, {});
}

/** The work of `ensureOsdBudgets` for a budget that was closed, after the OSDs' step. */
export async function ensureClosedOsdBudget(
  world: World,
  act: Act,
  { budget, osdsAreDone }: { readonly budget: "closed" | undefined; readonly osdsAreDone: boolean },
): Promise<StepResult<never>> {
  return budget === undefined ? { outcome: done } : followAndReport(world, act, { osdsAreDone });
}

/** Opens the budget if the operator has closed it and the OSDs allow an eviction; nothing else. */
export async function reopenOsdBudget(world: World, act: Act): Promise<void> {
  const { namespace } = world.context;
  const budget = await act.kube.get(PodDisruptionBudget, { namespace, name: names.osdBudget });
  if (closedSince(budget) !== undefined) await followDrains(world, act, { onlyOpens: true });
}

interface Following {
  /** No OSD has to restart. */
  readonly osdsAreDone?: boolean;
  /** No later pass would follow a drain, so none may begin. */
  readonly onlyOpens?: boolean;
}

async function followAndReport(world: World, act: Act, how: Following): Promise<StepResult<never>> {
  const { outcome, findings = [] } = await followDrains(world, act, how);
  const notices = withSeverity(findings, "notice");
  const budgets = await act.kube.list(PodDisruptionBudget, { namespace: world.context.namespace });
  // the notices name the pools for which the OSDs' budget is closed, although no copy is missing
  const isExplained = ({ of, awaitsPods }: ExhaustedBudget) =>
    of === "osd" && !awaitsPods && notices.length > 0;
  const exhausted = exhaustedBudgets(budgets, world).filter((each) => !isExplained(each));
  if (outcome.state !== "waiting") {
    const isUncleanSaid = exhausted.some(
      ({ of, hostnames }) => of === "osd" && hostnames.length > 0,
    );
    const ofBudgets = sayExhausted(exhausted, world.ceph?.status).map(asNotice);
    return { outcome, findings: [...(isUncleanSaid ? notices : findings), ...ofBudgets] };
  }
  // the message about a drain already says which Pods are missing
  const said = sayExhausted(
    exhausted.filter(({ hostnames }) => hostnames.length > 0),
    world.ceph?.status,
  );
  return {
    outcome: { ...outcome, message: [outcome.message, ...said].join("; ") },
    findings: notices,
  };
}

async function followDrains(world: World, act: Act, how: Following): Promise<StepResult<never>> {
  const { ceph, context } = world;
  const deployments = world.deployments.filter((d) => appOf(d) === apps.osd);
  const managePodBudgets = hasBudgets(
    context.spec.disruptionManagement.managePodBudgets,
    world.nodes,
  );
  if (ceph === undefined)
    return {
      outcome: await (managePodBudgets
        ? closeUnasked(world, act, deployments)
        : leaveUnasked(world, act)),
    };
  if (deployments.length === 0) return { outcome: done };
  // without a mgr, the mons repeat its last report for ever
  const states = ceph.status.mgrmap.available ? ceph.status.pgmap.pgs_by_state : undefined;
  const reported = pgHealthOf(states, context.spec.disruptionManagement.pgHealthyRegex);
  const cached = await budgetsOf(world, act.kube);
  const isQuiet =
    allServe(world, deployments) && !cached.some((budget) => budget.type === "domain");
  if (isQuiet && managePodBudgets) {
    const facts = {
      osds: [],
      pgs: reported,
      open: undefined,
      restMayStop: undefined,
      maintenanceMs: 0,
      now: world.now,
    };
    const decision = await decideOnCurrentPgs(world, act, facts, cached, how.osdsAreDone === true);
    const { regime } = decision;
    await carryOut(
      world,
      act,
      planBudgets(regime, {
        budgets: cached,
        domains: [],
        domainType: "host",
        noout: new Set(),
        leftOpen: [],
      }),
      "host",
    );
    return settled(world, decision);
  }
  if (isQuiet && cached.length === 0) return { outcome: done };
  return managePodBudgets
    ? await manage(world, act, { ...how, deployments, reported, budgets: cached })
    : { outcome: await leave(world, act, deployments) };
}

interface Managing extends Following {
  readonly deployments: readonly Stored<Deployment>[];
  readonly reported: PgHealth;
  readonly budgets: readonly OsdBudget[];
  /** The budgets come from the API server, not from the cache. */
  readonly isLive?: boolean;
}

/**
 * Manages the budgets while OSDs are or were down. Before it changes any, it compares them with
 * those of the API server, and decides again if the cache was behind.
 */
async function manage(world: World, act: Act, input: Managing): Promise<StepResult<never>> {
  const { deployments, reported, budgets, isLive = false, osdsAreDone = false } = input;
  const { ceph, now } = world;
  if (ceph === undefined) return { outcome: done };
  const map = await osdDump(act.ceph, { signal: act.signal });
  const { seen, osds, poolsOverOsds } = await look(world, act, deployments, map, budgets);
  const open = openDomain(seen);
  const drained = drainedDomain({ osds, open, now });
  const wereClean = seen.budgets.some(
    (budget) => budget.type === "any" && budget.maxUnavailable > 0,
  );
  const isMoving = ceph.status.osdmap.num_remapped_pgs > 0;
  // A site's only storage node always has that site's last copies, so its drain could never end.
  // The hazard SiteHasOneNode warns of it.
  const mayEmptySite = drained !== undefined && (await isOnlyHostOfSite(act, drained, map.pools));
  const doubtfulPools = mayEmptySite ? [] : poolsOverOsds;
  const rest =
    drained === undefined
      ? []
      : questionableRest({ osds, open, wereClean, isMoving }, drained, doubtfulPools);
  const verdict =
    rest.length === 0
      ? undefined
      : await askToStopOsds(ceph, act, rest, map.pools, { mayEmptySite });
  const maintenanceMs = world.context.spec.disruptionManagement.osdMaintenanceTimeoutMs;
  const facts = { osds, pgs: reported, open, restMayStop: verdict?.ok, maintenanceMs, now };
  const decision = await decideOnCurrentPgs(world, act, facts, budgets, osdsAreDone);
  const { regime } = decision;
  if (input.onlyOpens === true && regime.type === "domain") return { outcome: done };
  const planned = planBudgets(regime, seen);
  if (!isLive && !planned.every((action) => isFulfilled(action, budgets))) {
    const live = await budgetsOf(world, act.live);
    if (!isDeepStrictEqual(new Set(live), new Set(budgets)))
      return manage(world, act, { ...input, budgets: live, isLive: true });
  }
  // a decision based on the API server must not be skipped because of a stale cache
  const reader = isLive ? act.live : act.kube;
  const actions = await asCordoned(world, act, planned);
  const failed = await carryOut(world, act, actions, seen.domainType, reader);
  const isAnyAway = osds.some((osd) => osd.isAway);
  // while OSDs are down, a wrong eviction does more harm than a flag that stays
  if (failed.length > 0 && isAnyAway)
    await carryOut(world, act, actions.filter(changesBudget), seen.domainType, reader);
  const story = tell(
    world,
    osds,
    regime,
    verdict?.ok === false ? { refusal: verdict.refusal, pools: map.pools } : undefined,
  );
  if (story.length + failed.length > 0)
    return {
      outcome: withDeadline(
        waiting(
          "NodeDrained",
          [...story, ...failed].join("; "),
          Math.max(recheck.change, Math.min(recheck.repair, untilNext(regime, seen, now))),
        ),
        untilNext(regime, seen, now),
      ),
      findings: sayRising(decision.rising).map(asNotice),
    };
  return isAnyAway
    ? { outcome: doneFor(recheck.slowWork), findings: sayRising(decision.rising).map(asNotice) }
    : settled(world, decision);
}

const changesBudget = ({ type }: BudgetAction) => type !== "setNoout" && type !== "unsetNoout";

/**
 * Omits the flag if the cordoned nodes have changed since the cache was read: a finished drain does
 * not need it.
 */
async function asCordoned(
  world: World,
  act: Act,
  actions: readonly BudgetAction[],
): Promise<readonly BudgetAction[]> {
  const { nodes } = world;
  if (!actions.some(({ type }) => type === "setNoout")) return actions;
  const cordons = (those: readonly Stored<Node>[]) =>
    [...closedNodes(those, world.deployments, world.pods).keys()].sort();
  const isSo = isDeepStrictEqual(cordons(await act.live.list(Node)), cordons(nodes));
  return isSo ? actions : actions.filter(({ type }) => type !== "setNoout");
}

/**
 * Allows no eviction after OSDs have failed while Ceph does not answer, as in a power cut. Their
 * Pods will be ready before the PGs show what they have missed. A drain keeps its budgets: it
 * silences Ceph for a moment when it evicts the leading mon.
 */
async function closeUnasked(
  world: World,
  act: Act,
  deployments: readonly Stored<Deployment>[],
): Promise<Outcome> {
  const closed = closedNodes(world.nodes, world.deployments);
  if (deployments.every((each) => presenceOf(each).isUp || closed.has(boundTo(each) ?? "")))
    return done;
  const isOpen = (await budgetsOf(world, act.kube)).some(
    (budget) => budget.type === "any" && budget.maxUnavailable > 0,
  );
  if (isOpen) await carryOut(world, act, [{ type: "allowAny", maxUnavailable: 0 }], "host");
  return done;
}

/** Removes the operator's budgets and its flag if budgets are not managed. */
async function leave(
  world: World,
  act: Act,
  deployments: readonly Stored<Deployment>[],
): Promise<Outcome> {
  const { ceph } = world;
  if (ceph === undefined) return done;
  const map = await osdDump(act.ceph, { signal: act.signal });
  const { seen, osds } = await look(
    world,
    act,
    deployments,
    map,
    await budgetsToRemove(world, act),
  );
  const failed = await carryOut(world, act, planNoBudgets(seen), seen.domainType);
  const story = [...tell(world, osds, undefined, undefined), ...failed];
  return story.length > 0 ? waiting("NodeDrained", story.join("; "), recheck.repair) : done;
}

/**
 * The same while Ceph does not answer. The budgets of a drain stay: only they show that its flag is
 * the operator's.
 */
async function leaveUnasked(world: World, act: Act): Promise<Outcome> {
  const budgets = await budgetsToRemove(world, act);
  if (budgets.some(({ type }) => type === "domain")) return done;
  await carryOut(
    world,
    act,
    planNoBudgets({ budgets, domains: [], domainType: "host", noout: new Set(), leftOpen: [] }),
    "host",
  );
  return done;
}

/** The current state of every OSD and failure domain. */
async function look(
  world: World,
  act: Act,
  deployments: readonly Stored<Deployment>[],
  map: OsdMap,
  budgets: readonly OsdBudget[],
): Promise<{ seen: BudgetWorld; osds: OsdOutage[]; poolsOverOsds: readonly string[] }> {
  const pods = world.pods.filter((pod) => appOf(pod) === apps.osd);
  const isDraining =
    budgets.some((budget) => budget.type === "domain") ||
    closedNodes(world.nodes, deployments, pods).size > 0;
  const { type, poolsOverOsds } = await failureDomains(
    act,
    map,
    [...deployments, ...pods],
    isDraining && world.ceph !== undefined,
  );
  const osds = await timed(
    world,
    act,
    osdOutages({ deployments, pods, nodes: world.nodes }, map, type),
  );
  const domains = [...new Set(osds.flatMap((osd) => osd.domain ?? []))].sort();
  const { flagged, partly } = nooutBuckets(map, deployments);
  const noout = new Set(domains.filter((domain) => flagged.has(domain)));
  const { ceph } = world;
  const { signal } = act;
  const left =
    ceph === undefined
      ? []
      : await leftOpen({ budgets, domainType: type, deployments, flagged }, () =>
          osdTree(act.ceph, { signal }),
        );
  const cordoned = new Set(
    osds.flatMap(({ domain, cordonedSince }) =>
      cordonedSince === undefined ? [] : (domain ?? []),
    ),
  );
  return {
    seen: {
      budgets,
      domains,
      domainType: type,
      noout,
      partlyNoout: partly,
      leftOpen: left,
      cordoned,
    },
    osds,
    poolsOverOsds,
  };
}

/**
 * The failure domain for drains. `host` is safe where the labels name other domains than Ceph has.
 */
async function failureDomains(
  { ceph, signal }: Act,
  map: OsdMap,
  labelled: readonly (Deployment | Pod)[],
  isDraining: boolean,
): Promise<FailureDomains> {
  const domains = failureDomainsOf(
    map.pools,
    isDraining ? await crushRules(ceph, { signal }) : [],
    labelled,
  );
  if (
    domains.type === "host" ||
    isPlacedAsLabelled(domains.type, labelled, await osdTree(ceph, { signal }))
  )
    return domains;
  return { ...domains, type: "host" };
}

/** Adds times from Ceph's maps; an epoch that the mons no longer have counts as long ago. */
async function timed(world: World, act: Act, osds: readonly OsdOutage[]): Promise<OsdOutage[]> {
  const { ceph } = world;
  const { signal } = act;
  if (ceph === undefined) return [...osds];
  const times = decisiveEpochs(osds).map(
    async (epoch) => [epoch, (await osdMapTime(act.ceph, epoch, { signal })) ?? 0] as const,
  );
  return withDownTimes(osds, new Map(await Promise.all(times)));
}

/**
 * Carries out the actions in order, and reports one that Ceph refuses. It stops there, because the
 * budgets of a drain are the only sign that the operator has set `noout`: they must stay until the
 * flag is gone.
 */
async function carryOut(
  world: World,
  act: Act,
  actions: readonly BudgetAction[],
  domainType: string,
  reader: KubeReader = act.kube,
): Promise<string[]> {
  for (const action of actions) {
    // a process that was suspended may no longer be the leader
    act.signal.throwIfAborted();
    try {
      await carryOutOne(world, act, action, domainType, reader);
    } catch (error) {
      if (!isCephError(error) || error.unanswered) throw error;
      return [error.message];
    }
  }
  return [];
}

async function carryOutOne(
  world: World,
  act: Act,
  action: BudgetAction,
  domainType: string,
  reader: KubeReader,
): Promise<void> {
  const { context, ceph } = world;
  const { signal } = act;
  const apply = (budget: PodDisruptionBudget) =>
    applyWhenDifferent(
      { ...act.kube, get: (kind, key) => reader.get(kind, key) },
      PodDisruptionBudget,
      budget,
      applier,
    );
  switch (action.type) {
    case "allowAny":
      await apply(osdBudget(context, action.maxUnavailable));
      return;
    case "block":
      await apply(blockingOsdBudget(context, domainType, action.domain));
      return;
    case "remove":
      await act.kube.delete(
        PodDisruptionBudget,
        { namespace: context.namespace, name: action.name },
        { uid: action.uid },
      );
      return;
    case "setNoout":
    case "unsetNoout": {
      if (ceph === undefined) return;
      const change = action.type === "setNoout" ? setGroupFlag : unsetGroupFlag;
      await change(act.ceph, carriersOfFlag(action.domain, world.deployments), "noout", { signal });
      return;
    }
  }
}

/** The cluster's own OSD budgets, from the cache or the API server. */
async function budgetsOf(world: World, reader: KubeReader): Promise<OsdBudget[]> {
  const { namespace, owner } = world.context;
  const found = await reader.list(PodDisruptionBudget, { namespace, ownerUid: owner.uid });
  return found.flatMap((budget) => readOsdBudget(budget, apps.osd) ?? []);
}

/** The budgets of the API server, which is asked only if the cache has any. */
async function budgetsToRemove(world: World, act: Act): Promise<OsdBudget[]> {
  return (await budgetsOf(world, act.kube)).length === 0 ? [] : budgetsOf(world, act.live);
}

/** Whether no daemon is down or about to be, according to Kubernetes and Ceph's status. */
function allServe({ ceph, nodes, deployments }: World, ofOsds: readonly Deployment[]): boolean {
  const { num_osds, num_up_osds } = ceph?.status.osdmap ?? { num_osds: 0, num_up_osds: -1 };
  const cordoned = closedNodes(nodes, deployments);
  return (
    num_up_osds === num_osds &&
    ofOsds.every((each) => presenceOf(each).isUp) &&
    !deployments.some((d) => cordoned.has(boundTo(d) ?? ""))
  );
}

function tell(
  world: World,
  osds: readonly OsdOutage[],
  regime: DrainRegime | undefined,
  restStaysFor: DrainStory["restStaysFor"],
): string[] {
  const inQuorum = world.ceph?.status.quorum_names;
  const monsOut = new Map<string, string[]>();
  for (const deployment of world.deployments) {
    const { labels } = deployment.metadata;
    const id = labels?.["app"] === apps.mon ? labels["mon"] : undefined;
    const hostname = boundTo(deployment);
    if (id === undefined || hostname === undefined) continue;
    // while Ceph does not answer, a mon that runs may be in quorum
    const mayServe = inQuorum?.includes(id) ?? presenceOf(deployment).isUp;
    if (!mayServe) monsOut.getOrInsert(hostname, []).push(id);
  }
  const closed = closedNodes(world.nodes, world.deployments, world.pods);
  return explainDrain({ closed, osds, monsOut, regime, restStaysFor, now: world.now });
}

/** No OSD is down. What keeps the budget closed only delays drains. */
function settled(
  { ceph }: World,
  { pgs, rising = [], reportedInMs }: CheckedDecision,
): StepResult<never> {
  if (rising.length > 0)
    return { outcome: doneFor(recheck.repair), findings: sayRising(rising).map(asNotice) };
  if (reportedInMs !== undefined) return { outcome: doneFor(reportedInMs) };
  if (pgs === "clean") return { outcome: done };
  const outcome: Outcome = doneFor(pgs === "settling" ? recheck.settling : recheck.repair);
  // the mgrs' step reports a missing mgr
  return pgs === "unclean" && ceph?.status.mgrmap.available === true
    ? { outcome, findings: [asRemark(sayUnclean(ceph.status))] }
    : { outcome };
}

/** Milliseconds until the next action: setting the flag after the budgets, or removing it. */
function untilNext(regime: DrainRegime, { noout }: BudgetWorld, now: number): number {
  if (regime.type !== "domain" || !regime.noout) return Number.POSITIVE_INFINITY;
  return noout.has(regime.domain) ? regime.until - now : 0;
}
