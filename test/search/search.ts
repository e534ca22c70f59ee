// Visits every state of a small model whose decisions are the operator's real functions.

/** A change of a model's state. */
export interface Move<State> {
  readonly label: string;
  readonly to: State;
  /**
   * It need never happen, like a fault, an edit or a repair. The work must end without such moves.
   * All other moves happen sooner or later, like a pass or the start of a Pod.
   */
  readonly isOptional?: boolean;
  /** The promise that this move breaks. The search does not continue behind it. */
  readonly breaks?: string | undefined;
}

export interface Model<State> {
  readonly starts: readonly State[];
  /** Equal for states that have the same future. */
  readonly keyOf: (state: State) => string;
  readonly movesOf: (state: State) => Iterable<Move<State>>;
  /**
   * What is wrong with a state in which nothing more happens by itself. Undefined if the work is
   * done, or waits with a cause and a remedy.
   */
  readonly judgeEnd: (state: State) => string | undefined;
  readonly describe: (state: State) => string;
}

export interface SearchResult {
  readonly states: number;
  /** For each broken promise, the shortest path to it: one move on each line, and then the state. */
  readonly failures: readonly string[];
}

interface Visit<State> {
  readonly state: State;
  /** The last move of the shortest path to the state; absent for a start. */
  readonly reached?: { readonly from: Visit<State>; readonly label: string };
  /** The states that lead to this one by a move that is not optional. */
  readonly before: Visit<State>[];
}

/** Searches breadth first, so the first path to a failure is the shortest. */
export function searchAllStates<State>(model: Model<State>): SearchResult {
  const visits = new Map<string, Visit<State>>(
    model.starts.map((state) => [model.keyOf(state), { state, before: [] }]),
  );
  const failures = new Map<string, string>();
  const fail = (what: string, visit: Visit<State>, last?: Move<State>) => {
    if (failures.has(what)) return;
    const moves = [...pathTo(visit), ...(last === undefined ? [] : [last.label])];
    const lines = [`${what}:`, ...moves, `=> ${model.describe(last?.to ?? visit.state)}`];
    failures.set(what, lines.join("\n  "));
  };

  const ends = new Set<Visit<State>>();
  // a Map's iterator also yields the entries that are added meanwhile
  for (const [key, visit] of visits) {
    let isEnd = true;
    for (const move of model.movesOf(visit.state)) {
      if (move.breaks !== undefined) {
        fail(move.breaks, visit, move);
        if (move.isOptional !== true) ends.add(visit);
        continue;
      }
      const nextKey = model.keyOf(move.to);
      if (nextKey === key) continue;
      const reached = { from: visit, label: move.label };
      const next = visits.getOrInsert(nextKey, { state: move.to, reached, before: [] });
      if (move.isOptional === true) continue;
      next.before.push(visit);
      isEnd = false;
    }
    if (!isEnd || ends.has(visit)) continue;
    ends.add(visit);
    const wrong = model.judgeEnd(visit.state);
    if (wrong !== undefined) fail(wrong, visit);
  }

  const canEnd = new Set(ends);
  for (const { before } of canEnd) for (const each of before) canEnd.add(each);
  const endless = visits.values().find((visit) => !canEnd.has(visit));
  if (endless !== undefined) fail("the work never ends", endless);
  return { states: visits.size, failures: [...failures.values()] };
}

function pathTo<State>({ reached }: Visit<State>): string[] {
  return reached === undefined ? [] : [...pathTo(reached.from), reached.label];
}
