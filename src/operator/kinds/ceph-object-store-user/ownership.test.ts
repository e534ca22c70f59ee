import { describe, expect, test } from "@jest/globals";
import { keyOf, objectOf } from "../../../../test/support/store-objects.ts";
import { createStoreScene } from "../../../../test/support/store-scene.ts";
import { Secret } from "../../../library/kube/index.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { CephObjectStoreAccount as Account } from "../../api/ceph-object-store-account/ceph-object-store-account.ts";
import { CephObjectStoreUser as User } from "../../api/ceph-object-store-user/ceph-object-store-user.ts";
import { CephError } from "../../ceph/ceph-error.ts";
import { quotaOf } from "../../ceph/gateway/admin-ops.ts";

const ready = "ReconcileSucceeded: Everything matches the spec";
const spec = { store: "my-store", clusterNamespace: "rook-ceph" };
const secretOf = (path: string) => path.replace("ann", "rook-ceph-object-user-my-store-ann");
const finalizers = ["cephobjectstoreuser.ceph.rook.io"];
// `kubectl replace -f` keeps an object and its UID, but drops the finalizers that the manifest
// lacks
const replaced = { metadata: { finalizers: null } };
const otherMark =
  "ceph.rook.io/owner:cephobjectstoreuser/apps/ann/11111111-2222-3333-4444-555555555555";
const keys = [
  { accessKeyRef: { name: "keys", key: "id" }, secretKeyRef: { name: "keys", key: "key" } },
];

async function createScene() {
  const scene = await createStoreScene();
  const { kube, world } = scene;
  const addSecret = (path: string, stringData: Record<string, string>, metadata = {}) =>
    kube.create(Secret, {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { ...keyOf(path), ...metadata },
      stringData,
    });
  return {
    ...scene,
    addSecret,
    /**
     * Adds an object and its Secret as Rook, an earlier release or a restore has left them, without
     * a pass.
     */
    addObject: async (
      path: string,
      { held = finalizers, uid = "", AccessKey = "ann", more = {} } = {},
    ) => {
      const { metadata } = await kube.create(User, {
        ...objectOf(User, path, { ...spec, ...more }),
        metadata: { ...keyOf(path), finalizers: held },
      });
      const owner = {
        apiVersion: User.apiVersion,
        kind: User.kind,
        name: "ann",
        uid: metadata.uid,
      };
      const labels = {
        app: "rook-ceph-rgw",
        user: "ann",
        rook_cluster: keyOf(path).namespace,
        rook_object_store: "my-store",
      };
      await addSecret(
        secretOf(path),
        { AccessKey, SecretKey: "secret" },
        { labels, ownerReferences: uid === "" ? [owner] : [] },
      );
      await world.clock.advance(1000);
    },
    disallow: () =>
      kube.mergePatch(CephObjectStore, keyOf("my-store"), { spec: { allowUsersInNamespaces: [] } }),
  };
}

describe("a user that its object has created", () => {
  test.each(["ann", "apps/ann"])(
    "goes with %s, also after the manifest was replaced",
    async (path) => {
      const { create, pass, remove, kube, data } = await createScene();
      await create(User, path, spec);
      await kube.mergePatch(User, keyOf(path), replaced);

      expect([await pass(User, path), await remove(User, path), data.users.has("ann")]).toEqual([
        ready,
        "gone",
        false,
      ]);
    },
  );

  test("goes with its object after the namespace is no longer allowed", async () => {
    const { create, pass, remove, disallow, kube, data } = await createScene();
    await create(User, "apps/ann", spec);
    await disallow();
    await kube.mergePatch(User, keyOf("apps/ann"), replaced);

    expect(await pass(User, "apps/ann")).toMatch(/^NamespaceNotAllowed/);
    expect([await remove(User, "apps/ann"), data.users.has("ann")]).toEqual(["gone", false]);
  });

  test.each([
    ["a key", {}],
    ["the empty key that Rook writes for spec.keys", { AccessKey: "", more: { keys } }],
  ])(
    "before there were marks gets one, and keeps its keys and tags, if its Secret has %s",
    async (_what, options) => {
      const { addObject, addSecret, addUser, pass, remove, kube, data, holder } =
        await createScene();
      const before = addUser("ann", { placement_tags: ["ssd"] });
      await addSecret("apps/keys", { id: "ann", key: "secret" });
      await addObject("apps/ann", options);

      expect(await pass(User, "apps/ann")).toBe(ready);
      expect(holder(secretOf("apps/ann"))).toEqual({
        ...before,
        placement_tags: ["ssd", expect.stringContaining("/apps/ann/")],
      });
      await kube.delete(Secret, keyOf(secretOf("apps/ann")));
      expect([await remove(User, "apps/ann"), data.users.has("ann")]).toEqual(["gone", false]);
    },
  );

  test("before there were marks is not adopted by an object that has its pass first", async () => {
    const { addObject, addUser, create } = await createScene();
    addUser("ann");
    await addObject("apps/ann");

    expect(await create(User, "ann", spec)).toMatch(/^UserTaken: CephObjectStoreUser apps\/ann/);
  });
});

