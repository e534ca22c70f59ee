import {
  ObjectBucket,
  ObjectBucketClaim,
} from "../../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../../src/operator/api/object-bucket-claim/storage-class.ts";
import { forceDeletion } from "../../../src/operator/api/shared/force-deletion.ts";
import { type CrashWorld, clusterOf } from "../../crash/crash-world.ts";
import { changeSpec, createStore, hasReady, removeAt } from "../../crash/in-store.ts";
import { readyOf } from "../../crash/kind-promises.ts";
import { withMetadata } from "../../crash/user-acts.ts";
import type { Workload } from "../../crash/workload.ts";
import { lockFor } from "../../support/object-lock.ts";
import { bucketClass, dataOf, objectOf } from "../../support/store-objects.ts";

const from = clusterOf();

function createClasses(world: CrashWorld): void {
  createStore(world);
  for (const made of [
    bucketClass("deleted", "Delete"),
    bucketClass("kept", "Retain"),
    bucketClass("shared", "Delete", { bucketName: "photos" }),
  ])
    world.user.create(StorageClass, made);
}

const create = (world: CrashWorld, name: string, spec: ObjectBucketClaim["spec"]): void =>
  void world.user.create(ObjectBucketClaim, objectOf(ObjectBucketClaim, `apps/${name}`, spec));

const share = (world: CrashWorld) => create(world, "guest", { storageClassName: "shared" });
const remove = (name: string) => (world: CrashWorld) =>
  removeAt(world, ObjectBucketClaim, `apps/${name}`);

const withClaim = (storageClassName: string) => (world: CrashWorld) => {
  createClasses(world);
  create(world, "own", {
    storageClassName,
    bucketName: "photos",
    additionalConfig: { maxSize: "1Gi" },
  });
};

/** Each claim has one ObjectBucket, and nothing else has. */
const has = (objects: number, users: number, buckets: number) => (world: CrashWorld) =>
  hasReady(ObjectBucketClaim, { objects, users, buckets })(world) ??
  (world.user.list(ObjectBucket).length === objects ? undefined : "an ObjectBucket is left");

const keeping = (Days: number) => ({
  additionalConfig: {
    bucketLifecycle: JSON.stringify({ Rules: [{ Status: "Enabled", Expiration: { Days } }] }),
  },
});

const bucketObjectLock = lockFor({ Mode: "COMPLIANCE", Days: 30 });

const createLocked = (world: CrashWorld) =>
  create(world, "own", {
    storageClassName: "deleted",
    bucketName: "photos",
    additionalConfig: { bucketObjectLock },
  });

function withLockedClaim(world: CrashWorld): void {
  createClasses(world);
  createLocked(world);
}

function hasRetention(world: CrashWorld): string | undefined {
  const rule = dataOf(world.sim).buckets.get("photos")?.lockRule ?? "no default retention";
  return has(1, 1, 1)(world) ?? (rule.includes("<Days>30</Days>") ? undefined : rule);
}

function removeWithObjects(world: CrashWorld): void {
  const { buckets } = dataOf(world.sim);
  for (const [path, bucket] of buckets) buckets.set(path, { ...bucket, objects: 2 });
  remove("own")(world);
}

/** Deletes the claim, and lets the user act once the operator says that its bucket has an hour. */
const withinTheHour =
  (act: (world: CrashWorld, record: ObjectBucket) => void) => (world: CrashWorld) => {
    let hasActed = false;
    world.sim.store.subscribe(() => {
      const [record] = hasActed ? [] : world.user.list(ObjectBucket);
      if (record?.status?.message?.includes("an hour after") !== true) return;
      hasActed = true;
      world.clock.after(1000, () => act(world, record));
    });
    removeWithObjects(world);
  };

