import type { Kind, KubeObject } from "../../src/library/kube/index.ts";
import { typedStore } from "../../src/library/simkube/controllers/sim-kinds.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { claimFields } from "../../src/operator/api/object-bucket-claim/claim-config.ts";
import {
  ObjectBucket,
  ObjectBucketClaim,
} from "../../src/operator/api/object-bucket-claim/object-bucket-claim.ts";
import { listReleasedBuckets } from "../../src/operator/api/object-bucket-claim/released-bucket.ts";
import { StorageClass } from "../../src/operator/api/object-bucket-claim/storage-class.ts";
import { forceDeletion } from "../../src/operator/api/shared/force-deletion.ts";
import type { Ceph } from "../../src/operator/ceph/ceph.ts";
import type { RgwUser } from "../../src/operator/ceph/gateway/users.ts";
import { operatorKinds } from "../../src/operator/kinds/index.ts";
import { createReconciler } from "../../src/operator/reconciler/create-reconciler.ts";
import type { ManagedObject } from "../../src/operator/reconciler/kind-definition.ts";
import { makeNamespace } from "../../src/simceph/sim-cluster.ts";
import { newUser } from "../../src/simceph/state/sim-realm-data.ts";
import { rgwOf } from "../../src/simceph/state/sim-rgw.ts";
import { oneNodeSpec } from "../kinds/kind-fixtures.ts";
import { reconcileReleased } from "./reconcile-released.ts";
import {
  addPlacement,
  bucketClass,
  dataOf,
  holderOf,
  keyOf,
  objectOf,
  storeSpec,
} from "./store-objects.ts";
import { createTestWorld, type TestWorldState } from "./test-world.ts";

const options = { devices: { node1: ["sdb"] }, nodes: 1, spec: oneNodeSpec };
let saved: Promise<TestWorldState> | undefined;

async function withStore(): Promise<TestWorldState> {
  const world = await createTestWorld(options);
  for (const namespace of ["apps", "apps-two"])
    makeNamespace(typedStore(world.sim.store), namespace);
  await world.kube.create(CephObjectStore, objectOf(CephObjectStore, "my-store", storeSpec(1)));
  for (const made of [
    bucketClass("deleted", "Delete"),
    bucketClass("kept", "Retain"),
    bucketClass("shared", "Delete", { bucketName: "photos" }),
  ])
    await world.kube.create(StorageClass, made);
  await world.settle();
  return world.save();
}

/**
 * A Ready store `my-store`, the namespaces `apps` and `apps-two`, and the classes `deleted`, `kept`
 * and `shared`, which names the bucket `photos`. A path is `name` or `namespace/name`. Each action
 * runs passes over its object alone, and returns `reason: message` of its Ready. The action of a
 * claim also ends the hour of each released bucket, as the manual's command does. `reroute` gets the
 * simulated Ceph, and returns the one that these passes use.
 */
export async function createStoreScene(
  allowed: readonly string[] = claimFields,
  reroute = (ceph: Ceph) => ceph,
) {
  const world = await createTestWorld({ ...options, from: await (saved ??= withStore()) });
  const { kube, sim } = world;
  const { connector: simulated } = world.dependencies;
  const connector: typeof simulated = {
    ...simulated,
    connect: (identity) => reroute(simulated.connect(identity)),
  };
  const dependencies = () => ({ ...world.dependencies, connector, claimFields: allowed });
  const passReleased = () => reconcileReleased(dependencies());
  let isHourKept = false;
  // a wrongly released bucket must not pass for one that is kept
  const endTheHour = async () => {
    const metadata = { annotations: { [forceDeletion]: "true" } };
    for (const { record } of isHourKept ? [] : await listReleasedBuckets(kube))
      await kube.mergePatch(ObjectBucket, { name: record.metadata.name }, { metadata });
    await passReleased();
  };
  const pass = async (kind: Kind, path: string): Promise<string> => {
    for (const definition of operatorKinds.filter((each) => each.kind === kind)) {
      const reconciler = createReconciler(definition, dependencies());
      for (let round = 0; round < 2; round += 1) {
        await reconciler.reconcile(keyOf(path), new AbortController().signal);
        if (kind === ObjectBucketClaim) await endTheHour();
      }
    }
    await world.clock.advance(1000);
    const object = (await kube.get(kind, keyOf(path))) as ManagedObject | undefined;
    const ready = object?.status?.conditions?.find(({ type }) => type === "Ready");
    return object === undefined ? "gone" : `${ready?.reason}: ${ready?.message}`;
  };
  return {
    world,
    kube,
    data: dataOf(sim),
    pass,
    /** One pass over each bucket that a deleted claim has left. */
    passReleased,
    /** From now on, the bucket of a deleted claim waits for its hour. */
    keepTheHour: () => {
      isHourKept = true;
    },
    create: async <T extends KubeObject & { spec: object }>(
      kind: Kind<T>,
      path: string,
      spec: T["spec"],
      metadata: KubeObject["metadata"] = {},
    ) => {
      await kube.create(kind, {
        ...objectOf(kind, path, spec),
        metadata: { ...keyOf(path), ...metadata },
      });
      return pass(kind, path);
    },
    patch: (kind: Kind, path: string, spec: object) =>
      kube.mergePatch(kind, keyOf(path), { spec }).then(() => pass(kind, path)),
    remove: (kind: Kind, path: string) =>
      kube.delete(kind, keyOf(path)).then(() => pass(kind, path)),
    /**
     * Puts a user into the store, as an administrator or another cluster does. Its access key is
     * its id.
     */
    addUser: (uid: string, more: Partial<RgwUser> = {}): RgwUser => {
      const user = {
        ...newUser(uid, uid),
        keys: [{ user: uid, access_key: uid, secret_key: "secret" }],
        ...more,
      };
      dataOf(sim).users.set(uid, user);
      return user;
    },
    addPlacement: (name: string, storageClass: string) =>
      addPlacement(rgwOf(world.ceph.state() ?? {}), name, storageClass),
    /** The user whose valid keys a Secret contains. */
    holder: (path: string) => holderOf(sim, keyOf(path)),
  };
}
