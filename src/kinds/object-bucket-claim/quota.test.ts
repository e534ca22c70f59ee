import { expect, test } from "@jest/globals";
import { createStoreScene } from "../../../test/support/store-scene.ts";
import { ObjectBucketClaim as Claim } from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { quotaOf, type RgwQuota } from "../../ceph/gateway/admin-ops.ts";

/** A bound claim with this configuration, whose quotas an administrator can set. */
async function bound(additionalConfig: Record<string, string>) {
  const scene = await createStoreScene();
  const { data, holder } = scene;
  const spec = { storageClassName: "deleted", bucketName: "photos", additionalConfig };
  await scene.create(Claim, "apps/one", spec);
  const limit = (quota: RgwQuota) => {
    const user = holder("apps/one");
    const bucket = data.buckets.get("photos");
    if (user === undefined || bucket === undefined) throw new Error("the claim is not bound");
    data.users.set(user.user_id, { ...user, user_quota: quota });
    data.buckets.set("photos", { ...bucket, bucket_quota: quota });
  };
  return {
    ...scene,
    limit,
    change: (changes: Record<string, string | null>) =>
      scene.patch(Claim, "apps/one", { additionalConfig: changes }),
    quotas: () => [holder("apps/one")?.user_quota, data.buckets.get("photos")?.bucket_quota],
  };
}

const onBoth = (quota: RgwQuota) => [quota, quota];

test("the quotas of an administrator stay on a claim without limits", async () => {
  const { limit, pass, quotas } = await bound({});
  limit(quotaOf(1024, 5));

  await pass(Claim, "apps/one");

  expect(quotas()).toEqual(onBoth(quotaOf(1024, 5)));
});

test("a limit of the claim comes and goes with its key, beside one of an administrator", async () => {
  const { limit, change, quotas } = await bound({});
  limit(quotaOf(1024));

  await change({ maxObjects: "7", bucketMaxObjects: "7" });
  expect(quotas()).toEqual(onBoth(quotaOf(1024, 7)));

  await change({ maxObjects: null, bucketMaxObjects: null });
  expect(quotas()).toEqual(onBoth(quotaOf(1024)));
});

test("one change can replace a limit by another", async () => {
  const { change, quotas } = await bound({ maxSize: "1Ki", bucketMaxSize: "1Ki" });

  await change({ maxSize: null, bucketMaxSize: null, maxObjects: "7", bucketMaxObjects: "7" });

  expect(quotas()).toEqual(onBoth(quotaOf(-1, 7)));
});

test("a limit of the claim is restored, and a disabled one is not enabled with it", async () => {
  const { limit, pass, quotas } = await bound({ maxSize: "1Ki", bucketMaxSize: "1Ki" });
  limit({ enabled: false, max_size: 1, max_objects: 1 });

  await pass(Claim, "apps/one");

  expect(quotas()).toEqual(onBoth(quotaOf(1024)));
});
