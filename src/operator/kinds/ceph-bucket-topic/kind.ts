import { triggerMapped, triggerViewed } from "../../../library/runtime/index.ts";
import { CephBucketNotification } from "../../api/ceph-bucket-notification/ceph-bucket-notification.ts";
import { CephBucketTopic } from "../../api/ceph-bucket-topic/ceph-bucket-topic.ts";
import { topicProblems } from "../../api/ceph-bucket-topic/problems.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { triggerConcerned, triggerUsersOfSecret } from "../../reconciler/trigger-concerned.ts";
import { storeTriggers } from "../../rgw/in-store.ts";
import { type TopicReason, topicReasons } from "./reasons.ts";
import { reconcileTopic } from "./reconcile.ts";
import { removeBucketTopic, topicDependents } from "./remove.ts";

/** CephBucketTopic: a destination for the notifications of buckets. */
export const topicKind = defineChildKind<CephBucketTopic, TopicReason>({
  kind: CephBucketTopic,
  about:
    "This object creates a topic with the object's name, in the object store that the spec specifies. The object can be in any namespace. Its deletion is blocked while CephBucketNotifications refer to it. When none refers to it any more, the operator removes the topic from the store, including the notifications that are still in its queue.",
  crd: async () => (await import("../../api/ceph-bucket-topic/schema.ts")).topicCrd,
  reasons: topicReasons,
  isDependent: true,
  reads: [],
  moreTriggers: (context) => [
    ...storeTriggers(context),
    // the deletion of a topic waits for the notifications that name it
    triggerMapped(CephBucketNotification, ({ metadata, spec }) => [
      { namespace: metadata.namespace, name: spec.topic },
    ]),
    triggerUsersOfSecret(context, CephBucketTopic),
    // a rival of any namespace may have come or gone
    triggerViewed(
      CephBucketTopic,
      ({ metadata }) => metadata.uid,
      ({ metadata: { name } }) =>
        triggerConcerned(
          context,
          { kind: CephBucketTopic },
          ({ metadata }) => metadata.name === name,
        ),
    ),
  ],
  clusterNamespace: ({ spec }) => spec.objectStoreNamespace,
  problems: topicProblems,
  reconcile: reconcileTopic,
  dependents: topicDependents,
  remove: removeBucketTopic,
});
