// The rules that turn the finders' problems into a state and a first remedy:
//
// 1. A problem is an effect of the first earlier one that explains it. Planned work explains no
//    second failure.
// 2. A start is no progress if its Pod keeps restarting.
// 3. A cause is as severe as its worst effect, apart from the effects that its work always has.
// 4. Work with such a worse effect is no longer planned, and its remedy is not to wait. The
//    remedy of stalled work has its own steps first, and then those of an equally severe effect.
// 5. Work that only advises waiting, or is stalled without steps of its own, is an effect of a
//    daemon that Ceph has missed for long.
// 6. The worst cause comes first, and gives the state.
//
// planned-work.ts says what counts as work, and for how long.

import { type Severity, severities } from "../findings/finding.ts";
import { helpToWait, type Problem } from "./problem.ts";
import type { Topic } from "./topics.ts";

/** A cause with its effects. It is as severe as the worst of them. */
export interface ProblemGroup {
  readonly severity: Severity;
  readonly cause: Problem;
  readonly effects: readonly Problem[];
}

interface OpenGroup extends ProblemGroup {
  severity: Severity;
  readonly effects: Problem[];
  /** What its cause and its effects explain. */
  readonly topics: Set<Topic>;
}

const rankOf = ({ severity }: { readonly severity: Severity }) => severities.indexOf(severity);

/** The trouble of one application is no outage of the cluster. */
const severityOf = ({ severity, isOfTenant }: Problem): Severity =>
  isOfTenant && severity === "outage" ? "fault" : severity;

const advisesWaiting = ({ help }: Problem): boolean =>
  help.some(({ commands }) => commands === helpToWait.commands);

/** Rule 1. */
function isEffectOf({ cause, severity, topics }: OpenGroup, problem: Problem): boolean {
  const isFailure = severityOf(problem) === "fault" && problem.isCheck !== true;
  const isPlanned = cause.ifHarmful !== undefined && severity === "progress";
  if (isFailure && isPlanned) return false;
  return problem.follows?.some((topic) => topics.has(topic)) === true;
}

/** Rule 2. */
function asEffectOf({ cause }: OpenGroup, problem: Problem): Problem {
  return cause.code === "PodRestarting" ? { ...problem, ...problem.ifRepeated } : problem;
}

/** Rule 3. */
function worsens(group: OpenGroup, effect: Problem): boolean {
  // a daemon that restarts raises checks that would otherwise be faults
  const isUsualCheck =
    effect.isCheck && effect.severity === "fault" && group.severity === "progress";
  if (effect.isOfTenant || isUsualCheck || group.cause.expectsEffects) return false;
  return rankOf(effect) < rankOf(group);
}

/** Rule 4. */
function withUrgency({ severity, cause, effects }: ProblemGroup): Problem {
  if (severity !== "outage" && severity !== "fault") return cause;
  if (cause.ifHarmful !== undefined) return { ...cause, ...cause.ifHarmful };
  if (cause.isStalled) {
    const clue = effects.find((each) => each.severity === severity && each.isStalled !== true);
    const steps = new Set([...(cause.ownHelp ?? []), ...(clue?.help ?? []), ...cause.help]);
    return { ...cause, help: [...steps] };
  }
  const worst = [cause, ...effects].find((each) => each.severity === severity) ?? cause;
  return advisesWaiting(cause) ? { ...cause, help: worst.help, fallback: worst.fallback } : cause;
}

/** Rule 5. */
function withCauseOfStall(group: ProblemGroup): ProblemGroup {
  const { severity, cause, effects } = group;
  const absence = effects.find(
    (each) => each.code === "DaemonNotInCeph" && each.severity === "fault",
  );
  const hasNoStep = cause.isStalled ? (cause.ownHelp ?? []).length === 0 : advisesWaiting(cause);
  if (!hasNoStep || absence === undefined) return group;
  const others = effects.filter((each) => each !== absence);
  return { severity, cause: absence, effects: [cause, ...others] };
}

/** The causes with their effects, the worst first. Causes of equal harm keep their order. */
export function groupProblems(problems: readonly Problem[]): ProblemGroup[] {
  const groups: OpenGroup[] = [];
  for (const problem of problems) {
    const { explains = [], follows = [] } = problem;
    const group =
      follows.length === 0 ? undefined : groups.find((each) => isEffectOf(each, problem));
    if (group === undefined) {
      const topics = new Set(explains);
      groups.push({ severity: severityOf(problem), cause: problem, effects: [], topics });
      continue;
    }
    const effect = asEffectOf(group, problem);
    group.effects.push(effect);
    if (worsens(group, effect)) group.severity = effect.severity;
    for (const topic of explains) group.topics.add(topic);
  }
  const tenantsLast = ({ cause }: ProblemGroup) => Number(cause.isOfTenant === true);
  return groups
    .map(withCauseOfStall)
    .map((group) => ({
      severity: group.severity,
      cause: withUrgency(group),
      effects: group.effects,
    }))
    .sort((a, b) => rankOf(a) - rankOf(b) || tenantsLast(a) - tenantsLast(b));
}
