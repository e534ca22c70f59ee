import { type Stored } from "../../../library/kube/index.ts";
import type { StoreEndpoint } from "../../api/ceph-object-store/endpoints.ts";
import type { ClaimConfig } from "../../api/object-bucket-claim/claim-config.ts";
import {
  ObjectBucket,
  ObjectBucketClaim,
  objectBucketNameOf,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { releasedLabel, releasedNameOf } from "../../api/object-bucket-claim/released-bucket.ts";
import { isUidOfClaim } from "../../api/shared/reserved-uid.ts";
import type { S3Keys } from "../../ceph/ceph.ts";
import { finalizerOf } from "../../reconciler/deletion/finalizer.ts";
import type { Handout } from "../../reconciler/hand-out.ts";
import { keysToHandOut } from "../../rgw/store-users.ts";
import type { BoundBucket } from "./ownership.ts";
import type { Source } from "./source.ts";

/** What an ObjectBucket records. */
export interface Recorded {
  readonly source: Source;
  readonly uid: string;
  /** Says which settings of the bucket are the claim's. */
  readonly config: ClaimConfig;
  readonly endpoint: StoreEndpoint;
  /** The bucket's marker; undefined until the bucket exists. */
  readonly bucketId: string | undefined;
}

/** The ObjectBucket of a claim, with Rook's fields. */
export function objectBucket(
  claim: Stored<ObjectBucketClaim>,
  { source, uid, config, endpoint, bucketId }: Recorded,
): ObjectBucket {
  return {
    apiVersion: ObjectBucket.apiVersion,
    kind: ObjectBucket.kind,
    metadata: {
      name: objectBucketNameOf(claim),
      labels: source.labels,
      finalizers: [finalizerOf(ObjectBucket)],
    },
    spec: {
      storageClassName: source.storageClassName,
      reclaimPolicy: source.reclaimPolicy,
      claimRef: referenceTo(claim),
      endpoint: {
        bucketHost: endpoint.host,
        bucketPort: endpoint.port,
        bucketName: source.bucket,
        region: "",
        subRegion: "",
        additionalConfig: config,
      },
      additionalState: {
        cephUser: uid,
        objectStoreName: source.store.name,
        objectStoreNamespace: source.store.namespace,
        ...(isUidOfClaim(uid) ? {} : { bucketOwner: uid }),
        ...(bucketId === undefined ? {} : { bucketId }),
        ...(source.isShared ? { shared: "true" } : {}),
      },
    },
  };
}

/** The ObjectBucket that outlives a deleted claim; see `released-bucket.ts`. */
export function releasedObjectBucket(
  claim: Stored<ObjectBucketClaim>,
  { source, bound, bucket }: BoundBucket,
): ObjectBucket {
  const { namespace, uid } = claim.metadata;
  return {
    apiVersion: ObjectBucket.apiVersion,
    kind: ObjectBucket.kind,
    metadata: { name: releasedNameOf(uid), labels: { [releasedLabel]: namespace } },
    spec: {
      storageClassName: source.storageClassName,
      reclaimPolicy: "Delete",
      claimRef: referenceTo(claim),
      endpoint: { bucketName: source.bucket },
      additionalState: {
        releasedUser: bound.user,
        objectStoreName: source.store.name,
        objectStoreNamespace: source.store.namespace,
        bucketId: bucket.marker,
        ...(bound.isGenerated ? {} : { bucketOwner: bound.user }),
      },
    },
  };
}

function referenceTo({ metadata }: Stored<ObjectBucketClaim>): Record<string, string> {
  const { apiVersion, kind } = ObjectBucketClaim;
  return {
    apiVersion,
    kind,
    namespace: metadata.namespace,
    name: metadata.name,
    uid: metadata.uid,
  };
}

/**
 * Rook's, on a claim's Secret and ConfigMap. It would hold up the deletion of their namespace,
 * which also removes the operator's rights.
 */
const formerFinalizer = "objectbucket.io/finalizer";

/** The claim's Secret, with the names of the variables that AWS's clients read. */
export function claimSecret(name: string, { labels }: Source, keys: readonly S3Keys[]): Handout {
  const data: Handout["data"] = (current) => {
    const chosen = keysToHandOut(keys, current["AWS_ACCESS_KEY_ID"]);
    return { AWS_ACCESS_KEY_ID: chosen?.accessKey, AWS_SECRET_ACCESS_KEY: chosen?.secretKey };
  };
  return { name, labels, type: "Opaque", data, formerFinalizer };
}

/** The claim's ConfigMap. */
export function claimConfigMap(
  name: string,
  { labels, bucket }: Source,
  { host, port }: StoreEndpoint,
): Handout {
  const data = () => ({
    BUCKET_NAME: bucket,
    BUCKET_HOST: host,
    BUCKET_PORT: String(port),
    BUCKET_REGION: "",
    BUCKET_SUBREGION: "",
  });
  return { name, labels, data, formerFinalizer };
}
