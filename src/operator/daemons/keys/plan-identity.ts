// The keys of the admin and of `mon.`, which share a Secret. The operator logs in with the first,
// and with the second if Ceph refuses the first. So the Secret must always have one valid key.

/** What decides about the two keys. */
export interface IdentityFacts {
  readonly isAdminDue: boolean;
  readonly isMonDue: boolean;
  /** The Secret's key is the admin's pending key in Ceph. */
  readonly isAdminKeyPending: boolean;
  /** Ceph has a key for `mon.` that the Secret lacks. */
  readonly isMonKeyReplaced: boolean;
  readonly areAllMonsInQuorum: boolean;
}

/** Each action but `commitAdmin` ends with a write of the Secret. */
export type IdentityAction =
  /** A rotation was interrupted, or two operators have both rotated the key of `mon.`. */
  | "storeMon"
  /** The mons take some seconds to notice that the key of the last rotation is in use. */
  | "commitAdmin"
  /** Make a pending key. Any failed login commits it, also before the Secret has it. */
  | "rotateAdmin"
  /** Ceph refuses the older key at once. */
  | "rotateMon";

/** The actions, in their order. One key is replaced only while the Secret has the other. */
export function planIdentityKeys(facts: IdentityFacts): IdentityAction[] {
  const actions: IdentityAction[] = [];
  if (facts.isMonKeyReplaced) actions.push("storeMon");
  if (facts.isAdminDue && facts.isAdminKeyPending) actions.push("commitAdmin");
  if (facts.isAdminDue) actions.push("rotateAdmin");
  // a mon that misses the change cannot join the others
  if (facts.isMonDue && !facts.isMonKeyReplaced && facts.areAllMonsInQuorum)
    actions.push("rotateMon");
  return actions;
}
