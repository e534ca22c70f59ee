import { describe, expect, test } from "@jest/globals";
import { bucketClass, keyOf } from "../../../../test/support/store-objects.ts";
import { createStoreScene } from "../../../../test/support/store-scene.ts";
import { Secret } from "../../../library/kube/index.ts";
import { CephObjectStoreUser as User } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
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
const ofAnn = { bucketOwner: "ann" };
const record = { name: "obc-apps-one" };
const otherUid = "11111111-2222-3333-4444-555555555555";
const otherUser = `obc-apps-one-${otherUid}`;
const otherMark = `ceph.rook.io/owner:objectbucketclaim/apps/one/${otherUid}`;
const marks: [string, string[]][] = [
  ["with a mark", [otherMark]],
  ["from before there were marks", []],
];

/**
 * The store with the users `ann` and `bob`, and ways to change the bucket `photos` as its users and
 * administrators do.
 */
/** The checks at the end of the hour would hide a fault in those of the claim itself. */
const withoutAnHour = { annotations: { "rook.io/force-deletion": "true" } };

async function createScene() {
  const scene = await createStoreScene();
  const { data, kube, addUser } = scene;
  for (const uid of ["ann", "bob"]) addUser(uid);
  const setBucket = (more: { owner?: string; objects?: number; marker?: string }) =>
    data.buckets.set("photos", {
      bucket: "photos",
      owner: "",
      bucket_quota: quotaOf(),
      objects: 7,
      ...data.buckets.get("photos"),
      ...more,
    });
  return {
    ...scene,
    setBucket,
    bucket: () => data.buckets.get("photos"),
    /** Adds the user and the bucket of a claim `apps/one` that this cluster does not have. */
    addOthers: (placement_tags: string[], more = {}) => {
      addUser(otherUser, {
        display_name: "ObjectBucketClaim apps/one",
        max_buckets: 1,
        placement_tags,
        ...more,
      });
      setBucket({ owner: otherUser });
      return structuredClone(data);
    },
    restoreSecret: (secretKey = "secret") => {
      const metadata = {
        ...keyOf("apps/one"),
        labels: { "bucket-provisioner": "rook-ceph.ceph.rook.io-bucket" },
      };
      const stringData = { AWS_ACCESS_KEY_ID: otherUser, AWS_SECRET_ACCESS_KEY: secretKey };
      return kube.create(Secret, { apiVersion: "v1", kind: "Secret", metadata, stringData });
    },
    restoreRecord: (cephUser: string, uid = otherUid) => {
      const additionalState = {
        cephUser,
        objectStoreName: "my-store",
        objectStoreNamespace: "rook-ceph",
      };
      const claimRef = { ...keyOf("apps/one"), uid };
      const spec = {
        storageClassName: "deleted",
        reclaimPolicy: "Delete",
        claimRef,
        endpoint: { bucketName: "photos" },
        additionalState,
      };
      return kube.create(ObjectBucket, {
        apiVersion: Claim.apiVersion,
        kind: "ObjectBucket",
        metadata: record,
        spec,
      });
    },
  };
}

