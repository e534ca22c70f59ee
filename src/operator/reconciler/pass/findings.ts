// What a step reports besides its outcome. No finding changes whether an object is Ready: its
// severity says where the user reads it. status/verdict.ts makes the message from them.

import type { EventNote } from "../../../library/runtime/index.ts";
import type { CommonEvent } from "../status/common-reasons.ts";

/** An event with a documented reason: one of `commonEvents`, or one of the kind's `Own`. */
export interface KindEvent<Own extends string = never> extends EventNote {
  readonly reason: CommonEvent | Own;
}

/** What clients cannot do, and why. It replaces the messages of all outcomes with its reason. */
export interface Harm {
  readonly reason: string;
  readonly message: string;
  /** The pools whose clients it stops; absent if it stops those of all. */
  readonly pools?: readonly string[];
}

/** A part of a message. Those that say the same about several pools become one. */
export interface Sentence {
  readonly message: string;
  readonly pool?: string | undefined;
}

/** One thing that a step has found, the worst severity first. `Own` are its kind's event reasons. */
export type Finding<Own extends string = never> =
  /** Clients cannot work. The message begins with it. */
  | ({ readonly severity: "harm" } & Harm)
  /** A danger to data or access, with its remedy. It ends each message, and is an event `AtRisk`. */
  | { readonly severity: "warning"; readonly message: string }
  /** Work that goes on although the object is Ready. It keeps the condition `Progressing` true. */
  | { readonly severity: "progress"; readonly reason: string; readonly message: string }
  /** It is in the message whether or not the object is Ready. */
  | { readonly severity: "notice"; readonly message: string }
  /** It is in the message once the object is Ready. */
  | ({ readonly severity: "remark" } & Sentence)
  /** It has happened in this pass, so it is only an event. */
  | { readonly severity: "event"; readonly event: KindEvent<Own> };

export const asHarm = (harm: Harm): Finding => ({ ...harm, severity: "harm" });

export const asWarning = (message: string): Finding => ({ severity: "warning", message });

export const asNotice = (message: string): Finding => ({ severity: "notice", message });

export const asRemark = (said: string | Sentence): Finding =>
  typeof said === "string"
    ? { severity: "remark", message: said }
    : { ...said, severity: "remark" };

export const asEvent = <Own extends string = never>(event: KindEvent<Own>): Finding<Own> => ({
  severity: "event",
  event,
});

type OfSeverity<Own extends string, S> = Extract<Finding<Own>, { readonly severity: S }>;

/** The findings that have one of these severities, in their order. */
export function withSeverity<Own extends string, S extends Finding["severity"]>(
  findings: readonly Finding<Own>[] | undefined,
  ...severities: readonly S[]
): OfSeverity<Own, S>[] {
  return (findings ?? []).filter((each): each is OfSeverity<Own, S> =>
    severities.some((severity) => severity === each.severity),
  );
}
