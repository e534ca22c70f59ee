import type { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../../api/ceph-cluster/defaults.ts";
import { CephFilesystemSubVolumeGroup, clusterIdOf, groupNameOf } from "../../api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { chosenSecret } from "../../csi/chosen-secret.ts";
import type { ProfileSecrets } from "../../csi/client-profile.ts";
import { type EnsuredProfile, ensureClientProfile, type WantedProfile } from "../../csi/ensure-client-profile.ts";
import { driverMountOptions, type MountOptions, mountOptionsOf } from "../../csi/mount-options.ts";
import { removeClientProfile } from "../../csi/remove-client-profile.ts";
import type { Pass } from "./observe.ts";

/** Ensures the ClientProfile with which the CSI drivers create volumes in the group. */
export async function ensureProfile(pass: Pass): Promise<EnsuredProfile> {
  const { deps, object, namespace, cluster } = pass;
  const ofDriver = await driverMountOptions(deps, withDefaults(cluster.spec), deps.operatorNamespace);
  return ensureClientProfile(deps, {
    ...placeOf(pass),
    spec: profileSpec(object, cluster, await chosenSecret(deps.kube, namespace, "cephfsProvisioner"), ofDriver),
  });
}

/** What the ClientProfile says of the group. */
export function profileSpec(
  object: CephFilesystemSubVolumeGroup,
  cluster: Pick<CephCluster, "spec">,
  cephCsiSecrets: ProfileSecrets,
  ofDriver?: MountOptions,
): WantedProfile["spec"] {
  const radosNamespace = object.spec.csiMetadataRadosNamespace;
  return {
    cephFs: {
      subVolumeGroup: groupNameOf(object),
      ...(radosNamespace ? { radosNamespace } : {}),
      ...mountOptionsOf(withDefaults(cluster.spec), ofDriver),
      cephCsiSecrets,
    },
  };
}

/** Deletes the group's ClientProfile. */
export function removeProfile(pass: Pass): Promise<void> {
  return removeClientProfile(pass.deps, placeOf(pass));
}

const placeOf = ({ deps, object, namespace, name }: Pass): Omit<WantedProfile, "spec"> => ({
  owner: { kind: CephFilesystemSubVolumeGroup, namespace, name },
  operatorNamespace: deps.operatorNamespace,
  clusterId: clusterIdOf(object),
});