describe.each(marks)("the bucket of a claim in another Kubernetes cluster, %s,", (_name, tags) => {
  test("is not given to a claim with the same name", async () => {
    const { create, remove, addOthers, restoreSecret, data, holder } = await createScene();
    const before = addOthers(tags);
    await restoreSecret("guessed");

    expect(await create(Claim, "apps/one", photos("deleted"))).toMatch(
      /^BucketTaken: .*placement tag ceph.rook.io\/owner:/,
    );
    expect([holder("apps/one"), await remove(Claim, "apps/one"), data]).toEqual([
      undefined,
      "gone",
      before,
    ]);
  });

  test.each(["Secret", "ObjectBucket"])(
    "serves a copy of that claim with its %s, which changes and deletes nothing",
    async (copied) => {
      const { create, pass, remove, addOthers, restoreSecret, restoreRecord, data, holder } =
        await createScene();
      const before = addOthers(tags);
      await (copied === "Secret" ? restoreSecret() : restoreRecord(otherUser));

      expect(
        await create(Claim, "apps/one", photos("deleted", { maxSize: "1", bucketMaxSize: "1" })),
      ).toMatch(/^ReconcileSucceeded.* only uses/);
      expect(holder("apps/one")?.user_id).toBe(otherUser);
      await pass(Claim, "apps/one");
      expect([await remove(Claim, "apps/one"), data.buckets]).toEqual(["gone", before.buckets]);
      expect(data.users.get(otherUser)).toEqual({
        ...before.users.get(otherUser),
        placement_tags: expect.arrayContaining(tags),
      });
    },
  );

  test("is not moved to the bucketOwner of a copy", async () => {
    const { create, addOthers, setBucket, restoreRecord, bucket } = await createScene();
    addOthers(tags);
    setBucket({ objects: 0 });
    await restoreRecord(otherUser);

    expect([await create(Claim, "apps/one", photos("deleted", ofAnn)), bucket()?.owner]).toEqual([
      expect.stringMatching(/^OwnerUnusable/),
      otherUser,
    ]);
  });

  test("is not given to another namespace, even with its keys", async () => {
    const { create, addOthers, restoreSecret } = await createScene();
    const placement_tags = tags.map((tag) => tag.replace("/apps/", "/apps-two/"));
    addOthers(placement_tags, {
      display_name: `ObjectBucketClaim ${tags.length > 0 ? "apps" : "apps-two"}/one`,
    });
    await restoreSecret();

    expect(await create(Claim, "apps/one", photos("deleted"))).toMatch(
      /^BucketTaken: Bucket photos belongs to another claim or user;/,
    );
  });

  test("becomes the claim's own with the tag that the message names", async () => {
    const { create, pass, remove, addOthers, data } = await createScene();
    addOthers(tags);
    const [tag = ""] =
      /ceph.rook.io\/owner:[^\s;,]+/.exec(await create(Claim, "apps/one", photos("deleted"))) ?? [];
    addOthers([tag]);

    expect([await pass(Claim, "apps/one"), await remove(Claim, "apps/one")]).toEqual([
      ready,
      "gone",
    ]);
    expect([data.buckets.size, data.users.has(otherUser)]).toEqual([0, false]);
  });
});

describe("from before there were marks,", () => {
  test("a retained bucket returns to its namespace, also after it has had a guest", async () => {
    const { create, remove, addOthers, holder } = await createScene();
    addOthers([], { keys: [] });
    expect(await create(Claim, "apps-two/guest", { storageClassName: "shared" })).toBe(ready);
    await remove(Claim, "apps-two/guest");

    expect(await create(Claim, "apps-two/heir", photos("kept"))).toMatch(/^BucketTaken/);
    expect([
      await create(Claim, "apps/heir", photos("kept")),
      holder("apps/heir")?.user_id,
    ]).toEqual([ready, otherUser]);
  });

  test("a claim that has inherited a bucket still owns it", async () => {
    const { create, pass, remove, addOthers, restoreRecord, kube, data, holder } =
      await createScene();
    await create(Claim, "apps/one", photos("deleted"));
    const uid = (await kube.get(Claim, keyOf("apps/one")))?.metadata.uid;
    await kube.mergePatch(ObjectBucket, record, { metadata: { finalizers: null } });
    await kube.delete(ObjectBucket, record);
    const before = addOthers([]);
    await restoreRecord(otherUser, uid);

    expect([await pass(Claim, "apps/one"), holder("apps/one")?.keys]).toEqual([
      ready,
      before.users.get(otherUser)?.keys,
    ]);
    expect([await remove(Claim, "apps/one"), data.buckets.size, data.users.has(otherUser)]).toEqual(
      ["gone", 0, false],
    );
  });
});

describe("a copy of a claim in another cluster", () => {
  test("that has marked the user as its own loses it to the claim whose UID the user has", async () => {
    const { create, pass, addUser, holder } = await createScene();
    await create(Claim, "apps/one", photos("deleted"));
    const before = structuredClone(holder("apps/one"));
    addUser(before?.user_id ?? "", { ...before, placement_tags: [otherMark] });

    expect([await pass(Claim, "apps/one"), holder("apps/one")]).toEqual([ready, before]);
  });

  test("does not delete the bucket although its ObjectBucket says Delete", async () => {
    const { create, remove, addOthers, restoreRecord, kube, bucket } = await createScene();
    addOthers([otherMark]);
    await restoreRecord(otherUser);
    await create(Claim, "apps/one", photos("deleted"), withoutAnHour);
    await kube.mergePatch(ObjectBucket, record, { spec: { reclaimPolicy: "Delete" } });

    expect([await remove(Claim, "apps/one"), bucket()?.objects]).toEqual(["gone", 7]);
  });

  test("does not delete the bucket that its original has retained", async () => {
    const { create, pass, remove, addOthers, restoreSecret, bucket } = await createScene();
    addOthers([otherMark]);
    await restoreSecret();
    await create(Claim, "apps/one", photos("deleted"));
    addOthers(["ceph.rook.io/owner:objectbucketclaim/apps"], { keys: [] });

    expect([
      await pass(Claim, "apps/one"),
      await remove(Claim, "apps/one"),
      bucket()?.objects,
    ]).toEqual([ready, "gone", 7]);
  });
});

