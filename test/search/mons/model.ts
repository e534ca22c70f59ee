import type { Model, Move } from "../search.ts";
import {
  endTimeouts,
  type Fault,
  join,
  listFaults,
  listRepairs,
  listStarts,
  mayJoin,
} from "./events.ts";
import { judgeBlindWrite, judgeEnd, judgeMajority, judgeSilence, judgeWrite } from "./judge.ts";
import { type Backdrop, listWrites, reportOutcome, type Write } from "./pass.ts";
import {
  describeState,
  encodeCluster,
  hasQuorum,
  type Mon,
  type NodeState,
  nameMon,
  planMon,
  type State,
  tidy,
} from "./state.ts";

export interface Scene {
  readonly nodes: number;
  /** How many mons serve at the start. */
  readonly mons: number;
  readonly network: "Pod" | "host";
  /** How many faults or edits happen at most. Interrupted and unanswered passes are not counted. */
  readonly mostFaults: number;
  readonly faults: readonly Fault[];
}

export function createMonModel(backdrop: Backdrop, scene: Scene): Model<State> {
  return {
    starts: [createStart(scene)],
    keyOf: (state) => `${encodeCluster(state)} ${state.faultsLeft}`,
    movesOf: (state) =>
      listMoves(backdrop, scene, state).map((move) => ({ ...move, to: tidy(move.to) })),
    judgeEnd: (state) =>
      judgeEnd(state, reportOutcome(backdrop, state, hasQuorum(state))) ??
      judgeSilence(state, reportOutcome(backdrop, state, false)),
    describe(state) {
      const say = (isAnswered: boolean) =>
        JSON.stringify(reportOutcome(backdrop, state, isAnswered));
      const answered = hasQuorum(state) ? [`with an answer: ${say(true)}`] : [];
      return [describeState(state), ...answered, `without one: ${say(false)}`].join("\n     ");
    },
  };
}

function createStart({ nodes, mons, network, mostFaults }: Scene): State {
  const isOnHost = network === "host";
  const createMon = (index: number): Mon => ({
    ...planMon({ index, node: index, isOnHost }),
    isMember: true,
    isInMap: true,
    hasService: !isOnHost,
    deployment: "running",
    pod: "runs",
  });
  return {
    nodes: Array.from({ length: nodes }, (): NodeState => "up"),
    mons: Array.from({ length: mons }, (_, index) => createMon(index)),
    count: mons,
    wantsHost: isOnHost,
    lastIndex: mons - 1,
    faultsLeft: mostFaults,
  };
}

function listMoves(backdrop: Backdrop, scene: Scene, state: State): Move<State>[] {
  const moves = [...listPasses(backdrop, state), ...listStarts(state)];
  // a timeout is far longer than a pass or the start of a Pod
  const later = moves.every((move) => move.isOptional) ? endTimeouts(state) : undefined;
  if (later !== undefined) moves.push({ label: "the timeouts end", to: later });
  for (const repair of listRepairs(state)) moves.push({ ...repair, isOptional: true });
  if (state.faultsLeft === 0) return moves;
  for (const { label, to } of listFaults(state, scene.faults))
    moves.push({ label, to: { ...to, faultsLeft: state.faultsLeft - 1 }, isOptional: true });
  return moves;
}

/** Mons with a quorum may be too slow for any pass, but sooner or later one gets their answer. */
function* listPasses(backdrop: Backdrop, state: State): Generator<Move<State>> {
  const blindWrites = listWrites(backdrop, state, false);
  for (const move of listEndings("a pass without an answer", state, blindWrites, judgeBlindWrite))
    yield hasQuorum(state) ? { ...move, isOptional: true } : move;
  if (!hasQuorum(state)) return;

  const writes = listWrites(backdrop, state, true);
  yield* listEndings("a pass", state, writes, judgeWrite);
  // A mon that has not joined for a whole timeout is stopped at any risk, or it would block the
  // failover permanently. So the race leaves out a repair in that very moment.
  for (const mon of state.mons.filter((each) => mayJoin(state, each) && !each.isOverdue)) {
    const label = `a pass during which ${nameMon(mon)} joins`;
    for (const move of listEndings(label, join(state, mon), writes, judgeMajority))
      yield { ...move, isOptional: true };
  }
}

/** The whole pass, a kill after each write, and the rejection of each write that may be skipped. */
function* listEndings(
  name: string,
  from: State,
  writes: readonly Write[],
  judge: typeof judgeWrite,
): Generator<Move<State>> {
  const run = (some: readonly Write[], remark = ""): Move<State> => {
    let to = from;
    let breaks: string | undefined;
    for (const { apply } of some) {
      const before = to;
      to = apply(before);
      breaks ??= judge(before, to);
    }
    return { label: `${name}: ${some.map(({ label }) => label).join(", ")}${remark}`, to, breaks };
  };
  if (writes.length > 0) yield run(writes);
  for (const [index, write] of writes.slice(0, -1).entries()) {
    yield { ...run(writes.slice(0, index + 1), "; then it is killed"), isOptional: true };
    if (write.mayBeSkipped)
      yield { ...run(writes.toSpliced(index, 1), `; lost: ${write.label}`), isOptional: true };
  }
}
