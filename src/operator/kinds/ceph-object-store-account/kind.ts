import { isDnsSubdomain, Secret } from "../../../library/kube/index.ts";
import {
  CephObjectStoreAccount,
  rootSecretOf,
} from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import { CephObjectStoreUser } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { storeTriggers } from "../../rgw/in-store.ts";
import { type StoreAccountReason, storeAccountReasons } from "./reasons.ts";
import { reconcileAccount } from "./reconcile.ts";
import { removeStoreAccount } from "./remove.ts";

/**
 * CephObjectStoreAccount: an account of an object store, with the keys of its root user in a
 * Secret.
 */
export const storeAccountKind = defineChildKind<CephObjectStoreAccount, StoreAccountReason>({
  kind: CephObjectStoreAccount,
  about:
    "This object creates an account in an object store. The operator stores the keys of the account's root user in the Secret `rook-ceph-object-root-user-<name>`. If you delete the object, the operator removes the account and the Secret, as soon as the account has no other users and no buckets.",
  crd: async () => (await import("../../api/ceph-object-store-account/schema.ts")).storeAccountCrd,
  reasons: storeAccountReasons,
  isDependent: true,
  blockers: [CephObjectStoreUser],
  reads: [{ kind: Secret, where: "homes" }],
  moreTriggers: storeTriggers,
  holdsItself: true,
  problems: (account) => {
    const { store, name = account.metadata.name, rootUser } = account.spec;
    return [
      ...(isDnsSubdomain(store)
        ? []
        : [{ field: "store", value: store, message: "it must be the name of a CephObjectStore" }]),
      ...(name.trim() === name
        ? []
        : [{ field: "name", value: name, message: "it must not begin or end with a space" }]),
      ...(rootUser?.skipCreate === true || isDnsSubdomain(rootSecretOf(account))
        ? []
        : [
            {
              field: "rootUser",
              value: rootUser,
              message:
                "the name of the object is too long for that of a Secret; choose a shorter one",
            },
          ]),
    ];
  },
  reconcile: reconcileAccount,
  remove: removeStoreAccount,
});