describe("bucketOwner", () => {
  test("keeps the objects of a bucket that it got while the claim could not create one", async () => {
    const { create, pass, remove, addUser, setBucket, bucket } = await createScene();
    addUser("ann", { max_buckets: -1 });
    expect(await create(Claim, "apps/one", photos("deleted", ofAnn))).not.toBe(ready);
    setBucket({ owner: "ann" });

    expect([
      await pass(Claim, "apps/one"),
      await remove(Claim, "apps/one"),
      bucket()?.objects,
    ]).toEqual([ready, "gone", 7]);
  });

  test.each([
    ["removed", null, /^ReconcileSucceeded.* keeps user ann/],
    ["changed", { bucketOwner: "bob" }, /^OwnerUnusable: .* set .*bucketOwner to ann/],
  ])(
    "keeps a bucket that it had before the claim when the field is %s",
    async (_how, additionalConfig, message) => {
      const { create, patch, remove, setBucket, bucket, holder } = await createScene();
      setBucket({ owner: "ann", objects: 0 });
      await create(Claim, "apps/one", photos("deleted", ofAnn));

      expect(await patch(Claim, "apps/one", { additionalConfig })).toMatch(message);
      expect(holder("apps/one")?.user_id).toBe("ann");
      await remove(Claim, "apps/one");
      expect([await create(Claim, "apps/one", photos("deleted")), bucket()?.owner]).toEqual([
        expect.stringMatching(/^BucketTaken/),
        "ann",
      ]);
    },
  );

  test("gets a bucket with objects only from an administrator, and the former keys work until then", async () => {
    const { create, patch, pass, setBucket, bucket, data, holder } = await createScene();
    await create(Claim, "apps/one", photos("deleted"));
    const former = holder("apps/one");
    setBucket({ objects: 1 });

    expect(await patch(Claim, "apps/one", { additionalConfig: ofAnn })).toMatch(
      /^OwnerUnusable: .*radosgw-admin bucket chown/,
    );
    expect([holder("apps/one"), bucket()?.owner]).toEqual([former, former?.user_id]);
    setBucket({ owner: "ann" });
    expect([await pass(Claim, "apps/one"), holder("apps/one")?.user_id]).toEqual([ready, "ann"]);
    expect(data.users.has(former?.user_id ?? "")).toBe(false);
  });

  test("passes an empty bucket that the claim has created on to the next one, within its tenant", async () => {
    const { create, patch, addUser, bucket } = await createScene();
    addUser("team$cy");
    await create(Claim, "apps/one", photos("deleted", ofAnn));

    expect(
      await patch(Claim, "apps/one", { additionalConfig: { bucketOwner: "team$cy" } }),
    ).toMatch(/^OwnerUnusable: .*tenant/);
    expect([
      await patch(Claim, "apps/one", { additionalConfig: { bucketOwner: "bob" } }),
      bucket()?.owner,
    ]).toEqual([ready, "bob"]);
  });

  test.each([
    ["the operator's user in another spelling", "$rgw-admin-ops-user", undefined],
    ["the user of a claim in another spelling", `$${otherUser}`, undefined],
    ["a system user", "company-system-user", { system: true }],
    ["an admin user", "root", { admin: true }],
  ])("cannot be %s", async (_who, bucketOwner, flags) => {
    const { create, addUser, holder } = await createScene();
    addUser(flags === undefined ? otherUser : bucketOwner, flags);

    expect(await create(Claim, "apps/one", photos("kept", { bucketOwner }))).toMatch(
      /^OwnerUnusable/,
    );
    expect(holder("apps/one")).toBeUndefined();
  });

  test("cannot be the operator's user under another name, as in an external store", async () => {
    const { create, addUser, data } = await createScene();
    addUser("rook", { ...data.users.get("rgw-admin-ops-user"), user_id: "rook" });
    data.users.delete("rgw-admin-ops-user");

    expect(await create(Claim, "apps/one", photos("kept", { bucketOwner: "rook" }))).toMatch(
      /^OwnerUnusable/,
    );
  });

  test("has its bucket in its tenant, where the claim also deletes it", async () => {
    const { create, remove, addUser, setBucket, data } = await createScene();
    addUser("team$cy");
    setBucket({ owner: "ann" });

    expect(
      await create(
        Claim,
        "apps/one",
        photos("deleted", { bucketOwner: "team$cy", bucketMaxObjects: "5" }),
      ),
    ).toBe(ready);
    expect(data.buckets.get("team/photos")?.bucket_quota).toEqual(quotaOf(-1, 5));
    expect([await remove(Claim, "apps/one"), [...data.buckets.keys()]]).toEqual([
      "gone",
      ["photos"],
    ]);
  });

  test.each([true, false])(
    "keeps a bucket that it has created in place of the claim's; with a pass in between: %s",
    async (hasPass) => {
      const { create, pass, remove, setBucket, bucket } = await createScene();
      await create(Claim, "apps/one", photos("deleted", ofAnn));
      setBucket({ marker: "another", objects: 7 });
      if (hasPass) await pass(Claim, "apps/one");

      expect([await remove(Claim, "apps/one"), bucket()?.objects]).toEqual(["gone", 7]);
    },
  );

  test("keeps its bucket when a copy of the claim and its ObjectBucket is deleted", async () => {
    const { create, remove, setBucket, restoreRecord, kube, bucket } = await createScene();
    setBucket({ owner: "ann" });
    await restoreRecord("ann");
    await kube.mergePatch(
      ObjectBucket,
      record,
      { status: { phase: "Bound" } },
      { subresource: "status" },
    );

    expect([
      await create(Claim, "apps/one", photos("deleted", ofAnn)),
      await remove(Claim, "apps/one"),
    ]).toEqual([ready, "gone"]);
    expect(bucket()?.objects).toBe(7);
  });
});