/** Claims come, change, share a bucket, and go. */
export const workloads: readonly Workload[] = [
  {
    name: "create-bucket-claim",
    from,
    before: createClasses,
    act: (world) =>
      create(world, "own", {
        storageClassName: "deleted",
        generateBucketName: "photos",
        additionalConfig: { maxSize: "1Gi" },
      }),
    wants: has(1, 1, 1),
  },
  {
    name: "change-bucket-claim",
    from,
    before: withClaim("deleted"),
    act: (world) =>
      changeSpec(world, ObjectBucketClaim, "apps/own", { additionalConfig: { maxObjects: "10" } }),
    wants: has(1, 1, 1),
  },
  {
    name: "set-lifecycle-of-bucket-claim",
    from,
    before: withClaim("deleted"),
    act: (world) => {
      const bucketLifecycle = JSON.stringify({
        Rules: [{ Status: "Enabled", prefix: "tmp/", Expiration: { Days: 1 } }],
      });
      changeSpec(world, ObjectBucketClaim, "apps/own", {
        additionalConfig: { maxSize: "1Gi", bucketLifecycle },
      });
    },
    wants: (world) => {
      const rules = dataOf(world.sim).buckets.get("photos")?.lifecycle ?? "no rules";
      return (
        has(1, 1, 1)(world) ??
        (rules.includes("<Prefix>tmp/</Prefix></Filter><Status>Enabled") ? undefined : rules)
      );
    },
  },
  {
    name: "shorten-lifecycle-of-bucket-claim",
    from,
    before: (world) => {
      createClasses(world);
      create(world, "own", { storageClassName: "deleted", bucketName: "photos", ...keeping(3650) });
    },
    act: (world) => changeSpec(world, ObjectBucketClaim, "apps/own", keeping(7)),
    wants: (world) => {
      const rules = dataOf(world.sim).buckets.get("photos")?.lifecycle ?? "no rules";
      const isShortened = rules.includes("<Status>Enabled</Status><Expiration><Days>7<");
      return has(1, 1, 1)(world) ?? (isShortened ? undefined : rules);
    },
  },
  {
    name: "create-bucket-claim-with-object-lock",
    from,
    before: createClasses,
    act: createLocked,
    wants: hasRetention,
  },
  {
    name: "add-object-lock-to-bucket-claim",
    from,
    before: withClaim("deleted"),
    act: (world) =>
      changeSpec(world, ObjectBucketClaim, "apps/own", {
        additionalConfig: { maxSize: "1Gi", bucketVersioning: "Enabled", bucketObjectLock },
      }),
    wants: hasRetention,
  },
  {
    name: "delete-bucket-claim-with-object-lock",
    from,
    before: withLockedClaim,
    act: remove("own"),
    wants: has(0, 0, 0),
  },
  {
    name: "delete-bucket-claim-with-object-lock-and-versions",
    from,
    before: withLockedClaim,
    act: removeWithObjects,
    wants: ({ user }) => {
      const message = user.list(ObjectBucketClaim).map(readyOf)[0]?.message ?? "the claim is gone";
      return message.includes("buckets with object lock") ? undefined : message;
    },
  },
  {
    name: "create-bucket-claim-of-shared-bucket",
    from,
    before: withClaim("deleted"),
    act: share,
    wants: has(2, 2, 1),
  },
  {
    name: "delete-bucket-claim-of-shared-bucket",
    from,
    before: (world) => {
      withClaim("deleted")(world);
      share(world);
    },
    act: remove("guest"),
    wants: (world) =>
      has(1, 1, 1)(world) ??
      dataOf(world.sim)
        .buckets.get("photos")
        ?.policy?.match(/"Sid":"(?!obc-bucket-owner")[^"]*/)?.[0],
  },
  {
    name: "delete-bucket-claim",
    from,
    before: withClaim("deleted"),
    act: remove("own"),
    wants: has(0, 0, 0),
  },
  {
    name: "delete-bucket-claim-with-objects",
    from,
    before: withClaim("deleted"),
    act: removeWithObjects,
    wants: (world) => {
      const phases = world.user.list(ObjectBucket).map(({ status }) => status?.phase);
      const left = hasReady(ObjectBucketClaim, { objects: 0, users: 1, buckets: 1 })(world);
      return left ?? (phases.join() === "Released" ? undefined : `phases: ${phases.join()}`);
    },
  },
  {
    name: "delete-bucket-claim-and-claim-its-released-bucket",
    from,
    before: withClaim("deleted"),
    act: withinTheHour((world) =>
      create(world, "heir", { storageClassName: "deleted", bucketName: "photos" }),
    ),
    wants: has(1, 1, 1),
  },
  {
    name: "delete-bucket-claim-and-purge-its-released-bucket",
    from,
    before: withClaim("deleted"),
    act: withinTheHour(({ user }, { metadata: { name = "" } }) => {
      const record = user.get(ObjectBucket, { name });
      const annotations = { [forceDeletion]: "true" };
      if (record !== undefined)
        user.change(ObjectBucket, record, (it) => withMetadata(it, { annotations }));
    }),
    wants: has(0, 0, 0),
  },
  {
    name: "retain-bucket-claim-by-its-class",
    from,
    before: withClaim("deleted"),
    act: ({ user }) => {
      const old = user.get(StorageClass, { name: "deleted" });
      if (old !== undefined) user.remove(StorageClass, old);
      user.create(StorageClass, bucketClass("deleted", "Retain"));
    },
    wants: (world) => {
      const isRetained = world.user.list(ObjectBucket)[0]?.spec.reclaimPolicy === "Retain";
      return isRetained ? has(1, 1, 1)(world) : "the ObjectBucket does not say Retain";
    },
  },
  {
    name: "delete-bucket-claim-and-claim-its-retained-bucket",
    from,
    before: withClaim("kept"),
    act: (world) => {
      remove("own")(world);
      create(world, "heir", { storageClassName: "kept", bucketName: "photos" });
    },
    wants: has(1, 1, 1),
  },
];
