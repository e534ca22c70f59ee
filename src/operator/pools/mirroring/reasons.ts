import type { Meanings } from "../../reconciler/status/meanings.ts";

/** Reasons of the kinds that configure mirroring. */
export const mirroringReasons = {
  ConfiguringMirroring: {
    meaning:
      "the operator cannot set up mirroring yet. It is waiting for one of these: the OSDs of a pool, the mgr, a mgr module, or the mirroring of the pool",
    helps: "see the message; the operator continues by itself",
  },
  MirroringRefused: {
    meaning:
      "the operator or Ceph refuses a change to the mirroring settings. For example, you cannot disable mirroring while images are mirrored. This reason also appears if the snapshot retention of a file system would keep no snapshot",
    helps: "follow the message",
  },
  PeerSecretUnusable: {
    meaning:
      "the operator cannot use a Secret in `peers.secretNames`. One of these is the cause: the Secret is missing, it does not contain a token of another cluster, or its token is outdated",
    helps: "copy the token Secret of the other cluster ([mirroring](../sites/mirroring.md))",
  },
  PeerRefused: {
    meaning:
      "the operator cannot add the peer cluster that a token describes. One of these is the cause: the peer does not answer, it refuses the token's key, or it does not have this pool or file system",
    helps:
      "check that this cluster's Pods and the operator can reach the peer's mons, OSDs and MDSs. Also check that the token is current",
  },
} as const satisfies Meanings;

export type MirroringReason = keyof typeof mirroringReasons;
