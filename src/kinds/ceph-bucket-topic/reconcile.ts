import { type CephBucketTopic, storeOf } from "../../api/ceph-bucket-topic/ceph-bucket-topic.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import { type Gateway, refusalCode } from "../../ceph/gateway/gateway.ts";
import { hasSettings, setTopic, type TopicSettings } from "../../ceph/gateway/topics.ts";
import { Secret } from "../../kube/index.ts";
import type { OwnStatus } from "../../reconcile/child-work.ts";
import { blocked, done, waiting } from "../../reconcile/pass/outcome.ts";
import type { Act, ChildWorld } from "../../reconcile/pass/pass.ts";
import type { StepResult, Steps } from "../../reconcile/pass/steps.ts";
import { secretText } from "../../rgw/find-gateway.ts";
import { reachStore } from "../../rgw/in-store.ts";
import { findOwnTopic, olderTopic, topicMark } from "../../rgw/topic-owner.ts";
import { type Login, topicSettings } from "./build.ts";
import { explainTopic } from "./explain.ts";

type World = ChildWorld<CephBucketTopic>;

/** Runs all steps in order: the store, the login for Kafka, and the topic. */
export async function reconcileTopic(world: World, act: Act, { run, report }: Steps): Promise<OwnStatus<CephBucketTopic>> {
  const { object, name } = world;
  // otherwise one namespace could redirect the notifications of another
  const older = await olderTopic(act.kube, object);
  if (older !== undefined) {
    report(blocked("TopicTaken", explainTopic(name, { type: "olderObject", namespace: older.metadata.namespace ?? "" })));
    return {};
  }
  const { found: reached } = await run("store", () => reachStore(act.kube, storeOf(object)));
  const { found: given } = await run("secrets", () => readLogin(world, act));
  if (reached === undefined || given === undefined) return {};
  const { found: arn } = await run("topic", () => ensureTopic(world, act, reached.gateway, topicSettings(object, given.login)));
  const secrets = given.secrets.map(({ metadata: { name: of, namespace, uid, resourceVersion } }) => ({
    name: of,
    namespace,
    uid,
    resourceVersion,
  }));
  return { ARN: arn || undefined, secrets: secrets.length > 0 ? secrets : undefined };
}

/** Finds the user and password for Kafka if the spec names Secrets, and those Secrets, each once. */
async function readLogin({ object, namespace, name }: World, { kube }: Act): Promise<StepResult<{ login?: Login; secrets: Secret[] }>> {
  const secrets = new Map<string, Secret>();
  const texts: string[] = [];
  for (const field of ["userSecretRef", "passwordSecretRef"] as const) {
    const reference = object.spec.endpoint.kafka?.[field];
    if (reference === undefined) return { outcome: done, found: { secrets: [] } };
    const { name: secret = "", key } = reference;
    const found = await kube.get(Secret, { namespace, name: secret });
    // `echo` ends a value with a line break
    const text = secretText(found, key)?.replace(/\r?\n$/, "") || undefined;
    if (found === undefined || text === undefined)
      return { outcome: waiting("SecretMissing", explainTopic(name, { type: "secretMissing", field, secret, key }), 10_000) };
    secrets.set(secret, found);
    texts.push(text);
  }
  const [user = "", password = ""] = texts;
  return { outcome: done, found: { login: { user, password }, secrets: [...secrets.values()] } };
}

/** Creates or updates the topic, and finds its ARN. */
async function ensureTopic(
  { object, namespace, name }: World,
  { ceph }: Act,
  gateway: Gateway,
  wanted: TopicSettings,
): Promise<StepResult<string>> {
  const taken = { outcome: blocked("TopicTaken", explainTopic(name, { type: "otherOwner" }), 30_000) };
  try {
    const topic = await findOwnTopic(ceph, gateway, object);
    if (topic === "foreign") return taken;
    const marked = { ...wanted, options: { ...wanted.options, ...topicMark(namespace) } };
    if (topic !== undefined && hasSettings(topic, marked)) return { outcome: done, found: topic.arn };
    return { outcome: done, found: await setTopic(ceph, gateway, name, marked) };
  } catch (error) {
    const code = refusalCode(error);
    if (code === "AuthorizationError") return taken;
    if (!isCephError(error) || code !== "InvalidArgument") throw error;
    const isCleartext = Boolean(URL.parse(wanted.uri)?.password) && gateway.url.startsWith("http:");
    return { outcome: blocked("TopicRefused", explainTopic(name, { type: "refused", words: error.words, isCleartext }), 30_000) };
  }
}
