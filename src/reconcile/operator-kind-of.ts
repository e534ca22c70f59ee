import { CephCluster } from "../api/ceph-cluster/ceph-cluster.ts";
import { fieldsWithoutEffect } from "../api/ceph-cluster/unsupported.ts";
import { ConfigMap, Deployment, Pod, Secret, Service } from "../kube/kinds.ts";
import { triggerOwner, triggerSelf, triggerViewed } from "../runtime/triggers.ts";
import type { ChildKind, ChildObject } from "./child-kind.ts";
import { workOnChild } from "./child-work.ts";
import { createReconciler } from "./create-reconciler.ts";
import type { ManagedKind, StatusTraits } from "./managed-kind.ts";
import type { OperatorKind, ReadKind } from "./operator-kind.ts";

/** Kinds that the operator reads to find the Ceph cluster of a namespace. */
const cluster: readonly ReadKind[] = [
  { kind: Pod, where: "homes", isLabelled: true },
  { kind: Deployment, where: "homes", isLabelled: true },
  { kind: Service, where: "homes", isLabelled: true },
  { kind: Secret, where: "homes" },
  { kind: ConfigMap, where: "homes" },
];

/**
 * Converts a child kind into an operator kind. Changes of the object, of objects that it owns and of its CephCluster trigger a pass: after
 * a change of the CephCluster, Ceph may respond again.
 */
export function operatorKindOf<T extends ChildObject>(child: ChildKind<T>): OperatorKind<T> {
  const { kind, about, reasons, crd, isDependent, daemonTypes = [], wantedDaemons, reads } = child;
  return {
    kind,
    about,
    reasons,
    crd,
    isDependent,
    daemonTypes,
    ...(wantedDaemons ? { wantedDaemons } : {}),
    reads: [...cluster, ...reads],
    triggers: ({ triggerNamespace }) => [
      triggerSelf(kind),
      ...reads.map((read) => triggerOwner(read.kind, kind)),
      triggerViewed(CephCluster, clusterView, ({ metadata }) => {
        triggerNamespace(metadata.namespace ?? "");
        return [];
      }),
    ],
    createReconciler: (deps) => createReconciler(managedChild(child), deps),
    intervalFor: ({ status }) => (status?.phase === "Ready" ? 30_000 : 10_000),
  };
}

/** Converts a child kind for `createReconciler`. */
export function managedChild<T extends ChildObject>(child: ChildKind<T>): ManagedKind<T> {
  return {
    kind: child.kind,
    traits: childTraits(child),
    withoutEffect: (object) => fieldsWithoutEffect(object.spec, child.fields(object)),
    work: (holding) => workOnChild(child, holding),
  };
}

/**
 * The fields of a CephCluster that trigger passes over the objects in its namespace. During an update, its message and Ceph's health change every
 * few seconds, and nothing in its namespace depends on them.
 */
export function clusterView({ metadata, status }: CephCluster): unknown {
  const { uid, generation, deletionTimestamp, labels, annotations } = metadata;
  const conditions = (status?.conditions ?? []).map((condition) => [condition.type, condition.status, condition.reason]);
  return { uid, generation, deletionTimestamp, labels, annotations, conditions };
}

/** How a kind that belongs to a CephCluster fills the common parts of the status. */
export function childTraits<T extends ChildObject>({ deletionCondition }: ChildKind<T>): StatusTraits<T> {
  const ofDeletion = [
    { type: "DeletionIsBlocked", blocked: "ObjectHasDependents", free: "ObjectHasNoDependents" },
    ...(deletionCondition === undefined ? [] : [deletionCondition]),
  ];
  return {
    done: { reason: "ReconcileSucceeded", message: "Everything matches the spec" },
    unsaid: (who, isDeleting) =>
      isDeleting ? { reason: "Deleting", message: `Removing ${who}` } : { reason: "CephUnreachable", message: "Configuring" },
    blockedPhase: "Failure",
    deletionConditions: (who, deletion) =>
      ofDeletion.map(({ type, blocked, free }) =>
        deletion.state === "blocked"
          ? { type, status: "True", reason: blocked, message: deletion.message }
          : { type, status: "False", reason: free, message: `Nothing uses ${who} any more` },
      ),
  };
}
