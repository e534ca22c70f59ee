import { describe, expect, test } from "@jest/globals";
import { bucketClass, keyOf, objectOf, storeSpec } from "../../../../test/support/store-objects.ts";
import { createStoreScene } from "../../../../test/support/store-scene.ts";
import {
  CustomResourceDefinition,
  type Kind,
  type Kube,
  KubeError,
} from "../../../library/kube/index.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import {
  ObjectBucketClaim as Claim,
  ObjectBucket,
} from "../../api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../api/object-bucket-claim/storage-class.ts";
import { forceDeletion } from "../../api/shared/force-deletion.ts";

const spec = { storageClassName: "deleted", bucketName: "photos" };
const ready = expect.stringMatching(/^ReconcileSucceeded/);

/** The claim `apps/photos` with the policy Delete, and 50 objects in its bucket. */
async function createScene(storageClassName = "deleted") {
  const scene = await createStoreScene();
  const { world, kube, data, create } = scene;
  await create(Claim, "apps/photos", { ...spec, storageClassName });
  for (const [path, bucket] of data.buckets) data.buckets.set(path, { ...bucket, objects: 50 });
  const { live } = world.dependencies;
  return {
    ...scene,
    objectsLeft: () => data.buckets.get("photos")?.objects,
    owner: () => data.users.get(data.buckets.get("photos")?.owner ?? ""),
    preserved: () =>
      world.events().flatMap(({ reason, message }) => (reason === "Preserved" ? [message] : [])),
    /** Creates a claim that no pass has seen yet. */
    add: (path: string, given: Claim["spec"]) => kube.create(Claim, objectOf(Claim, path, given)),
    /** Changes what the operator gets when it reads a CRD. Returns the function that ends this. */
    answerForCrd: (change: (crd: CustomResourceDefinition) => unknown) => {
      const get = async (kind: Kind, key: { readonly name: string }) => {
        const found = await live.get(kind, key);
        return kind === CustomResourceDefinition
          ? change(found as CustomResourceDefinition)
          : found;
      };
      Object.assign(world.dependencies, { live: { ...live, get } });
      return () => void Object.assign(world.dependencies, { live });
    },
  };
}

/** Deletes a CRD with its objects. A finalizer keeps it, so that the test can still read them. */
async function deleteCrd(kube: Kube, kind: Kind): Promise<void> {
  const key = { name: `${kind.plural}.objectbucket.io` };
  const metadata = { finalizers: ["example.com/test"] };
  await kube.mergePatch(CustomResourceDefinition, key, { metadata });
  await kube.delete(CustomResourceDefinition, key);
  for (const object of await kube.list(kind)) await kube.delete(kind, object.metadata);
}

describe("the deletion of the claims' CRD", () => {
  test.each([
    ["alone", [Claim]],
    ["with that of the ObjectBuckets", [ObjectBucket, Claim]],
  ])("%s keeps the bucket and its user, despite force", async (_, kinds: readonly Kind[]) => {
    const { kube, pass, objectsLeft, owner, preserved } = await createScene();
    const annotations = { [forceDeletion]: "true" };
    await kube.mergePatch(Claim, keyOf("apps/photos"), { metadata: { annotations } });

    for (const kind of kinds) await deleteCrd(kube, kind);

    expect([await pass(Claim, "apps/photos"), objectsLeft()]).toEqual(["gone", 50]);
    expect(owner()).toMatchObject({
      keys: [],
      op_mask: "read, write, delete",
      placement_tags: ["ceph.rook.io/owner:objectbucketclaim/apps"],
    });
    expect(preserved()).toEqual([expect.stringContaining("the CRD of all bucket claims")]);
    expect(await kube.list(ObjectBucket)).toEqual([]);
  });

  test("ends although the CRD of the ObjectBuckets is gone already", async () => {
    const { kube, pass, objectsLeft } = await createScene();
    const name = "obc-apps-photos";
    await kube.mergePatch(ObjectBucket, { name }, { metadata: { finalizers: null } });
    await kube.delete(CustomResourceDefinition, { name: "objectbuckets.objectbucket.io" });

    await deleteCrd(kube, Claim);

    expect([await pass(Claim, "apps/photos"), objectsLeft()]).toEqual(["gone", 50]);
  });

  test("keeps the bucket of a claim that returns when the CRD is created again", async () => {
    const { world, kube, pass, answerForCrd, objectsLeft } = await createScene();
    await kube.delete(Claim, keyOf("apps/photos"));
    await world.clock.advance(5000);
    const creationTimestamp = new Date(world.clock.now()).toISOString();
    answerForCrd((crd) => ({ ...crd, metadata: { ...crd.metadata, creationTimestamp } }));

    expect([await pass(Claim, "apps/photos"), objectsLeft()]).toEqual(["gone", 50]);
  });
});

