import { expect, test } from "@jest/globals";
import { statusScene } from "../../../../test/support/status-scene.ts";
import { dataOf, keyOf, objectOf } from "../../../../test/support/store-objects.ts";
import {
  ObjectBucketClaim as Claim,
  ObjectBucket,
} from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { releasedNameOf } from "../../../operator/api/object-bucket-claim/released-bucket.ts";

test("a bucket that no operator purges is a warning, until it is retained", async () => {
  const { world, kube, look, after } = await statusScene();
  const spec = { storageClassName: "buckets", bucketName: "photos" };
  const claim = await kube.create(Claim, objectOf(Claim, "shop/one", spec));
  const name = releasedNameOf(claim.metadata.uid);
  await after(40);
  const { buckets } = dataOf(world.sim);
  for (const [path, bucket] of buckets) buckets.set(path, { ...bucket, objects: 50 });
  await kube.delete(Claim, keyOf("shop/one"));
  await after(20);
  const problems = async () =>
    (await look()).problems.filter(({ code }) => code.startsWith("Bucket"));

  // from here on, no pass runs
  await world.clock.advance(62 * 60_000);
  expect(await problems()).toMatchObject([{ code: "BucketAwaitsPurge", severity: "note" }]);

  await world.clock.advance(4 * 60_000);
  const retain = { spec: { reclaimPolicy: "Retain" } };
  const command = `kubectl -n rook-ceph patch objectbucket ${name} --type merge -p '${JSON.stringify(retain)}'`;
  expect(await problems()).toMatchObject([
    {
      code: "BucketNotPurged",
      severity: "warning",
      summary:
        "Bucket photos of the deleted bucket claim shop/one is not purged, although its hour has ended",
      remedy: [{ commands: [command] }],
    },
  ]);

  await kube.mergePatch(ObjectBucket, { name }, retain);
  expect(await problems()).toEqual([]);
});
