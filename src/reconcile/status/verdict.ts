import type { PassResult } from "../pass/pass-result.ts";

/** The summary of a pass for the conditions. */
export interface Verdict {
  /** The object matches its spec. */
  readonly isReady: boolean;
  /** The operator, Ceph or Kubernetes is still working. */
  readonly isProgressing: boolean;
  /** A user has to act. */
  readonly isBlocked: boolean;
  readonly reason: string;
  readonly message: string;
}

/** Messages for when no step has one. */
interface Words {
  readonly done: { readonly reason: string; readonly message: string };
  readonly unsaid: { readonly reason: string; readonly message: string };
}

/** Maximum length that keeps a status readable, in characters; Kubernetes allows 32,768. */
const longest = 1024;

/** Shortens a text that is too long for a status, with an ellipsis. */
export function cut(text: string): string {
  return text.length <= longest ? text : `${text.slice(0, longest - 1)}…`;
}

/** Combines all steps: the reason of the first unfinished step, the messages of all unfinished ones, and then the warnings. */
export function verdictOf(result: PassResult<string>, words: Words): Verdict {
  const verdict = progressOf(result, words);
  const { warnings = [] } = result;
  // the warnings have their own room, so that a long message cannot push them out
  return warnings.length === 0 ? verdict : { ...verdict, message: `${verdict.message}; warning: ${cut(warnings.join("; "))}` };
}

function progressOf({ outcomes, remarks = [], additions = [], deletion }: PassResult<string>, { done, unsaid }: Words): Verdict {
  if (outcomes.length === 0 && deletion?.state === "blocked")
    return { isReady: false, isProgressing: false, isBlocked: false, reason: deletion.reason, message: cut(deletion.message) };
  const open = outcomes.filter((o) => o.state === "waiting" || o.state === "blocked");
  if (outcomes.every(({ state }) => state === "done"))
    return {
      isReady: true,
      isProgressing: false,
      isBlocked: false,
      reason: done.reason,
      message: cut([done.message, ...additions, ...remarks].join("; ")),
    };
  const sentences = [...new Set(open.map(({ message }) => message).filter((message) => message !== ""))];
  const [first] = open;
  const [fallback = unsaid] = outcomes.flatMap((o) => (o.state === "notYet" ? (o.otherwise ?? []) : []));
  return {
    isReady: false,
    isProgressing: first === undefined || open.some(({ state }) => state === "waiting"),
    isBlocked: open.some(({ state }) => state === "blocked"),
    reason: first?.reason ?? fallback.reason,
    message: cut([sentences.join("; ") || fallback.message, ...additions].join("; ")),
  };
}
