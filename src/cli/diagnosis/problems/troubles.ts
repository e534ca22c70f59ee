// From the troubles that the operator's diagnosis finds to problems.

import type { Node, Pod, Stored } from "../../../library/kube/index.ts";
import { type Advice, advise } from "../../../operator/daemons/trouble/advice.ts";
import {
  lastWords,
  remedyFor,
  remedyForExitCode,
} from "../../../operator/daemons/trouble/last-words.ts";
import { adviceOf, type Trouble } from "../../../operator/daemons/trouble/trouble.ts";
import { sayObjects } from "../../../operator/text.ts";
import { failingContainersOf } from "../involved.ts";
import type { Problem } from "../problem.ts";

/** A daemon, a Pod or another object, with what keeps it from running. */
interface Troubled {
  readonly name: string;
  readonly trouble: Trouble | undefined;
  readonly node?: Stored<Node> | undefined;
  /** The Pod whose containers have the trouble. */
  readonly pod?: Stored<Pod> | undefined;
}

/** The details of a group name so many of its members. */
const mostNamed = 50;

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
    const otherNames = others.map(({ name }) => name);
    const also = others.length === 0 ? "" : ` (also ${isMany ? counted : sayObjects(otherNames)})`;
    const members = isMany ? [`the others are ${sayObjects(otherNames, mostNamed)}`] : [];
    const { what, detail, since } = first.trouble;
    const help = (isMany ? [first] : group).flatMap(({ trouble }) =>
      trouble === undefined ? [] : adviceOf(trouble),
    );
    const own = rest(group, first);
    return [
      {
        summary: `${first.name}${also} ${what}`,
        detail,
        since,
        involves: { containers: first.trouble.isAnswer ? [] : failingContainersOf(first.pod) },
        help: [...hintsForExit(first.trouble), ...help],
        ...own,
        evidence: [...(own.evidence ?? []), ...members],
      },
    ];
  });
}

const wordsOfCrash = /Caught signal|FAILED ceph_assert|ceph_abort_msg|what\(\): /;

/** What the way in which a program has ended says, if its error has no remedy of its own. */
function guessCause({ exit, detail = "" }: Trouble): string | undefined {
  // 128 plus the signal: 134 is SIGABRT, 139 SIGSEGV, and 137 SIGKILL
  if (wordsOfCrash.test(detail) || exit?.code === 134 || exit?.code === 139)
    return "Ceph itself has crashed, from a bug in this version or from damaged data: search tracker.ceph.com for the error, and try the newest patch version; if only one OSD crashes, replace that OSD (docs/disks/replace.md)";
  return exit?.code === 137
    ? "something has killed it, such as its node for lack of memory: check the node's kernel log"
    : undefined;
}

/**
 * Whether a container has ended with an error that has no remedy. The answer of one of the
 * operator's scripts has its own words.
 */
export function isUnknownExit({ exit, isAnswer = false }: Trouble): boolean {
  return exit !== undefined && !isAnswer && remedyFor(lastWords(exit.message)) === undefined;
}

/** What the way in which a container has ended suggests. */
function hintsForExit(trouble: Trouble): Advice[] {
  if (!isUnknownExit(trouble)) return [];
  const hint = remedyForExitCode(trouble.exit?.code) ?? guessCause(trouble);
  return hint === undefined ? [] : [advise(hint)];
}
