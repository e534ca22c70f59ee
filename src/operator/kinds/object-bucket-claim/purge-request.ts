import {
  CustomResourceDefinition,
  type KubeReader,
  type Stored,
} from "../../../library/kube/index.ts";
import { CephObjectStore, joinedZoneOf } from "../../api/ceph-object-store/ceph-object-store.ts";
import { ObjectBucketClaim } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { deletionOf, type Proof } from "../../reconciler/deletion/gate.ts";
import { explainClaim, type KeptBecause } from "./explain.ts";
import { type Source, sourceOf } from "./source.ts";

const crdName = `${ObjectBucketClaim.plural}.objectbucket.io`;

/**
 * Whether the deletion of a claim is its owner's wish to destroy the bucket. Force overrules none
 * of these rules:
 * 1. The reclaim policy must be Delete.
 * 2. No waiting claim may name the bucket. To rename a claim, Helm and Flux create the new one, and
 *    then delete the previous one.
 * 3. The deletion must not come from that of the CRD, with which Kubernetes deletes all claims.
 *
 * @throws KubeError `forbidden` if only the last rule is left, and the operator may not read the CRD
 */
export async function purgeRequest(
  live: KubeReader,
  claim: Stored<ObjectBucketClaim>,
  source: Source,
): Promise<Proof> {
  if (source.reclaimPolicy !== "Delete") return keptBecause("retained");
  if ((await waitingClaimsOf(live, source)).length > 0) return keptBecause("awaited");
  if (await isCrdDeletedSince(live, claim.metadata.deletionTimestamp))
    return keptBecause("crdDeleted");
  return deletionOf(claim);
}

function keptBecause(type: KeptBecause): Proof {
  return { no: explainClaim({ type }), wayOut: explainClaim({ type: "wayToClaimAgain" }) };
}

/**
 * Whether the CRD of the claims is deleted, or was created again after `time`. If a user removes the
 * finalizer of a deleted CRD, its claims remain in etcd. They return, still deleted, with the next
 * CRD of that name.
 */
export async function isCrdDeletedSince(
  live: KubeReader,
  time: string | undefined,
): Promise<boolean> {
  const crd = await live.get(CustomResourceDefinition, { name: crdName });
  if (crd === undefined || crd.metadata.deletionTimestamp !== undefined) return true;
  const createdAt = Date.parse(crd.metadata.creationTimestamp ?? "");
  return createdAt > Date.parse(time ?? "");
}

type Place = Pick<Source, "store" | "bucket">;

/** The claims without an ObjectBucket that name the bucket, themselves or in their StorageClass. */
export async function waitingClaimsOf(
  live: KubeReader,
  source: Place,
): Promise<Stored<ObjectBucketClaim>[]> {
  const sharingClasses = (await live.list(StorageClass))
    .filter(({ parameters }) => parameters?.["bucketName"] === source.bucket)
    .map(({ metadata }) => metadata.name);
  const candidates = (await live.list(ObjectBucketClaim)).filter(
    ({ metadata, spec }) =>
      metadata.deletionTimestamp === undefined &&
      (spec?.bucketName === source.bucket || sharingClasses.includes(spec?.storageClassName ?? "")),
  );
  const waiting = [];
  for (const candidate of candidates)
    if (await waitsFor(live, candidate, source)) waiting.push(candidate);
  return waiting;
}

async function waitsFor(
  live: KubeReader,
  claim: ObjectBucketClaim,
  source: Place,
): Promise<boolean> {
  const wanted = await sourceOf(live, claim);
  if (wanted === "foreign") return false;
  // without a usable StorageClass, nothing says that the claim means another store
  if ("type" in wanted) return true;
  const isWaiting = wanted.bound === undefined && wanted.bucket === source.bucket;
  return isWaiting && haveSameBuckets(live, wanted.store, source.store);
}

/** Whether two stores are the same, or serve one zone. */
async function haveSameBuckets(
  live: KubeReader,
  one: Source["store"],
  other: Source["store"],
): Promise<boolean> {
  if (one.namespace !== other.namespace) return false;
  if (one.name === other.name) return true;
  const zoneOf = async (key: Source["store"]) => {
    const store = await live.get(CephObjectStore, key);
    return (store && joinedZoneOf(store)) ?? key.name;
  };
  return (await zoneOf(one)) === (await zoneOf(other));
}
