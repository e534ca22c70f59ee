import { describe, expect, test } from "@jest/globals";
import { bucketClass, keyOf } from "../../../../test/support/store-objects.ts";
import { createStoreScene } from "../../../../test/support/store-scene.ts";
import { ConfigMap, Secret } from "../../../library/kube/index.ts";
import { newUser } from "../../../simceph/state/sim-realm-data.ts";
import { CephObjectStoreUser } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { usualClaimFields } from "../../api/object-bucket-claim/claim-config.ts";
import {
  ObjectBucketClaim as Claim,
  ObjectBucket,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { quotaOf } from "../../ceph/gateway/admin-ops.ts";

const ready = "ReconcileSucceeded: Everything matches the spec";
const photos = (storageClassName: string, additionalConfig = {}) => ({
  storageClassName,
  bucketName: "photos",
  additionalConfig,
});
const finalizers = ["objectbucket.io/finalizer"];

describe("a claim", () => {
  test("gets a bucket, a user with its quota, and Rook's objects", async () => {
    const { create, kube, data, holder } = await createStoreScene();
    const spec = {
      storageClassName: "deleted",
      generateBucketName: `${"a".repeat(25)}.b`,
      additionalConfig: { maxObjects: 1000 },
    };

    expect(await create(Claim, "apps/one", spec)).toBe(ready);

    const claim = await kube.get(Claim, keyOf("apps/one"));
    const bucketName = `${"a".repeat(25)}-${claim?.metadata.uid}`;
    const cephUser = `obc-apps-one-${claim?.metadata.uid}`;
    expect(claim).toMatchObject({
      spec: { bucketName, objectBucketName: "obc-apps-one" },
      status: { phase: "Bound" },
    });
    expect(holder("apps/one")).toMatchObject({
      user_id: cephUser,
      max_buckets: 1,
      user_quota: quotaOf(-1, 1000),
    });
    expect(data.buckets.get(bucketName)?.owner).toBe(cephUser);
    expect((await kube.get(ConfigMap, keyOf("apps/one")))?.data).toEqual({
      BUCKET_NAME: bucketName,
      BUCKET_HOST: "rook-ceph-rgw-my-store.rook-ceph.svc",
      BUCKET_PORT: "80",
      BUCKET_REGION: "",
      BUCKET_SUBREGION: "",
    });
    expect(await kube.get(ObjectBucket, { name: "obc-apps-one" })).toMatchObject({
      metadata: { finalizers, labels: { "bucket-provisioner": "rook-ceph.ceph.rook.io-bucket" } },
      spec: {
        endpoint: { additionalConfig: { maxObjects: "1000" } },
        additionalState: { cephUser, objectStoreName: "my-store" },
      },
      status: { phase: "Bound" },
    });
  });

  test.each([
    [
      { storageClassName: "deleted" },
      "InvalidSpec: spec.bucketName is not set: set it or spec.generateBucketName",
    ],
    [
      { storageClassName: "deleted", bucketName: "a/../b" },
      'InvalidSpec: spec.bucketName is "a/../b": the name of a bucket has',
    ],
    [
      { storageClassName: "deleted", generateBucketName: "My_" },
      'InvalidSpec: spec.generateBucketName is "My_"',
    ],
    [
      photos("deleted", { bucketOwner: "ann" }),
      "add it to the setting ROOK_OBC_ALLOW_ADDITIONAL_CONFIG_FIELDS",
    ],
    [photos("none"), "StorageClassUnusable: There is no StorageClass none"],
    [{ storageClassName: "shared" }, "BucketMissing: Bucket photos"],
  ])(
    "with %j says why it waits, creates nothing, and is deleted at once",
    async (spec, message) => {
      const { create, kube, world } = await createStoreScene(usualClaimFields);

      expect(await create(Claim, "apps/one", spec)).toContain(message);
      expect((await kube.get(Claim, keyOf("apps/one")))?.status?.phase).toBe("Pending");
      await kube.delete(Claim, keyOf("apps/one"));
      expect([
        await kube.list(Claim),
        await kube.list(ObjectBucket),
        world.ceph.mutations(),
      ]).toEqual([[], [], []]);
    },
  );

  test("of another provisioner is left alone, also when it is deleted", async () => {
    const { create, remove, kube } = await createStoreScene();
    await kube.create(StorageClass, {
      ...bucketClass("other", "Delete"),
      provisioner: "example.com/bucket",
    });
    await create(Claim, "apps/one", photos("other"), { finalizers });

    expect(await remove(Claim, "apps/one")).toBe("undefined: undefined");
  });

  test("does not overwrite an application's Secret", async () => {
    const { create, kube } = await createStoreScene();
    const theirs = await kube.create(Secret, {
      apiVersion: "v1",
      kind: "Secret",
      metadata: keyOf("apps/one"),
      stringData: { a: "b" },
    });

    expect(await create(Claim, "apps/one", photos("deleted"))).toMatch(
      /^NameTaken: Secret one exists/,
    );
    expect(await kube.get(Secret, keyOf("apps/one"))).toEqual(theirs);
  });
});

describe("the bucket of a claim", () => {
  test("cannot be reached from another namespace, whatever a claim there says", async () => {
    const { create, patch, remove, data, holder } = await createStoreScene();
    await create(Claim, "apps-two/x", photos("kept"));
    const owner = holder("apps-two/x")?.user_id ?? "";

    expect(await create(Claim, "apps/two-x", { ...photos("deleted"), bucketName: "own" })).toMatch(
      /^BucketTaken: ObjectBucket obc-apps-two-x/,
    );
    expect(
      await create(
        Claim,
        "apps/a",
        { ...photos("deleted"), objectBucketName: "obc-apps-two-x" },
        { finalizers },
      ),
    ).toMatch(/^BucketTaken/);
    expect(await create(Claim, "apps/b", photos("deleted", { bucketOwner: owner }))).toMatch(
      /^InvalidSpec/,
    );
    expect(
      await create(CephObjectStoreUser, `apps/${owner}`, {
        store: "my-store",
        clusterNamespace: "rook-ceph",
      }),
    ).toMatch(/^UserTaken/);
    await create(Claim, "apps/c", { ...photos("deleted"), bucketName: "own" });
    expect(await patch(Claim, "apps/c", { bucketName: "photos" })).toMatch(
      /^InvalidSpec: .* the claim is bound with own/,
    );
    for (const name of ["two-x", "a", "c"])
      expect(await remove(Claim, `apps/${name}`)).toBe("gone");
    expect([[...data.buckets.keys()], holder("apps-two/x")?.user_id]).toEqual([["photos"], owner]);

    // the id of its user also fits namespace apps
    await remove(Claim, "apps-two/x");
    expect(data.users.get(owner)?.keys).toEqual([]);
    expect(await create(Claim, "apps/two-x", photos("deleted"))).toMatch(
      /^BucketTaken: Bucket photos/,
    );
    expect(await create(Claim, "apps-two/heir", photos("deleted"))).toBe(ready);
    expect(holder("apps-two/heir")?.user_id).toBe(owner);
  });

  test("stays if an administrator sets its ObjectBucket to Retain, without a StorageClass", async () => {
    const { create, pass, remove, kube, data } = await createStoreScene();
    await create(Claim, "apps/one", photos("deleted"));
    await kube.mergePatch(
      ObjectBucket,
      { name: "obc-apps-one" },
      { spec: { reclaimPolicy: "Retain" } },
    );
    await kube.delete(StorageClass, { name: "deleted" });

    expect([
      await pass(Claim, "apps/one"),
      await remove(Claim, "apps/one"),
      data.buckets.size,
    ]).toEqual([ready, "gone", 1]);
  });

  test("loses only the settings that the claim has set, and keeps the access of others", async () => {
    const { create, patch, remove, data, holder } = await createStoreScene();
    const bucketPolicy = {
      Statement: { Sid: "public", Effect: "Allow", Principal: "*", Action: "s3:GetObject" },
    };
    const bucketLifecycle = '{"Rules":[{"Status":"Enabled","Expiration":{"Days":3}}]}';
    await create(Claim, "apps/one", photos("deleted", { bucketLifecycle, bucketMaxSize: "1Ki" }));
    expect(
      await create(Claim, "apps-two/guest", {
        storageClassName: "shared",
        additionalConfig: { bucketMaxSize: "1" },
      }),
    ).toContain("without effect");
    const sids = () => data.buckets.get("photos")?.policy?.match(/(?<="Sid":")[^"]+/g);
    const owner = "obc-bucket-owner";
    const guest = holder("apps-two/guest")?.user_id;
    const denial = `obc-no-legal-holds-${guest}`;

    expect(await patch(Claim, "apps/one", { additionalConfig: { bucketPolicy } })).toBe(ready);
    expect(sids()).toEqual(["public", owner, guest, denial]);
    expect(data.buckets.get("photos")).toMatchObject({
      lifecycle: expect.stringContaining("<Days>3<"),
      bucket_quota: quotaOf(1024),
    });
    expect(
      await patch(Claim, "apps/one", {
        additionalConfig: { bucketPolicy: '{"Statement":[{"Effect":"No"}]}' },
      }),
    ).toMatch(/^InvalidSpec/);
    await patch(Claim, "apps/one", { additionalConfig: null });
    expect([sids(), data.buckets.get("photos")]).toMatchObject([
      [owner, guest, denial],
      { lifecycle: undefined, bucket_quota: quotaOf() },
    ]);
    await remove(Claim, "apps-two/guest");
    expect([sids(), data.buckets.size]).toEqual([[owner], 1]);
  });

  test("stays if bucketOwner had it before the claim", async () => {
    const { create, remove, data } = await createStoreScene();
    await create(CephObjectStoreUser, "ann", { store: "my-store" });
    data.buckets.set("photos", {
      bucket: "photos",
      owner: "ann",
      bucket_quota: quotaOf(),
      objects: 7,
    });

    expect(await create(Claim, "apps/one", photos("deleted", { bucketOwner: "ann" }))).toBe(ready);
    expect([await remove(Claim, "apps/one"), data.buckets.get("photos")?.objects]).toEqual([
      "gone",
      7,
    ]);
  });

  test("is not given to a second claim while the first has it through another store of the zone", async () => {
    const { create, kube } = await createStoreScene();
    await create(Claim, "apps/one", photos("kept"));
    await kube.mergePatch(
      ObjectBucket,
      { name: "obc-apps-one" },
      { spec: { additionalState: { objectStoreName: "other-store" } } },
    );

    expect(await create(Claim, "apps/two", photos("deleted"))).toMatch(/^BucketTaken/);
  });

  test("moves to bucketOwner, who stays after the claim", async () => {
    const { create, patch, remove, data, holder } = await createStoreScene();
    await create(Claim, "apps/one", photos("deleted"));
    const generated = holder("apps/one")?.user_id ?? "";
    expect(await patch(Claim, "apps/one", { additionalConfig: { bucketOwner: "ann" } })).toMatch(
      /^OwnerUnusable/,
    );
    await create(CephObjectStoreUser, "ann", { store: "my-store" });

    expect(await patch(Claim, "apps/one", {})).toBe(ready);
    expect([
      data.buckets.get("photos")?.owner,
      holder("apps/one")?.user_id,
      data.users.has(generated),
    ]).toEqual(["ann", "ann", false]);
    await remove(Claim, "apps/one");
    expect([data.buckets.size, data.users.get("ann")?.keys.length]).toEqual([0, 1]);
  });
});

test.each(["obc-apps-one-UID", "obc-apps-one", "ceph-user-aB3dE6gH"])(
  "a claim that Rook has bound to %s keeps bucket and keys until deleted",
  async (id) => {
    const { kube, pass, data, holder } = await createStoreScene();
    const labels = { "bucket-provisioner": "rook-ceph.ceph.rook.io-bucket" };
    const spec = {
      ...photos("deleted"),
      generateBucketName: "other",
      objectBucketName: "obc-apps-one",
    };
    const { apiVersion, kind } = Claim;
    const uid =
      (
        await kube.create(Claim, {
          apiVersion,
          kind,
          metadata: { ...keyOf("apps/one"), labels, finalizers },
          spec,
        })
      ).metadata.uid ?? "";
    const cephUser = id.replace("UID", uid);
    const keys = ["ADDED", "ROOK"].map((access_key) => ({
      user: cephUser,
      access_key,
      secret_key: "secret",
    }));
    data.users.set(cephUser, { ...newUser(cephUser, cephUser), max_buckets: 1, keys });
    data.buckets.set("photos", {
      bucket: "photos",
      owner: cephUser,
      bucket_quota: quotaOf(),
      objects: 7,
    });
    const metadata = {
      ...keyOf("apps/one"),
      labels,
      finalizers,
      ownerReferences: [
        { apiVersion, kind, name: "one", uid, controller: true, blockOwnerDeletion: true },
      ],
    };
    const stringData = { AWS_ACCESS_KEY_ID: "ROOK", AWS_SECRET_ACCESS_KEY: "secret" };
    const secret = await kube.create(Secret, {
      apiVersion: "v1",
      kind: "Secret",
      metadata,
      stringData,
    });
    await kube.create(ConfigMap, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata,
      data: { BUCKET_NAME: "photos" },
    });
    const additionalState = {
      cephUser,
      objectStoreName: "my-store",
      objectStoreNamespace: "rook-ceph",
    };
    const claimRef = { kind, ...keyOf("apps/one"), uid };
    await kube.create(ObjectBucket, {
      apiVersion,
      kind: "ObjectBucket",
      metadata: { name: "obc-apps-one", labels, finalizers },
      spec: {
        storageClassName: "deleted",
        reclaimPolicy: "Delete",
        claimRef,
        endpoint: { bucketName: "photos" },
        additionalState,
      },
    });

    expect(await pass(Claim, "apps/one")).toBe(ready);
    const handed = [
      await kube.get(Secret, keyOf("apps/one")),
      await kube.get(ConfigMap, keyOf("apps/one")),
    ];
    expect([
      handed[0]?.data,
      holder("apps/one")?.keys,
      data.buckets.get("photos")?.objects,
    ]).toEqual([secret.data, keys, 7]);
    // the operator may lose its rights before the claim's last pass, when the namespace is deleted
    expect(handed.flatMap((each) => each?.metadata.finalizers ?? [])).toEqual([]);

    await kube.delete(Claim, keyOf("apps/one"), { propagationPolicy: "Foreground" });
    await pass(Claim, "apps/one");
    expect(await pass(Claim, "apps/one")).toBe("gone");
    const left = [
      await kube.list(Secret, { namespace: "apps" }),
      await kube.list(ConfigMap, { namespace: "apps" }),
      await kube.list(ObjectBucket),
    ];
    expect([left.flat(), data.buckets.size, data.users.has(cephUser)]).toEqual([[], 0, false]);
  },
);

