import type { ProfileSecrets } from "../../api/shared/client-profile.ts";
import { Secret, type StoredReader } from "../../kube/index.ts";

/**
 * Secrets with the users of the CSI drivers in Ceph, in the cluster's namespace. Names and
 * annotations are Rook's: StorageClasses name these Secrets, and users annotate their own, for
 * example with the credentials of a restricted user.
 */
export const csiSecrets = {
  rbdProvisioner: {
    name: "rook-csi-rbd-provisioner",
    annotation: "csi.rook.io/RBDProvisionerSecret",
  },
  cephfsProvisioner: {
    name: "rook-csi-cephfs-provisioner",
    annotation: "csi.rook.io/CephFSProvisionerSecret",
  },
} as const;

/**
 * The Secret for the ClientProfile of a subvolume group or RADOS namespace: the first by name that
 * a user annotated for this purpose, or the usual one. Reads all Secrets of the namespace, which
 * the operator caches.
 */
export async function chosenSecret(
  kube: StoredReader,
  namespace: string,
  which: keyof typeof csiSecrets,
): Promise<ProfileSecrets> {
  const { name, annotation } = csiSecrets[which];
  const annotated = (await kube.list(Secret, { namespace }))
    .filter(({ metadata }) => metadata.annotations?.[annotation] === "true")
    .map((secret) => secret.metadata.name);
  const [chosen = name] = annotated.sort();
  return { controllerPublishSecret: { name: chosen, namespace } };
}
