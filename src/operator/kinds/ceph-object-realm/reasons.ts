import { poolReasons } from "../../pools/reasons.ts";
import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";
import { pullReasons } from "../../rgw/multisite-reasons.ts";

/**
 * Reasons of a CephObjectRealm's conditions, in addition to those of every kind. Those of pools are
 * about `.rgw.root`.
 */
export const realmReasons = {
  ...pullReasons,
  PoolsMissing: {
    meaning:
      "either the pool `.rgw.root` is not available yet, or the cluster has no pool from which the operator could copy the settings for `.rgw.root`",
    helps: "wait for the OSDs, or create a CephObjectZone with `metadataPool`",
  },
  ...poolReasons,
} as const satisfies Meanings;

export type RealmReason = ChildReason<keyof typeof realmReasons>;
