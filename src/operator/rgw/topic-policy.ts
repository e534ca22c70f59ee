// By default, each S3 user can create a topic, to whose address the RGWs then send requests, and
// can make its bucket publish to any topic. From Ceph 19 on, a policy of the user can deny both.
// RGW checks `sns:Publish` only when a notification is set, so existing notifications continue.

import { isDeepStrictEqual } from "node:util";
import type { KubeReader } from "../../library/kube/index.ts";
import { CephBucketTopic, storeOf } from "../api/ceph-bucket-topic/ceph-bucket-topic.ts";
import { listIfInstalled } from "../api/if-installed.ts";
import type { Binding } from "../api/object-bucket-claim/object-bucket-claim.ts";
import type { Ceph } from "../ceph/ceph.ts";
import type { RgwSite } from "../ceph/commands/rgw.ts";
import { type Gateway, unlessRefused } from "../ceph/gateway/gateway.ts";
import { listNotifications } from "../ceph/gateway/notifications.ts";
import { listTopicsOf, topicNameIn } from "../ceph/gateway/topics.ts";
import { getUserMetadata, policiesIn, setUserPolicies } from "../ceph/gateway/user-metadata.ts";
import { getUserPolicy, setUserPolicy } from "../ceph/gateway/user-policies.ts";
import type { Act } from "../reconciler/pass/pass.ts";
import { olderTopic } from "./topic-owner.ts";

const policyName = "obc-topics";

const noCreation = {
  Effect: "Deny",
  Action: ["sns:CreateTopic", "sns:SetTopicAttributes"],
  Resource: "*",
} as const;

/** The user of a bucket claim. */
export interface ClaimUser extends Binding {
  /** The namespace of the claim. */
  readonly namespace: string;
  /** The store's gateway, with the keys of this user. */
  readonly owner: Gateway;
}

/**
 * Lets the user create or change no topic, and publish only to the CephBucketTopics of its
 * namespace and to the topics that it already uses. `mayCreate` is asked if the user has no such
 * policy yet. For a user without topics of its own, a correct policy costs one request.
 */
export function ensureTopicPolicy(
  { ceph, kube, live, inTurn, signal }: Act,
  admin: Gateway,
  user: ClaimUser,
  mayCreate: () => Promise<boolean>,
): Promise<void> {
  const key = { uid: user.user, name: policyName };
  const update = async () => {
    const current = await getUserPolicy(ceph, admin, key);
    if (current === undefined && !(await mayCreate())) return;
    const ofNamespace = await topicsOfNamespace(kube, user);
    if (current === policyFor(ofNamespace)) return;
    const inUse = await topicsInUse(ceph, user);
    if (current === policyFor([...ofNamespace, ...inUse])) return;
    const wanted = policyFor([...(await keepExisting(live, user, ofNamespace)), ...inUse]);
    if (wanted !== current) await setUserPolicy(ceph, admin, key, wanted);
  };
  // the passes of the claim and of its notifications all write this policy
  return inTurn(signal, update, `topic policy of ${user.user}`);
}

/**
 * Lets a user whose id is too long for IAM create or change no topic. It may still publish to any:
 * a list of allowed topics would have to change, and after a rollback nothing could change it.
 */
export async function ensureTopicPolicyOfLongId(
  { ceph, inTurn, signal }: Act,
  admin: Gateway,
  { uid, site }: { readonly uid: string; readonly site: RgwSite },
  mayCreate: () => Promise<boolean>,
): Promise<void> {
  const hasPolicy = policyName in policiesIn(await getUserMetadata(ceph, admin, uid));
  if (hasPolicy || !(await mayCreate())) return;
  const policy = JSON.stringify({ Version: "2012-10-17", Statement: [noCreation] });
  const add = async () => {
    const metadata = await getUserMetadata(ceph, admin, uid);
    const policies = { ...policiesIn(metadata), [policyName]: policy };
    await setUserPolicies(ceph, site, { uid, metadata }, policies);
  };
  // the write replaces the whole user, so it must not wait behind those of other claims
  await inTurn(signal, add, "metadata of users");
}

/** The CephBucketTopics that manage their topic in the user's store. */
async function topicsOfNamespace(
  kube: KubeReader,
  { namespace, store }: ClaimUser,
): Promise<string[]> {
  const names: string[] = [];
  for (const topic of await listIfInstalled(kube, CephBucketTopic, namespace)) {
    const isInStore = isDeepStrictEqual(storeOf(topic), store);
    if (isInStore && (await olderTopic(kube, topic)) === undefined) names.push(topic.metadata.name);
  }
  return names;
}

/** An old cache may still have a deleted topic, whose name another namespace can take. */
async function keepExisting(
  live: KubeReader,
  { namespace }: ClaimUser,
  names: readonly string[],
): Promise<string[]> {
  if (names.length === 0) return [];
  const existing = await listIfInstalled(live, CephBucketTopic, namespace);
  return names.filter((name) => existing.some(({ metadata }) => metadata.name === name));
}

/** The topics that the user has created, and those to which its bucket publishes. */
async function topicsInUse(ceph: Ceph, { owner, user, bucket }: ClaimUser): Promise<string[]> {
  // a guest may not read the notifications, and cannot set any
  const notifications = await unlessRefused(
    listNotifications(ceph, owner, bucket),
    "NoSuchBucket",
    "AccessDenied",
  );
  const notified = (notifications ?? []).map(({ topicArn }) => topicNameIn(topicArn));
  return [...notified, ...(await listTopicsOf(ceph, owner, user))];
}

function policyFor(topics: readonly string[]): string {
  // Ceph 18 accepts any name for a topic, such as `*`, which a policy would take for a pattern
  const names = [...new Set(topics)].filter((name) => /^[\w.-]+$/.test(name)).sort();
  const allowed = names.map((name) => `arn:aws:sns:*::${name}`);
  const others = allowed.length === 0 ? { Resource: "*" } : { NotResource: allowed };
  return JSON.stringify({
    Version: "2012-10-17",
    Statement: [noCreation, { Effect: "Deny", Action: ["sns:Publish"], ...others }],
  });
}
