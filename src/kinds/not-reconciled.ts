import { defineKind, type Kind } from "../kube/index.ts";

const plurals: Readonly<Record<string, string>> = {
  CephBucketNotification: "cephbucketnotifications",
  CephBucketTopic: "cephbuckettopics",
  CephFilesystemMirror: "cephfilesystemmirrors",
  CephNFS: "cephnfses",
  CephNVMeOFGateway: "cephnvmeofgateways",
  CephObjectRealm: "cephobjectrealms",
  CephObjectStore: "cephobjectstores",
  CephObjectStoreAccount: "cephobjectstoreaccounts",
  CephObjectStoreUser: "cephobjectstoreusers",
  CephObjectZone: "cephobjectzones",
  CephObjectZoneGroup: "cephobjectzonegroups",
  CephRBDMirror: "cephrbdmirrors",
};

/**
 * Rook's kinds for which this operator has no folder. An adopted cluster may contain such objects: while one exists, its data is still
 * needed. The operator knows only the names of these kinds; their CRDs need not be installed.
 */
export const notReconciled: readonly Kind[] = Object.entries(plurals).map(([kind, plural]) =>
  defineKind({ apiVersion: "ceph.rook.io/v1", kind, plural, namespaced: true }),
);
