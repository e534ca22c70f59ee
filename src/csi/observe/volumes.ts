import { listIfInstalled } from "../../api/if-installed.ts";
import { ClientProfile } from "../../api/shared/client-profile.ts";
import type { BuildContext } from "../../daemons/pod/context.ts";
import { PersistentVolume, type Stored, type StoredReader } from "../../kube/index.ts";

/** How the names of Ceph's CSI drivers end, such as `rook-ceph.rbd.csi.ceph.com`. Each user chooses the prefix. */
export const driverSuffix = ".csi.ceph.com";

type Place = Pick<BuildContext, "namespace" | "operatorNamespace">;

/**
 * The PersistentVolumes with data in a Ceph cluster, from the API server, whichever of Ceph's CSI drivers created them. Their cluster id is
 * the cluster's namespace, or the name of another ClientProfile for it: those of subvolume groups and RADOS namespaces.
 */
export async function clusterVolumes(live: StoredReader, { namespace, operatorNamespace }: Place): Promise<Stored<PersistentVolume>[]> {
  const ids = [namespace, ...(await profilesFor(live, namespace, operatorNamespace))];
  return (await live.list(PersistentVolume)).filter((volume) => hasClusterId(volume, ids));
}

/** Whether a volume is of one of Ceph's CSI drivers, and has one of these cluster ids. */
export function hasClusterId({ spec }: PersistentVolume, ids: readonly string[]): boolean {
  return spec?.csi?.driver.endsWith(driverSuffix) === true && ids.includes(spec.csi.volumeAttributes?.["clusterID"] ?? "");
}

/** The names of `clusterVolumes`, sorted. With `fsName`, only those in that file system. */
export async function volumesOf(live: StoredReader, place: Place, fsName?: string): Promise<string[]> {
  return (await clusterVolumes(live, place))
    .filter(({ spec }) => fsName === undefined || spec?.csi?.volumeAttributes?.["fsName"] === fsName)
    .map(({ metadata }) => metadata.name)
    .sort();
}

/** Names of the ClientProfiles for the cluster; none if their kind is not installed. Without permission, volumes could be missed: it throws. */
async function profilesFor(live: StoredReader, connection: string, namespace: string): Promise<string[]> {
  const profiles = await listIfInstalled(live, ClientProfile, namespace);
  return profiles.filter(({ spec }) => spec.cephConnectionRef.name === connection).map(({ metadata }) => metadata.name);
}
