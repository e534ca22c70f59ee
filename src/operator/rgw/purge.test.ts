import { describe, expect, test } from "@jest/globals";
import { withOldAdminApi } from "../../../test/support/object-lock.ts";
import { statusScene } from "../../../test/support/status-scene.ts";
import { dataOf, keyOf, objectOf } from "../../../test/support/store-objects.ts";
import { createStoreScene } from "../../../test/support/store-scene.ts";
import type { TestWorld } from "../../../test/support/test-world.ts";
import { Deployment } from "../../library/kube/index.ts";
import { CephObjectStoreAccount as Account } from "../api/ceph-object-store-account/ceph-object-store-account.ts";
import {
  ObjectBucketClaim as Claim,
  ObjectBucket,
} from "../api/object-bucket-claim/object-bucket-claim.ts";
import type { Ceph } from "../ceph/ceph.ts";
import { CephError } from "../ceph/ceph-error.ts";
import { quotaOf } from "../ceph/gateway/admin-ops.ts";

const photos = { storageClassName: "deleted", bucketName: "photos" };
const annotations = { "rook.io/force-deletion": "true" };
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

/** The claim is forced, so that its own pass sends the purge, without an hour before it. */
async function withClaim(reroute?: (ceph: Ceph) => Ceph, bucketOwner?: string) {
  const scene = await createStoreScene(undefined, reroute);
  if (bucketOwner !== undefined) scene.addUser(bucketOwner);
  const spec = { ...photos, additionalConfig: { bucketOwner } };
  await scene.create(Claim, "apps/one", spec, { annotations });
  const uid = scene.holder("apps/one")?.user_id ?? "";
  return {
    ...scene,
    mayWrite: () => scene.data.users.get(uid)?.op_mask.includes("write") === true,
    retain: () =>
      scene.kube.mergePatch(
        ObjectBucket,
        { name: "obc-apps-one" },
        { spec: { reclaimPolicy: "Retain" } },
      ),
    reasons: () => scene.world.eventsAbout(Claim).map(({ reason }) => reason),
  };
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

    expect(await pass(Claim, "apps/one")).toMatch(
      /^Deleting: Bucket photos is still growing.* RGW may already be deleting its objects/,
    );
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
    const { world, remove, pass, data } = await withClaim();
    const rgw = makeLarge(world);
    world.clock.after(1000, () => {
      for (const [path, bucket] of data.buckets)
        data.buckets.set(path, { ...bucket, owner: "ann", marker: "another" });
    });

    await remove(Claim, "apps/one");

    expect([await pass(Claim, "apps/one"), rgw.purges]).toEqual(["gone", 0]);
  });

  test("is progress for a forced account, too", async () => {
    const { world, create, remove, data } = await createStoreScene();
    await create(Account, "team", { store: "my-store" }, { annotations });
    const [owner = ""] = data.accounts.keys();
    data.buckets.set("photos", { bucket: "photos", owner, bucket_quota: quotaOf(), objects: 1 });
    const rgw = makeLarge(world);

    expect(await remove(Account, "team")).toMatch(purging);
    expect(rgw.purges).toBe(1);
  });

  test("is a note for jackdaw status within the hour, and then progress", async () => {
    const { world, kube, after } = await statusScene();
    const spec = { storageClassName: "buckets", bucketName: "photos" };
    await kube.create(Claim, objectOf(Claim, "shop/one", spec));
    await after(40);
    makeLarge(world);
    await kube.delete(Claim, keyOf("shop/one"));
    expect((await after(10)).problems).toContainEqual(
      expect.objectContaining({ code: "BucketAwaitsPurge", severity: "note" }),
    );
    await world.clock.advance(4_000_000);

    const { problems } = await after(10);

    expect(problems.filter(({ severity }) => severity !== "note")).toMatchObject([
      { code: "PurgingBucket", severity: "progress" },
    ]);
  });
});

