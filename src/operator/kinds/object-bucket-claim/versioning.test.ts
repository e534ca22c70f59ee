import { describe, expect, test } from "@jest/globals";
import { lockFor, showingBuckets, withOldAdminApi } from "../../../../test/support/object-lock.ts";
import { keyOf, objectOf } from "../../../../test/support/store-objects.ts";
import { createStoreScene } from "../../../../test/support/store-scene.ts";
import { Namespace, Secret } from "../../../library/kube/index.ts";
import type { SimBucket } from "../../../simceph/state/sim-realm-data.ts";
import {
  claimFields,
  configProblems,
  usualClaimFields,
} from "../../api/object-bucket-claim/claim-config.ts";
import {
  ObjectBucketClaim as Claim,
  ObjectBucket,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { gatewayRefusal } from "../../ceph/gateway/gateway.ts";
import { acceptAnnotation } from "../../hazards/find-hazards.ts";

const ready = "ReconcileSucceeded: Everything matches the spec";
const bucketObjectLock = lockFor({ Mode: "COMPLIANCE", Days: 30 });
const forced = { annotations: { "rook.io/force-deletion": "true" } };
const claimWith = (additionalConfig = {}) => ({
  storageClassName: "deleted",
  bucketName: "photos",
  additionalConfig,
});

async function createScene(reroute?: (ceph: Ceph) => Ceph) {
  const scene = await createStoreScene(claimFields, reroute);
  const bucket = () => scene.data.buckets.get("photos");
  return {
    ...scene,
    bucket,
    configure: (additionalConfig: object | null) =>
      scene.patch(Claim, "apps/one", { additionalConfig }),
    /** Changes the bucket as an application does. */
    change: (changes: Partial<SimBucket>) => {
      const found = bucket();
      if (found !== undefined) scene.data.buckets.set("photos", { ...found, ...changes });
    },
  };
}

describe("the keys for versioning and object lock", () => {
  const problemsOf = async (config: object) => {
    const problems = await configProblems(objectOf(Claim, "one", claimWith(config)), claimFields);
    return problems.map(({ field, message }) => `${field}: ${message}`);
  };

  test.each(["Enabled", "true"])(
    "let a claim bind with a warning if versioning %j is not allowed",
    async (bucketVersioning) => {
      const { kube, create, pass, data } = await createStoreScene(usualClaimFields);

      expect(await create(Claim, "apps/one", claimWith({ bucketVersioning }))).toMatch(
        /^ReconcileSucceeded: .*; warning: .* has no effect.* \[BucketKeyNotAllowed=bucketVersioning]$/,
      );
      expect(data.buckets.get("photos")).not.toHaveProperty("versioning");

      const annotations = { [acceptAnnotation]: "BucketKeyNotAllowed=bucketVersioning" };
      await kube.mergePatch(Claim, keyOf("apps/one"), { metadata: { annotations } });
      expect(await pass(Claim, "apps/one")).toBe(ready);
    },
  );

  test("stop only a new claim if the lock is not allowed", async () => {
    const { create, patch, data } = await createStoreScene(["bucketVersioning"]);
    const additionalConfig = { bucketVersioning: "Enabled", bucketObjectLock };

    expect(await create(Claim, "apps/new", claimWith(additionalConfig))).toMatch(
      /^InvalidSpec: .*bucketObjectLock .* does not allow/,
    );
    expect(data.buckets.size).toBe(0);

    await create(Claim, "apps/one", claimWith());
    expect(await patch(Claim, "apps/one", { additionalConfig })).toMatch(
      /^ReconcileSucceeded: .*; warning: spec.additionalConfig.bucketObjectLock has no effect/,
    );
    expect(data.buckets.get("photos")).not.toHaveProperty("object_lock_enabled");
  });

  test.each([
    [{ bucketVersioning: false }, "S3 can suspend versioning, but never turn it off"],
    [{ bucketVersioning: "Suspended", bucketObjectLock }, "bucketObjectLock needs versioning"],
    [{ bucketObjectLock: true }, "bucketObjectLock: it must be an object"],
    [{ bucketObjectLock: { ObjectLockEnabled: "Disabled" } }, "S3 cannot turn object lock off"],
    [{ bucketObjectLock: { ObjectLockEnabled: "Enabled", Rule: null } }, "Rule: it must be an"],
    [{ bucketObjectLock: lockFor({ Days: 1 }) }, "Mode: it must be GOVERNANCE or COMPLIANCE"],
    [{ bucketObjectLock: lockFor({ Mode: "COMPLIANCE" }) }, "either Days or Years"],
    [{ bucketObjectLock: lockFor({ Mode: "COMPLIANCE", Days: 1, Years: 1 }) }, "either Days or"],
    [{ bucketObjectLock: lockFor({ Mode: "COMPLIANCE", Days: 0 }) }, "from 1 to 18250"],
    [{ bucketObjectLock: lockFor({ Mode: "COMPLIANCE", Years: 365 }) }, "from 1 to 50"],
  ])("refuse %j", async (config, text) => {
    expect(await problemsOf(config)).toEqual([expect.stringContaining(text)]);
  });

  test("change the bucket, and leave it as it is once they are removed", async () => {
    const { create, configure, bucket } = await createScene();
    await create(Claim, "apps/one", claimWith({ bucketVersioning: "Suspended" }));
    expect(bucket()?.versioning).toBe("Suspended");

    expect(await configure({ bucketVersioning: null, bucketObjectLock })).toMatch(
      /^BucketRefused: .* was created without object lock. With Ceph 19.2.3 .* set bucketVersioning to Enabled/,
    );
    expect(await configure({ bucketVersioning: "Enabled" })).toBe(ready);
    const locked = bucket();
    expect(locked?.lockRule).toContain("<Mode>COMPLIANCE</Mode><Days>30</Days>");

    expect([await configure(null), bucket()]).toEqual([ready, locked]);
    expect(await configure({ bucketVersioning: "Suspended" })).toMatch(
      /^BucketRefused: .* has object lock, which needs versioning and cannot be turned off/,
    );
  });

  test("have no effect in a claim that shares the bucket", async () => {
    const { create, bucket } = await createScene();
    await create(Claim, "owner", claimWith());
    const additionalConfig = { bucketVersioning: "Enabled", bucketObjectLock };

    expect(
      await create(Claim, "apps/guest", { storageClassName: "shared", additionalConfig }),
    ).toContain("bucketVersioning, bucketObjectLock in additionalConfig: without effect");
    expect([bucket()?.versioning, bucket()?.object_lock_enabled]).toEqual([undefined, undefined]);
  });

  test("hold back the Secret of a new claim until they apply, but not that of a bound one", async () => {
    const { world, kube, create, pass, bucket, holder } = await createScene();
    let isRefused = true;
    world.ceph.intercept(({ prefix }) => {
      if (isRefused && prefix.startsWith("s3 object-lock"))
        throw gatewayRefusal(prefix, 403, "AccessDenied");
    });

    expect(await create(Claim, "apps/one", claimWith({ bucketObjectLock }))).toMatch(/^BucketRef/);
    expect(holder("apps/one")).toBeUndefined();
    isRefused = false;
    expect(await pass(Claim, "apps/one")).toBe(ready);

    isRefused = true;
    await kube.delete(Secret, keyOf("apps/one"));
    await pass(Claim, "apps/one");
    expect(holder("apps/one")?.user_id).toBe(bucket()?.owner ?? "no bucket");
  });
});

describe("a deleted claim whose bucket has object lock", () => {
  test("waits with working keys even if it is forced, until its ObjectBucket says Retain", async () => {
    const { world, kube, create, remove, pass, change, bucket, holder } = await createScene();
    await create(Claim, "apps/one", claimWith(), forced);
    change({ object_lock_enabled: true, objects: 2 });
    const sent: string[] = [];
    world.ceph.intercept(({ prefix }) => void sent.push(prefix));

    expect(await remove(Claim, "apps/one")).toMatch(
      /buckets with object lock: \[photos\].* even by force.* ObjectBucket obc-apps-one to Retain/,
    );
    expect(sent).not.toContain("rgw bucket rm");
    expect(holder("apps/one")?.user_id).toBe(bucket()?.owner ?? "no bucket");

    const spec = { reclaimPolicy: "Retain" };
    await kube.mergePatch(ObjectBucket, { name: "obc-apps-one" }, { spec });
    expect([await pass(Claim, "apps/one"), bucket()?.objects]).toEqual(["gone", 2]);
  });

  test("keeps a version that comes just after the check, and deletes the empty bucket", async () => {
    const { world, create, remove, pass, change, bucket } = await createScene();
    await create(Claim, "apps/one", claimWith({ bucketObjectLock }));
    let removals = 0;
    world.ceph.intercept(({ prefix }) => {
      if (prefix === "rgw bucket rm" && removals++ === 0) change({ objects: 1 });
    });

    expect(await remove(Claim, "apps/one")).toContain("buckets with object lock");
    change({ objects: 0 });
    expect([await pass(Claim, "apps/one"), bucket()]).toEqual(["gone", undefined]);
  });

  test("asks as the owner if the admin API does not show the lock, and waits in doubt", async () => {
    let isDenied = false;
    const { world, create, remove, pass, change, bucket } = await createScene(withOldAdminApi);
    world.ceph.intercept(({ prefix }) => {
      if (isDenied && prefix === "s3 object-lock get")
        throw gatewayRefusal(prefix, 403, "AccessDenied");
    });
    await create(Claim, "apps/one", claimWith());
    change({ object_lock_enabled: true, objects: 1 });
    expect(await remove(Claim, "apps/one")).toContain("buckets with object lock");

    change({ object_lock_enabled: false });
    isDenied = true;
    expect(await pass(Claim, "apps/one")).toContain("buckets that may have object lock");
    isDenied = false;
    expect([await pass(Claim, "apps/one"), bucket()]).toEqual(["gone", undefined]);
  });

  test("needs no answer about the lock to retain the bucket", async () => {
    const { world, create, remove, bucket } = await createScene(withOldAdminApi);
    await create(Claim, "apps/one", {
      ...claimWith({ bucketObjectLock }),
      storageClassName: "kept",
    });
    world.ceph.intercept(({ prefix }) => {
      if (prefix === "s3 object-lock get") throw gatewayRefusal(prefix, 405, "MethodNotAllowed");
    });

    expect(await remove(Claim, "apps/one")).toBe("gone");
    expect(bucket()).toMatchObject({ object_lock_enabled: true });
  });

  test("names the lock also in a deleted namespace, where it can get no Secret", async () => {
    const { world, kube, create, pass, change } = await createScene();
    await create(Claim, "apps/one", claimWith({ bucketObjectLock }));
    change({ objects: 5 });
    await kube.delete(Namespace, { name: "apps" });
    await world.clock.advance(20_000);

    expect(await pass(Claim, "apps/one")).toMatch(/^ObjectHasDependents: .* object lock/);
  });

  test("names the remedy for a stale count", async () => {
    const usage = { "rgw.main": { num_objects: 3 } };
    const { create, remove } = await createScene(showingBuckets({ usage }));
    await create(Claim, "apps/one", claimWith({ bucketObjectLock }));

    expect(await remove(Claim, "apps/one")).toContain("radosgw-admin bucket check --fix");
  });

  test("does not wait for entries of the index that are no objects", async () => {
    const usage = { "rgw.none": { num_objects: 2 ** 64 }, "rgw.main": { num_objects: 0 } };
    const { create, remove, bucket } = await createScene(showingBuckets({ usage }));
    await create(Claim, "apps/one", claimWith({ bucketObjectLock }));

    expect([await remove(Claim, "apps/one"), bucket()]).toEqual(["gone", undefined]);
  });
});