describe("a user that existed before its object", () => {
  test.each([
    ["has no finalizer", { held: [] }],
    ["has a copied finalizer, and a Secret that it does not own", { uid: "another" }],
    ["owns a Secret with the key of an earlier user", { AccessKey: "FORMER" }],
  ])("stays if the object %s, whatever finalizer it gets later", async (_how, options) => {
    const { addObject, addUser, pass, remove, kube, data } = await createScene();
    const before = addUser("ann");
    await addObject("ann", options);

    expect(await pass(User, "ann")).toContain("existed before this object");
    await kube.mergePatch(User, keyOf("ann"), { metadata: { finalizers } });
    await pass(User, "ann");
    expect([await remove(User, "ann"), data.users.get("ann")?.keys]).toEqual(["gone", before.keys]);
  });

  test.each(["create", "addObject"] as const)(
    "stays with the older object in the store's namespace, against a copy: %s",
    async (how) => {
      const { create, pass, remove, addUser, addObject, data } = await createScene();
      addUser("ann");
      await addObject("ann", { held: [] });
      await (how === "create"
        ? create(User, "apps/ann", spec, { finalizers })
        : addObject("apps/ann"));

      expect([await pass(User, "apps/ann"), await pass(User, "ann")]).toEqual([
        expect.stringMatching(/^UserTaken/),
        expect.stringContaining(ready),
      ]);
      expect([await remove(User, "apps/ann"), data.users.has("ann")]).toEqual(["gone", true]);
    },
  );

  test("is not removed from a namespace that is not allowed, even with its keys", async () => {
    const { addObject, addUser, remove, data } = await createScene();
    addUser("ann");
    await addObject("apps-two/ann");

    expect([await remove(User, "apps-two/ann"), data.users.has("ann")]).toEqual(["gone", true]);
  });

  test.each([
    ["no system user", {}, "another"],
    ["the owner of a bucket", { system: true }, "dashboard-admin"],
  ])("is not removed as the dashboard's user if it is %s", async (_what, flags, owner) => {
    const { patch, addUser, data } = await createScene();
    addUser("dashboard-admin", flags);
    data.buckets.set("photos", { bucket: "photos", owner, bucket_quota: quotaOf(), objects: 7 });

    expect(
      await patch(CephObjectStore, "my-store", { gateway: { dashboardEnabled: false } }),
    ).toMatch(
      new RegExp(
        `^${ready}; the RGWs of Ceph 20.2.4 refuse uploads [^;]+; update to 20.2.6 or later$`,
      ),
    );
    expect(data.users.has("dashboard-admin")).toBe(true);
  });

  test("is left alone if it is the system user of a realm", async () => {
    const { create, addUser, data } = await createScene();
    const before = addUser("company-system-user", { system: true });

    expect([
      await create(User, "company-system-user", spec),
      data.users.get(before.user_id),
    ]).toEqual([expect.stringMatching(/^UserTaken/), before]);
  });
});

