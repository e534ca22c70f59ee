import { defineKind, type KubeObject } from "../../../library/kube/index.ts";

/** The fields of Kubernetes' StorageClass that the operator reads. */
export interface StorageClass extends KubeObject {
  provisioner: string;
  reclaimPolicy?: string;
  volumeBindingMode?: string;
  allowVolumeExpansion?: boolean;
  mountOptions?: string[];
  parameters?: Record<string, string>;
}

export const StorageClass = defineKind<StorageClass>({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  plural: "storageclasses",
  namespaced: false,
});

/**
 * Whether this operator serves the claims of a provisioner. Rook's names begin with the cluster's
 * namespace, with a prefix, or with nothing.
 */
export function isBucketProvisioner(provisioner: string): boolean {
  return /(^|\.)ceph\.rook\.io\/bucket$/.test(provisioner);
}
