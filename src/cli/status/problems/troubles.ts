// From the troubles that the operator's diagnosis finds to problems.

import { type Advice, advise } from "../../../daemons/diagnosis/advice.ts";
import { lastWords, remedyFor, tellingLines } from "../../../daemons/diagnosis/last-words.ts";
import { adviceOf, type Trouble } from "../../../daemons/diagnosis/trouble.ts";
import type { Node, Stored } from "../../../kube/index.ts";
import { sayObjects } from "../../../text.ts";
import type { Problem } from "../problem.ts";
import { shorten } from "../shorten.ts";

/** A daemon, a Pod or another object, with what keeps it from running. */
interface Troubled {
  readonly name: string;
  readonly trouble: Trouble | undefined;
  readonly node?: Stored<Node> | undefined;
}

/** One problem for each group of troubles that differ only in names and numbers. */
export function groupTroubles<T extends Troubled>(
  all: readonly T[],
  rest: (group: readonly T[], first: T) => Pick<Problem, "severity" | "code"> & Partial<Problem>,
): Problem[] {
  const keyOf = ({ trouble }: T) =>
    `${trouble?.what} ${trouble?.detail?.replaceAll(/\S*[\d/]\S*/g, "")}`;
  return [...Map.groupBy(all, keyOf).values()].flatMap((group) => {
    const [first, ...others] = group;
    if (first?.trouble === undefined) return [];
    // of many, the first one is the example: a few more remedies would look like all
    const isMany = group.length > 3;
    const nodes = [...new Set(others.flatMap(({ node }) => node?.metadata.name ?? []))];
    const counted = `${others.length} more${nodes.length === 0 ? "" : ` on ${sayObjects(nodes)}`}`;
    const also =
      others.length === 0
        ? ""
        : ` (also ${isMany ? counted : sayObjects(others.map(({ name }) => name))})`;
    const { what, detail, since } = first.trouble;
    const help = (isMany ? [first] : group).flatMap(({ trouble }) =>
      trouble === undefined ? [] : adviceOf(trouble),
    );
    const { evidence, hints } = readExit(first.trouble);
    return [
      {
        summary: `${first.name}${also} ${what}`,
        detail,
        since,
        evidence,
        help: [...hints, ...help],
        ...rest(group, first),
      },
    ];
  });
}

/** What the way in which a program has ended says, if its error has no remedy of its own. */
const ofExits: readonly (readonly [end: RegExp, help: string])[] = [
  [
    /Caught signal|FAILED ceph_assert|ceph_abort_msg|what\(\): |^exit code 13[49]\b/,
    "Ceph itself has crashed, from a bug in this release or from damaged data: search tracker.ceph.com for the error, and try the newest patch release",
  ],
  [
    /^exit code 137\b/,
    "something has killed it, such as its node for lack of memory: check the node's kernel log",
  ],
];

/**
 * Whether a container has ended with an error that has no remedy. The answer of one of the
 * operator's scripts has its own words.
 */
export function isUnknownExit({ exit, detail = "" }: Trouble): boolean {
  const last = lastWords(exit?.message);
  return exit !== undefined && detail.endsWith(last ?? exit.how) && remedyFor(last) === undefined;
}

/**
 * The errors that have led to a container's last one, which is often only their effect, and what
 * its end suggests.
 */
function readExit(trouble: Trouble): { evidence: string[]; hints: Advice[] } {
  const { exit, detail = "" } = trouble;
  if (exit === undefined || !isUnknownExit(trouble)) return { evidence: [], hints: [] };
  const last = lastWords(exit.message);
  const others = [...new Set(tellingLines(exit.message))].filter((line) => line !== last);
  const hint = remedyFor(exit.how) ?? ofExits.find(([end]) => end.test(detail))?.[1];
  return {
    evidence: others.slice(-2).map((line) => `its log also has: ${shorten(line, 240)}`),
    hints: hint === undefined ? [] : [advise(hint)],
  };
}
