import type { Stored } from "../../../../library/kube/index.ts";
import {
  type ControllerHandle,
  type ControllerManager,
  type Request,
  triggerViewed,
} from "../../../../library/runtime/index.ts";
import { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../../api/ceph-object-store/ceph-object-store.ts";
import {
  ObjectBucket,
  ObjectBucketClaim,
} from "../../../api/object-bucket-claim/object-bucket-claim.ts";
import {
  releasedBucketOf,
  releasedLabel,
} from "../../../api/object-bucket-claim/released-bucket.ts";
import { StorageClass } from "../../../api/object-bucket-claim/storage-class.ts";
import type { OperatorDependencies } from "../../../reconciler/dependencies.ts";
import { createReleasedReconciler } from "./reconcile.ts";

/** What a change must concern to trigger a pass over this ObjectBucket. */
function subjectsOf(record: Stored<ObjectBucket>): string[] {
  const released = releasedBucketOf(record);
  if (released === undefined) return [];
  return [
    `bucket ${released.bucket}`,
    `claim ${released.claim.uid}`,
    `class ${record.spec.storageClassName}`,
    `cluster ${released.store.namespace}`,
  ];
}

/** A guest's claim names no bucket itself: its StorageClass does. */
const bucketOfGuests = ({ parameters }: StorageClass) => `bucket ${parameters?.["bucketName"]}`;

/**
 * Adds the controller of the ObjectBuckets that deleted claims have left. It has no interval: a pass
 * asks for the next one at the end of the hour.
 */
export function addReleasedBucketController(
  manager: ControllerManager,
  deps: OperatorDependencies,
  watchNamespace: string | undefined,
): ControllerHandle {
  const index = manager.index(ObjectBucket, subjectsOf);
  const classes = manager.index(StorageClass, ({ metadata }) => [metadata.name]);
  const concerning = (...subjects: string[]): Request[] =>
    subjects
      .flatMap((subject) => index.find(subject))
      .map(({ metadata }) => ({ namespace: "", name: metadata.name }));
  return manager
    .controller(ObjectBucket, {
      when: ({ object }) => object.metadata.labels?.[releasedLabel] !== undefined,
    })
    .triggeredBy(
      triggerViewed(
        ObjectBucketClaim,
        ({ metadata }) => [metadata.uid, metadata.generation, metadata.finalizers],
        ({ metadata, spec }) =>
          concerning(
            `claim ${metadata.uid}`,
            `bucket ${spec?.bucketName}`,
            ...classes.find(spec?.storageClassName ?? "").map(bucketOfGuests),
          ),
      ),
      triggerViewed(
        ObjectBucket,
        ({ spec }) => spec.endpoint?.bucketName,
        ({ spec }) => concerning(`bucket ${spec.endpoint?.bucketName}`),
      ),
      triggerViewed(
        StorageClass,
        ({ reclaimPolicy }) => reclaimPolicy,
        (each) => concerning(`class ${each.metadata.name}`, bucketOfGuests(each)),
      ),
      triggerViewed(
        CephCluster,
        ({ metadata, spec }) => [metadata.deletionTimestamp, spec.cleanupPolicy?.confirmation],
        ({ metadata }) => concerning(`cluster ${metadata.namespace}`),
      ),
      triggerViewed(
        CephObjectStore,
        ({ metadata }) => metadata.uid,
        ({ metadata }) => concerning(`cluster ${metadata.namespace}`),
      ),
    )
    .reconcileRequests(createReleasedReconciler(deps, watchNamespace));
}
