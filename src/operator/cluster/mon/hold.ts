import type { MonPlan } from "./plan.ts";

/** Why the operator must not stop a mon to update its Pod. */
export type MonHold =
  /** Mons in the monmap are about to become members. */
  | { readonly type: "endpointsLack" }
  | { readonly type: "monChanges"; readonly id: string }
  /** Other mons are not in quorum. */
  | { readonly type: "missing"; readonly ids: readonly string[] }
  /** Ceph does not answer. */
  | { readonly type: "silent" }
  /** Ceph's error message. */
  | { readonly type: "refused"; readonly words: string };

/**
 * Why the operator must not stop a mon: the set of mons is changing, or another mon is not in
 * quorum.
 */
export function holdOf({ views, decision }: MonPlan, id: string): MonHold | undefined {
  const map = views.filter((mon) => mon.isInMap);
  if (decision?.type === "adopt") return { type: "endpointsLack" };
  if (decision !== undefined && "id" in decision && decision.type !== "awaitReturn")
    return { type: "monChanges", id: decision.id };
  const [only] = views.filter((mon) => mon.isMember);
  if (map.length <= 1 && only?.id === id) return undefined;
  const missing = map.filter((mon) => mon.id !== id && !mon.isInQuorum);
  if (map.length === 0) return { type: "silent" };
  return missing.length === 0 ? undefined : { type: "missing", ids: missing.map((mon) => mon.id) };
}
