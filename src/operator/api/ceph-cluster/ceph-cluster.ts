// No zod at run time here: the operator needs only the types, and zod costs memory.
import type { z } from "zod";
import { defineKind, type NamespacedObject } from "../../../library/kube/index.ts";
import type { clusterSpec } from "./schema/spec.ts";
import type { clusterStatus } from "./schema/status.ts";

/** The spec as the API server returns it: every field may be missing, and some may be null. */
export type CephClusterSpec = z.input<typeof clusterSpec>;
export type CephClusterStatus = z.infer<typeof clusterStatus>;

/** A Ceph cluster. */
export interface CephCluster extends NamespacedObject {
  spec: CephClusterSpec;
  status?: CephClusterStatus;
}

export const CephCluster = defineKind<CephCluster>({
  apiVersion: "ceph.rook.io/v1",
  kind: "CephCluster",
  plural: "cephclusters",
  namespaced: true,
});

/** Whether the Ceph cluster is managed elsewhere: the operator then only connects to it. */
export function isExternal({ spec }: Pick<CephCluster, "spec">): boolean {
  return spec.external?.enable === true;
}

/**
 * Whether the spec's image is the chart's default, and so no user has chosen it. The chart's
 * annotation contains the image, and says nothing about another image that a user patches in.
 */
export function hasDefaultImage({ metadata, spec }: CephCluster): boolean {
  const image = metadata.annotations?.["ceph.rook.io/default-image"];
  return image !== undefined && image === spec.cephVersion?.image;
}

/** Whether a user has confirmed that the deletion of the cluster destroys all its data. */
export function isCleanupConfirmed(cluster: CephCluster | undefined): boolean {
  return cluster?.spec.cleanupPolicy?.confirmation === "yes-really-destroy-data";
}
