import type { ObjectBucketClaim } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { type FieldFinding, warning } from "./finding.ts";

const unknownToRook: readonly string[] = ["bucketVersioning", "bucketObjectLock"];

/** Warnings about an `additionalConfig` that works with Jackdaw, but not with Rook. */
export function claimFindingsUnderRook({ spec }: ObjectBucketClaim): FieldFinding[] {
  return Object.entries(spec.additionalConfig ?? {}).flatMap(([key, value]) => {
    const field = `spec.additionalConfig.${key}`;
    if (value === null) return [];
    if (typeof value !== "string") {
      const message = `${field} is not a string, and one such bucket claim makes Rook's whole operator crash; put the value in quotes`;
      return [warning("InvalidValue", "danger", field, message)];
    }
    if (!unknownToRook.includes(key)) return [];
    const message = `${field} has no effect under Rook; remove it, and configure the bucket with an S3 client`;
    return [warning("NoEffect", "effect", field, message)];
  });
}
