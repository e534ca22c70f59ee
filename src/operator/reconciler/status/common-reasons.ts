import type { EventMeanings, Meanings } from "./meanings.ts";

/**
 * Condition reasons of all kinds that belong to a CephCluster. The CephCluster shares those that
 * mean the same.
 */
export const commonReasons = {
  ReconcileSucceeded: { meaning: "the object matches its spec", helps: "–" },
  InvalidSpec: {
    severity: "fault",
    isInSpec: true,
    meaning:
      "a field of the spec has an invalid value; the message names the field, its value and what is allowed",
    helps:
      "correct the field. Until then, the operator changes nothing for this object. A running CephCluster is an exception: the operator skips only the parts that the message names",
  },
  TooManyObjects: {
    meaning:
      "the object is new, and its namespace has reached the [limit](../start/limits.md#sizes) for its kind. The existing objects are not affected",
    helps:
      "delete objects of this kind that are no longer needed; the operator continues within a minute",
  },
  ClusterMissing: {
    severity: "fault",
    meaning: "there is no CephCluster in the namespace",
    helps:
      "create a CephCluster in this namespace, or create the object in a namespace that has a CephCluster",
  },
  ClusterDeleting: {
    meaning:
      "the CephCluster is being deleted with all its data (`cleanupPolicy.confirmation`), and the operator no longer reconciles the objects that belong to this cluster",
    helps:
      "delete the object, which takes effect immediately. Alternatively, remove `cleanupPolicy.confirmation` from the CephCluster",
  },
  ClusterIsExternal: {
    meaning:
      "the object needs daemons, but its CephCluster is [external](../sites/external.md); the operator changes nothing",
    helps: "create the file system or gateway directly in the external cluster",
  },
  DaemonsNotSupported: {
    meaning:
      "Rook has set up something in the CephCluster that this operator cannot run yet. The operator changes nothing in the cluster, and all daemons keep running. One of these is the cause: (1) OSDs are on LVM volumes inside PVCs. (2) OSDs use a KMS other than Vault. (3) Daemons are placed by a custom hostname label. (4) Daemons use the host network, although the spec does not request it. (5) A Rook version older than 1.20 runs the CSI drivers",
    helps:
      "follow the message of the CephCluster, or install Rook's operator again ([moving from Rook](../rook/move.md#return-to-rook))",
  },
  CephUnreachable: {
    meaning:
      "the operator gets no answer. One of these is the cause: the cluster has no mons yet, the mons have no quorum, or the gateways of an object store do not respond",
    helps:
      "run `kubectl describe cephcluster` to see what the cluster is waiting for. The operator continues by itself when Ceph answers",
  },
  MissingRights: {
    severity: "fault",
    meaning:
      "the operator is missing a permission. Usually, the Role `rook-ceph-operator` or its RoleBinding does not exist in the namespace. Other clusters are not affected",
    helps: "run the command in the message; the operator continues within 10 s",
  },
  StepFailed: {
    meaning:
      "a step failed with an error, usually from Ceph or Kubernetes; the operator retries it",
    helps: "see the error in the message",
  },
  Deleting: {
    meaning: "the object is being deleted, and the operator is removing its counterpart from Ceph",
    helps: "–",
  },
  ObjectHasDependents: {
    meaning:
      "a user has deleted the object, but it is still in use. The message lists what uses it",
    helps:
      "delete what the message lists, if nobody needs its data. Until then, the deleted object keeps working",
  },
  NotRequested: {
    meaning:
      "the next step cannot be undone, and the operator is not sure that a user has asked for it",
    helps: "follow the message",
  },
  NotOwned: {
    meaning:
      "the next step cannot be undone, and the operator cannot prove that the data or resource to be destroyed belongs to this object",
    helps: "follow the message. The annotation `rook.io/force-deletion` does not skip this check",
  },
  ObjectHasNoDependents: {
    meaning: "`DeletionIsBlocked=False`: nothing uses the object any more",
    helps: "–",
  },
  NotReconciled: {
    severity: "warning",
    meaning:
      "the operator does not reconcile the object, so `Ready` is `Unknown`. One of these is the cause: the label `ceph.rook.io/do-not-reconcile` is set, `jackdaw recover` is working on the cluster, or the cluster is [shut down](../operate/shutdown.md)",
    helps:
      "depending on the cause, remove the label, let `jackdaw recover` finish, or run `jackdaw start`",
  },
} as const satisfies Meanings;

