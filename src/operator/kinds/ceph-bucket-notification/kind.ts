import { triggerViewed } from "../../../library/runtime/index.ts";
import { CephBucketNotification } from "../../api/ceph-bucket-notification/ceph-bucket-notification.ts";
import { notificationProblems } from "../../api/ceph-bucket-notification/problems.ts";
import { CephBucketTopic } from "../../api/ceph-bucket-topic/ceph-bucket-topic.ts";
import { defineChildKind } from "../../reconciler/child-kind.ts";
import { workOnChild } from "../../reconciler/child-work.ts";
import type { Holding, Worked } from "../../reconciler/kind-definition.ts";
import { waiting } from "../../reconciler/pass/outcome.ts";
import { triggerConcerned } from "../../reconciler/trigger-concerned.ts";
import { storeTriggers } from "../../rgw/in-store.ts";
import { progressOf } from "../../rgw/joined-site.ts";
import { explainNotification } from "./explain.ts";
import { findClusterNamespace } from "./observe.ts";
import { type NotificationReason, notificationReasons } from "./reasons.ts";
import { reconcileNotification, removeFromBuckets } from "./reconcile.ts";
import { triggerByClaims } from "./triggers.ts";

const child = defineChildKind<CephBucketNotification, NotificationReason>({
  kind: CephBucketNotification,
  about:
    "This object adds a notification to the bucket of each ObjectBucketClaim that is in the same namespace and has the label `bucket-notification-<name>: <name>`. If you remove the label or delete the object, the operator removes the notification from the bucket. Other notifications of a bucket are kept.",
  crd: async () => (await import("../../api/ceph-bucket-notification/schema.ts")).notificationCrd,
  reasons: notificationReasons,
  isDependent: true,
  reads: [],
  moreTriggers: (context) => [
    ...storeTriggers(context),
    triggerViewed(CephBucketTopic, progressOf, ({ metadata: { namespace, name } }) =>
      triggerConcerned(
        context,
        { kind: CephBucketNotification, namespace },
        ({ spec }) => spec.topic === name,
      ),
    ),
    triggerByClaims(context),
  ],
  problems: notificationProblems,
  reconcile: reconcileNotification,
  dependents: () => Promise.resolve([]),
  remove: removeFromBuckets,
});

/** CephBucketNotification: which events of the buckets of labelled claims go to a topic. */
export const notificationKind: Readonly<typeof child> = { ...child, findClusterNamespace, work };

/** The object names no CephCluster: its topic does. */
async function work(
  holding: Holding<CephBucketNotification>,
): Promise<Worked<CephBucketNotification>> {
  const { deps, object } = holding;
  const isDeleting = object.metadata.deletionTimestamp !== undefined;
  const namespace = await findClusterNamespace(isDeleting ? deps.live : deps.kube, object);
  if (namespace !== undefined)
    return workOnChild({ ...child, clusterNamespace: () => namespace }, holding);
  if (isDeleting) return holding.release(object).then(() => "released");
  return { outcomes: [waiting("TopicMissing", explainNotification(object, { type: "noTopic" }))] };
}
