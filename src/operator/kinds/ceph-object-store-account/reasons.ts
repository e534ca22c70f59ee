import { handOutReasons } from "../../reconciler/hand-out.ts";
import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";
import { storeReasons } from "../../rgw/find-gateway.ts";
import { purgeReasons } from "../../rgw/purge.ts";

/** Reasons of a CephObjectStoreAccount's conditions, in addition to those of every kind. */
export const storeAccountReasons = {
  ...storeReasons,
  AccountsNotSupported: {
    meaning:
      "the gateways run a Ceph version that does not support accounts, or that does not let the operator read accounts",
    helps: "update Ceph to 20.2.2 or later",
  },
  AccountTaken: {
    meaning:
      "a name or ID is already in use. Either the store has another account with this ID or name, or another user of the account has the name of the root user",
    helps: "change what the message names",
  },
  AccountInUse: {
    meaning:
      "a user has deleted the CephObjectStoreAccount, but the account still has users or buckets that no Kubernetes object describes",
    helps:
      "list the account's users and buckets with `radosgw-admin`. The account is kept until their owners have removed or moved them",
  },
  ...purgeReasons,
  ...handOutReasons,
} as const satisfies Meanings;

export type StoreAccountReason = ChildReason<keyof typeof storeAccountReasons>;
