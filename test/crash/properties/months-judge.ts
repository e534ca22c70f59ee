// Runs `jackdaw status` at random moments of the months, and holds its answer against the truth.

import * as fc from "fast-check";
import { decide, type Status } from "../../../src/cli/diagnosis/decide.ts";
import { observe } from "../../../src/cli/diagnosis/observe.ts";
import type { Clock } from "../../../src/library/kube/index.ts";
import { hasPower } from "../../../src/library/simkube/controllers/nodes.ts";
import type { CephConnector } from "../../../src/operator/ceph/ceph.ts";
import { CephError, isCephError } from "../../../src/operator/ceph/ceph-error.ts";
import { defaultTimeoutMs } from "../../../src/operator/ceph/limits.ts";
import { hasQuorum } from "../../../src/simceph/state/observe.ts";
import { type Life, minute, second } from "./months-life.ts";
import { lacksOf } from "./months-needs.ts";
import { namespace } from "./months-site.ts";
import {
  brokenParts,
  canWrite,
  copiesData,
  findCausesOfWaits,
  hasStuckApplication,
  holdsVolume,
  indispensableNodes,
  isReportOutdated,
  isRunningWhole,
  missedNodes,
  movesData,
  stageOf,
} from "./months-truth.ts";

/** What the judge does after a step: nothing, a look, or a look in which a question times out. */
export type Turn = "rests" | "looks" | { readonly unanswered: string };

const questions = ["status", "pg ", "osd dump", "health", "osd crush dump", "mgr ", "osd df"];

/** Turns that the judge repeats throughout a run. */
export const turns: fc.Arbitrary<Turn[]> = fc.noShrink(
  fc.array(
    fc.oneof(
      { weight: 4, arbitrary: fc.constant("rests" as const) },
      { weight: 2, arbitrary: fc.constant("looks" as const) },
      { weight: 1, arbitrary: fc.record({ unanswered: fc.constantFrom(...questions) }) },
    ),
    { minLength: 41, maxLength: 41 },
  ),
);

/** Whether a deed is work as the manual describes it, a single fault, or anything else. */
export type Nature = "work" | "fault" | "other";

/** One answer of the command, with what the judge knows at that moment. */
export interface Case {
  readonly life: Life;
  readonly status: Status;
  /** The beginning of the questions that have timed out. */
  readonly unanswered: string | undefined;
  /** What has happened since the cluster was last whole and at rest. */
  readonly deeds: readonly Nature[];
  /** For how many milliseconds one of `lastingFacts` has been true; -1 if it is not. */
  readonly ageOf: (fact: string) => number;
}

const clientsWait = "clients wait";
const clientsWrite = "clients write";
const allIsWhole = "all is whole";
const cephReports = "Ceph reports on its PGs";
const monsHaveQuorum = "the mons have a quorum";
const dataRests = "no data moves";
const dataIsCopied = "data is being copied";
const cordonsOf = (life: Life) =>
  life.nodes
    .filter((name) => life.node(name).spec?.unschedulable)
    .map((name) => `cordon of ${name}`);
const lastingFacts = (life: Life) => [
  stageOf(life),
  ...brokenParts(life),
  ...findCausesOfWaits(life),
  ...cordonsOf(life),
  ...(life.unkindness === undefined ? [] : [life.unkindness.named]),
  ...(movesData(life) ? [] : [dataRests]),
  ...(copiesData(life) ? [dataIsCopied] : []),
  canWrite(life) ? clientsWrite : clientsWait,
  ...(isRunningWhole(life) ? [allIsWhole] : []),
  ...(hasQuorum(life.ceph) ? [monsHaveQuorum] : []),
  ...(hasQuorum(life.ceph) && life.ceph.mgrs.length > 0 ? [cephReports] : []),
];

/** The default of `osdMaintenanceTimeout`. The manual gives no other work more time. */
const maintenanceMs = 30 * minute;
const longestWorkMs = maintenanceMs + minute;

const needsUser = (severity: string) => severity === "fault" || severity === "outage";
const asksForHelp = ({ state }: Status) => needsUser(state);

const admitsBlindness = ({ problems }: Status) =>
  /Ceph does not answer|Ceph cannot say|AdminKeyRefused/.test(JSON.stringify(problems));