describe("the user of an object in another Kubernetes cluster", () => {
  test("is not given to a namespace that lacks its keys", async () => {
    const { create, remove, addUser, data, holder } = await createScene();
    const before = addUser("ann", { placement_tags: [otherMark] });

    expect(await create(User, "apps/ann", spec, { finalizers })).toMatch(/^UserTaken/);
    expect([
      holder(secretOf("apps/ann")),
      await remove(User, "apps/ann"),
      data.users.get("ann"),
    ]).toEqual([undefined, "gone", before]);
  });

  test.each(["ann", "apps/ann"])(
    "serves its copy %s, which changes and removes nothing",
    async (path) => {
      const { pass, remove, addObject, addSecret, addUser, data, holder } = await createScene();
      const before = addUser("ann", { placement_tags: [otherMark] });
      await addSecret(path.replace("ann", "keys"), { id: "ann", key: "another" });
      await addObject(path, { more: { keys, quotas: { maxBuckets: 1 } } });

      expect(await pass(User, path)).toMatch(/^ReconcileSucceeded.* only uses/);
      expect([holder(secretOf(path)), await remove(User, path), data.users.get("ann")]).toEqual([
        before,
        "gone",
        before,
      ]);
    },
  );
});

describe("an account with an id in its spec", () => {
  const accountID = "RGW00000000000000001";
  const team = { store: "my-store", accountID };
  const held = {
    finalizers: ["cephobjectstoreaccount.ceph.rook.io"],
    annotations: { "rook.io/force-deletion": "true" },
  };

  test.each([false, true])(
    "goes with its object, also after the manifest was replaced; skipCreate: %s",
    async (skipCreate) => {
      const { create, pass, remove, kube, data } = await createScene();
      await create(Account, "team", { ...team, rootUser: { skipCreate } });
      await kube.mergePatch(Account, keyOf("team"), replaced);
      await kube.mergePatch(Account, keyOf("team"), { status: null }, { subresource: "status" });

      expect([
        await pass(Account, "team"),
        await remove(Account, "team"),
        data.accounts.size,
      ]).toEqual([ready, "gone", 0]);
    },
  );

  test("keeps a user's Secret that has the name of its root user's, with skipCreate", async () => {
    const { create, addSecret, kube } = await createScene();
    await addSecret("rook-ceph-object-root-user-team", { AccessKey: "mine" });

    expect(await create(Account, "team", { ...team, rootUser: { skipCreate: true } })).toBe(ready);
    expect(await kube.get(Secret, keyOf("rook-ceph-object-root-user-team"))).toBeDefined();
  });

  test("keeps a bucket that appears just after the check, without force", async () => {
    const { world, create, remove, data } = await createScene();
    await create(Account, "team", team);
    let lists = 0;
    world.ceph.surround(async ({ prefix }, run) => {
      const answer = await run();
      if (prefix === "rgw bucket ls" && lists++ === 0)
        data.buckets.set("photos", {
          bucket: "photos",
          owner: accountID,
          bucket_quota: quotaOf(),
          objects: 7,
        });
      return answer;
    });

    expect(await remove(Account, "team")).not.toBe("gone");
    expect(data.buckets.has("photos")).toBe(true);
  });

  test("keeps all buckets despite force while one has object lock and a version", async () => {
    const { create, remove, pass, data } = await createScene();
    await create(Account, "team", team, { annotations: { "rook.io/force-deletion": "true" } });
    const plain = { bucket: "logs", owner: accountID, bucket_quota: quotaOf(), objects: 7 };
    const locked = { ...plain, bucket: "photos", object_lock_enabled: true };
    data.buckets.set("logs", plain).set("photos", locked);

    expect(await remove(Account, "team")).toContain("buckets with object lock: [photos] (1)");
    expect(data.buckets.size).toBe(2);

    data.buckets.set("photos", { ...locked, objects: 0 });
    expect([await pass(Account, "team"), data.buckets.size]).toEqual(["gone", 0]);
  });

  test("loses its own root user with skipCreate, and keeps that of another object", async () => {
    const { create, patch, addUser, data } = await createScene();
    await create(Account, "team", team);
    addUser("other", { account_id: accountID, type: "root" });

    expect(await patch(Account, "team", { rootUser: { skipCreate: true } })).toBe(ready);
    expect(
      [...data.users.values()].filter(({ type }) => type === "root").map(({ user_id }) => user_id),
    ).toEqual(["other"]);
  });

  test.each(["root user", "status"])(
    "from before there were marks is known by its %s",
    async (proof) => {
      const { pass, remove, addUser, kube, data } = await createScene();
      data.accounts.set(accountID, { id: accountID, name: "team" });
      const { metadata } = await kube.create(Account, objectOf(Account, "team", team));
      if (proof === "status")
        await kube.mergePatch(
          Account,
          keyOf("team"),
          { status: { accountID } },
          { subresource: "status" },
        );
      else addUser(metadata.uid ?? "", { account_id: accountID, type: "root" });

      expect([await pass(Account, "team"), data.accounts.get(accountID)?.email]).toEqual([
        ready,
        expect.stringContaining(metadata.uid ?? ""),
      ]);
      expect([await remove(Account, "team"), data.accounts.size]).toEqual(["gone", 0]);
    },
  );

  test.each(["", otherMark.replace("user", "account")])(
    "outlives a restored object with its buckets, even by force: %s",
    async (email) => {
      const { create, pass, remove, kube, data, holder } = await createScene();
      data.accounts.set(accountID, { id: accountID, name: "theirs", email });
      data.buckets.set("photos", {
        bucket: "photos",
        owner: accountID,
        bucket_quota: quotaOf(),
        objects: 7,
      });
      const before = structuredClone(data);

      expect(await create(Account, "team", team, held)).toMatch(/^ReconcileSucceeded.* stays/);
      expect(holder("rook-ceph-object-root-user-team")?.account_id).toBe(accountID);
      await kube.mergePatch(Account, keyOf("team"), replaced);
      await pass(Account, "team");
      expect([await remove(Account, "team"), data]).toEqual(["gone", before]);
    },
  );

  test("is not entered by a new object", async () => {
    const { create, data } = await createScene();
    data.accounts.set(accountID, { id: accountID, name: "theirs" });
    const before = structuredClone(data);

    expect([await create(Account, "team", team), data]).toEqual([
      expect.stringMatching(/^AccountTaken/),
      before,
    ]);
  });

  test("is not entered by a second object with a copied finalizer", async () => {
    const { create, remove, data } = await createScene();
    await create(Account, "team", team);
    const before = structuredClone(data);

    expect([await create(Account, "copy", team, held), await remove(Account, "copy")]).toEqual([
      expect.stringMatching(/^AccountTaken/),
      "gone",
    ]);
    expect(data).toEqual(before);
  });
});

