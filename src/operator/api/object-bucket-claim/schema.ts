import { z } from "zod";
import { type CrdDefinition, column, messageColumn, phaseAndAge, readyColumn } from "../crd/crd.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts, keepsUnknown, obsolete, text, whole } from "../shared/fields.ts";

/**
 * A map that the API server does not check, as with the CRDs that other provisioners of buckets
 * install.
 */
const anyMap = <T>(description: string) =>
  z
    .custom<Record<string, T>>(() => true)
    .meta({ type: "object", ...keepsUnknown })
    .describe(description)
    .nullable()
    .optional();

/** The spec of an ObjectBucketClaim. */
export const claimSpec = z
  .object({
    storageClassName: text("StorageClass that names the object store.").meta(acts("fixed")),
    bucketName: text(
      "Name of the bucket. The operator sets this field if it generates the name, or if the StorageClass specifies the name.",
    ).meta(acts("fixed")),
    generateBucketName: text("Prefix from which the operator generates the bucket's name.").meta(
      acts("fixed"),
    ),
    additionalConfig: anyMap<unknown>(
      "Settings of the claim: `maxObjects` and `maxSize`. If the operator allows them, you can also set `bucketMaxObjects`, `bucketMaxSize`, `bucketPolicy`, `bucketLifecycle`, `bucketOwner`, `bucketVersioning`, and `bucketObjectLock`. For a new bucket, the operator can also allow `bucketPlacement` and `bucketStorageClass`. If you remove `bucketVersioning` or `bucketObjectLock`, the bucket keeps that setting.",
    ).meta(acts("reset")),
    objectBucketName: text("ObjectBucket to which the claim is bound. The operator sets it.").meta(
      acts("fixed"),
    ),
  })
  .describe("The requested bucket.");

/** The status of an ObjectBucketClaim; only its provisioner writes it. */
export const claimStatus = z
  .object({ ...childStatusFields, phase: text("Pending or Bound.") })
  .describe("Observed state of the claim. Only its provisioner writes it.");

/** The spec of an ObjectBucket. */
export const bucketSpec = z
  .object({
    storageClassName: text("StorageClass of the claim.").meta(acts("fixed")),
    reclaimPolicy: text(
      "`Delete` or `Retain`: what happens to the bucket when the claim is deleted.",
    ).meta(acts("fixed")),
    claimRef: anyMap<string>("The claim.").meta(acts("fixed")),
    endpoint: z
      .object({
        bucketHost: text("Host of the gateways."),
        bucketPort: whole("Port of the gateways.", { format: "int32" }),
        bucketName: text("Name of the bucket."),
        region: text("Region of the bucket."),
        subRegion: text("Part of the region."),
        additionalConfig: anyMap<unknown>("`additionalConfig` of the claim."),
      })
      .describe("Where the bucket is.")
      .nullable()
      .optional()
      .meta(acts("fixed")),
    authentication: anyMap<unknown>("Unused: the keys are in the claim's Secret.").meta(obsolete),
    additionalState: anyMap<string>(
      "The object store, and the user whose keys the claim gets.",
    ).meta(acts("fixed")),
  })
  .describe("The bucket of a claim.");

/** The status of an ObjectBucket. */
export const bucketStatus = z
  .object({
    phase: text("Bound, or Released if the bucket of a deleted claim waits for its purge."),
    reason: text(
      "PurgingBucket while RGW deletes the objects of a Released bucket, else Deleting.",
    ),
    message: text("What a Released bucket waits for."),
  })
  .describe("Observed state of the bucket.");

/** The CustomResourceDefinition of ObjectBucketClaim. */
export const claimCrd: Readonly<CrdDefinition> = {
  apiVersion: "objectbucket.io/v1alpha1",
  kind: "ObjectBucketClaim",
  plural: "objectbucketclaims",
  shortNames: ["obc", "obcs"],
  description:
    "A request for a bucket. The operator writes the bucket's address to a ConfigMap and its keys to a Secret, both with the claim's name.",
  columns: [
    column("StorageClass", "string", ".spec.storageClassName"),
    column("Bucket", "string", ".spec.bucketName", "wide"),
    ...phaseAndAge,
    readyColumn,
    messageColumn,
  ],
  spec: claimSpec,
  status: claimStatus,
};

/** The CustomResourceDefinition of ObjectBucket. */
export const bucketCrd: Readonly<CrdDefinition> = {
  apiVersion: "objectbucket.io/v1alpha1",
  scope: "Cluster",
  kind: "ObjectBucket",
  plural: "objectbuckets",
  shortNames: ["ob", "obs"],
  description: "The bucket to which an ObjectBucketClaim is bound.",
  columns: [
    column("StorageClass", "string", ".spec.storageClassName"),
    column("ClaimNamespace", "string", ".spec.claimRef.namespace"),
    column("ClaimName", "string", ".spec.claimRef.name"),
    column("Bucket", "string", ".spec.endpoint.bucketName"),
    column("ReclaimPolicy", "string", ".spec.reclaimPolicy"),
    ...phaseAndAge,
    column("Message", "string", ".status.message", "wide"),
  ],
  spec: bucketSpec,
  status: bucketStatus,
};