function outageIsTold({ life, status, ageOf }: Case): string | undefined {
  // the mgr hears of a change late
  if (ageOf(clientsWait) <= minute + life.hardware.reportMs) return undefined;
  // mons and a mgr that have just returned repeat the last report from before their absence
  const haveJustReturned = ageOf(cephReports) >= 0 && ageOf(cephReports) <= 30 * second;
  if (haveJustReturned && isReportOutdated(life)) return undefined;
  // the user has stopped the clients
  if (life.isShutDown && asksForHelp(status)) return undefined;
  const isTold = status.state === "outage" || (asksForHelp(status) && admitsBlindness(status));
  if (!isTold) return "clients cannot write, but it reports no outage";
  const { detail = "", remedy = [] } = status.problems[0] ?? {};
  const words = [detail, ...remedy.map(({ text }) => text)].join("\n");
  const isPatient = /^wait\b|to follow it|maintenance is over|counts as planned/m.test(words);
  return isPatient ? "clients cannot write, but it advises patience" : undefined;
}

function outageHasWaitingClients({ life, status, ageOf }: Case): string | undefined {
  // the mgr hears of a change late
  if (status.state !== "outage" || ageOf(clientsWrite) <= minute + life.hardware.reportMs)
    return undefined;
  // a restore can replace the Pods of all mons, and the simulated Ceph notices that only later
  if (life.now - life.restoredAt <= minute) return undefined;
  return "it reports an outage, but clients can write";
}

/**
 * Kubernetes needs most of a minute to miss a node. It never misses one that only lacks its route to
 * the others, and there a daemon that has just started gets five minutes to join.
 */
const noticedAfterMs = (life: Life, part: string) =>
  life.nodes.includes(part) && hasPower(life.node(part)) ? 6 * minute : minute;

function brokenPartNeedsHelp({ life, status, deeds, ageOf }: Case): string | undefined {
  const lasting = brokenParts(life).filter((part) => ageOf(part) > noticedAfterMs(life, part));
  if (lasting.length === 0 || asksForHelp(status)) return undefined;
  if (status.state !== "progress") return "a part is broken, but its exit code is 0";
  const hasNodeFailed = deeds.join() === "fault" && missedNodes(life).includes(lasting[0] ?? "");
  return hasNodeFailed ? "a node has failed, but it says progress" : undefined;
}

function wholeClusterNeedsNoHelp({ life, status, unanswered, ageOf }: Case): string | undefined {
  if (!asksForHelp(status) || ageOf(allIsWhole) <= minute) return undefined;
  // a Ceph that does not answer is a fault of its own
  if (unanswered !== undefined && admitsBlindness(status) && status.state === "fault")
    return undefined;
  // an application can fail beside a whole cluster
  if (status.problems[0]?.isOfTenant && hasStuckApplication(life)) return undefined;
  return "it asks for help, but the cluster is whole";
}

function faultHasRemedy({ status }: Case): string | undefined {
  const lacksRemedy = status.problems.some(
    ({ severity, remedy }) => needsUser(severity) && remedy.length === 0,
  );
  return lacksRemedy ? "it reports a fault without a remedy" : undefined;
}

function healthSurvivesANode({ life, status, ageOf }: Case): string | undefined {
  if (status.state !== "healthy" || indispensableNodes(life).length === 0) return undefined;
  // the mgr hears late that an OSD has returned with old copies
  if (ageOf(stageOf(life)) < 3 * life.hardware.reportMs) return undefined;
  return "it says healthy, but the loss of one node would stop clients";
}

function progressEnds({ life, status, ageOf }: Case): string | undefined {
  if (status.state !== "progress") return undefined;
  // only Ceph misses a node that lacks its route to the others, and it needs a quorum for that
  const isNews = (name: string) =>
    hasPower(life.node(name)) &&
    ageOf(monsHaveQuorum) >= 0 &&
    ageOf(monsHaveQuorum) <= noticedAfterMs(life, name);
  if (missedNodes(life).some((name) => ageOf(name) > longestWorkMs && !isNews(name)))
    return "it says progress, but a node has been off for too long";
  const standsStill = !movesData(life) && ageOf(stageOf(life)) > longestWorkMs;
  return standsStill ? "it says progress, but nothing gets on" : undefined;
}

