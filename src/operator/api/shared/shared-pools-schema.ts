import { z } from "zod";
import { acts, flag, text } from "./fields.ts";
import { fixed } from "./fixed.ts";

const rgwName = (description: string) =>
  z
    .string()
    .min(1)
    .regex(/^[a-zA-Z0-9._/-]+$/)
    .describe(description);

const poolName = (description: string) => z.string().min(1).describe(description);

const poolPlacement = z.object({
  name: rgwName(
    "Name of the placement target, which S3 clients give as the location of a new bucket.",
  ),
  default: flag("Use this placement for buckets that name none."),
  metadataPoolName: poolName("Pool for the indexes of buckets."),
  dataPoolName: poolName("Pool for objects of the storage class STANDARD."),
  dataNonECPoolName: text(
    "Replicated pool for the state of multipart uploads. Defaults to metadataPoolName.",
  ),
  storageClasses: z
    .array(
      z.object({
        name: rgwName("Name of the S3 storage class."),
        dataPoolName: poolName("Pool for its objects."),
      }),
    )
    .max(32)
    .describe("Storage classes in addition to STANDARD.")
    .optional(),
});

/** `spec.sharedPools` of a CephObjectStore or CephObjectZone. */
export const sharedPools = z
  .object({
    metadataPoolName: fixed("metadataPoolName")
      .describe("Existing pool for the metadata.")
      .optional()
      .meta(acts("fixed")),
    dataPoolName: fixed("dataPoolName")
      .describe("Existing pool for the objects.")
      .optional()
      .meta(acts("fixed")),
    preserveRadosNamespaceDataOnDelete: flag(
      "Keep the data in the shared pools when this store or zone is deleted.",
    ).meta(acts("reset")),
    poolPlacements: z
      .array(poolPlacement)
      .describe("Placement targets, each with its own pools.")
      .optional()
      .meta(acts("reset")),
  })
  .describe("Store the data in RADOS namespaces of existing pools, instead of in pools of its own.")
  .nullable()
  .optional();
