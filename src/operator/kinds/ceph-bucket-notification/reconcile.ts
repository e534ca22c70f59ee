import { isDeepStrictEqual } from "node:util";
import type { CephBucketNotification } from "../../api/ceph-bucket-notification/ceph-bucket-notification.ts";
import { CephBucketTopic, storeOf } from "../../api/ceph-bucket-topic/ceph-bucket-topic.ts";
import { getIfInstalled } from "../../api/if-installed.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import {
  type Gateway,
  isClientError,
  refusalCode,
  unlessRefused,
} from "../../ceph/gateway/gateway.ts";
import { topicNameIn } from "../../ceph/gateway/topics.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import {
  blocked,
  done,
  recheck,
  type StepOutcome,
  waiting,
} from "../../reconciler/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconciler/pass/pass.ts";
import type { StepResult, Steps } from "../../reconciler/pass/steps.ts";
import { hasEntry, readEntries, removeEntries, setEntry } from "../../rgw/bucket-notifications.ts";
import { reachStore, reachStoreIfAny } from "../../rgw/in-store.ts";
import { findNotificationTarget, type NotificationTarget } from "../../rgw/notification-target.ts";
import { olderTopic } from "../../rgw/topic-owner.ts";
import { type ClaimUser, ensureTopicPolicy } from "../../rgw/topic-policy.ts";
import { explainNotification } from "./explain.ts";
import { type Claim, observeClaims } from "./observe.ts";
import type { NotificationReason } from "./reasons.ts";

type World = ChildWorld<CephBucketNotification>;
type Outcome = StepOutcome<NotificationReason>;

/**
 * Runs all steps in order: the topic, the bucket of each labelled claim, and the buckets of the
 * other claims.
 */
export async function reconcileNotification(
  world: World,
  act: Act,
  { run, report }: Steps<NotificationReason>,
): Promise<object> {
  const { found: claims } = await run("claims", async () => ({
    outcome: done,
    found: await observeClaims(act.kube, world.object),
  }));
  if (claims === undefined) return {};
  const labelled = claims.filter(({ isLabelled }) => isLabelled);
  const { found: target } = await run("topic", () => findTarget(world, act));
  if (target !== undefined)
    for (const claim of labelled)
      await run(`claim ${claim.name}`, () => attach(world, act, claim, target));
  // two claims may share a bucket
  const bucketOf = ({ binding }: Claim) => [binding?.store, binding?.bucket];
  const others = claims.filter(
    (claim) => !labelled.some((each) => isDeepStrictEqual(bucketOf(each), bucketOf(claim))),
  );
  await run("other claims", () => detach(world, act, others));
  if (labelled.length === 0)
    report({
      outcome: done,
      findings: [asRemark(explainNotification(world.object, { type: "noClaims" }))],
    });
  return {};
}

/** Removes the notification from the buckets of all claims. */
export async function removeFromBuckets(world: World, act: Act): Promise<Outcome> {
  return detach(world, act, await observeClaims(act.live, world.object));
}

async function findTarget(
  { object, namespace }: World,
  { kube, ceph }: Act,
): Promise<StepResult<NotificationTarget, NotificationReason>> {
  const { spec } = object;
  const lacks = (type: "noTopic" | "topicNotReady") => ({
    outcome: waiting("TopicMissing", explainNotification(object, { type })),
  });
  const given = await getIfInstalled(kube, CephBucketTopic, namespace, spec.topic);
  if (given === undefined) return lacks("noTopic");
  // the topic of this name leads to the endpoint of another namespace
  if ((await olderTopic(kube, given)) !== undefined) return lacks("topicNotReady");
  const { outcome, found } = await reachStore(kube, storeOf(given));
  if (found === undefined) return { outcome };
  const target = await findNotificationTarget(ceph, found.gateway, object, given);
  return target === undefined ? lacks("topicNotReady") : { outcome: done, found: target };
}

async function attach(
  { object, name, namespace }: World,
  act: Act,
  { name: claim, binding }: Claim,
  target: NotificationTarget,
): Promise<Outcome> {
  if (binding !== undefined && !isDeepStrictEqual(binding.store, target.store))
    return blocked(
      "NotificationRefused",
      explainNotification(object, { type: "otherStore", claim }),
    );
  try {
    const found = binding && (await readEntries(act.ceph, target.gateway, binding, name));
    if (binding === undefined || found === undefined)
      return waiting(
        "ClaimNotBound",
        explainNotification(object, { type: "notBound", claim }),
        recheck.settling,
      );
    if (!target.isStale && hasEntry(found, target.notification)) return done;
    await allowTopic(act, target.gateway, { ...binding, namespace, owner: found.owner });
    await setEntry(act.ceph, found, target.notification);
    return done;
  } catch (error) {
    const code = refusalCode(error);
    if (!isCephError(error) || (code !== "AccessDenied" && code !== "InvalidArgument")) throw error;
    const fact =
      code === "AccessDenied"
        ? ({ type: "denied", claim } as const)
        : ({ type: "invalid", words: error.words } as const);
    return blocked("NotificationRefused", explainNotification(object, fact), recheck.refusal);
  }
}

/**
 * Updates the policy of a claim's user, which may be older than the topic. Only the claim's pass
 * creates that policy, so a user about whose policies RGW refuses to answer has none.
 */
async function allowTopic(act: Act, admin: Gateway, user: ClaimUser): Promise<void> {
  try {
    await ensureTopicPolicy(act, admin, user, () => Promise.resolve(false));
  } catch (error) {
    if (!isClientError(error)) throw error;
  }
}

/** Removes the notification from the buckets of these claims that are in the topic's cluster. */
async function detach(
  { object, cluster, name, namespace }: World,
  act: Act,
  claims: readonly Claim[],
): Promise<Outcome> {
  const topics = [
    object.spec.topic,
    ...(await act.kube.list(CephBucketTopic, { namespace })).map(({ metadata }) => metadata.name),
  ];
  for (const { binding } of claims) {
    if (binding === undefined || binding.store.namespace !== cluster.metadata.namespace) continue;
    const { outcome, found: reached } = await reachStoreIfAny(act, binding.store);
    if (outcome.state !== "done") return outcome;
    // the user of a granted claim may have no access to them, and then has set none
    const found =
      reached &&
      (await unlessRefused(readEntries(act.ceph, reached.gateway, binding, name), "AccessDenied"));
    // an application, or a notification of another namespace, may use the same id with a topic of
    // its own
    if (
      found?.entries.some(({ topicArn }) =>
        topics.some((topic) => topic === topicNameIn(topicArn)),
      ) === true
    )
      await removeEntries(act.ceph, found);
  }
  return done;
}