function workNeedsNoHelp({ life, status, deeds, unanswered, ageOf }: Case): string | undefined {
  if (!asksForHelp(status) || deeds.some((nature) => nature !== "work")) return undefined;
  // a Ceph that does not answer is a fault of its own
  if (unanswered !== undefined && admitsBlindness(status)) return undefined;
  // Ceph does not say when it last moved data. The simulated PGs all move together, so no count
  // shows progress while they wait for their turn, or just after the end of a long move.
  const isBetweenMoves =
    ageOf(dataRests) < minute && ageOf(dataIsCopied) < 3 * life.hardware.reportMs;
  if (isBetweenMoves && status.problems[0]?.detail?.includes("no progress for 15 minutes"))
    return undefined;
  return "it asks for help during work without a fault";
}

function faultIsNamed({ life, status, deeds, unanswered, ageOf }: Case): string | undefined {
  const [part] = brokenParts(life);
  if (deeds.join() !== "fault" || part === undefined) return undefined;
  if (ageOf(part) <= noticedAfterMs(life, part)) return undefined;
  if (unanswered !== undefined && admitsBlindness(status)) return undefined;
  const { summary, detail, evidence = [] } = status.problems[0] ?? {};
  const words = [summary, detail, ...evidence].join(" ").split(/[^\w.]|\.(?!\d)/);
  const isNamed = words.includes(part) || words.includes(`${part}s`);
  return isNamed ? undefined : "its first problem does not name what is broken";
}

function obstacleIsNamed({ life, status, deeds, unanswered, ageOf }: Case): string | undefined {
  const { unkindness, cluster, hardware } = life;
  if (unkindness === undefined || deeds.length > 1 || unanswered !== undefined) return undefined;
  const isAtRest =
    !movesData(life) && ageOf(stageOf(life)) > hardware.pullMs + hardware.osdBootMs + minute;
  if (!isAtRest || ageOf(unkindness.named) < 2 * minute || cluster.status?.phase === "Ready")
    return undefined;
  if (!asksForHelp(status)) return "Kubernetes holds up an update, but it asks for no help";
  const isNamed = JSON.stringify(status.problems).includes(unkindness.named);
  return isNamed ? undefined : "Kubernetes holds up an update, but it does not name the cause";
}

/** Whatever else has happened, each lasting reason to wait has a problem with a remedy. */
function waitIsExplained({ life, status, unanswered, ageOf }: Case): string | undefined {
  if (life.isShutDown || unanswered !== undefined || !hasQuorum(life.ceph)) return undefined;
  const told = JSON.stringify(status.problems.filter(({ remedy }) => remedy.length > 0));
  const untold = findCausesOfWaits(life).find(
    (cause) => ageOf(cause) > longestWorkMs && !told.includes(cause),
  );
  return untold === undefined ? undefined : `work waits for ${untold}, but no problem names it`;
}

const rules = [
  outageIsTold,
  outageHasWaitingClients,
  brokenPartNeedsHelp,
  wholeClusterNeedsNoHelp,
  faultHasRemedy,
  healthSurvivesANode,
  progressEnds,
  workNeedsNoHelp,
  faultIsNamed,
  obstacleIsNamed,
  waitIsExplained,
];

/** What is wrong with an answer; empty if no rule objects. */
export const objectionsTo = (given: Case): string[] => rules.flatMap((rule) => rule(given) ?? []);

/** A Ceph in which the questions with this beginning time out. */
function deafTo(connector: CephConnector, unanswered: string): CephConnector {
  return {
    ...connector,
    connect: (identity) => {
      const ceph = connector.connect(identity);
      return {
        close: () => ceph.close(),
        command: async (command, options) => {
          if (!command.prefix.startsWith(unanswered)) return ceph.command(command, options);
          // the mons refuse a key before they get any question
          await ceph.command(command, options).catch((error: unknown) => {
            if (isCephError(error, "EACCES", "EPERM")) throw error;
          });
          throw new CephError("timedOut", command.prefix, "no answer within 4 s");
        },
      };
    },
  };
}

