import { handOutReasons } from "../../reconciler/hand-out.ts";
import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";
import { storeReasons } from "../../rgw/find-gateway.ts";

/** Reasons of a CephObjectStoreUser's conditions, in addition to those of every kind. */
export const storeUserReasons = {
  ...storeReasons,
  NamespaceNotAllowed: {
    meaning:
      "the store is in another namespace, and does not allow users from the namespace of this CephObjectStoreUser",
    helps: "add the namespace to `allowUsersInNamespaces` of the CephObjectStore",
  },
  UserTaken: {
    meaning: "a user of this name in the store belongs to something else",
    helps: "create the object under another name",
  },
  AccountNotReady: {
    meaning:
      "the CephObjectStoreAccount in `accountRef` does not exist, or has no account in this store",
    helps:
      "if the CephObjectStoreAccount is missing, create it. Otherwise, run `kubectl describe cephobjectstoreaccount` to see its status",
  },
  KeysMissing: {
    meaning:
      "a Secret that the field `keys` refers to does not exist, or does not contain the specified key",
    helps:
      "create the Secret in the namespace of the CephObjectStoreUser. Until then, the user keeps its current keys",
  },
  UserRefused: {
    meaning: "RGW refuses a key, a capability, the display name or the placement",
    helps: "change what the message names",
  },
  ...handOutReasons,
} as const satisfies Meanings;

export type StoreUserReason = ChildReason<keyof typeof storeUserReasons>;
