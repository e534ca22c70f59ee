import { sayObjects } from "../../text.ts";
import { timeOfDay } from "../pod/pods.ts";
import { type Advice, advise, type Help, sayHelp } from "./advice.ts";
import { withoutSecrets } from "./secret-shapes.ts";

/** Why a wanted object does not run: its state, since when, the original error, and the remedy. */
export interface Trouble {
  /** Set for the troubles that other code tells apart. */
  readonly code?: "unschedulable" | "failsProbe" | "noPod";
  /** The predicate that follows the object's name: `cannot be scheduled`. */
  readonly what: string;
  /** Milliseconds since 1970, as Kubernetes reports it; undefined if it does not. */
  readonly since: number | undefined;
  /** The reason, as Kubernetes, Ceph or the container reports it. */
  readonly detail?: string | undefined;
  /** What the user can do. */
  readonly help: Help;
  /**
   * How a container terminated, such as `exit code 1`, and its last message, which may be a
   * script's answer: see `explainExit`. `code` is set if `how` is only that exit code.
   */
  readonly exit?: {
    readonly how: string;
    readonly code?: number | undefined;
    readonly message: string;
    /** The namespace of its Pod, for the commands of a remedy. */
    readonly namespace: string;
  };
  /** Set if `detail` and `help` explain such an answer. */
  readonly isAnswer?: boolean;
}

/** An object that is wanted, such as `mon a on node1`, and its trouble. */
export interface Troubled {
  readonly object: string;
  readonly trouble: Trouble;
}

/** Maximum length of a detail in characters, to keep a status readable. */
const longestDetail = 240;
const dayMs = 86_400_000;

/**
 * `cannot be scheduled (since 12:04:31Z): 0/3 nodes are available: 3 Insufficient memory; free
 * memory on a node`.
 */
export function sayTrouble({ what, since, detail, help }: Trouble, now?: number): string {
  const said = `${what}${since === undefined ? "" : ` (since ${sayTime(since, now)})`}${sayDetail(detail)}`;
  return help.length === 0 ? said : `${said}; ${sayHelp(help)}`;
}

/** The steps of a trouble's remedy. */
export function adviceOf({ help }: Pick<Trouble, "help">): readonly Advice[] {
  return typeof help === "string" ? [advise(help)] : help;
}

/** The same without time and remedy: `is crash-looping: exit code 1`. */
export function sayShortly({ what, detail }: Pick<Trouble, "what" | "detail">): string {
  return `${what}${sayDetail(detail)}`;
}

/**
 * One sentence for each trouble. Objects with the same trouble share a sentence with the earliest
 * time. After `most` sentences, only the number of the remaining ones follows.
 */
export function sayTroubles(troubled: readonly Troubled[], now: number, most = 3): string[] {
  const groups = new Map<string, Troubled[]>();
  for (const each of troubled) {
    const id = JSON.stringify([each.trouble.what, each.trouble.detail, each.trouble.help]);
    groups.getOrInsert(id, []).push(each);
  }
  const sentences = [...groups.values()].map((group) => {
    const [first] = group;
    const times = group.flatMap(({ trouble }) => trouble.since ?? []);
    const since = times.length === 0 ? undefined : Math.min(...times);
    if (first === undefined) return "";
    const others = group.slice(1).map(({ object }) => object);
    return `${first.object}${others.length === 0 ? "" : ` (also ${sayObjects(others)})`} ${sayTrouble({ ...first.trouble, since }, now)}`;
  });
  return sentences.length <= most
    ? sentences
    : [...sentences.slice(0, most), `and ${sentences.length - most} more`];
}

/** The time of day; with the date if it is more than 24 hours ago. */
export function sayTime(at: number, now: number = at): string {
  return now - at < dayMs ? timeOfDay(at) : `${new Date(at).toISOString().slice(0, 19)}Z`;
}

function sayDetail(detail: string | undefined): string {
  const text = (detail ?? "")
    .replace(/\s+/g, " ")
    .trim()
    .replace(/(?<![.;])[.;]+$/, "");
  if (text === "") return "";
  if (text.length <= longestDetail) return `: ${text}`;
  // a part of a key no longer looks like one
  return `: ${withoutSecrets(text).slice(0, longestDetail - 1)}…`;
}