describe("the claim's own user", () => {
  test("cannot delay the purge by uploads", async () => {
    const { world, remove, data, mayWrite } = await withClaim();
    world.ceph.intercept(({ prefix }) => {
      const bucket = data.buckets.get("photos");
      if (prefix === "rgw bucket get" && bucket !== undefined && mayWrite())
        data.buckets.set("photos", { ...bucket, objects: bucket.objects + 1000 });
    });

    expect([await remove(Claim, "apps/one"), data.buckets.size]).toEqual(["gone", 0]);
  });

  test("cannot write during a purge of several passes, but can tell an old RGW's lock", async () => {
    const { world, remove, pass, data, mayWrite } = await withClaim(withOldAdminApi);
    const rgw = makeLarge(world);

    expect([await remove(Claim, "apps/one"), mayWrite()]).toEqual([
      expect.stringMatching(purging),
      false,
    ]);
    rgw.isPurging = false;
    expect([await pass(Claim, "apps/one"), rgw.purges]).toEqual([
      expect.stringMatching(purging),
      2,
    ]);

    data.buckets.delete("photos");
    expect(await pass(Claim, "apps/one")).toBe("gone");
  });

  test("can write again while another claim holds up the deletion", async () => {
    const { world, kube, create, remove, pass, mayWrite } = await withClaim();
    makeLarge(world, 0);
    await remove(Claim, "apps/one");
    await kube.mergePatch(Claim, keyOf("apps/one"), { metadata: { annotations: null } });
    await create(Claim, "apps/guest", { storageClassName: "shared" });

    expect(await pass(Claim, "apps/one")).toMatch(/^ObjectHasDependents/);
    expect(mayWrite()).toBe(true);
  });
});

describe("a Retain after the purge was sent", () => {
  test("preserves nothing while RGW deletes, and gives the access back once it has stopped", async () => {
    const { world, create, remove, pass, retain, reasons, mayWrite } = await withClaim();
    const rgw = makeLarge(world);
    await remove(Claim, "apps/one");
    await retain();

    expect(await pass(Claim, "apps/one")).toMatch(/^PurgingBucket: .* may still be deleting/);
    expect(reasons()).not.toContain("Preserved");

    rgw.isPurging = false;
    expect([await pass(Claim, "apps/one"), rgw.purges]).toEqual(["gone", 1]);
    expect(reasons()).toContain("Preserved");
    expect(await create(Claim, "apps/heir", photos)).toMatch(/^ReconcileSucceeded/);
    expect(mayWrite()).toBe(true);
  });

  test("lets a claim that was created again write only once RGW has stopped", async () => {
    const { world, kube, create, remove, pass, retain, mayWrite } = await withClaim();
    const rgw = makeLarge(world);
    await remove(Claim, "apps/one");
    await retain();
    await kube.mergePatch(Claim, keyOf("apps/one"), { metadata: { finalizers: null } });

    expect(await create(Claim, "apps/one", photos)).toMatch(/^PurgingBucket: .* may still be/);
    expect(mayWrite()).toBe(false);

    rgw.isPurging = false;
    await pass(Claim, "apps/one");
    expect([mayWrite(), rgw.purges]).toEqual([true, 1]);
  });

  test("preserves nothing while inactive placement groups may hold the purge up", async () => {
    const { world, kube, remove, pass, retain } = await withClaim();
    makeLarge(world, 0);
    await remove(Claim, "apps/one");
    await kube.mergePatch(Deployment, keyOf("rook-ceph-osd-0"), { spec: { replicas: 0 } });
    await world.clock.advance(120_000);
    await retain();

    expect(await pass(Claim, "apps/one")).toMatch(/^PurgingBucket: .* may still be deleting/);
  });

  test("warns a bucketOwner, who has kept its rights", async () => {
    const { world, remove, pass, retain, reasons, mayWrite } = await withClaim(undefined, "ann");
    makeLarge(world);
    expect([await remove(Claim, "apps/one"), mayWrite()]).toEqual([
      expect.stringMatching(purging),
      true,
    ]);
    await retain();

    expect(await pass(Claim, "apps/one")).toBe("gone");
    expect(reasons()).toContain("PurgeMayRun");
    expect(reasons()).not.toContain("Preserved");
  });
});

test("a Retain in time preserves the bucket of a bucketOwner whose clients write", async () => {
  const { world, remove, retain, reasons } = await withClaim(undefined, "ann");
  makeLarge(world, -10).isPurging = true;
  await retain();

  expect(await remove(Claim, "apps/one")).toBe("gone");
  expect(reasons()).toContain("Preserved");
});
