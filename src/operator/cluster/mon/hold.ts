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
