import { CephBucketNotification } from "../../api/ceph-bucket-notification/ceph-bucket-notification.ts";
import { CephBucketTopic, storeOf, topicIdOf } from "../../api/ceph-bucket-topic/ceph-bucket-topic.ts";
import { unlessRefused } from "../../ceph/gateway/gateway.ts";
import { getTopic, removeTopic } from "../../ceph/gateway/topics.ts";
import { type Dependents, objectDependents } from "../../reconcile/dependents.ts";
import { reachStoreIfAny } from "../../reconcile/in-store.ts";
import { olderOf } from "../../reconcile/older-of.ts";
import { done, type StepOutcome } from "../../reconcile/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass.ts";
import { listed } from "../../rgw/zone-pools.ts";

type World = ChildWorld<CephBucketTopic>;

/** The CephBucketNotifications that name the topic. RGW would keep them on their buckets. */
export async function topicDependents({ name, namespace }: World, { live }: Act): Promise<Dependents[]> {
  return objectDependents((await listed(live, CephBucketNotification, namespace)).filter(({ spec }) => spec.topic === name));
}

/** Removes the topic from its store, unless it is that of an older object or of another user. */
export async function removeBucketTopic({ object, name }: World, act: Act): Promise<StepOutcome<string>> {
  if (olderOf(object, await act.kube.list(CephBucketTopic, {}), topicIdOf) !== undefined) return done;
  const { outcome, found } = await reachStoreIfAny(act, storeOf(object));
  if (found === undefined) return outcome;
  const topic = await unlessRefused(getTopic(act.ceph, found.gateway, name), "AuthorizationError");
  if (topic !== undefined) await removeTopic(act.ceph, found.gateway, name);
  return done;
}
