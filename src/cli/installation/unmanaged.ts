// What Helm has kept although it has left the values of the cluster's chart.

import {
  ConfigMap,
  type Kind,
  type KubeObject,
  type KubeReader,
} from "../../library/kube/index.ts";
import { CephBlockPool } from "../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephFilesystem } from "../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephFilesystemSubVolumeGroup } from "../../operator/api/ceph-filesystem-subvolume-group/subvolume-group.ts";
import { CephObjectRealm } from "../../operator/api/ceph-object-realm/ceph-object-realm.ts";
import { CephObjectStore } from "../../operator/api/ceph-object-store/ceph-object-store.ts";
import { CephObjectStoreUser } from "../../operator/api/ceph-object-store-user/ceph-object-store-user.ts";
import { CephObjectZone } from "../../operator/api/ceph-object-zone/ceph-object-zone.ts";
import { CephObjectZoneGroup } from "../../operator/api/ceph-object-zone-group/ceph-object-zone-group.ts";
import { listIfInstalled } from "../../operator/api/if-installed.ts";
import { StorageClass } from "../../operator/api/object-bucket-claim/storage-class.ts";
import { helmReleaseOf, sourceOf } from "../findings/source.ts";

/** A release of the cluster's chart. */
export interface ObservedRelease {
  /** The ConfigMap in which the chart lists the objects of its present revision. */
  readonly inventory: ConfigMap;
  /** The objects that have Helm's marks of this release. */
  readonly objects: readonly KubeObject[];
}

const namespacedKinds: readonly Kind[] = [
  CephObjectStoreUser,
  CephBlockPool,
  CephFilesystem,
  CephFilesystemSubVolumeGroup,
  CephObjectStore,
  CephObjectZone,
  CephObjectZoneGroup,
  CephObjectRealm,
];

/** The release of a CephCluster. Undefined if it has none, or if its chart writes no inventory. */
export async function observeRelease(
  kube: KubeReader,
  cluster: KubeObject,
): Promise<ObservedRelease | undefined> {
  const release = helmReleaseOf(cluster);
  if (release === undefined) return undefined;
  const { namespace, name } = release;
  const inventory = await kube.get(ConfigMap, { namespace, name: `${name}-inventory` });
  if (inventory === undefined) return undefined;
  const lists = await Promise.all([
    ...namespacedKinds.map((kind) => listIfInstalled(kube, kind, namespace)),
    kube.list(StorageClass),
  ]);
  const objects = lists.flat().filter((object) => {
    const owner = helmReleaseOf(object);
    return owner?.namespace === namespace && owner.name === name;
  });
  return { inventory, objects };
}

/** The objects that the chart has created, and that its present revision lacks. */
export function findUnmanaged({ inventory, objects }: ObservedRelease): KubeObject[] {
  const managed = inventory.data?.["objects"]?.split("\n") ?? [];
  // A chart that contains ours can add objects of these kinds, which the inventory does not list.
  const isSubchart = inventory.data?.["isSubchart"] === "true";
  return objects.filter(({ kind, metadata: { name, annotations = {}, deletionTimestamp } }) => {
    const isOfOurChart = !isSubchart || "ceph.rook.io/values-checksum" in annotations;
    return isOfOurChart && deletionTimestamp === undefined && !managed.includes(`${kind}/${name}`);
  });
}

/** What such an object means for the user. */
export function explainUnmanaged(object: KubeObject): string {
  const { kind, metadata } = object;
  const left = `${kind} ${metadata.name} is no longer in the values of ${sourceOf(object)}`;
  const remedy = "add it to the values again, or delete it";
  if (kind === CephObjectStoreUser.kind) return `${left}, but its keys are still valid; ${remedy}`;
  if (metadata.annotations?.["storageclass.kubernetes.io/is-default-class"] === "true")
    return `${left}, but is still a default class; ${remedy}`;
  return `${left}, but still exists; ${remedy}`;
}
