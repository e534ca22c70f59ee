import {
  type AnyFault,
  endDifferences,
  kindOfFault,
  nameOfFault,
} from "../../src/library/crashtest/index.ts";
import { allowances, allowed, closedBudgetWaits } from "./allowances.ts";
import type { Golden } from "./golden.ts";
import { expectedUnder } from "./otherwise.ts";
import type { Outcome } from "./run-plan.ts";
import { type Counts, effortKinds, type Tally } from "./tally.ts";
import type { MayLack, Workload } from "./workload.ts";

/**
 * What may be done again after a fault, of these kinds where they are named: so many times more at
 * most, and why. docs/develop/testing.md lists those that a better operator would not need.
 */
export const repeatable: readonly {
  readonly what: RegExp;
  readonly faults?: RegExp;
  readonly times: number;
  readonly why: string;
}[] = [
  {
    what: /^ceph dashboard ac-user-set-password /,
    faults: /^twoOperators$/,
    times: 2,
    why: "each of two sets its own, and the one whose Secret comes second sets the other's again",
  },
  {
    what: /^ceph dashboard ac-user-set-password /,
    times: 1,
    why: "Ceph tells nobody which password holds: one whose answer was lost has to be set again",
  },
  {
    what: /^ceph config-key set key=jackdaw\/dashboard\/password-digest/,
    times: 3,
    why: "it goes with each attempt to create the dashboard's admin or to set its password",
  },
  {
    what: /^(added|deleted) PodDisruptionBudget rook-ceph\/rook-ceph-mon-pdb$/,
    faults: /^write:stale/,
    times: 1,
    why: "who knows an older world in which there are more mons makes their budget, which harms nobody, and takes it away again",
  },
  {
    what: /^(added|deleted) PodDisruptionBudget rook-ceph\/rook-ceph-osd|^ceph osd (un)?set-group flags=noout /,
    faults: /^write:stale/,
    times: 1,
    why: "who knows an older state of a drain goes a step back and comes again; what may be evicted meanwhile is an invariant",
  },
  {
    what: /^ceph iam user policy set .*"NotResource":\["arn:aws:sns:/,
    faults: /./,
    times: 1,
    why: "the policy lists the topics that exist; if a fault delays one of two topics that change together, no operator can know that the second follows",
  },
  {
    what: /^ceph osd require-osd-release /,
    faults: /^twoOperators$/,
    times: 1,
    why: "Ceph has no conditional command, and each of two may find in the same moment that every OSD runs the release",
  },
];

/** How many times more than `wanted` a thing may be done under this fault. */
function repetitionsOf(what: string, fault: AnyFault, wanted: number): number {
  const entry = repeatable.find(
    (each) =>
      each.what.test(what) &&
      (each.faults === undefined ? wanted > 0 : each.faults.test(nameOfFault(fault))),
  );
  return fault.type === "none" ? 0 : (entry?.times ?? 0);
}

/** What order decides in an end under a fault, and why it tells nothing. */
const chance: readonly { readonly what: RegExp; readonly why: string }[] = [
  {
    what: /^Ceph's pools (myfs|otherfs)-[a-z]+\.pool$/,
    why: "the pools of a file system are made at once, and which is first is chance; that none is made twice is in what was done",
  },
];
const isChance = (what: string) => chance.some((each) => each.what.test(what));

/** How much later than the golden end a run without a fault may end. */
const slackOf = (endsAfterMs: number) => Math.max(2_000, endsAfterMs / 10);

/**
 * What a run did or came to otherwise than the golden file says, in sentences; none is as it should
 * be.
 */
export function differences(
  workload: Workload,
  written: Golden,
  outcome: Outcome,
  fault: AnyFault,
): string[] {
  const golden = expectedUnder(written, fault, workload.otherwise);
  const isIn = (entry: MayLack | undefined, what: string) =>
    // without a fault chance decides nothing
    fault.type !== "none" &&
    entry?.what.test(what) === true &&
    entry.under?.test(nameOfFault(fault)) !== false;
  const isOfThose = (what: string) => isIn(workload.mayDiffer, what);
  const isOpen = (what: string) => isOfThose(what) || (fault.type !== "none" && isChance(what));
  const mayLack = (what: string) => isIn(workload.mayLack, what);
  const isMovedTime = (line: string) =>
    allowances[kindOfFault(fault)].mayMoveTimes === true && line.includes("].lastTransitionTime: ");
  const said = [
    ...outcome.problems,
    ...endDifferences(golden.end, outcome.end, { isOpen, mayLack, isMovedTime }),
  ];
  const { deeds } = golden.tally;
  for (const what of new Set([...deeds.keys(), ...outcome.tally.deeds.keys()])) {
    const wanted = deeds.get(what) ?? 0;
    const is = outcome.tally.deeds.get(what) ?? 0;
    const isRepeated = is > wanted && is <= wanted + repetitionsOf(what, fault, wanted);
    const isLacking = is < wanted && mayLack(what);
    const isNear = isOfThose(what) && Math.abs(is - wanted) <= (workload.mayDiffer?.times ?? 0);
    if (is !== wanted && !isRepeated && !isLacking && !isNear)
      said.push(`${what}: ${is} times instead of ${wanted}`);
  }
  said.push(
    ...(fault.type === "none"
      ? exactDifferences(golden, outcome)
      : boundDifferences(workload, golden, outcome, fault)),
  );
  return said;
}

/** Without a fault all is as it is written. */
function exactDifferences(golden: Golden, outcome: Outcome): string[] {
  const said: string[] = [];
  for (const [what, count] of Object.entries(golden.counts)) {
    const is = outcome.counts[what as keyof typeof outcome.counts];
    if (is !== count) said.push(`places for faults: ${is} ${what} instead of ${String(count)}`);
  }
  for (const effort of effortKinds) {
    const wanted = golden.tally.efforts[effort];
    const is = outcome.tally.efforts[effort];
    for (const what of new Set([...wanted.keys(), ...is.keys()]))
      if (wanted.get(what) !== is.get(what))
        said.push(`${effort}, ${what}: ${is.get(what) ?? 0} instead of ${wanted.get(what) ?? 0}`);
  }
  if (Math.abs(outcome.endsAfterMs - golden.endsAfterMs) > slackOf(golden.endsAfterMs))
    said.push(`it ends after ${outcome.endsAfterMs} ms instead of ${golden.endsAfterMs}`);
  if (outcome.readsAtRest !== undefined && outcome.readsAtRest !== golden.readsAtRest)
    said.push(`${outcome.readsAtRest} reads a minute at rest instead of ${golden.readsAtRest}`);
  return said;
}

const sumOf = (counts: Counts) => [...counts.values()].reduce((total, times) => total + times, 0);

/** How much more than the golden file says, by what the table of allowances bounds. */
export function excessOf(golden: Golden, outcome: Outcome): Readonly<Record<string, number>> {
  return Object.fromEntries([
    ...effortKinds.map((effort) => [
      effort,
      sumOf(outcome.tally.efforts[effort]) - sumOf(golden.tally.efforts[effort]),
    ]),
    ["delayMs", outcome.endsAfterMs - golden.endsAfterMs],
  ]) as Record<string, number>;
}

const writesOfBudget = (name: string, { efforts }: Tally) =>
  sumOf(new Map([...efforts.requests].filter(([what]) => what.endsWith(`Budget ${name}`))));

function boundDifferences(
  workload: Workload,
  golden: Golden,
  outcome: Outcome,
  fault: AnyFault,
): string[] {
  const limits = allowed(fault, workload, {
    reads: sumOf(golden.tally.efforts.reads),
    closedBudgets: Object.keys(closedBudgetWaits).filter(
      (name) => writesOfBudget(name, outcome.tally) > writesOfBudget(name, golden.tally) + 1,
    ),
  });
  return Object.entries(excessOf(golden, outcome)).flatMap(([what, more]) =>
    more > (limits[what] ?? 0)
      ? [`${more} more ${what} than without a fault, where ${String(limits[what])} are allowed`]
      : [],
  );
}
