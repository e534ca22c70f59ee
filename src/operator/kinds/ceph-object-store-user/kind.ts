import { Secret } from "../../../library/kube/index.ts";
import { triggerViewed } from "../../../library/runtime/index.ts";
import { CephObjectStoreAccount } from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import {
  CephObjectStoreUser,
  storeOfUser,
  userSecretOf,
} from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { storeUserProblems } from "../../api/ceph-object-store-user/problems.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { triggerConcerned, triggerUsersOfSecret } from "../../reconciler/trigger-concerned.ts";
import { storeTriggers } from "../../rgw/in-store.ts";
import { type StoreUserReason, storeUserReasons } from "./reasons.ts";
import { reconcileStoreUser } from "./reconcile.ts";
import { removeStoreUser } from "./remove.ts";

/** CephObjectStoreUser: a user of an object store, with its keys in a Secret. */
export const storeUserKind = defineChildKind<CephObjectStoreUser, StoreUserReason>({
  kind: CephObjectStoreUser,
  about:
    "This object creates a user in an object store. The operator stores the user's keys in the Secret `rook-ceph-object-user-<store>-<name>`, which has the entries `AccessKey`, `SecretKey` and `Endpoint`. If you delete the object, the operator removes the user as soon as the user owns no buckets. If the user existed before you created the object, the user is kept.",
  crd: async () => (await import("../../api/ceph-object-store-user/schema.ts")).storeUserCrd,
  reasons: storeUserReasons,
  isDependent: true,
  reads: [{ kind: Secret, where: "homes" }],
  moreTriggers: (context) => [
    ...storeTriggers(context),
    triggerViewed(
      CephObjectStoreAccount,
      ({ status }) => status?.phase,
      ({ metadata: { namespace, name } }) =>
        triggerConcerned(
          context,
          { kind: CephObjectStoreUser, namespace },
          ({ spec }) => spec.accountRef?.name === name,
        ),
    ),
    triggerUsersOfSecret(context, CephObjectStoreUser, userSecretOf),
  ],
  clusterNamespace: (user) => storeOfUser(user).namespace,
  holdsItself: true,
  problems: storeUserProblems,
  reconcile: reconcileStoreUser,
  remove: removeStoreUser,
});