describe("a shared bucket", () => {
  async function withGuest() {
    const scene = await createScene();
    await scene.create(Claim, "apps/one", photos("deleted"));
    await scene.create(Claim, "apps-two/guest", { storageClassName: "shared" });
    return scene;
  }

  test("is deleted only after its guests, whose names the owner does not learn", async () => {
    const { pass, remove, bucket, holder } = await withGuest();

    expect(await remove(Claim, "apps/one")).toMatch(
      /^ObjectHasDependents: .*other claims of its bucket: 1; .* ObjectBucket \S+ to Retain/,
    );
    expect(holder("apps/one")?.user_id).toBe(bucket()?.owner);
    expect([
      await remove(Claim, "apps-two/guest"),
      await pass(Claim, "apps/one"),
      bucket(),
    ]).toEqual(["gone", "gone", undefined]);
  });

  test("does not wait for the ObjectBucket of a guest that was deleted without its finalizer", async () => {
    const { remove, kube, bucket } = await withGuest();
    await kube.mergePatch(Claim, keyOf("apps-two/guest"), { metadata: { finalizers: null } });
    await kube.delete(Claim, keyOf("apps-two/guest"));

    expect([await remove(Claim, "apps/one"), bucket()]).toEqual(["gone", undefined]);
  });

  test("waits for a guest whose ObjectBucket has no id of the bucket yet", async () => {
    const { remove, kube } = await withGuest();
    await kube.mergePatch(
      ObjectBucket,
      { name: "obc-apps-two-guest" },
      { spec: { additionalState: { bucketId: null } } },
    );

    expect(await remove(Claim, "apps/one")).toMatch(/^ObjectHasDependents/);
  });

  test("can be deleted by force, and its guests do not follow its name to a stranger", async () => {
    const { create, pass, remove, kube, bucket } = await withGuest();
    await kube.mergePatch(Claim, keyOf("apps/one"), {
      metadata: { annotations: { "rook.io/force-deletion": "True" } },
    });
    expect([
      await remove(Claim, "apps/one"),
      await create(Claim, "stranger", photos("deleted")),
    ]).toEqual(["gone", ready]);

    expect([await pass(Claim, "apps-two/guest"), bucket()?.policy]).toEqual([
      expect.stringMatching(/^BucketMissing/),
      undefined,
    ]);
    expect(await remove(Claim, "stranger")).toBe("gone");
  });

  test("stays open to a guest in another cluster when a copy of that guest is deleted", async () => {
    const { create, remove, addOthers, setBucket, restoreRecord, kube, bucket } =
      await createScene();
    addOthers([otherMark]);
    setBucket({ owner: "ann" });
    await restoreRecord(otherUser);
    await kube.mergePatch(ObjectBucket, record, { spec: { storageClassName: "shared" } });
    await create(Claim, "apps/one", { storageClassName: "shared" });

    expect([await remove(Claim, "apps/one"), bucket()?.policy]).toEqual([
      "gone",
      expect.stringContaining(otherUser),
    ]);
  });

  test("outlives a guest with its owner's keys, although Rook has written Delete into that guest's ObjectBucket", async () => {
    const { create, remove, setBucket, kube, bucket } = await createScene();
    setBucket({ owner: "ann" });
    await create(Claim, "apps/one", { storageClassName: "shared", additionalConfig: ofAnn });
    await kube.mergePatch(ObjectBucket, record, {
      spec: { reclaimPolicy: "Delete", additionalState: { shared: null } },
    });

    expect([await remove(Claim, "apps/one"), bucket()?.objects]).toEqual(["gone", 7]);
  });

  test("is closed to a deleted guest although its owner cannot change the policy", async () => {
    const { create, remove, addUser, setBucket, data, holder } = await createScene();
    setBucket({ owner: "ann" });
    await create(Claim, "apps/guest", { storageClassName: "shared" });
    await create(Claim, "apps/named", {
      storageClassName: "shared",
      additionalConfig: { bucketOwner: "bob" },
    });
    const guest = holder("apps/guest")?.user_id ?? "";
    addUser("ann", { op_mask: "read" });

    expect([await remove(Claim, "apps/guest"), data.users.has(guest)]).toEqual(["gone", false]);
    // the keys of a bucketOwner stay, so only the policy can close the bucket
    expect(await remove(Claim, "apps/named")).toMatch(/^OwnerUnusable/);
  });
});

