import type { KubeObject } from "../../library/kube/index.ts";
import { forceDeletion, isForced } from "../api/shared/force-deletion.ts";
import { clusterSpecOf, type HazardFacts, type HazardFinding, type HazardRules } from "./hazard.ts";

const ofCluster = { kinds: ["CephCluster"], under: "both" } as const;

/** Rook ignores the annotation on the other kinds. */
const forcedByRook: readonly string[] = [
  "CephBlockPool",
  "CephBlockPoolRadosNamespace",
  "CephFilesystemSubVolumeGroup",
];

/** The hazards of permissions to destroy data, which are meant for one occasion but remain set. */
export const permissionRules = {
  DeletionDestroysData: {
    ...ofCluster,
    level: "remark",
    needs: "field",
    meaning:
      "`cleanupPolicy.confirmation` is set, so any deletion of the CephCluster destroys all data. This includes an accidental deletion, for example when a GitOps tool prunes the CephCluster.",
    remedy: "Set `cleanupPolicy.confirmation` only when you want to remove the cluster.",
    find: confirmedCleanup,
  },
  DeletionIsForced: {
    kinds: [
      ...forcedByRook,
      "CephFilesystem",
      "CephObjectStore",
      "CephObjectZone",
      "CephObjectStoreAccount",
      "ObjectBucketClaim",
    ],
    under: "both",
    level: "remark",
    needs: "field",
    meaning: `An object that is not being deleted has the annotation \`${forceDeletion}\`. If the object is deleted later, even by accident, the operator does not check whether it still contains data.`,
    remedy: "Remove the annotation. Set it only on an object that you are deleting.",
    find: forcedDeletion,
  },
  WipesOtherClusters: {
    ...ofCluster,
    level: "warning",
    needs: "field",
    meaning:
      "`cleanupPolicy.wipeDevicesFromOtherClusters` is set. If Kubernetes and the mons' directories are lost, a new CephCluster with this spec wipes the OSDs of the current cluster.",
    remedy: "Remove the field as soon as the cluster has its OSDs.",
    find: allowedWipe,
  },
} as const satisfies HazardRules;

function confirmedCleanup(cluster: KubeObject): HazardFinding[] {
  const isConfirmed =
    clusterSpecOf(cluster).cleanupPolicy?.confirmation === "yes-really-destroy-data";
  if (!isConfirmed || cluster.metadata.deletionTimestamp !== undefined) return [];
  const message =
    "cleanupPolicy.confirmation is set: deleting this CephCluster destroys all its data";
  return [{ field: "spec.cleanupPolicy.confirmation", message }];
}

function forcedDeletion(object: KubeObject, { operator }: HazardFacts): HazardFinding[] {
  if (operator === "rook" && !forcedByRook.includes(object.kind ?? "")) return [];
  if (!isForced(object) || object.metadata.deletionTimestamp !== undefined) return [];
  const message = `the annotation ${forceDeletion} is set: deleting this ${object.kind} can destroy its data without a check; remove the annotation`;
  return [{ field: `metadata.annotations.${forceDeletion}`, message }];
}

function allowedWipe(cluster: KubeObject): HazardFinding[] {
  if (clusterSpecOf(cluster).cleanupPolicy?.wipeDevicesFromOtherClusters !== true) return [];
  const message =
    "cleanupPolicy.wipeDevicesFromOtherClusters is set: if Kubernetes and the mons' directories are lost, a new CephCluster with this spec wipes the OSDs of this one; remove the field once the OSDs exist";
  return [{ field: "spec.cleanupPolicy.wipeDevicesFromOtherClusters", message }];
}
