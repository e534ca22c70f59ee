import { unansweredAgainMs } from "../../ceph/or-undefined.ts";
import { appOf } from "../../daemons/labels.ts";
import { newestRunning } from "../../daemons/pod/pods.ts";
import { sayHold, sayProgress } from "../../daemons/rollout/explain.ts";
import type { Held } from "../../daemons/rollout/hold.ts";
import { asNotice, asRemark } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import { unlessStalled, withRejections } from "../../reconciler/pass/with-rejections.ts";
import { heldOutcome } from "../for-steps/held-outcome.ts";
import { apps } from "../for-steps/names.ts";
import {
  blocked,
  done,
  type Outcome,
  recheckDelay,
  type StepResult,
  waiting,
  withDeadline,
} from "../for-steps/outcome.ts";
import { judgeQuorumInPass } from "../for-steps/quorum.ts";
import type { World } from "../for-steps/world.ts";
import { ruleInTheWay } from "./decide.ts";
import {
  keyIsRefused,
  type MonFindings,
  quorumIsChanging,
  sayAdopted,
  sayAwaited,
  sayEnded,
  sayJoining,
  sayMajorityLost,
  sayMakesWay,
  sayMonHold,
  sayMons,
  sayNoPlace,
  sayRemoving,
  sayReplacing,
  sayStranded,
  sayUnanswered,
} from "./explain.ts";
import { explainDifferences } from "./explain-differences.ts";
import type { MonHold } from "./hold.ts";
import { settledQuorumMs } from "./network/endpoints.ts";
import { isOnlyOutdated, type MonView } from "./observe.ts";
import type { RefusingNode } from "./placement/place.ts";

/**
 * Chooses the state, the reason and the time of the next check from what the step found and did.
 */
export function resultOfMons(findings: MonFindings): StepResult<never> {
  const { world, plan, rollout } = findings;
  const stranded = sayStranded(world, plan);
  const isMoving =
    stranded !== undefined ||
    (plan.decision !== undefined && "id" in plan.decision && plan.decision.type !== "awaitReturn");
  // the message about a mon that moves also explains why it is not updated
  const rejected = rollout.rejected?.filter(
    (each) => !isMoving || rollout.unfit?.includes(each) !== true,
  );
  const own =
    stranded === undefined
      ? outcomeOfDecision(findings)
      : rollout.unfit === undefined
        ? outcomeOfStanding(findings)
        : blocked("NotEnoughNodes", stranded);
  const outcome = withRejections(
    isMoving ? own : unlessStalled(own, rollout),
    "StartingMons",
    rejected,
  );
  if (outcome.state !== "done")
    return { outcome, findings: untoldWait(findings, outcome).map(asNotice) };
  const differences = explainDifferences(world.context.namespace, findings.differing);
  const remarks = stranded === undefined ? differences : [stranded, ...differences];
  return { outcome, findings: remarks.map(asRemark) };
}

/** The update that waits, if the outcome is about something else, such as a lost mon. */
function untoldWait({ rollout }: MonFindings, outcome: Outcome): string[] {
  const isTold = "reason" in outcome && outcome.reason === "UpdatingMons";
  if (rollout.held === undefined || rollout.progress === undefined || isTold) return [];
  return [`Updating mons: ${sayProgress(rollout.progress)}; ${sayHold(rollout.held, sayMonHold)}`];
}

function outcomeOfDecision(findings: MonFindings): Outcome {
  const { world, plan } = findings;
  const { decision } = plan;
  if (decision === undefined) return outcomeWithoutQuorum(findings);
  const view = (id: string | undefined): MonView | undefined =>
    plan.views.find((mon) => mon.id === id);
  switch (decision.type) {
    case "settled":
    case "awaitReturn":
      return outcomeOfStanding(findings, decision.lostAt);
    case "add":
    case "awaitJoin": {
      const lost = view(decision.instead);
      const after = decision.type === "add" ? recheck.moreWork : soon(world, decision.lostAt);
      const joining: Outcome = waiting(
        lost === undefined ? "StartingMons" : "ReplacingMon",
        sayJoining(findings, decision.id, lost),
        after,
      );
      return decision.type === "add" ? joining : untilLost(world, joining, decision.lostAt);
    }
    case "noPlace":
      return outcomeWithoutPlace(findings, view(decision.instead), decision.nodes);
    case "adopt":
      return waiting("StartingMons", sayAdopted(decision.ids), recheck.moreWork);
    case "dismiss":
    case "leaveMap":
      if (decision.makesWay)
        return waiting("ReplacingMon", sayMakesWay(findings, view(decision.id)), recheck.moreWork);
      return waiting("RemovingMon", sayRemoving(findings, decision), recheck.moreWork);
    case "clearAway":
      return waiting("RemovingMon", sayRemoving(findings, decision), recheck.moreWork);
    case "hold": {
      const after = decision.why.type === "youngQuorum" ? decision.why.leftMs : recheck.settling;
      return waiting("RemovingMon", sayRemoving(findings, decision), after);
    }
  }
}

