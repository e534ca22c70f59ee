import { removalReasons } from "../../reconciler/child-daemons/remove-daemons.ts";
import { healthReasons } from "../../reconciler/health/reasons.ts";
import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";

/** Reasons of a CephNFS's conditions, in addition to those of every kind. */
export const nfsReasons = {
  PoolMissing: {
    meaning: "a CephBlockPool manages the pool `.nfs`, and has not created it yet",
    helps: "run `kubectl describe cephblockpool` to see what the CephBlockPool is waiting for",
  },
  PoolNotServed: {
    meaning:
      "no OSD serves the pool `.nfs`, in which the servers store their exports and the records of their clients",
    helps: "add OSDs, or create a CephBlockPool with `name: .nfs` and a size that fits the cluster",
  },
  WaitingForDaemons: {
    meaning:
      "the Ceph version of the CephCluster's mons is not known yet, so the operator cannot create servers",
    helps: "run `kubectl describe cephcluster` to see what the cluster is waiting for",
  },
  StartingServers: {
    meaning:
      "NFS servers are starting, or one of them has not come back. The message says which one, and why",
    helps: "fix the problem in the message",
  },
  UpdatingServers: {
    meaning:
      "the operator is updating the NFS servers one at a time; the message says what the next restart is waiting for",
    helps: "if the message describes a problem, fix it",
  },
  ...removalReasons,
  ...healthReasons,
} as const satisfies Meanings;

export type NfsReason = ChildReason<keyof typeof nfsReasons>;
