import { describe, expect, test } from "@jest/globals";
import { startCountedOperator } from "../../../../../test/support/counted-operator.ts";
import { withOldAdminApi } from "../../../../../test/support/object-lock.ts";
import { bucketClass, keyOf, objectOf } from "../../../../../test/support/store-objects.ts";
import { createStoreScene } from "../../../../../test/support/store-scene.ts";
import {
  ConfigMap,
  CustomResourceDefinition,
  PersistentVolume,
} from "../../../../library/kube/index.ts";
import { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../../api/ceph-object-store/ceph-object-store.ts";
import {
  bindingOf,
  ObjectBucketClaim as Claim,
  ObjectBucket,
} from "../../../api/object-bucket-claim/object-bucket-claim.ts";
import { listReleasedBuckets } from "../../../api/object-bucket-claim/released-bucket.ts";
import { StorageClass } from "../../../api/object-bucket-claim/storage-class.ts";
import { forceDeletion } from "../../../api/shared/force-deletion.ts";
import type { Ceph } from "../../../ceph/ceph.ts";
import { CephError } from "../../../ceph/ceph-error.ts";
import { names } from "../../../daemons/names.ts";
import { withMark } from "../../../rgw/owner-mark.ts";
import { createReleasedReconciler } from "./reconcile.ts";

const photos = { storageClassName: "deleted", bucketName: "photos" };
const ofAnn = { ...photos, additionalConfig: { bucketOwner: "ann" } };
const guest = { storageClassName: "shared" };
const ready = expect.stringMatching(/^ReconcileSucceeded/);
const forced = { metadata: { annotations: { [forceDeletion]: "true" } } };
const retained = { spec: { reclaimPolicy: "Retain" } };
const confirmed = { spec: { cleanupPolicy: { confirmation: "yes-really-destroy-data" } } };
const leftToApps = "ceph.rook.io/owner:objectbucketclaim/apps";

/** The claim `apps/one` with the policy Delete, and 50 objects in its bucket. */
async function withClaim(spec: Claim["spec"] = photos, reroute?: (ceph: Ceph) => Ceph) {
  const scene = await createStoreScene(undefined, reroute);
  const { world, kube, data } = scene;
  scene.keepTheHour();
  scene.addUser("ann");
  await scene.create(Claim, "apps/one", spec);
  const changeBucket = (change: object) => {
    for (const [path, bucket] of data.buckets) data.buckets.set(path, { ...bucket, ...change });
  };
  changeBucket({ objects: 50 });
  const uid = scene.holder("apps/one")?.user_id ?? "";
  const key = { name: `released-${(await kube.get(Claim, keyOf("apps/one")))?.metadata.uid}` };
  return {
    ...scene,
    key,
    changeBucket,
    objectsLeft: () => data.buckets.get("photos")?.objects,
    owner: () => data.users.get(uid),
    record: () => kube.get(ObjectBucket, key),
    /** Creates a claim that no pass has seen yet. */
    add: (path: string, given: Claim["spec"]) => kube.create(Claim, objectOf(Claim, path, given)),
    said: (reason: string) =>
      world.events().flatMap((event) => (event.reason === reason ? [event.message] : [])),
    /** Ends the wait as a user does, which is far cheaper than an hour of the simulation. */
    endWait: () => kube.mergePatch(ObjectBucket, key, forced).then(scene.passReleased),
  };
}

/** The same after the deletion of the claim. */
async function afterDeletion(...given: Parameters<typeof withClaim>) {
  const scene = await withClaim(...given);
  expect(await scene.remove(Claim, "apps/one")).toBe("gone");
  return scene;
}

/** Returns a function that creates the released ObjectBucket again, as a restore of etcd does. */
async function backUpRecord({ kube, key, record }: Awaited<ReturnType<typeof withClaim>>) {
  const { metadata, spec = {} } = (await record()) ?? {};
  return () =>
    kube.create(ObjectBucket, {
      ...objectOf(ObjectBucket, key.name, spec),
      metadata: { ...key, labels: { ...metadata?.labels } },
    });
}

describe("the whole operator", () => {
  test("gives a renamed claim its objects if it comes five seconds after the deletion", async () => {
    const { world, kube, add, holder, owner, objectsLeft, record } = await withClaim();
    const operator = startCountedOperator(world);
    try {
      await kube.delete(Claim, keyOf("apps/one"));
      await operator.during({ seconds: 5 });
      await add("apps/two", photos);
      await operator.during({ seconds: 3 });
    } finally {
      await operator.stop();
    }

    expect([objectsLeft(), await record()]).toEqual([50, undefined]);
    expect(holder("apps/two")).toBe(owner());
  });

  test("gives a guest of the same namespace its keys at once", async () => {
    const { world, add, holder, objectsLeft, record } = await afterDeletion();
    const operator = startCountedOperator(world);
    try {
      await operator.during({ seconds: 5 });
      await add("apps/guest", guest);
      await operator.during({ seconds: 30 });
    } finally {
      await operator.stop();
    }

    expect([objectsLeft(), await record()]).toEqual([50, undefined]);
    expect(holder("apps/guest")).toBeDefined();
  });

  test("purges the bucket after an hour, and not before", async () => {
    const { world, kube, owner, objectsLeft } = await afterDeletion();
    await world.clock.advance(3_570_000);
    const operator = startCountedOperator(world);
    try {
      await operator.during({ seconds: 20 });
      expect(objectsLeft()).toBe(50);
      await operator.during({ seconds: 15 });
    } finally {
      await operator.stop();
    }

    expect([objectsLeft(), owner(), await kube.list(ObjectBucket)]).toEqual([
      undefined,
      undefined,
      [],
    ]);
  });
});

describe("a deleted claim whose bucket has objects", () => {
  test("is gone with its keys, and leaves an ObjectBucket that blocks no other operator", async () => {
    const { kube, key, owner, objectsLeft, said } = await afterDeletion();

    expect([objectsLeft(), owner()?.keys]).toEqual([50, []]);
    const records = await kube.list(ObjectBucket);
    expect(records.map(({ metadata }) => metadata.finalizers)).toEqual([undefined]);
    expect(records.map(bindingOf)).toEqual([undefined]);
    const command = `kubectl annotate objectbucket ${key.name} rook.io/force-deletion=true`;
    const withCommand = expect.stringContaining(command);
    expect(records[0]?.status).toMatchObject({ phase: "Released", message: withCommand });
    expect(said("BucketReleased")).toEqual([withCommand]);
  });

  test.each([
    ["the bucket is empty", { objects: 0 }, Claim, "apps/one", {}],
    ["the claim is forced", {}, Claim, "apps/one", forced],
    ["the clean-up is confirmed", {}, CephCluster, "rook-ceph", confirmed],
  ])("does not wait if %s", async (_, change, kind, path, patch) => {
    const { kube, remove, changeBucket, objectsLeft, said } = await withClaim();
    changeBucket(change);
    await kube.mergePatch(kind as typeof Claim, keyOf(path), patch);

    expect([await remove(Claim, "apps/one"), objectsLeft()]).toEqual(["gone", undefined]);
    expect(said("BucketReleased")).toEqual([]);
  });

  test("keeps the bucket if the CRD of the ObjectBuckets is being deleted", async () => {
    const { kube, remove, objectsLeft, said } = await withClaim();
    await kube.delete(CustomResourceDefinition, { name: "objectbuckets.objectbucket.io" });

    expect([await remove(Claim, "apps/one"), objectsLeft()]).toEqual(["gone", 50]);
    expect(said("Preserved")).toEqual([expect.stringContaining("CRD of the ObjectBuckets")]);
  });

  /** The operator cannot remove the claim's ObjectBucket until `resume` is called. */
  async function interrupt({ world, kube, remove }: Awaited<ReturnType<typeof withClaim>>) {
    const { kube: client } = world.dependencies;
    const mergePatch: typeof client.mergePatch = (kind, key, ...rest) =>
      key.name.startsWith("obc-")
        ? Promise.reject(new Error("interrupted"))
        : client.mergePatch(kind, key, ...rest);
    Object.assign(world.dependencies, { kube: { ...client, mergePatch } });
    await expect(remove(Claim, "apps/one")).rejects.toThrow("interrupted");
    Object.assign(world.dependencies, { kube: client });
    expect(await listReleasedBuckets(kube)).toHaveLength(1);
  }

  test("finishes an interrupted release, also of a bucket that it has taken over", async () => {
    const scene = await afterDeletion();
    const { kube, create, pass, passReleased } = scene;
    await create(Claim, "apps/one", photos);
    await interrupt(scene);

    await kube.mergePatch(CephCluster, keyOf("rook-ceph"), confirmed);
    await passReleased();
    await kube.mergePatch(CephCluster, keyOf("rook-ceph"), { spec: { cleanupPolicy: null } });

    expect(await pass(Claim, "apps/one")).toBe("gone");
    expect(scene.said("BucketReleased")).toHaveLength(2);
    expect(await listReleasedBuckets(kube)).toHaveLength(1);
  });

  test("withdraws the tag of a bucketOwner after a late Retain", async () => {
    const scene = await withClaim(ofAnn);
    await interrupt(scene);
    expect(scene.owner()?.placement_tags).toHaveLength(1);
    await scene.kube.mergePatch(ObjectBucket, { name: "obc-apps-one" }, retained);

    expect(await scene.pass(Claim, "apps/one")).toBe("gone");
    expect(scene.owner()?.placement_tags).toEqual([]);
  });

  test("withdraws an interrupted release after a Retain", async () => {
    const scene = await withClaim();
    await interrupt(scene);
    await scene.kube.mergePatch(ObjectBucket, { name: "obc-apps-one" }, retained);

    expect([await scene.pass(Claim, "apps/one"), await scene.record()]).toEqual([
      "gone",
      undefined,
    ]);
    expect(scene.owner()?.placement_tags).toEqual([leftToApps]);
  });
});

describe("within the hour", () => {
  test.each(["apps/two", "apps/one"])("%s gets the bucket, and is told so", async (path) => {
    const { create, objectsLeft, record, said } = await afterDeletion();

    expect([await create(Claim, path, photos), objectsLeft()]).toEqual([ready, 50]);

    expect(await record()).toBeUndefined();
    expect(said("BucketInherited")).toEqual([expect.stringContaining("earlier objects (50)")]);
  });

  test("a claim of the same name gets another bucket, and the earlier one keeps its hour", async () => {
    const { create, data, endWait } = await afterDeletion();

    expect(await create(Claim, "apps/one", { ...photos, bucketName: "films" })).toEqual(ready);
    expect([...data.buckets.keys()]).toEqual(["photos", "films"]);

    await endWait();
    expect([...data.buckets.keys()]).toEqual(["films"]);
  });

  test.each([
    ["its own user", photos],
    ["a bucketOwner", ofAnn],
  ])("no other namespace gets the bucket of %s, or ends its hour", async (_, spec) => {
    const { create, remove, objectsLeft, endWait } = await afterDeletion(spec);

    expect(await create(Claim, "apps-two/one", spec)).toMatch(/^BucketTaken/);

    await remove(Claim, "apps-two/one");
    await endWait();
    expect(objectsLeft()).toBeUndefined();
  });

  test("a guest of the same namespace gets the bucket only once the purge is cancelled", async () => {
    const { kube, key, create, pass, record, holder, objectsLeft } = await afterDeletion();
    const pause = (value: string | null) =>
      kube.mergePatch(ObjectBucket, key, {
        metadata: { labels: { "ceph.rook.io/do-not-reconcile": value } },
      });
    await pause("true");

    expect(await create(Claim, "apps/guest", guest)).toMatch(/^CancellingPurge/);
    expect(holder("apps/guest")).toBeUndefined();

    await pause(null);
    expect(await pass(Claim, "apps/guest")).toEqual(ready);
    expect([objectsLeft(), await record()]).toEqual([50, undefined]);
  });

  test("a guest of another namespace gets the bucket only after the hour", async () => {
    const { create, pass, holder, objectsLeft, endWait } = await afterDeletion();

    expect(await create(Claim, "apps-two/guest", guest)).toMatch(/^CancellingPurge: .* hour/);
    expect(holder("apps-two/guest")).toBeUndefined();

    await endWait();
    expect([await pass(Claim, "apps-two/guest"), objectsLeft()]).toEqual([ready, 50]);
  });

  test("the bucket is purged while a volume holds up the destruction of the cluster", async () => {
    const { kube, passReleased, objectsLeft } = await afterDeletion();
    const csi = {
      driver: "rook-ceph.rbd.csi.ceph.com",
      volumeHandle: "one",
      volumeAttributes: { clusterID: "rook-ceph" },
    };
    await kube.create(PersistentVolume, {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: "pvc-1" },
      spec: { csi, capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"] },
    });
    await kube.mergePatch(CephCluster, keyOf("rook-ceph"), confirmed);
    await kube.delete(CephCluster, keyOf("rook-ceph"));

    await passReleased();

    expect(objectsLeft()).toBeUndefined();
  });

  test("a later confirmation of the clean-up ends the wait", async () => {
    const { kube, passReleased, objectsLeft } = await afterDeletion();

    await kube.mergePatch(CephCluster, keyOf("rook-ceph"), confirmed);
    await passReleased();

    expect(objectsLeft()).toBeUndefined();
  });

  test("the deletion of the store waits, and names the command that ends the wait", async () => {
    const { world, key, remove, endWait } = await afterDeletion();

    expect(await remove(CephObjectStore, "my-store")).toMatch(
      new RegExp(`buckets of deleted claims: \\[photos\\].* annotate objectbucket ${key.name} `),
    );

    await endWait();
    await world.settle();
    expect(await world.names(CephObjectStore)).toEqual([]);
  });

  test.each([
    ["store", CephObjectStore, "my-store", forced],
    ["cluster", CephCluster, "rook-ceph", confirmed],
  ])("the destruction of the %s leaves no ObjectBucket", async (_, given, name, patch) => {
    const { world, kube, record } = await afterDeletion();
    const kind = given as typeof CephCluster;

    await kube.mergePatch(kind, keyOf(name), patch);
    await kube.delete(kind, keyOf(name));
    await world.settle();

    expect(await record()).toBeUndefined();
  });
});

describe("at the end of the wait, the operator", () => {
  type Scene = Awaited<ReturnType<typeof afterDeletion>>;
  const claimsCrd = { name: "objectbucketclaims.objectbucket.io" };
  const changes: Record<string, (scene: Scene) => unknown> = {
    "its ObjectBucket says Retain": ({ kube, key }) => kube.mergePatch(ObjectBucket, key, retained),
    "its StorageClass says Retain": async ({ kube }) => {
      await kube.delete(StorageClass, { name: "deleted" });
      await kube.create(StorageClass, bucketClass("deleted", "Retain"));
    },
    "a claim of its namespace waits": ({ add }) => add("apps/two", photos),
    "a claim of another namespace waits": ({ add }) => add("apps-two/one", photos),
    "a restored ObjectBucket refers to it": ({ kube }) =>
      kube.create(
        ObjectBucket,
        objectOf(ObjectBucket, "obc-apps-two", {
          endpoint: { bucketName: "photos" },
          additionalState: {
            cephUser: "any",
            objectStoreName: "my-store",
            objectStoreNamespace: "rook-ceph",
          },
        }),
      ),
    "the CRD of the claims is gone": ({ kube }) => kube.delete(CustomResourceDefinition, claimsCrd),
    "it has another owner": ({ changeBucket }) => changeBucket({ owner: "ann" }),
    "it has another marker": ({ changeBucket }) => changeBucket({ marker: "another" }),
    "it has object lock": ({ changeBucket }) => changeBucket({ object_lock_enabled: true }),
    "an administrator has handed its user over": ({ owner }) => {
      const [, ...others] = owner()?.placement_tags ?? [];
      Object.assign(owner() ?? {}, { placement_tags: [`${leftToApps}-two/one/1`, ...others] });
    },
    "an earlier release has given its user to a claim, and retained it": ({ owner }) => {
      for (const mark of [`${leftToApps}/two/1`, leftToApps])
        Object.assign(owner() ?? {}, { placement_tags: withMark(owner(), mark) });
    },
  };

  test.each(Object.entries(changes))("keeps the bucket if %s", async (name, change) => {
    const scene = await afterDeletion();
    await change(scene);

    await scene.endWait();

    expect([scene.objectsLeft(), await scene.record()]).toEqual([50, undefined]);
    if (name !== "it has another owner") expect(scene.owner()).toBeDefined();
  });

  test("asks the API server, and not its cache, whether a claim waits", async () => {
    const { world, add, endWait, objectsLeft } = await afterDeletion();
    const { kube } = world.dependencies;
    const list: typeof kube.list = (kind, selection) =>
      kind.kind === Claim.kind ? Promise.resolve([]) : kube.list(kind, selection);
    Object.assign(world.dependencies, { kube: { ...kube, list } });
    await add("apps/two", photos);

    await endWait();

    expect(objectsLeft()).toBe(50);
  });

  test.each([
    ["its own user", photos],
    ["a bucketOwner", ofAnn],
  ])("keeps the bucket of %s that a claim has taken before a restore of etcd", async (_, spec) => {
    const scene = await afterDeletion(spec);
    const { record, create, remove, endWait, objectsLeft } = scene;
    const restore = await backUpRecord(scene);
    expect(await create(Claim, "apps/two", { ...spec, storageClassName: "kept" })).toEqual(ready);
    await remove(Claim, "apps/two");

    await restore();
    await endWait();

    expect([objectsLeft(), await record()]).toEqual([50, undefined]);
  });

  test.each([
    ["an heir", photos, { ...photos, storageClassName: "kept" }],
    ["a claim of the bucketOwner", ofAnn, ofAnn],
    ["a guest", photos, guest],
    ["a guest of the bucketOwner", ofAnn, guest],
  ])("keeps the bucket that %s has bound while its record was away", async (_, first, second) => {
    const scene = await afterDeletion(first);
    const { kube, key, record, create, remove, endWait, objectsLeft } = scene;
    const restore = await backUpRecord(scene);
    await kube.delete(ObjectBucket, key);
    expect(await create(Claim, "apps/two", second)).toEqual(ready);
    await remove(Claim, "apps/two");

    await restore();
    await endWait();

    expect([objectsLeft(), await record()]).toEqual([50, undefined]);
  });

  test("keeps the bucket of a bucketOwner that was bound under an earlier release", async () => {
    const scene = await afterDeletion(ofAnn);
    const { kube, key, create, pass, remove, owner, endWait, objectsLeft } = scene;
    const restore = await backUpRecord(scene);
    const tags = owner()?.placement_tags;
    await kube.delete(ObjectBucket, key);
    await create(Claim, "apps/two", ofAnn);
    // that release has left the tag
    Object.assign(owner() ?? {}, { placement_tags: tags });
    await pass(Claim, "apps/two");
    await remove(Claim, "apps/two");

    await restore();
    await endWait();

    expect(objectsLeft()).toBe(50);
  });

  test("leaves a read-only bucketOwner so when a claim removes its tag", async () => {
    const { kube, key, create, owner } = await afterDeletion(ofAnn);
    await kube.delete(ObjectBucket, key);
    Object.assign(owner() ?? {}, { op_mask: "read" });

    await create(Claim, "apps/two", ofAnn);

    expect(owner()).toMatchObject({ op_mask: "read", placement_tags: [] });
  });

  test("purges the bucket although a claim has bound another one of its bucketOwner", async () => {
    const { create, remove, data, endWait } = await afterDeletion(ofAnn);
    const films = { ...ofAnn, bucketName: "films", storageClassName: "kept" };
    await create(Claim, "apps/two", films);
    await remove(Claim, "apps/two");
    expect(await create(Claim, "apps/three", films)).toEqual(ready);

    await endWait();

    expect([...data.buckets.keys()]).toEqual(["films"]);
  });

  test("leaves a bucketOwner as it was", async () => {
    const { endWait, objectsLeft, owner } = await afterDeletion(ofAnn);

    await endWait();

    expect(objectsLeft()).toBeUndefined();
    expect(owner()).toMatchObject({
      keys: [{ access_key: "ann" }],
      op_mask: "read, write, delete",
      placement_tags: [],
    });
  });

  test("purges the bucket although an old RGW does not show its lock", async () => {
    const { endWait, objectsLeft } = await afterDeletion(photos, withOldAdminApi);

    await endWait();

    expect(objectsLeft()).toBeUndefined();
  });

  test("purges nothing while jackdaw recover has paused it", async () => {
    const { kube, endWait, objectsLeft } = await afterDeletion();
    const metadata = keyOf(names.recovery);
    await kube.create(ConfigMap, { apiVersion: "v1", kind: "ConfigMap", metadata });

    await endWait();

    expect(objectsLeft()).toBe(50);
  });

  test("purges nothing in a cluster that it does not watch", async () => {
    const { world, kube, key, objectsLeft } = await afterDeletion();
    await kube.mergePatch(ObjectBucket, key, forced);

    const reconciler = createReleasedReconciler(world.dependencies, "other");
    await reconciler.reconcile({ namespace: "", ...key }, new AbortController().signal);

    expect(objectsLeft()).toBe(50);
  });
});

describe("while RGW purges the bucket", () => {
  /** Each purge times out, and then deletes an object before each count until it is stopped. */
  function slowDown({ world, changeBucket, objectsLeft }: Awaited<ReturnType<typeof withClaim>>) {
    const rgw = { isPurging: false, change: -1 };
    world.ceph.intercept(({ prefix }, when) => {
      if (when === "after") return;
      if (prefix === "rgw bucket get" && rgw.isPurging)
        changeBucket({ objects: (objectsLeft() ?? 0) + rgw.change });
      if (prefix !== "rgw bucket rm") return;
      rgw.isPurging = true;
      throw new CephError("timedOut", prefix, "no answer within 15 s");
    });
    return rgw;
  }

  test("a new claim gets it only once that has stopped", async () => {
    const scene = await afterDeletion();
    const { create, pass, endWait, record, owner } = scene;
    const rgw = slowDown(scene);
    await endWait();
    expect((await record())?.status?.reason).toBe("PurgingBucket");

    expect(await create(Claim, "apps/two", photos)).toMatch(/^CancellingPurge/);

    rgw.isPurging = false;
    expect(await pass(Claim, "apps/two")).toEqual(ready);
    expect(owner()?.op_mask).toBe("read, write, delete");
  });

  type Scene = Awaited<ReturnType<typeof withClaim>>;
  type Change = (scene: Scene, rgw: ReturnType<typeof slowDown>) => unknown;
  const meanwhile: Record<string, Change> = {
    "nothing else happens": () => undefined,
    "uploads hide the purge": (_, rgw) => Object.assign(rgw, { change: 1 }),
    "the force is withdrawn": ({ kube, key }) =>
      kube.mergePatch(ObjectBucket, key, { metadata: { annotations: null } }),
    "the record is deleted": ({ kube, key }) => kube.delete(ObjectBucket, key),
  };

  test.each(Object.entries(meanwhile))(
    "a claim of its bucketOwner waits if %s",
    async (_, change) => {
      const scene = await afterDeletion(ofAnn);
      const { create, pass, endWait, holder } = scene;
      const rgw = slowDown(scene);
      await endWait();
      await change(scene, rgw);

      expect(await create(Claim, "apps/two", ofAnn)).toMatch(/^CancellingPurge/);
      expect(holder("apps/two")).toBeUndefined();

      rgw.isPurging = false;
      expect(await pass(Claim, "apps/two")).toEqual(ready);
    },
  );

  test.each([
    ["an heir", photos],
    ["a guest", guest],
  ])("%s waits although the record is deleted", async (_, spec) => {
    const scene = await afterDeletion();
    const { kube, key, create, pass, endWait, owner } = scene;
    const rgw = slowDown(scene);
    await endWait();
    await kube.delete(ObjectBucket, key);

    expect(await create(Claim, "apps/two", spec)).toMatch(/^CancellingPurge/);

    rgw.isPurging = false;
    expect(await pass(Claim, "apps/two")).toEqual(ready);
    expect(owner()?.op_mask).toBe("read, write, delete");
  });

  test("a guest gets it only after the purge has stopped", async () => {
    const scene = await afterDeletion();
    const rgw = slowDown(scene);
    await scene.endWait();

    expect(await scene.create(Claim, "apps/guest", guest)).toMatch(/^CancellingPurge/);

    rgw.isPurging = false;
    expect(await scene.pass(Claim, "apps/guest")).toEqual(ready);
  });

  test("Retain waits while the count of a bucketOwner falls, and warns if it rises", async () => {
    const scene = await afterDeletion(ofAnn);
    const { kube, key, endWait, passReleased, record, said } = scene;
    const rgw = slowDown(scene);
    await endWait();
    await kube.mergePatch(ObjectBucket, key, retained);

    await passReleased();
    expect((await record())?.status?.message).toContain("only a restart of all RGWs");

    rgw.change = 1;
    await passReleased();
    expect([await record(), said("PurgeMayRun").length]).toEqual([undefined, 1]);
    expect(scene.owner()?.placement_tags).toEqual([]);
  });

  test("a claim that is no longer forced does not release it", async () => {
    const scene = await withClaim();
    const { kube, remove, pass, record } = scene;
    slowDown(scene);
    await kube.mergePatch(Claim, keyOf("apps/one"), forced);
    await remove(Claim, "apps/one");

    await kube.mergePatch(Claim, keyOf("apps/one"), { metadata: { annotations: null } });

    expect(await pass(Claim, "apps/one")).toMatch(/^PurgingBucket/);
    expect(await record()).toBeUndefined();
  });
});