describe("the placement of a claim's bucket", () => {
  const place = { bucketPlacement: "fast", bucketStorageClass: "COLD" };

  test("is that of the claim, and cannot change", async () => {
    const { create, patch, pass, data, holder, addPlacement } = await createStoreScene();
    const change = (additionalConfig: object) => patch(Claim, "apps/one", { additionalConfig });

    expect(await create(Claim, "apps/one", photos("deleted", place))).toMatch(
      /^BucketRefused: .*InvalidLocationConstraint/,
    );
    addPlacement("fast", "COLD");
    expect([await pass(Claim, "apps/one"), data.buckets.get("photos")?.placement_rule]).toEqual([
      ready,
      "fast/COLD",
    ]);
    expect(await change({ bucketStorageClass: "STANDARD" })).toMatch(
      /^BucketRefused: .*Class is STANDARD, but bucket photos has COLD/,
    );
    expect(holder("apps/one")).toBeDefined();
    expect(await change({ bucketPlacement: null, bucketStorageClass: null })).toBe(ready);
  });

  test("must be that of a shared bucket", async () => {
    const { create, data } = await createStoreScene();
    await create(Claim, "owner", photos("deleted"));

    const refusal = await create(Claim, "apps/one", {
      storageClassName: "shared",
      additionalConfig: place,
    });
    expect(refusal).toMatch(
      /^BucketRefused: .*bucketPlacement is fast, but bucket photos has default-placement/,
    );
    expect(data.buckets.get("photos")?.policy).toBeUndefined();
  });

  test.each([
    [place, usualClaimFields, "bucketPlacement .*does not allow"],
    [{ bucketPlacement: "fast/COLD" }, undefined, "bucketPlacement .*use only letters"],
  ])("%j is invalid with the allowed keys %j", async (config, allowed, message) => {
    const { create } = await createStoreScene(allowed);

    expect(await create(Claim, "apps/one", photos("deleted", config))).toMatch(
      new RegExp(`^InvalidSpec: .*${message}`),
    );
  });
});
