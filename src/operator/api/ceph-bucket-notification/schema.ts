import { z } from "zod";
import type { CrdDefinition } from "../crd/crd.ts";
import { childStatusFields } from "../shared/conditions-schema.ts";
import { acts } from "../shared/fields.ts";

const filters = <Name extends z.ZodType>(name: Name, description: string) =>
  z
    .array(z.object({ name, value: z.string().describe("The value to match.") }))
    .describe(description)
    .optional();

/** The spec of a CephBucketNotification, with Rook's field names. */
export const notificationSpec = z
  .object({
    topic: z
      .string()
      .min(1)
      .describe("Name of the CephBucketTopic in the same namespace.")
      .meta(acts("fixed")),
    events: z
      .array(z.string())
      .describe(
        "The events to send, such as `s3:ObjectCreated:*`; RGW refuses event types that it does not know. By default, RGW sends an event whenever an object is created or removed.",
      )
      .optional()
      .meta(acts("reset")),
    filter: z
      .object({
        keyFilters: filters(
          z.enum(["prefix", "suffix", "regex"]).describe("How to match."),
          "Conditions on the object's key.",
        ),
        metadataFilters: filters(
          z.string().min(1).describe("Name, with `x-amz-meta-`."),
          "Metadata that the object must have.",
        ),
        tagFilters: filters(
          z.string().min(1).describe("Key of the tag."),
          "Tags that the object must have.",
        ),
      })
      .describe("Send events only for objects that match all of these filters.")
      .optional()
      .meta(acts("reset")),
  })
  .describe("Desired state of the notification.");

/** The status of a CephBucketNotification; only the operator writes it. */
export const notificationStatus = z
  .object(childStatusFields)
  .describe("Observed state of the notification. Only the operator writes it.");

/** The CustomResourceDefinition of CephBucketNotification. */
export const notificationCrd: Readonly<CrdDefinition> = {
  kind: "CephBucketNotification",
  plural: "cephbucketnotifications",
  shortNames: ["cephbn"],
  description:
    "A rule that sends bucket events to a CephBucketTopic. It applies to the ObjectBucketClaims that have its label.",
  spec: notificationSpec,
  status: notificationStatus,
};
