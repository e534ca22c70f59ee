import { CephObjectStoreAccount } from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import {
  CephObjectStoreUser,
  storeOfUser,
} from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { storeUserProblems } from "../../api/ceph-object-store-user/problems.ts";
import { type KubeObject, namespaceOf, Secret } from "../../kube/index.ts";
import { defineChildKind } from "../../reconcile/child-kind.ts";
import { storeTriggers } from "../../rgw/in-store.ts";
import { triggerViewed } from "../../runtime/index.ts";
import { type StoreUserReason, storeUserReasons } from "./reasons.ts";
import { reconcileStoreUser } from "./reconcile.ts";
import { removeStoreUser } from "./remove.ts";

/** CephObjectStoreUser: a user of an object store, with its keys in a Secret. */
export const storeUserKind = defineChildKind<CephObjectStoreUser, StoreUserReason>({
  kind: CephObjectStoreUser,
  about:
    "A user of an object store, and its keys in the Secret `rook-ceph-object-user-<store>-<name>` (keys `AccessKey`, `SecretKey`, `Endpoint`). Deleting it removes the user once it owns no bucket, unless the user existed before the object.",
  crd: async () => (await import("../../api/ceph-object-store-user/schema.ts")).storeUserCrd,
  reasons: storeUserReasons,
  isDependent: true,
  reads: [{ kind: Secret, where: "homes" }],
  moreTriggers: (context) => {
    const inNamespace = (object: KubeObject) => context.triggerNamespace(namespaceOf(object));
    // `spec.keys` may name any Secret but the operator's own
    const isForeign = ({ type }: Secret) => type !== "kubernetes.io/rook";
    return [
      ...storeTriggers(context),
      triggerViewed(CephObjectStoreAccount, ({ status }) => status?.phase, inNamespace),
      triggerViewed(
        Secret,
        ({ metadata }) => metadata.resourceVersion,
        (secret) => (isForeign(secret) ? inNamespace(secret) : []),
      ),
    ];
  },
  clusterNamespace: (user) => storeOfUser(user).namespace,
  holdsItself: true,
  problems: storeUserProblems,
  reconcile: reconcileStoreUser,
  remove: removeStoreUser,
});