describe("while no RGW answers, a deleted user and a deleted account", () => {
  const forced = { metadata: { annotations: { "rook.io/force-deletion": "true" } } };

  async function withoutGateways() {
    const scene = await createScene();
    await scene.create(User, "ann", spec);
    await scene.create(Account, "team", { store: "my-store" });
    scene.world.ceph.intercept(({ prefix }) => {
      if (/^(rgw|s3) /.test(prefix))
        throw new CephError("unreachable", prefix, "connect ECONNREFUSED");
    });
    return scene;
  }

  test.each(["annotated", "deleted"])(
    "wait, and name the way out, if their store is only %s",
    async (how) => {
      const { remove, kube } = await withoutGateways();
      await (how === "deleted"
        ? kube.delete(CephObjectStore, keyOf("my-store"))
        : kube.mergePatch(CephObjectStore, keyOf("my-store"), forced));

      const waits = expect.stringMatching(
        /^StoreNotReady: No RGW .*ECONNREFUSED.*rook.io\/force-deletion/,
      );
      expect([await remove(User, "ann"), await remove(Account, "team")]).toEqual([waits, waits]);
    },
  );

  test("do not hold up the forced deletion of their store", async () => {
    const { kube, world } = await withoutGateways();
    await kube.mergePatch(CephObjectStore, keyOf("my-store"), forced);
    await kube.delete(User, keyOf("ann"));
    await kube.delete(Account, keyOf("team"));
    await kube.delete(CephObjectStore, keyOf("my-store"));
    await world.settle();

    expect([
      await world.names(User),
      await world.names(Account),
      await world.names(CephObjectStore),
    ]).toEqual([[], [], []]);
  });
});
