import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";
import { storeReasons } from "../../rgw/find-gateway.ts";

/** Reasons of a CephBucketNotification's conditions, in addition to those of every kind. */
export const notificationReasons = {
  ...storeReasons,
  TopicMissing: {
    meaning: "the CephBucketTopic does not exist in the namespace, or has no topic in its store",
    helps: "if the CephBucketTopic is missing, create it. Otherwise, read its status",
  },
  ClaimNotBound: {
    meaning: "a bucket claim with the notification's label has no bucket yet",
    helps: "see the status of the bucket claim",
  },
  NotificationRefused: {
    meaning:
      "the operator cannot add the notification to the bucket of a labelled bucket claim. One of these is the cause: the claim and the topic are in different stores, the claim's user is not allowed to change the bucket, or RGW does not know one of the event types",
    helps:
      "follow the message. The operator still adds the notification to the buckets of the other claims",
  },
} as const satisfies Meanings;

export type NotificationReason = ChildReason<keyof typeof notificationReasons>;
