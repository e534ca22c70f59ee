import type { Advice } from "../../daemons/diagnosis/advice.ts";
import { concernsSubject, type SubjectStatus, subjectStatus } from "./applications/links.ts";
import { cephFigures, daemonFigures, driverFigures, type Figures } from "./figures.ts";
import { factsOf, findProblems } from "./finders.ts";
import { withComplaints } from "./observe/complaints.ts";
import { type OperatorProgram, operatorProgram } from "./observe/operator.ts";
import type { Observed } from "./observe.ts";
import {
  groupProblems,
  helpToWait,
  type Problem,
  type ProblemGroup,
  type Severity,
} from "./problem.ts";
import { withholdRemedies } from "./problems/deletions.ts";
import { withSuspects } from "./problems/network.ts";
import { formatTitles } from "./problems/objects.ts";
import { type Step, stepsOf, type Target } from "./remedy.ts";
import { sourceOf } from "./source.ts";

/**
 * All that `jackdaw status` says; `--output json` prints it, and docs/troubleshooting.md describes
 * it.
 */
export interface Status extends Figures {
  /** The severity of the first problem; `healthy` if there are at most notes. */
  readonly state: Exclude<Severity, "note"> | "healthy";
  readonly time: string;
  readonly namespace: string;
  /** The CephCluster. */
  readonly name: string | undefined;
  readonly operator: "running" | "down" | "unknown";
  readonly operatorProgram: OperatorProgram | undefined;
  /** What applies the CephCluster, such as `Flux's Kustomization flux-system/storage`. */
  readonly source: string | undefined;
  readonly objects: { readonly total: number; readonly notReady: readonly NotReady[] };
  /**
   * The claim or Pod about which the user has asked. `state` and `problems` then are only its own.
   */
  readonly subject: SubjectStatus | undefined;
  /** The worst first. */
  readonly problems: readonly ToldProblem[];
}

type NotReady = Readonly<Record<"kind" | "namespace" | "name" | "reason" | "message", string>>;

/** A problem in words. */
export interface ToldProblem extends Pick<Problem, "severity" | "summary" | "detail"> {
  /** A code of the catalog, a health check of Ceph, or the reason of a condition. */
  readonly code: string;
  readonly since: string | undefined;
  readonly evidence: readonly string[];
  readonly effects: readonly string[];
  readonly claims: readonly string[];
  readonly remedy: readonly Step[];
  /** Whether it concerns only single applications, and not the cluster. */
  readonly isOfTenant: boolean;
}

/**
 * The exit code for scripts: 0 if nobody has to act or wait, 2 if somebody has to, 3 if clients are
 * stopped.
 */
export function exitCodeOf({ state }: Pick<Status, "state">): number {
  return { healthy: 0, warning: 0, progress: 2, fault: 2, outage: 3 }[state];
}

/** The worst problem for which `--wait` waits; undefined if there is none. */
export function awaitedIn({
  problems,
  subject,
}: Pick<Status, "problems" | "subject">): ToldProblem | undefined {
  return problems.find(
    ({ severity, isOfTenant }) =>
      (!isOfTenant || subject !== undefined) && severity !== "warning" && severity !== "note",
  );
}

/**
 * The status of what was observed. `access` has the flags with which the user has reached
 * Kubernetes.
 */
export function decide(seen: Observed, access: Omit<Target, "namespace"> = {}): Status {
  const facts = factsOf(seen);
  const { operator, states, isOperatorDown } = facts;
  const found = findProblems(facts).map((problem) =>
    withSuspects(withComplaints(problem, seen.complaints), seen),
  );
  const problems = groupProblems(withholdRemedies(found, seen.deletions))
    .map((group) => tell(group, { ...access, namespace: seen.namespace }))
    .filter((problem) => concernsSubject(seen, problem));
  const worst = problems[0]?.severity ?? "note";
  const notReady = states
    .filter(({ isReady }) => !isReady)
    .map(({ object: { kind, metadata }, reason, message }) => ({
      kind,
      namespace: metadata.namespace,
      name: metadata.name,
      reason,
      message,
    }));
  return {
    state: worst === "note" ? "healthy" : worst,
    time: new Date(seen.now).toISOString(),
    namespace: seen.namespace,
    name: seen.cluster?.metadata.name,
    ...cephFigures(seen, isOperatorDown),
    ...daemonFigures(seen),
    operator: operator.type,
    operatorProgram: operatorProgram(seen),
    source: seen.cluster && sourceOf(seen.cluster),
    drivers: driverFigures(seen),
    objects: { total: states.length, notReady },
    subject: subjectStatus(seen),
    problems,
  };
}

/** Whether the steps of `help` already have the command of a last resort, apart from its flags. */
function repeats(lastResort: Advice, help: readonly Advice[]): boolean {
  const namesOf = ({ commands = [] }: Advice) =>
    commands.map(({ program, args }) => `${program} ${args[0]}`);
  return namesOf(lastResort).some((name) => help.flatMap(namesOf).includes(name));
}

function tell({ severity, cause, effects }: ProblemGroup, target: Target): ToldProblem {
  const { code, summary, detail, since } = cause;
  // waiting is no remedy for work that has an effect for which a user has to act
  const isWorse = severity !== cause.severity && cause.help.includes(helpToWait);
  const { help, fallback } =
    (isWorse ? effects.find((each) => each.severity === severity) : undefined) ?? cause;
  const own = stepsOf(help, target);
  const hasCommand = own.some(({ commands }) => commands.length > 0);
  const more = [
    ...(hasCommand || fallback === undefined ? [] : [fallback]),
    ...[cause, ...effects]
      .flatMap(({ lastResort }) => lastResort ?? [])
      .filter((each) => !repeats(each, help)),
  ];
  const titles = effects.flatMap(({ objects = [] }) => objects);
  const kinds = [...Map.groupBy(titles, (title) => title.split(" ")[0]).values()].map(formatTitles);
  const checks = effects.filter(({ isCheck }) => isCheck).map((check) => check.code);
  const told = effects.filter(
    (each) => each.objects === undefined && (each.isCheck !== true || each.severity === "outage"),
  );
  return {
    severity,
    code,
    summary,
    detail: detail || undefined,
    since: since === undefined ? undefined : new Date(since).toISOString(),
    evidence: cause.evidence ?? [],
    effects: [
      ...(cause.effects ?? []),
      ...told.map((each) => each.summary),
      ...(kinds.length === 0 ? [] : [`Not Ready: ${kinds.join("; ")}`]),
      ...(checks.length === 0 ? [] : [`Ceph reports ${checks.join(", ")}`]),
    ],
    claims: [...new Set([cause, ...effects].flatMap(({ claims = [] }) => claims))].sort(),
    remedy: [...own, ...stepsOf(more, target)],
    isOfTenant: [cause, ...effects].every(({ isOfTenant }) => isOfTenant === true),
  };
}
