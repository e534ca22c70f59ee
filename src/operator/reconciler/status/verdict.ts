import { redactMessage, summarizeSteps } from "../../../library/runtime/index.ts";
import { sayObjects } from "../../text.ts";
import { type Sentence, withSeverity } from "../pass/findings.ts";
import type { PassResult } from "../pass/pass-result.ts";
import { cut, formatMessage, joinFindings } from "./message.ts";
import { joinProblems } from "./sentences.ts";

/** The summary of a pass for the conditions. */
export interface Verdict {
  /** The object matches its spec. */
  readonly isReady: boolean;
  /** The operator, Ceph or Kubernetes is still working. */
  readonly isProgressing: boolean;
  /** A user has to act. */
  readonly isBlocked: boolean;
  readonly reason: string;
  /** The worst findings, usually in 200 characters. */
  readonly message: string;
  /** The reason of the condition `Progressing`. It differs only while a Ready object has work left. */
  readonly progressReason: string;
  /** The message of that condition: all findings, or else the work that is left. */
  readonly details: string;
}

/** Messages for when no step has one. */
interface Words {
  readonly done: { readonly reason: string; readonly message: string };
  readonly unsaid: { readonly reason: string; readonly message: string };
}

/**
 * The length up to which `message` takes further findings, in characters: what `kubectl get` can
 * show in a wide terminal.
 */
const usual = 200;

/**
 * The findings that `message` has at any length. A harm counts as one; the second often has the
 * remedy for the first.
 */
const keptAfter = (harms: readonly unknown[]): number => (harms.length === 0 ? 2 : 1);

/** A verdict before it has its messages. */
type Progress = Omit<Verdict, "message" | "progressReason" | "details"> & {
  /** What `message` has at any length: the harms, and the findings that `keptAfter` counts. */
  readonly first: readonly string[];
  readonly further: readonly string[];
  /** What follows in any case. */
  readonly last: readonly string[];
};

/**
 * Combines all steps: the reason of the first unfinished step; then the harms, the messages of the
 * unfinished steps, and the warnings.
 */
export function verdictOf(result: PassResult<string>, words: Words): Verdict {
  const { first, further, last, ...state } = progressOf(result, words);
  const warnings = sayOnce(withSeverity(result.findings, "warning"));
  // readers find the remarks of a Ready object by the semicolons between them
  const joinAll = state.isReady ? joinFindings : joinProblems;
  const join = (middle: readonly string[], more: readonly string[] = []) => {
    const shown = [...first, ...middle];
    const findings = [...shown.slice(0, -1), joinFindings([...shown.slice(-1), ...more]), ...last];
    return redactMessage(formatMessage([joinAll(findings)], warnings));
  };
  const tooLong = further.findIndex(
    (_, index) => joinFindings([...first, ...further.slice(0, index + 1)]).length > usual,
  );
  const message =
    tooLong === -1
      ? join(further)
      : join(further.slice(0, tooLong), [
          `and ${further.length - tooLong} more, see kubectl describe`,
        ]);
  const [left] = state.isReady ? withSeverity(result.findings, "progress") : [];
  if (left === undefined)
    return { ...state, message, progressReason: state.reason, details: join(further) };
  // `Progressing` tells of the work, so only `Ready` can have all findings
  return {
    ...state,
    isProgressing: true,
    message: join(further),
    progressReason: left.reason,
    details: redactMessage(cut(left.message)),
  };
}

function progressOf(result: PassResult<string>, { done, unsaid }: Words): Progress {
  const { outcomes, findings, deletion } = result;
  const harms = withSeverity(findings, "harm");
  const notices = sayOnce(withSeverity(findings, "notice"));
  const atRest = { isProgressing: false, isBlocked: false, last: [] };
  if (outcomes.length === 0 && deletion?.state === "blocked")
    return {
      ...atRest,
      isReady: false,
      reason: deletion.reason,
      first: [deletion.message],
      further: [],
    };
  const worst = harms.map(({ message }) => message);
  const { isReady, isProgressing, unfinished } = summarizeSteps(outcomes);
  if (isReady) {
    const said = sayOnce(withSeverity(findings, "remark"));
    const first = [done.message, ...worst, ...notices, ...said.slice(0, keptAfter(harms))];
    return {
      ...atRest,
      isReady: true,
      reason: done.reason,
      first,
      further: said.slice(keptAfter(harms)),
    };
  }
  const others = unfinished.filter(
    ({ reason, message }) => message !== "" && harms.every((harm) => harm.reason !== reason),
  );
  const said = sayOnce(others);
  const first = [...worst, ...said.slice(0, keptAfter(harms))];
  const [fallback = unsaid] = outcomes.flatMap((o) =>
    o.state === "notYet" ? (o.otherwise ?? []) : [],
  );
  return {
    isReady: false,
    isProgressing,
    isBlocked: unfinished.some(({ state }) => state === "blocked"),
    reason: unfinished[0]?.reason ?? fallback.reason,
    first: first.length === 0 ? [fallback.message] : first,
    further: said.slice(keptAfter(harms)),
    last: notices,
  };
}

/**
 * Each sentence once. Those that say the same about several pools become one:
 * `pool a (also b, c, d and 4 more) has …`.
 */
function sayOnce(sentences: readonly Sentence[]): string[] {
  const distinct = new Map(sentences.map((each) => [each.message, each]));
  const halves = [...distinct.values()].map(splitAfterPool);
  return [...Map.groupBy(halves, ({ rest }) => rest)].map(([rest, [first, ...more]]) => {
    const also = more.length === 0 ? "" : ` (also ${sayObjects(more.map(({ pool }) => pool))})`;
    return `${first?.start ?? ""}${also}${rest}`;
  });
}

/** The sentence up to its pool's name, and the rest. Without that name, all of it is the rest. */
function splitAfterPool({ message, pool }: Sentence) {
  const at = pool === undefined ? -1 : message.indexOf(` ${pool}`);
  const end = at === -1 ? 0 : at + ` ${pool}`.length;
  return { pool: pool ?? "", start: message.slice(0, end), rest: message.slice(end) };
}