/**
 * A Ceph whose answers take `ms`. The life stands still during a look, so only the command's own
 * stopwatch runs. `onTimeout` is called for each question whose time limit is shorter.
 */
function slowedDown(
  { connector, clock }: { readonly connector: CephConnector; readonly clock: Clock },
  ms: number,
  onTimeout: () => void,
): { connector: CephConnector; clock: Clock } {
  let waitedMs = 0;
  const connect: CephConnector["connect"] = (identity) => {
    const ceph = connector.connect(identity);
    return {
      close: () => ceph.close(),
      command: async (command, options) => {
        const limitMs = options?.timeoutMs ?? defaultTimeoutMs;
        waitedMs += Math.min(ms, limitMs);
        if (ms < limitMs) return ceph.command(command, options);
        onTimeout();
        throw new CephError("timedOut", command.prefix, `no answer within ${limitMs / 1000} s`);
      },
    };
  };
  return {
    connector: { ...connector, connect },
    clock: { ...clock, monotonic: () => clock.now() + waitedMs },
  };
}

/** Judges one life. It collects its objections, so that a run shows all of them. */
export class Judge {
  /** How many answers it has judged. */
  states = 0;
  /** The first example of each kind of wrong answer. */
  readonly objections = new Map<string, string>();
  readonly #life: Life;
  readonly #turns: readonly Turn[];
  #steps = 0;
  #deeds: Nature[] = [];
  #since = new Map<string, number>();

  constructor(life: Life, ownTurns: readonly Turn[]) {
    this.#life = life;
    this.#turns = ownTurns;
  }

  /** Call this before a deed begins. */
  expect(nature: Nature): void {
    const life = this.#life;
    const isCalm = life.now - (this.#since.get(stageOf(life)) ?? life.now) > 15 * minute;
    if (isCalm && life.errandCount === 0 && lacksOf(life).length === 0) this.#deeds = [];
    this.#deeds.push(nature);
  }

  /** Call this after each step of the life. */
  async takeTurn(): Promise<void> {
    const given = await this.look();
    if (given === undefined) return;
    this.states += 1;
    const { state, problems } = given.status;
    for (const objection of objectionsTo(given)) {
      const kind = `${objection} (${state} ${problems[0]?.code ?? "without problems"})`;
      if (!this.objections.has(kind)) this.objections.set(kind, describe(given));
    }
  }

  /** A turn without the judgement; undefined if the judge rests. It holds until the next step. */
  async look(): Promise<Case | undefined> {
    const life = this.#life;
    const sinceOf = (fact: string) => this.#since.get(fact) ?? life.now;
    this.#since = new Map(lastingFacts(life).map((fact) => [fact, sinceOf(fact)]));
    const isOverdue = cordonsOf(life).some(
      (fact) => life.now - sinceOf(fact) > maintenanceMs - minute,
    );
    // the manual allows neither in a maintenance
    if (isOverdue || holdsVolume(life))
      this.#deeds = this.#deeds.map((nature) => (nature === "work" ? "other" : nature));
    const turn = this.#turns[this.#steps % this.#turns.length] ?? "rests";
    this.#steps += 1;
    if (turn === "rests") return undefined;
    let unanswered = turn === "looks" ? undefined : turn.unanswered;
    const { kube, ceph, clock } = life.world;
    const connector = unanswered === undefined ? ceph : deafTo(ceph, unanswered);
    const slow = slowedDown({ connector, clock }, life.slowness?.cephMs ?? 0, () => {
      unanswered ??= "";
    });
    const status = decide(await observe({ kube, ...slow, namespace }));
    const ageOf = (fact: string) => (this.#since.has(fact) ? life.now - sinceOf(fact) : -1);
    return { life, status, unanswered, deeds: this.#deeds, ageOf };
  }
}

function describe({ life, status, unanswered, deeds }: Case): string {
  const problems = status.problems.map(({ severity, summary, detail, effects, remedy }) =>
    [severity, summary, detail, ...effects, remedy[0]?.text].filter(Boolean).join(" | "),
  );
  return [
    ...life.diary.slice(-6),
    `${status.time}, after ${deeds.join(", ")}; unanswered: ${unanswered ?? "nothing"}`,
    ...problems,
  ].join("\n");
}