export type CommonReason = keyof typeof commonReasons;

/** All condition reasons of a kind that belongs to a CephCluster: its `Own`, and the common ones. */
export type ChildReason<Own extends string> = Own | CommonReason;

/** Event reasons of all kinds. */
export const commonEvents = {
  ReconcileSucceeded: { type: "Normal", meaning: "`Ready` became true", helps: "–" },
  ReconcileFailed: {
    type: "Warning",
    meaning: "the operator cannot continue until a user fixes a problem",
    helps: "see the message",
  },
  NotReconciled: {
    type: "Normal",
    meaning:
      "the operator does not reconcile the object. The causes are the same as for the condition",
    helps: "see the message",
  },
  ReconcileSkipped: {
    type: "Normal",
    meaning:
      "the operator sends this event together with `NotReconciled`, because Rook uses the name `ReconcileSkipped` for it",
    helps: "see the message",
  },
  Destroying: {
    type: "Normal",
    meaning: "the operator does something that cannot be undone; the message says why",
    helps: "–",
  },
  Preserved: {
    type: "Normal",
    meaning:
      "the object was deleted, but something that belonged to it is kept in Ceph; the message says why",
    helps: "see the message",
  },
  BucketReleased: {
    type: "Normal",
    meaning:
      "a bucket claim was deleted with the policy `Delete`, and its bucket has objects. The operator [deletes the bucket an hour later](../s3/buckets.md#within-the-hour-after-a-deletion)",
    helps:
      "to use the bucket again, create a claim for it in the same namespace within that hour. To delete the bucket immediately, run the command in the message",
  },
  BucketInherited: {
    type: "Normal",
    meaning: "a new bucket claim gets an existing bucket, which has earlier objects",
    helps: "if you have expected an empty bucket, delete those objects, or use another name",
  },
  PurgeMayRun: {
    type: "Warning",
    meaning:
      "a bucket claim with a `bucketOwner` was deleted, and the operator keeps its bucket. However, RGW might still be deleting the bucket because of an earlier reclaim policy",
    helps:
      "if the earlier reclaim policy was `Delete`, restart all RGWs. Otherwise, you do not need to do anything",
  },
  PoolLost: {
    type: "Warning",
    meaning:
      "a pool of the object no longer exists in Ceph, so the operator creates a new, empty pool with the same name",
    helps:
      "restore the pool's volumes or buckets from a backup. `jackdaw volumes` shows which volumes are missing",
  },
  RGWCutOff: {
    type: "Warning",
    meaning:
      "the operator has [deleted the Pod of an RGW](../troubleshoot/dead-nodes.md#a-node-is-ready-but-cannot-reach-the-other-nodes), because its node is Ready, but has lost contact with Ceph",
    helps: "repair the network of the node that the message names",
  },
  SettingRemoved: {
    type: "Warning",
    meaning:
      "the operator removes a setting from Ceph. Either it is a quota that the spec does not contain, or it is a timer that the operator has set by default and that no longer suits the cluster. The message shows the removed value",
    helps: "if you need the setting, add it to the spec",
  },
  ChangeUndone: {
    type: "Warning",
    meaning:
      "the operator has [undone a change](../operate/manual-work.md#which-changes-the-operator-undoes) that does not match the spec. Somebody has changed a setting in Ceph or a daemon's Deployment, or keeps changing another object that the operator manages",
    helps:
      "to keep the change, set the field of the spec that the message names. If a program keeps changing an object, stop that program",
  },
  AtRisk: {
    type: "Warning",
    meaning:
      "data, or the access to it, is in danger. This can also happen while the object is Ready. The status repeats the event's message after `warning:`",
    helps: "follow the message soon, before you lose data or the access to it",
  },
  NotYetSupported: {
    type: "Warning",
    meaning: "the spec sets fields that have no effect yet; the message lists them",
    helps: "–",
  },
  ObjectHasDependents: {
    type: "Warning",
    meaning: "the deletion is blocked, because the object is still in use",
    helps:
      "delete what the message lists, if nobody needs its data. Until then, the deleted object keeps working",
  },
} as const satisfies EventMeanings;

export type CommonEvent = keyof typeof commonEvents;
