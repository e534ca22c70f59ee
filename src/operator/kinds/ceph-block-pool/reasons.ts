import { mirroringReasons } from "../../pools/mirroring/reasons.ts";
import { poolReasons } from "../../pools/reasons.ts";
import { handOutReasons } from "../../reconciler/hand-out.ts";
import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";

/** Reasons of a CephBlockPool's conditions, in addition to those of every kind. */
export const blockPoolReasons = {
  ...poolReasons,
  ...mirroringReasons,
  ...handOutReasons,
  PoolNameTaken: {
    meaning: "an older CephBlockPool already manages the same pool",
    helps:
      "delete one of the two CephBlockPools. The pool is kept as long as the other CephBlockPool exists",
  },
  ConfiguringStats: {
    meaning:
      "the spec asks for per-image metrics, but the operator cannot enable them, because no mgr is active",
    helps: "–",
  },
  PoolNotEmpty: {
    meaning: "the pool is not empty; the message lists its contents",
    helps:
      'delete the contents. Alternatively, set the annotation `rook.io/force-deletion: "true"`, which makes the operator destroy them',
  },
  PoolEmpty: { meaning: "the pool contains no user data", helps: "–" },
} as const satisfies Meanings;

export type BlockPoolReason = ChildReason<keyof typeof blockPoolReasons>;
