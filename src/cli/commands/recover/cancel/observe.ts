// Reads what Kubernetes is deleting of a cluster.

import {
  ConfigMap,
  CustomResourceDefinition,
  Deployment,
  Job,
  type KubeObject,
  type KubeReader,
  keyOf,
  Namespace,
  namespaceOf,
  Secret,
  type Stored,
} from "../../../../library/kube/index.ts";
import { CephCluster } from "../../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { listIfInstalled } from "../../../../operator/api/if-installed.ts";
import { ObjectBucketClaim } from "../../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { apps, names } from "../../../../operator/cluster/for-recovery.ts";
import { presenceOf } from "../../../../operator/daemons/daemon-state.ts";
import { appLabels } from "../../../../operator/daemons/labels.ts";
import { operatorKinds } from "../../../../operator/kinds/index.ts";
import { tenantOf } from "../../../../operator/reconciler/cluster-access/tenant.ts";
import { isDeleted, type Pending } from "./decide.ts";
import { kindOf, ownedKinds } from "./kinds.ts";
import { isOfCancellation, type Link, readSaved } from "./record.ts";

/** The objects of the operator's kinds in a cluster's namespace, and its identity. */
async function objectsIn(kube: KubeReader, namespace: string): Promise<Stored<KubeObject>[]> {
  const found = await Promise.all([
    kube.get(Secret, { namespace, name: names.identity }),
    kube.get(ConfigMap, { namespace, name: names.endpoints }),
    ...operatorKinds
      .filter(({ kind }) => kind !== ObjectBucketClaim)
      .map(({ kind }) => listIfInstalled(kube, kindOf(kind), namespace)),
  ]);
  return found.flat().filter((object) => object !== undefined);
}

/** The deleted objects of applications that use the cluster, such as bucket claims. */
async function deletedGuests(kube: KubeReader, namespace: string): Promise<Stored<KubeObject>[]> {
  const guests: Stored<KubeObject>[] = [];
  for (const definition of operatorKinds) {
    if (definition.findClusterNamespace === undefined) continue;
    const all = await listIfInstalled(kube, { ...definition.kind, keepsManagers: true });
    for (const object of all.filter(isDeleted)) {
      const isGuest = object.kind === ObjectBucketClaim.kind || namespaceOf(object) !== namespace;
      if (isGuest && (await definition.findClusterNamespace(kube, object)) === namespace)
        guests.push(object);
    }
  }
  return guests;
}

/** The names of the CRDs of these objects that Kubernetes is deleting. */
async function deletedCrds(kube: KubeReader, objects: readonly KubeObject[]): Promise<string[]> {
  const custom = objects.map(kindOf).filter(({ apiVersion }) => apiVersion.includes("/"));
  const crds = custom.map(({ plural, apiVersion }) => `${plural}.${apiVersion.split("/")[0]}`);
  const deleted: string[] = [];
  for (const name of new Set(crds)) {
    const crd = await kube.get(CustomResourceDefinition, { name });
    if (crd === undefined || isDeleted(crd)) deleted.push(name);
  }
  return deleted;
}

/**
 * What is being deleted; undefined if there is nothing to cancel. Applications delete their objects
 * every day, so those count only beside a deletion in the cluster's namespace.
 */
export async function observePending(
  kube: KubeReader,
  namespace: string,
): Promise<Pending | undefined> {
  const sign = await kube.get(ConfigMap, { namespace, name: names.recovery });
  const saved = await readSaved(kube, sign);
  const cluster = await tenantOf(kube, namespace);
  const own = await objectsIn(kube, namespace);
  const hasDeletion = cluster !== undefined && own.some(isDeleted);
  if (!hasDeletion && saved === undefined && !isOfCancellation(sign)) return undefined;

  const guests = await deletedGuests(kube, namespace);
  const going = new Set<string>();
  for (const name of new Set([...guests, ...(saved?.objects ?? [])].map(namespaceOf))) {
    const found = await kube.get(Namespace, { name });
    if (found === undefined || isDeleted(found)) going.add(name);
  }
  const deleted = [...own.filter(isDeleted), ...guests];
  return {
    cluster,
    own,
    deleted,
    saved,
    namespacesGoing: going,
    crdsGoing: await deletedCrds(kube, [...deleted, ...(saved?.objects ?? [])]),
    cleanupJobs: await kube.list(Job, { namespace, labels: { app: apps.cleanup } }),
  };
}

/** The references to these objects from what they own, and from them to their CephCluster. */
export async function observeLinks(
  kube: KubeReader,
  objects: readonly Stored<KubeObject>[],
): Promise<Link[]> {
  const uids = new Set(objects.map(({ metadata }) => metadata.uid));
  const links: Link[] = [];
  for (const namespace of new Set(objects.map(namespaceOf))) {
    const lists = await Promise.all(
      ownedKinds.map((kind) => listIfInstalled(kube, kind, namespace)),
    );
    for (const { kind, metadata } of lists.flat())
      for (const owner of metadata.ownerReferences ?? [])
        if (uids.has(owner.uid) || (uids.has(metadata.uid) && owner.kind === CephCluster.kind))
          links.push({ kind, key: { namespace, name: metadata.name }, owner });
  }
  return links;
}

/** Those of the objects that have no successor, or only one that is being deleted. */
export async function absentOf(
  kube: KubeReader,
  objects: readonly Stored<KubeObject>[],
): Promise<Stored<KubeObject>[]> {
  const absent: Stored<KubeObject>[] = [];
  for (const object of objects) {
    const found = await kube.get(kindOf(object), keyOf(object));
    if (found === undefined || isDeleted(found)) absent.push(object);
  }
  return absent;
}

/**
 * Whether half of the mons or more are down. The mons that a foreground deletion has removed do not
 * count, because the operator starts them again.
 */
export async function hasLostMons(kube: KubeReader, namespace: string): Promise<boolean> {
  const all = await kube.list(Deployment, { namespace, labels: appLabels(apps.mon, namespace) });
  const mons = all.filter((mon) => !isDeleted(mon));
  const down = mons.filter((mon) => !presenceOf(mon).isUp);
  return down.length > 0 && 2 * down.length >= mons.length;
}