describe("a bound claim", () => {
  test.each([
    ["its ObjectBucket has the bucket's id", { status: null }, { subresource: "status" } as const],
    ["Rook has bound it", { spec: { additionalState: { bucketId: null } } }, {}],
  ])(
    "reports a missing bucket, and creates nothing in its place, if %s",
    async (_how, change, options) => {
      const { create, pass, kube, data, holder } = await createScene();
      await create(Claim, "apps/one", photos("deleted"));
      await kube.mergePatch(ObjectBucket, record, change, options);
      const secret = await kube.get(Secret, keyOf("apps/one"));
      data.users.delete(holder("apps/one")?.user_id ?? "");
      data.buckets.clear();
      const before = structuredClone(data);

      expect(await pass(Claim, "apps/one")).toMatch(
        /^BucketMissing: Bucket photos, to which the claim is bound/,
      );
      expect([data, await kube.get(Secret, keyOf("apps/one"))]).toEqual([before, secret]);
    },
  );

  test("goes on with a bucket that its user has created again", async () => {
    const { create, pass, remove, setBucket, bucket } = await createScene();
    await create(Claim, "apps/one", photos("deleted"));
    setBucket({ marker: "another" });

    expect([await pass(Claim, "apps/one"), await remove(Claim, "apps/one"), bucket()]).toEqual([
      ready,
      "gone",
      undefined,
    ]);
  });

  test("leaves its bucket once that has another owner, and gets its finalizer back meanwhile", async () => {
    const { create, pass, remove, setBucket, bucket, kube, data, holder } = await createScene();
    await create(Claim, "apps/one", photos("deleted"), withoutAnHour);
    const uid = holder("apps/one")?.user_id ?? "";
    setBucket({ owner: "ann", objects: 7 });
    await kube.mergePatch(Claim, keyOf("apps/one"), { metadata: { finalizers: null } });

    expect(await pass(Claim, "apps/one")).toMatch(/^BucketTaken/);
    expect([await remove(Claim, "apps/one"), bucket()?.objects, data.users.has(uid)]).toEqual([
      "gone",
      7,
      false,
    ]);
  });

  // the purge of a bucketOwner's bucket begins in the pass that copies Retain into the ObjectBucket
  test.each([{}, { bucketOwner: "cy" }])(
    "keeps its bucket if its StorageClass was created again with Retain: %j",
    async (config) => {
      const { create, remove, kube, bucket } = await createScene();
      await create(User, "cy", { store: "my-store" });
      expect(await create(Claim, "apps/one", photos("deleted", config))).toBe(ready);
      await kube.delete(StorageClass, { name: "deleted" });
      await kube.create(StorageClass, bucketClass("deleted", "Retain"));

      expect([await remove(Claim, "apps/one"), bucket()?.bucket]).toEqual(["gone", "photos"]);
    },
  );

  test("leaves the keys of its bucketOwner, whose object waits for the bucket", async () => {
    const { create, remove, holder, data } = await createScene();
    await create(User, "cy", { store: "my-store" });
    await create(Claim, "apps/one", photos("kept", { bucketOwner: "cy" }));
    const before = holder("apps/one");

    expect([await remove(User, "cy"), await remove(Claim, "apps/one")]).toEqual([
      expect.stringMatching(/^ObjectHasDependents/),
      "gone",
    ]);
    expect(data.users.get("cy")).toEqual(before);
  });
});
