import { CephBucketNotification } from "../../api/ceph-bucket-notification/ceph-bucket-notification.ts";
import { CephBucketTopic } from "../../api/ceph-bucket-topic/ceph-bucket-topic.ts";
import { topicProblems } from "../../api/ceph-bucket-topic/problems.ts";
import { namespaceOf, Secret } from "../../kube/index.ts";
import { defineChildKind } from "../../reconcile/child-kind.ts";
import { storeTriggers } from "../../rgw/in-store.ts";
import { triggerNeighbors } from "../../rgw/joined-site.ts";
import { triggerViewed } from "../../runtime/index.ts";
import { type TopicReason, topicReasons } from "./reasons.ts";
import { reconcileTopic } from "./reconcile.ts";
import { removeBucketTopic, topicDependents } from "./remove.ts";

/** CephBucketTopic: a destination for the notifications of buckets. */
export const topicKind = defineChildKind<CephBucketTopic, TopicReason>({
  kind: CephBucketTopic,
  about:
    "A topic of the same name in the object store that the spec names; the object may be in any namespace. Its deletion waits for the CephBucketNotifications that name it, and then removes the topic with the notifications in its queue.",
  crd: async () => (await import("../../api/ceph-bucket-topic/schema.ts")).topicCrd,
  reasons: topicReasons,
  isDependent: true,
  reads: [],
  moreTriggers: (context) => [
    ...storeTriggers(context),
    triggerNeighbors(CephBucketNotification, context),
    triggerViewed(
      Secret,
      ({ data }) => data,
      (secret) => context.triggerNamespace(namespaceOf(secret)),
    ),
    // a rival of any namespace may have come or gone
    triggerViewed(
      CephBucketTopic,
      ({ metadata }) => metadata.uid,
      () => context.triggerNamespace(),
    ),
  ],
  clusterNamespace: ({ spec }) => spec.objectStoreNamespace,
  problems: topicProblems,
  reconcile: reconcileTopic,
  dependents: topicDependents,
  remove: removeBucketTopic,
});
