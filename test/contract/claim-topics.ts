import { expect, test } from "@jest/globals";
import { Secret, secretText } from "../../src/library/kube/index.ts";
import { CephBucketNotification } from "../../src/operator/api/ceph-bucket-notification/ceph-bucket-notification.ts";
import { CephBucketTopic } from "../../src/operator/api/ceph-bucket-topic/ceph-bucket-topic.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { ObjectBucketClaim as Claim } from "../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import type { Ceph } from "../../src/operator/ceph/ceph.ts";
import { createBucket } from "../../src/operator/ceph/gateway/buckets.ts";
import { type Gateway, refusalCode } from "../../src/operator/ceph/gateway/gateway.ts";
import { setNotification } from "../../src/operator/ceph/gateway/notifications.ts";
import { getTopic, setTopic } from "../../src/operator/ceph/gateway/topics.ts";
import { getUserMetadata, policiesIn } from "../../src/operator/ceph/gateway/user-metadata.ts";
import { createUser, getUser, keysOf } from "../../src/operator/ceph/gateway/users.ts";
import { topicOf } from "../support/notification-objects.ts";
import { keyOf } from "../support/store-objects.ts";
import type { createStoreScene } from "../support/store-scene.ts";

/** A scene, and the gateway to which its operator talks. */
export interface TopicScene extends Awaited<ReturnType<typeof createStoreScene>> {
  readonly ceph: Ceph;
  readonly gateway: Gateway;
}

const ready = "ReconcileSucceeded: Everything matches the spec";

/** The address of a topic, on the loopback interface of the gateway. */
const addressOf = (topic: string) => `http://127.0.0.1:9000/${topic}`;

/** Creates a CephBucketTopic at `namespace/name`. */
export function createTopic({ create }: TopicScene, path: string): Promise<string> {
  const { namespace, name } = keyOf(path);
  const endpoint = { http: { uri: addressOf(name) } };
  return create(CephBucketTopic, path, topicOf(namespace, name, { endpoint }).spec);
}

/** What an application can do with a claim's keys. Each returns `accepted`, or RGW's refusal. */
export async function applicationOf({ kube, ceph, gateway }: TopicScene, path: string) {
  const secret = await kube.get(Secret, keyOf(path));
  const bucket = (await kube.get(Claim, keyOf(path)))?.spec.bucketName ?? "";
  const accessKey = secretText(secret, "AWS_ACCESS_KEY_ID") ?? "";
  const secretKey = secretText(secret, "AWS_SECRET_ACCESS_KEY") ?? "";
  const owner = { ...gateway, keys: { accessKey, secretKey } };
  const answerTo = (request: Promise<unknown>) => request.then(() => "accepted", refusalCode);
  const plain = { isPersistent: false, opaqueData: "", options: {} };
  const unfiltered = { keyFilters: [], metadataFilters: [], tagFilters: [] };
  return {
    owner,
    createTopic: (name: string) =>
      answerTo(setTopic(ceph, owner, name, { ...plain, uri: addressOf(name) })),
    publishTo: async (name: string) => {
      const topic = await getTopic(ceph, gateway, name).catch(() => getTopic(ceph, owner, name));
      const entry = { id: name, topicArn: topic?.arn ?? "", events: ["s3:ObjectCreated:*"] };
      return answerTo(setNotification(ceph, owner, bucket, { ...entry, ...unfiltered }));
    },
  };
}

/** What the keys of a claim can do with topics, from Ceph 19 on. */
export function testClaimTopics(open: () => Promise<TopicScene>): void {
  test.each([
    ["short", "tenant"],
    ["long", "a-claim-whose-name-is-too-long-for-the-id-of-a-user"],
  ])("lets a claim with a %s name use only the topics of its namespace", async (id, name) => {
    const scene = await open();
    const path = `apps/${name}`;
    await createTopic(scene, `apps/${id}-own`);
    await createTopic(scene, `apps-two/${id}-other`);
    const spec = { storageClassName: "deleted", bucketName: `${id}-tenant` };
    expect(await scene.create(Claim, path, spec)).toBe(ready);

    const application = await applicationOf(scene, path);
    expect([
      await application.createTopic(`${id}-chosen`),
      await application.publishTo(`${id}-other`),
      await application.publishTo(`${id}-own`),
    ]).toEqual(["AuthorizationError", "AccessDenied", "accepted"]);
    expect(await scene.remove(Claim, path)).toBe("gone");
  });

  test("lets an earlier user with a long id keep its topic, and create no other", async () => {
    const scene = await open();
    const { ceph, gateway } = scene;
    const uid = `obc-apps-${"long".repeat(16)}`;
    const tags = ["ceph.rook.io/owner:objectbucketclaim/apps"];
    await createUser(ceph, gateway, uid, { displayName: uid, hasKey: true, tags });
    const user = await getUser(ceph, gateway, uid);
    const [keys] = user === undefined ? [] : keysOf(user);
    if (keys === undefined) throw new Error("the user has no keys");
    const owner = { ...gateway, keys };
    await createBucket(ceph, owner, "of-long-id");
    const settings = { uri: addressOf("kept"), isPersistent: false, opaqueData: "", options: {} };
    await setTopic(ceph, owner, "kept", settings);

    const spec = { storageClassName: "deleted", bucketName: "of-long-id" };
    expect(await scene.create(Claim, "apps/long-id", spec)).toBe(ready);

    const application = await applicationOf(scene, "apps/long-id");
    expect([await application.createTopic("another"), await application.publishTo("kept")]).toEqual(
      ["AuthorizationError", "accepted"],
    );
    expect(application.owner.keys).toEqual(keys);
    const policies = policiesIn(await getUserMetadata(ceph, gateway, uid));
    expect(Object.keys(policies)).toEqual(["obc-topics"]);
  });

  test("sets a CephBucketNotification whose topic is newer than the claim's last pass", async () => {
    const scene = await open();
    const labels = { "bucket-notification-uploads": "uploads" };
    const spec = { storageClassName: "deleted", bucketName: "notifying" };
    await scene.create(Claim, "apps/notifying", spec, { labels });
    await createTopic(scene, "apps/late");

    expect(await scene.create(CephBucketNotification, "apps/uploads", { topic: "late" })).toBe(
      ready,
    );
  });

  test("keeps the topics that a claim's keys have created or used before", async () => {
    const scene = await open();
    const { create, pass } = scene;
    const withApis = (enableAPIs: string[] | null) =>
      scene.kube.mergePatch(CephObjectStore, keyOf("my-store"), {
        spec: { protocols: { enableAPIs } },
      });
    for (const name of ["used", "unused"]) await createTopic(scene, `apps-two/${name}`);
    // the operator sets no policy for a store without topics, and the gateway does not restart
    await withApis(["s3", "admin"]);
    await create(Claim, "apps/earlier", { storageClassName: "deleted", bucketName: "earlier" });
    const application = await applicationOf(scene, "apps/earlier");
    expect([await application.createTopic("made"), await application.publishTo("used")]).toEqual([
      "accepted",
      "accepted",
    ]);

    await withApis(null);
    expect(await pass(Claim, "apps/earlier")).toBe(ready);

    expect([
      await application.publishTo("made"),
      await application.publishTo("used"),
      await application.publishTo("unused"),
      await application.createTopic("made"),
    ]).toEqual(["accepted", "accepted", "AccessDenied", "AuthorizationError"]);
  });
}