describe("an operator that may not read the CRD", () => {
  const refuse = () => {
    throw new KubeError(
      "forbidden",
      'User "u" cannot get resource "customresourcedefinitions" in API group "apiextensions.k8s.io" at the cluster scope',
    );
  };

  test("names the permission, and purges once it has it", async () => {
    const { pass, remove, answerForCrd, objectsLeft, owner } = await createScene();
    const grant = answerForCrd(refuse);

    expect(await remove(Claim, "apps/photos")).toMatch(
      /^MissingRights: .*get customresourcedefinitions.apiextensions.k8s.io.*common.yaml/,
    );
    expect([objectsLeft(), owner()?.op_mask]).toEqual([50, "read, write, delete"]);

    grant();
    expect([await pass(Claim, "apps/photos"), objectsLeft()]).toEqual(["gone", undefined]);
  });

  test("ends each deletion that purges nothing", async () => {
    const { create, remove, answerForCrd, objectsLeft } = await createScene("kept");
    answerForCrd(refuse);

    expect(await create(Claim, "apps/guest", { storageClassName: "shared" })).toEqual(ready);
    expect(await remove(Claim, "apps/guest")).toBe("gone");
    expect([await remove(Claim, "apps/photos"), objectsLeft()]).toEqual(["gone", 50]);
  });
});

describe("a claim with the policy Delete", () => {
  test("that is renamed leaves its objects to the new claim", async () => {
    const { create, pass, remove, objectsLeft, preserved } = await createScene();
    expect(await create(Claim, "apps/pictures", spec)).toMatch(/^BucketTaken/);

    expect(await remove(Claim, "apps/photos")).toBe("gone");

    expect([await pass(Claim, "apps/pictures"), objectsLeft()]).toEqual([ready, 50]);
    expect(preserved()).toEqual([expect.stringContaining("a waiting claim refers to the bucket")]);
    expect([await remove(Claim, "apps/pictures"), objectsLeft()]).toEqual(["gone", undefined]);
  });

  test("that moves to another namespace is told where the bucket is, and how to get it", async () => {
    const { create, pass, remove, objectsLeft, owner } = await createScene();
    await create(Claim, "apps-two/photos", spec);

    await remove(Claim, "apps/photos");

    const message = await pass(Claim, "apps-two/photos");
    expect(message).toMatch(/^BucketTaken: Bucket photos was kept for namespace apps,/);
    Object.assign(owner() ?? {}, { placement_tags: message.match(/ceph.rook.io\/owner:[^\s;]+/g) });
    expect([await pass(Claim, "apps-two/photos"), objectsLeft()]).toEqual([ready, 50]);
  });

  test.each([
    ["whose StorageClass does not exist yet", { ...spec, storageClassName: "next" }],
    ["that comes as a guest", { storageClassName: "shared" }],
  ])("keeps its bucket for a claim %s", async (_, next) => {
    const { add, remove, objectsLeft } = await createScene();
    await add("apps/next", next);

    expect([await remove(Claim, "apps/photos"), objectsLeft()]).toEqual(["gone", 50]);
  });

  test.each([
    ["keeps its bucket for a claim in a store of the same zone", "my-store", 50],
    ["purges its bucket despite a claim in a store of another zone", "other", undefined],
  ])("%s", async (_, zone, objects) => {
    const { kube, add, remove, objectsLeft } = await createScene();
    const joined = { gateway: storeSpec(1).gateway, zone: { name: zone } };
    await kube.create(CephObjectStore, objectOf(CephObjectStore, "second", joined));
    await kube.create(StorageClass, bucketClass("second", "Delete", { objectStoreName: "second" }));
    await add("apps/next", { ...spec, storageClassName: "second" });

    expect([await remove(Claim, "apps/photos"), objectsLeft()]).toEqual(["gone", objects]);
  });

  test("purges its bucket despite a claim of another provisioner", async () => {
    const { kube, add, remove, objectsLeft } = await createScene();
    const provisioner = "example.com/bucket";
    await kube.create(StorageClass, { ...bucketClass("foreign", "Delete"), provisioner });
    await add("apps/next", { ...spec, storageClassName: "foreign" });

    expect([await remove(Claim, "apps/photos"), objectsLeft()]).toEqual(["gone", undefined]);
  });
});
