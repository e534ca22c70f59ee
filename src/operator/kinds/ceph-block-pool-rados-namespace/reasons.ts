import { profileReasons } from "../../csi/configure/reasons.ts";
import { mirroringReasons } from "../../pools/mirroring/reasons.ts";
import { healthReasons } from "../../reconciler/health/reasons.ts";
import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";

/** Reasons of a CephBlockPoolRadosNamespace's conditions, in addition to those of every kind. */
export const namespaceReasons = {
  ...profileReasons,
  PoolMissing: {
    meaning: "the pool `blockPoolName` does not exist in Ceph",
    helps:
      "create a CephBlockPool with the name in `blockPoolName`. The operator creates the RADOS namespace as soon as the pool exists",
  },
  PoolNotServed: {
    meaning:
      "no OSD serves the pool, so the operator cannot inspect or change its RADOS namespaces",
    helps:
      "run `kubectl describe cephblockpool` to see what the pool is waiting for. The operator continues by itself when the pool is available",
  },
  PoolUnsuitable: {
    meaning:
      "the pool cannot contain RADOS namespaces for images: it is erasure coded, or belongs to another service",
    helps:
      "create the object again, with a replicated pool in `blockPoolName`. A StorageClass can still store data in an erasure coded `dataPool`",
  },
  RadosNamespaceRefused: {
    meaning: "Ceph rejects the name of the RADOS namespace",
    helps: "create the object again with another name. The message contains Ceph's error",
  },
  ConfiguringMirroring: mirroringReasons.ConfiguringMirroring,
  MirroringRefused: mirroringReasons.MirroringRefused,
  RadosNamespaceNotEmpty: {
    meaning: "the RADOS namespace is not empty; the message lists its contents",
    helps:
      'delete the contents. Alternatively, set the annotation `rook.io/force-deletion: "true"`, which makes the operator destroy them',
  },
  RadosNamespaceEmpty: { meaning: "the RADOS namespace contains no images", helps: "–" },
  ...healthReasons,
} as const satisfies Meanings;

export type NamespaceReason = ChildReason<keyof typeof namespaceReasons>;