/** For a new mon that no node can take: the successor of `lost`, or an additional one. */
function outcomeWithoutPlace(
  findings: MonFindings,
  lost: MonView | undefined,
  nodes: readonly RefusingNode[],
): Outcome {
  const { world, plan } = findings;
  if (lost === undefined) return blocked("NotEnoughNodes", sayNoPlace(findings, lost, nodes));
  // the operator records that a mon is out of quorum only after the quorum of the others has been
  // stable for a while
  if (!isOnlyOutdated(lost))
    return blocked("MonFailoverBlocked", sayNoPlace(findings, lost, nodes), settledQuorumMs);
  const isInTheWay = plan.seen !== undefined && ruleInTheWay(plan.seen, lost) !== undefined;
  if (isInTheWay || (lost.isRequested === true && !waitsToShare(plan)))
    return blocked("NotEnoughNodes", sayNoPlace(findings, lost, nodes));
  if (!plan.mayShare) return blocked("NetworkChangeBlocked", sayNoPlace(findings, lost, nodes));
  // the successor starts on the same node as soon as the mon's Pod allows others there
  const standing = outcomeOfStanding(findings);
  return standing.state === "done"
    ? waiting("ReplacingMon", sayReplacing(world, lost), recheck.moreWork)
    : standing;
}

/** Whether the next mon can start on the node of an outdated one, once that mon's Pod allows it. */
const waitsToShare = ({ seen }: MonFindings["plan"]): boolean =>
  seen !== undefined && "nowhere" in seen.next && seen.next.wouldBeOnSameNode === true;

/** For an unchanged set of mons: pending updates and mons that are out of quorum. */
function outcomeOfStanding(findings: MonFindings, lostAt?: number): Outcome {
  const { world, plan, rollout } = findings;
  const isAnyAway = plan.views.some((mon) => mon.isMember && mon.out !== undefined);
  if (rollout.held !== undefined && !isAnyAway) return outcomeOfHeld(findings, rollout.held);
  // Ceph takes seconds to notice that a mon stopped, and no watch event reports when it has
  const ended = plan.views.filter((mon) => mon.isInQuorum && !mon.runs && !mon.isUnmanaged);
  if (!isAnyAway && ended.length > 0)
    return waiting("StartingMons", sayEnded(world, ended), recheck.settling);
  if (!isAnyAway && rollout.pending.length === 0) return done;
  const starting: Outcome = waiting(
    rollout.progress === undefined ? "StartingMons" : "UpdatingMons",
    sayMons(findings),
    soon(world, lostAt),
  );
  return untilLost(world, starting, lostAt);
}

/** For an update that waits although all mons are in quorum, as one under a frozen kubelet is. */
function outcomeOfHeld(findings: MonFindings, held: Held<MonHold>): Outcome {
  const words = { reason: "UpdatingMons", kind: "mons", sayOwn: sayMonHold } as const;
  const outcome = heldOutcome(words, findings.rollout, held);
  const trouble = held.why.type === "awaits" ? sayAwaited(findings, held.why.daemon) : undefined;
  if (trouble === undefined || outcome.state !== "waiting") return outcome;
  return { ...outcome, message: `${outcome.message}; ${trouble}` };
}

/**
 * Without an answer the operator can change nothing. If the quorum is lost, and a majority has been
 * away for long, the user has to help.
 */
function outcomeWithoutQuorum(findings: MonFindings): Outcome {
  const { world, plan, placed } = findings;
  if (world.ceph !== undefined) return waiting("StartingMons", quorumIsChanging, recheck.conflict);
  if (world.isKeyRefused === true)
    return waiting("CephUnreachable", keyIsRefused, unansweredAgainMs);
  const limit = world.context.spec.healthCheck.monFailover?.timeoutMs ?? Number.POSITIVE_INFINITY;
  const isGone = ({ movedTo, out }: MonView) =>
    out !== undefined && (movedTo !== undefined || world.now - out.since > limit);
  const gone = plan.views.filter((mon) => mon.hasDeployment && isGone(mon));
  const isLost = judgeQuorumInPass(world) === "lost";
  if (!isLost || placed.length === 0 || gone.length * 2 < placed.length)
    return waiting(
      "StartingMons",
      sayUnanswered(findings),
      Math.min(delayByPods(world), unansweredAgainMs),
    );
  return blocked("MonFailoverBlocked", sayMajorityLost(findings, gone), recheck.repair);
}

/** When to check again if a mon may count as lost from `at` on. */
function soon(world: World, at: number | undefined): number {
  const often = world.context.spec.healthCheck.monFailover?.intervalMs ?? Number.POSITIVE_INFINITY;
  const delay = Math.min(delayByPods(world), often);
  return at === undefined ? delay : Math.max(recheck.moreWork, Math.min(delay, at - world.now));
}

/** The failover of a mon begins on time, however long the mon has been away. */
function untilLost({ now }: World, outcome: Outcome, at: number | undefined): Outcome {
  return at === undefined ? outcome : withDeadline(outcome, at - now);
}

const delayByPods = ({ pods, now }: World): number =>
  recheckDelay(newestRunning(pods.filter((pod) => appOf(pod) === apps.mon)), now);
