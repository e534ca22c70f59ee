import type { Clock } from "../../src/library/kube/clock.ts";
import type { Kind, KubeObject } from "../../src/library/kube/object.ts";
import { typedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import { ObjectBucketClaim } from "../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../src/operator/api/object-bucket-claim/storage-class.ts";
import type { SimCluster } from "../../src/simceph/sim-cluster.ts";

/** A pass that has read an object may still act so long afterwards, since a fault can pause it. */
const passLastsMs = 60_000;

/** What users have asked to destroy. */
export interface Wishes {
  /**
   * The objects of a kind that are being deleted, or have just gone; in all namespaces unless one
   * is given.
   */
  deleted<T extends KubeObject>(kind: Kind<T>, namespace?: string): T[];
  /**
   * The deleted objects that `isFor` accepts; none if another such object stays, and the operator
   * had time to see it.
   */
  lastDeleted<T extends KubeObject>(
    kind: Kind<T>,
    namespace: string,
    isFor: (object: T) => boolean,
  ): T[];
  /** Whether the claim had a StorageClass with Retain, which the operator had time to see. */
  hadRetainingClass(claim: ObjectBucketClaim): boolean;
  /** Milliseconds since the object was created. */
  ageMsOf(object: KubeObject): number;
}

/** Follows the deletions in a simulated cluster. */
export function watchWishes(sim: SimCluster, clock: Clock): Wishes {
  const store = typedStore(sim.store);
  let gone: { readonly object: KubeObject; readonly at: number }[] = [];
  const isRecent = (at: number) => clock.now() - at <= passLastsMs;
  sim.store.subscribe((_resource, { type, object }) => {
    if (type === "deleted")
      gone = [...gone.filter(({ at }) => isRecent(at)), { object, at: clock.now() }];
  });
  const deleted = <T extends KubeObject>(kind: Kind<T>, namespace?: string): T[] => [
    ...store.list(kind, namespace).filter(isDeleted),
    ...gone
      .filter(({ object, at }) => isRecent(at) && object.kind === kind.kind)
      .map(({ object }) => object as T)
      .filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace),
  ];
  const stays = (object: KubeObject) =>
    !isDeleted(object) && !isRecent(Date.parse(object.metadata.creationTimestamp ?? ""));
  const retained = new Set<string | undefined>();
  sim.store.subscribe((resource, { type, object }) => {
    if (type !== "deleted" || resource.kind !== StorageClass.kind) return;
    if (object["reclaimPolicy"] !== "Retain") return;
    if (isRecent(Date.parse(object.metadata.creationTimestamp ?? ""))) return;
    for (const { metadata, spec } of store.list(ObjectBucketClaim).filter(stays))
      if (spec.storageClassName === object.metadata.name) retained.add(metadata.uid);
  });
  return {
    deleted,
    ageMsOf: ({ metadata }) => clock.now() - Date.parse(metadata.creationTimestamp ?? ""),
    hadRetainingClass: ({ metadata }) => retained.has(metadata.uid),
    lastDeleted: (kind, namespace, isFor) =>
      store.list(kind, namespace).filter(stays).some(isFor)
        ? []
        : deleted(kind, namespace).filter(isFor),
  };
}

const isDeleted = ({ metadata }: KubeObject) => metadata.deletionTimestamp !== undefined;
