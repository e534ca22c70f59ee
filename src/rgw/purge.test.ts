import { describe, expect, test } from "@jest/globals";
import { statusScene } from "../../test/support/status-scene.ts";
import { dataOf, keyOf, objectOf } from "../../test/support/store-objects.ts";
import { createStoreScene } from "../../test/support/store-scene.ts";
import type { TestWorld } from "../../test/support/test-world.ts";
import { CephObjectStoreAccount as Account } from "../api/ceph-object-store-account/ceph-object-store-account.ts";
import { ObjectBucketClaim as Claim } from "../api/object-bucket-claim/object-bucket-claim.ts";
import { CephError } from "../ceph/ceph-error.ts";
import { quotaOf } from "../ceph/gateway/admin-ops.ts";
import { Deployment } from "../kube/index.ts";

const purging = /^PurgingBucket: RGW is deleting bucket photos, which has \d+ objects left$/;

/**
 * Fills the bucket `photos`, so that each purge times out. While one runs, `step` objects go before
 * each count.
 */
function makeLarge({ ceph, sim }: TestWorld, step = 1000) {
  const { buckets } = dataOf(sim);
  const rgw = { purges: 0, isPurging: false, objects: 1_000_000 };
  ceph.intercept(({ prefix }, when) => {
    const bucket = buckets.get("photos");
    if (bucket === undefined || when === "after") return;
    if (prefix === "rgw bucket get" && rgw.isPurging) rgw.objects -= step;
    buckets.set("photos", { ...bucket, objects: rgw.objects });
    if (prefix !== "rgw bucket rm") return;
    rgw.purges += 1;
    rgw.isPurging = true;
    throw new CephError("timedOut", prefix, "no answer within 15 s");
  });
  return rgw;
}

async function withClaim() {
  const scene = await createStoreScene();
  await scene.create(Claim, "apps/one", { storageClassName: "deleted", bucketName: "photos" });
  return scene;
}

describe("the purge of a large bucket", () => {
  test("is sent once, and again only after RGW has dropped it", async () => {
    const { world, remove, pass, data } = await withClaim();
    const rgw = makeLarge(world);

    expect(await remove(Claim, "apps/one")).toMatch(purging);
    expect(await pass(Claim, "apps/one")).toContain(`has ${rgw.objects} objects left`);
    expect(rgw.purges).toBe(1);

    rgw.isPurging = false;
    expect(await pass(Claim, "apps/one")).toMatch(purging);
    expect(rgw.purges).toBe(2);

    data.buckets.delete("photos");
    expect(await pass(Claim, "apps/one")).toBe("gone");
  });

  test("is no progress while the count stands still", async () => {
    const { world, remove } = await withClaim();
    makeLarge(world, 0);

    expect(await remove(Claim, "apps/one")).toMatch(
      /^Deleting: .* no progress, with 1000000 objects left/,
    );
  });

  test("is not repeated while clients write faster than RGW deletes", async () => {
    const { world, remove, pass } = await withClaim();
    const rgw = makeLarge(world, -10);
    await remove(Claim, "apps/one");

    expect(await pass(Claim, "apps/one")).toMatch(/^Deleting: Bucket photos is still growing/);
    expect(rgw.purges).toBe(1);
  });

  test("waits while the store has inactive placement groups", async () => {
    const { world, kube, remove } = await withClaim();
    const rgw = makeLarge(world, 0);
    await kube.mergePatch(Deployment, keyOf("rook-ceph-osd-0"), { spec: { replicas: 0 } });
    await world.clock.advance(120_000);

    expect(await remove(Claim, "apps/one")).toMatch(
      /^Deleting: .* inactive placement groups in .*my-store/,
    );
    expect(rgw.purges).toBe(0);
  });

  test("spares another bucket that gets its name between two counts", async () => {
    const { world, remove, data } = await withClaim();
    const rgw = makeLarge(world);
    world.clock.after(1000, () => {
      for (const [path, bucket] of data.buckets)
        data.buckets.set(path, { ...bucket, owner: "ann", marker: "another" });
    });

    expect([await remove(Claim, "apps/one"), rgw.purges]).toEqual(["gone", 0]);
  });

  test("is progress for a forced account, too", async () => {
    const { world, create, remove, data } = await createStoreScene();
    const annotations = { "rook.io/force-deletion": "true" };
    await create(Account, "team", { store: "my-store" }, { annotations });
    const [owner = ""] = data.accounts.keys();
    data.buckets.set("photos", { bucket: "photos", owner, bucket_quota: quotaOf(), objects: 1 });
    const rgw = makeLarge(world);

    expect(await remove(Account, "team")).toMatch(purging);
    expect(rgw.purges).toBe(1);
  });

  test("is still progress for jackdaw status after an hour", async () => {
    const { world, kube, after } = await statusScene();
    const spec = { storageClassName: "buckets", bucketName: "photos" };
    await kube.create(Claim, objectOf(Claim, "shop/one", spec));
    await after(40);
    makeLarge(world);
    await kube.delete(Claim, keyOf("shop/one"));
    await after(10);
    await world.clock.advance(3_600_000);

    const { problems } = await after(10);

    expect(problems.filter(({ severity }) => severity !== "note")).toMatchObject([
      { code: "PurgingBucket", severity: "progress" },
    ]);
  });
});
