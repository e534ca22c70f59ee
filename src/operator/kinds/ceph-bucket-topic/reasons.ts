import type { ChildReason } from "../../reconciler/status/common-reasons.ts";
import type { Meanings } from "../../reconciler/status/meanings.ts";
import { storeReasons } from "../../rgw/find-gateway.ts";

/** Reasons of a CephBucketTopic's conditions, in addition to those of every kind. */
export const topicReasons = {
  ...storeReasons,
  TopicTaken: {
    meaning:
      "a topic with this name already exists in the store's realm. It belongs to an older CephBucketTopic, which can be in any namespace, or to another S3 user",
    helps: "choose another name",
  },
  SecretMissing: {
    meaning:
      "the operator cannot use the Secret with the user or password for Kafka. One of these is the cause: the Secret does not exist, it does not contain the key, or it has the type `kubernetes.io/rook`",
    helps: "create the Secret in the topic's namespace, with the type `Opaque`",
  },
  TopicRefused: {
    meaning: "RGW refuses the topic, usually because a password would be sent to RGW without TLS",
    helps: "follow the message",
  },
} as const satisfies Meanings;

export type TopicReason = ChildReason<keyof typeof topicReasons>;
