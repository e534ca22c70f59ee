import { gunzipSync } from "node:zlib";
import { describe, expect, test } from "@jest/globals";
import {
  claim,
  cluster,
  createDeletionScene,
  type DeletionScene,
  filesystem,
  pool,
  store,
  type Target,
} from "../../../../../test/support/deletion-scene.ts";
import { putToSleep } from "../../../../../test/support/put-to-sleep.ts";
import { dataOf, holderOf, keyOf, objectOf } from "../../../../../test/support/store-objects.ts";
import {
  ConfigMap,
  CustomResourceDefinition,
  Deployment,
  Job,
  type Kind,
  type Kube,
  KubeError,
  Namespace,
  Pod,
  PodDisruptionBudget,
  Secret,
  Service,
} from "../../../../library/kube/index.ts";
import { CephBlockPool } from "../../../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephObjectStoreUser } from "../../../../operator/api/ceph-object-store-user/ceph-object-store-user.ts";
import { ObjectBucket } from "../../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import type { ManagedObject } from "../../../../operator/reconciler/kind-definition.ts";
import { markIn } from "../../../../operator/rgw/owner-mark.ts";

const ofCeph = [cluster, pool, filesystem, store];
const identity: Target = [Secret, "rook-ceph-mon"];
const sign: Target = [ConfigMap, "jackdaw-recovery"];
const confirmed = { spec: { cleanupPolicy: { confirmation: "yes-really-destroy-data" } } };
const forced = { metadata: { annotations: { "rook.io/force-deletion": "true" } } };

/** The objects of these kinds, each with the names of its owners. */
async function owned({ kube }: DeletionScene): Promise<string[]> {
  const kinds: Kind[] = [Deployment, Service, Secret, ConfigMap, PodDisruptionBudget];
  const objects = (await Promise.all(kinds.map((kind) => kube.list(kind)))).flat();
  return objects
    .map(({ kind, metadata: { name, deletionTimestamp, ownerReferences = [] } }) =>
      [kind, name, deletionTimestamp, ...ownerReferences.map((owner) => owner.name)].join(" "),
    )
    .sort();
}

/** What a cancellation must keep. */
async function stateOf(scene: DeletionScene) {
  const objects = await Promise.all([...ofCeph, claim].map(scene.get));
  return {
    ...(await scene.contents()),
    owned: await owned(scene),
    states: (objects as (ManagedObject | undefined)[]).map((object) => [
      object?.metadata.deletionTimestamp,
      object?.status?.conditions?.find(({ type }) => type === "Ready")?.status,
    ]),
    identity: (await scene.kube.get(Secret, keyOf("rook-ceph-mon")))?.data,
    bucketUser: holderOf(scene.world.sim, keyOf("apps/photos"))?.user_id,
  };
}

async function daemonPods({ kube }: DeletionScene): Promise<string[]> {
  const pods = (await kube.list(Pod)).filter(({ status }) => status?.phase === "Running");
  return pods.map(({ metadata }) => `${metadata.uid} ${metadata.deletionTimestamp}`).sort();
}

/** A scene in which the operator has seen these deletions. */
async function afterDeleting(targets: readonly Target[], how?: "Background" | "Foreground") {
  const scene = await createDeletionScene();
  const before = await stateOf(scene);
  const pods = await daemonPods(scene);
  await scene.remove(targets, how);
  // Kubernetes deletes the daemons before the operator can prevent that
  if (how === "Foreground") await scene.world.clock.advance(1000);
  for (let round = 0; round < 4; round += 1) {
    await scene.world.reconcile(keyOf("rook-ceph"));
    await scene.world.reconcileOthers();
    await scene.world.clock.advance(15_000);
  }
  return { ...scene, before, pods };
}

describe("a cancellation keeps data, keys and owners", () => {
  test.each([
    ["the CephCluster with its objects", ofCeph],
    ["only the CephCluster", [cluster]],
    ["a pool, a file system and a store", [pool, filesystem, store]],
    ["the cluster's Secret", [identity]],
  ])("of %s, and restarts no daemon", async (_, targets) => {
    const scene = await afterDeleting(targets);
    // the garbage collector acts while time passes
    const afterWrite = () => scene.world.clock.advance(1000);

    expect(await scene.run({ afterWrite })).toBe("cancelled");
    expect(await owned(scene)).toEqual(scene.before.owned);
    await scene.world.settle();

    expect(await stateOf(scene)).toEqual(scene.before);
    expect(await daemonPods(scene)).toEqual(scene.pods);
    expect(scene.world.events().map(({ reason }) => reason)).not.toContain("ChangeUndone");
  });

  test("after a deletion in the foreground, whose daemons the operator starts again", async () => {
    const scene = await createDeletionScene();
    const before = await stateOf(scene);
    await scene.remove(ofCeph, "Foreground");
    // no pass has moved the deletion to the background yet
    await scene.world.clock.advance(60_000);
    expect((await scene.get(identity))?.metadata.deletionTimestamp).toBeDefined();

    expect(await scene.run()).toBe("cancelled");
    expect((await scene.get(cluster))?.metadata.finalizers).toEqual(["cephcluster.ceph.rook.io"]);
    await scene.world.settle();

    expect(await stateOf(scene)).toEqual(before);
  });

  test.each(["Background", "Foreground"] as const)(
    "if it is interrupted after any write, and run again (%s)",
    async (how) => {
      const { world, remove, kube, before, pods } = await afterDeleting(ofCeph, how);
      await remove([claim], how);
      await kube.mergePatch(CephCluster, keyOf("rook-ceph"), confirmed);
      await kube.mergePatch(CephBlockPool, keyOf("images"), forced);
      const deleted = world.save();
      const whole = await createDeletionScene(deleted);
      await whole.run();
      expect(whole.writes.length).toBeGreaterThan(20);

      for (const [index, write] of whole.writes.entries()) {
        const scene = await createDeletionScene(deleted);
        const afterWrite = (_: string, count: number) => {
          if (count > index) throw new Error("killed");
        };
        await expect(scene.run({ afterWrite })).rejects.toThrow("killed");
        await scene.world.settle();
        // after the last write, the command would have nothing to cancel
        if (index < whole.writes.length - 1) expect(await scene.run()).toBe("cancelled");
        await scene.world.settle();

        expect([write, await stateOf(scene)]).toEqual([write, before]);
        if (how === "Background") expect([write, await daemonPods(scene)]).toEqual([write, pods]);
      }
    },
    600_000,
  );
});

describe("an object returns", () => {
  test("with Helm's marks, and its fields with their managers", async () => {
    const scene = await createDeletionScene();
    const marks = {
      labels: { "app.kubernetes.io/managed-by": "Helm" },
      annotations: { "meta.helm.sh/release-name": "ceph", "meta.helm.sh/release-namespace": "x" },
    };
    const rendered = (parameters: Record<string, string>) => ({
      ...objectOf(CephBlockPool, "images", { parameters }),
      metadata: { ...keyOf("images"), ...marks },
    });
    const helm = { fieldManager: "helm" };
    await scene.kube.apply(CephBlockPool, rendered({ compression_mode: "none" }), helm);
    await scene.remove([pool]);

    await scene.run();

    expect((await scene.get(pool))?.metadata).toMatchObject(marks);
    const upgraded = await scene.kube.apply(CephBlockPool, rendered({ bulk: "true" }), helm);
    expect(upgraded.spec.parameters).toEqual({ bulk: "true" });
  });

  test("with the records in its status, before the operator sees it", async () => {
    const scene = await afterDeleting([filesystem]);
    const read = () => scene.kube.get(CephFilesystem, keyOf("files"));
    const info = (await read())?.status?.info;

    await scene.run();

    expect(info).toHaveProperty("active");
    expect((await read())?.status).toEqual({ info });
  });

  test("without an owner that would delete it again", async () => {
    const scene = await createDeletionScene();
    const parent = { apiVersion: "v1", kind: "ConfigMap", metadata: keyOf("parent") };
    const { uid } = (await scene.kube.create(ConfigMap, parent)).metadata;
    const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "parent", uid }];
    await scene.kube.mergePatch(CephBlockPool, keyOf("images"), { metadata: { ownerReferences } });
    await scene.remove([[ConfigMap, "parent"]]);
    await scene.world.settle();

    expect(await scene.run()).toBe("cancelled");
    await scene.world.settle();

    expect((await scene.get(pool))?.metadata).not.toHaveProperty("deletionTimestamp");
  });

  test("without the permissions to destroy data, which the others lose too", async () => {
    const scene = await createDeletionScene();
    await scene.kube.mergePatch(CephCluster, keyOf("rook-ceph"), confirmed);
    await scene.kube.mergePatch(CephBlockPool, keyOf("images"), forced);
    await scene.kube.mergePatch(CephFilesystem, keyOf("files"), forced);
    await scene.remove([cluster, pool]);

    await scene.run();

    const { spec } = await scene.world.cluster();
    expect(spec.cleanupPolicy?.confirmation).toBeUndefined();
    for (const target of [pool, filesystem])
      expect((await scene.get(target))?.metadata.annotations ?? {}).toEqual({});
    expect(scene.said.filter((line) => line.startsWith("It will remove"))).toHaveLength(3);
  });

  test("as under Retain, if it is a bucket claim", async () => {
    const scene = await afterDeleting([store]);
    await scene.remove([claim]);

    await scene.run();

    const bucket = await scene.kube.get(ObjectBucket, { name: "obc-apps-photos" });
    expect(bucket?.spec.reclaimPolicy).toBe("Retain");
    await scene.world.settle();
    expect(await stateOf(scene)).toEqual(scene.before);
  });

  test("only with its bucket, if it is a bucket claim that is gone already", async () => {
    const scene = await afterDeleting([store]);
    const { buckets } = dataOf(scene.world.sim);
    await scene.remove([claim]);
    await scene.world.reconcileOthers();

    await scene.run();
    await scene.world.reconcileOthers();

    expect(scene.said.join()).toContain("apps/photos is already gone");
    expect([buckets.size, await scene.kube.list(ObjectBucket)]).toEqual([1, []]);
  });

  test("and can write again, if it is a bucket claim whose purge was about to begin", async () => {
    const scene = await afterDeleting([store]);
    const opMask = () => holderOf(scene.world.sim, keyOf("apps/photos"))?.op_mask;
    await scene.kube.mergePatch(claim[0], keyOf("apps/photos"), forced);
    await scene.remove([claim]);
    await scene.world.reconcileOthers();
    expect(opMask()).toBe("read");

    await scene.run();
    await scene.world.settle();

    expect(opMask()).toBe("read, write, delete");
    expect(await stateOf(scene)).toEqual(scene.before);
  });

  test("with its keys, if it is a user of the store", async () => {
    const scene = await createDeletionScene();
    const user = objectOf(CephObjectStoreUser, "ann", { store: "my-store" });
    await scene.kube.create(CephObjectStoreUser, user);
    await scene.world.settle();
    const holder = () => holderOf(scene.world.sim, keyOf("rook-ceph-object-user-my-store-ann"));
    const keys = holder()?.keys;
    await scene.remove([[CephObjectStoreUser, "ann"]]);

    await scene.run();
    await scene.world.settle();

    expect(keys).toHaveLength(1);
    expect(holder()?.keys).toEqual(keys);
    expect(await scene.world.conditionOf(CephObjectStoreUser, "ann", "Ready")).toMatchObject({
      status: "True",
    });
  });
});

describe("an object owns its RGW user again", () => {
  const ann: Target = [CephObjectStoreUser, "ann"];
  const secretOfAnn = keyOf("rook-ceph-object-user-my-store-ann");
  const markOf = (user: { placement_tags?: readonly string[] } | undefined) =>
    markIn(user?.placement_tags);

  async function withAnn() {
    const scene = await createDeletionScene();
    const user = objectOf(CephObjectStoreUser, "ann", { store: "my-store" });
    await scene.kube.create(CephObjectStoreUser, user);
    await scene.world.settle();
    return scene;
  }

  /** Expects that deleting the user and the claim ends their keys. */
  async function expectKeysToEnd({ world, remove }: DeletionScene) {
    await world.settle();
    const uids = [secretOfAnn, keyOf("apps/photos")].map(
      (key) => holderOf(world.sim, key)?.user_id,
    );
    const keys = () => uids.map((uid) => dataOf(world.sim).users.get(uid ?? "")?.keys.length ?? 0);
    expect(keys()).toEqual([1, 1]);
    await remove([ann, claim]);
    await world.settle();
    expect(keys()).toEqual([0, 0]);
  }

  test("so that a new quota takes effect", async () => {
    const scene = await withAnn();
    await scene.remove([ann]);

    await scene.run();
    const spec = { quotas: { maxObjects: 7 } };
    await scene.kube.mergePatch(CephObjectStoreUser, keyOf("ann"), { spec });
    await scene.world.settle();

    expect(holderOf(scene.world.sim, secretOfAnn)?.user_quota.max_objects).toBe(7);
  });

  test("so that a deletion ends its keys, also if the command was interrupted", async () => {
    const scene = await withAnn();
    await scene.remove([ann, claim]);
    const afterWrite = (write: string) => {
      if (write === "create ObjectBucketClaim photos") throw new Error("killed");
    };

    await expect(scene.run({ afterWrite })).rejects.toThrow("killed");
    expect(await scene.run()).toBe("cancelled");

    await expectKeysToEnd(scene);
  });

  test("if the RGWs run only after the pause", async () => {
    const scene = await withAnn();
    const rgws = await scene.kube.list(Deployment, { labels: { app: "rook-ceph-rgw" } });
    for (const { metadata } of rgws) await scene.kube.delete(Deployment, keyOf(metadata.name));
    await scene.world.clock.advance(60_000);
    await scene.remove([ann, claim]);

    expect(await scene.run()).toBe("cancelled");

    expect(scene.said).toContainEqual(expect.stringMatching(/^Waiting to give the S3 users back/));
    await expectKeysToEnd(scene);
  });

  test("if the purge of its bucket was about to begin", async () => {
    const scene = await withAnn();
    await scene.kube.mergePatch(claim[0], keyOf("apps/photos"), forced);
    await scene.remove([claim]);
    await scene.world.reconcileOthers();
    await scene.remove([ann]);

    await scene.run();

    await expectKeysToEnd(scene);
  });

  test("unless the deleted object had only borrowed the user", async () => {
    const scene = await withAnn();
    // a restore creates the objects with new UIDs
    for (const [kind, path] of [ann, claim]) {
      const original = await scene.kube.mergePatch(kind, keyOf(path), {
        metadata: { finalizers: null },
      });
      await scene.kube.delete(kind, keyOf(path), { propagationPolicy: "Orphan" });
      await scene.world.clock.advance(5000);
      await scene.kube.create(kind, { ...original, metadata: keyOf(path) });
    }
    await scene.world.settle();
    const marks = () => [...dataOf(scene.world.sim).users.values()].map(markOf);
    const before = marks();
    await scene.kube.mergePatch(CephObjectStoreUser, keyOf("ann"), {
      metadata: { finalizers: ["example.com/hold"] },
    });
    await scene.remove([ann, claim]);

    await scene.run();

    expect(scene.said).toContain("  CephObjectStoreUser rook-ceph/ann");
    expect(scene.said).toContain("  ObjectBucketClaim apps/photos");
    expect(marks()).toEqual(before);
  });

  test("or the command says that it does not, and how to repair that", async () => {
    const scene = await withAnn();
    await scene.kube.delete(Secret, keyOf("rook-ceph-rgw-my-store-admin-ops"));
    await scene.remove([ann]);
    const operator = async () => {
      if ((await scene.get(sign)) === undefined) return;
      await scene.world.reconcile(keyOf("rook-ceph"));
      await scene.world.reconcileOthers();
    };

    await expect(scene.run({ operator })).rejects.toThrow("not every object has its S3 user back");
    expect(scene.said.slice(-2)).toEqual([
      expect.stringContaining("docs/s3/users.md#make-a-restored-object-the-owner"),
      "  CephObjectStoreUser rook-ceph/ann: CephObjectStore rook-ceph/my-store is not ready yet",
    ]);
    expect(await scene.get(sign)).toBeUndefined();
  });

  test("or a run that is interrupted while it waits for the store names the object", async () => {
    const scene = await withAnn();
    await scene.kube.delete(Secret, keyOf("rook-ceph-rgw-my-store-admin-ops"));
    await scene.remove([ann]);
    const operator = async () => {
      if (scene.said.at(-1)?.startsWith("Waiting to give")) throw new Error("got SIGINT");
      if ((await scene.get(sign)) === undefined) return;
      await scene.world.reconcile(keyOf("rook-ceph"));
      await scene.world.reconcileOthers();
    };

    await expect(scene.run({ operator })).rejects.toThrow("got SIGINT");
    expect(scene.said.at(-1)).toContain("CephObjectStoreUser rook-ceph/ann");
    expect(scene.said.at(-2)).toContain("make-a-restored-object-the-owner");
  });
});

test("the recovery's ConfigMap gets the objects, but no key", async () => {
  const scene = await afterDeleting([cluster, identity]);
  const saved: string[] = [];
  const afterWrite = async () => {
    const found = await scene.kube.get(ConfigMap, keyOf("jackdaw-recovery"));
    for (const packed of Object.values(found?.binaryData ?? {}))
      saved.push(gunzipSync(Buffer.from(packed, "base64")).toString());
  };

  await scene.run({ afterWrite });

  expect(saved.join()).toContain("dataDirHostPath");
  expect(saved.join()).not.toContain(scene.before.identity?.["ceph-secret"] ?? "");
});

/** Creates a Job with the label of a clean-up, as both operators do. */
function addCleanupJob({ kube }: DeletionScene): Promise<unknown> {
  const containers = [{ name: "clean", image: "ceph" }];
  return kube.create(Job, {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { ...keyOf("cleanup-node1"), labels: { app: "rook-ceph-cleanup" } },
    spec: { suspend: true, template: { spec: { restartPolicy: "OnFailure", containers } } },
  });
}

describe("the command changes nothing", () => {
  test.each([
    ["in a dry run", { isDryRun: true }, "unchanged"],
    ["if the user declines", { confirm: async () => false }, "declined"],
  ])("%s", async (_, running, outcome) => {
    const scene = await createDeletionScene();
    await scene.remove([cluster, pool]);

    expect([await scene.run(running), scene.writes]).toEqual([outcome, []]);
    expect(scene.said.slice(1)).toEqual([
      "  CephBlockPool rook-ceph/images",
      "  CephCluster rook-ceph/rook-ceph",
    ]);
  });

  test("once the operator has created a clean-up Job", async () => {
    const scene = await createDeletionScene();
    await scene.kube.mergePatch(CephCluster, keyOf("rook-ceph"), confirmed);
    await scene.remove(ofCeph);
    await scene.world.reconcileOthers();
    await scene.world.reconcile(keyOf("rook-ceph"));

    await expect(scene.run()).rejects.toThrow(/clean-up of the nodes has begun \(Job .*node1\)/);
    expect(scene.writes).toEqual([]);
  });

  test.each([
    ["namespace", Namespace, "rook-ceph"],
    ["crd", CustomResourceDefinition, "cephblockpools.ceph.rook.io"],
  ] as [string, Kind, string][])("while Kubernetes deletes the %s", async (what, kind, name) => {
    const scene = await afterDeleting(ofCeph);
    await scene.kube.delete(kind, { name });

    await expect(scene.run()).rejects.toThrow(
      `docs/recover/cancel-a-deletion.md#a-deleted-${what}`,
    );
    expect(scene.writes).toEqual([]);
  });

  test("about a bucket claim that is the only deleted object", async () => {
    const scene = await createDeletionScene();
    await scene.remove([claim]);

    await expect(scene.run()).rejects.toThrow("the command has begun to read the nodes");
    expect(scene.writes.filter((write) => !write.includes(" Pod "))).toEqual([]);
  });
});

describe("the command lets no object end", () => {
  const pauses = "create ConfigMap jackdaw-recovery";

  test("if a clean-up begins while the user is asked", async () => {
    const scene = await afterDeleting([cluster]);
    await scene.kube.mergePatch(CephCluster, keyOf("rook-ceph"), confirmed);
    const confirm = () => addCleanupJob(scene).then(() => true);

    await expect(scene.run({ confirm })).rejects.toThrow("clean-up of the nodes has begun");
    expect(scene.writes).toEqual([pauses]);
  });

  test("before the operator has seen the pause", async () => {
    const scene = await afterDeleting([identity]);

    await expect(scene.run({ operator: async () => {} })).rejects.toThrow(
      "the status of CephCluster rook-ceph/rook-ceph does not show the pause; start or install",
    );
    expect(scene.writes).toEqual([pauses]);
  });

  test("while a pass over a deleted file system may still run", async () => {
    const scene = await afterDeleting([filesystem]);
    const operator = () => scene.world.reconcile(keyOf("rook-ceph"));

    await expect(scene.run({ operator })).rejects.toThrow(
      "status of CephFilesystem rook-ceph/files",
    );
    expect(scene.writes).toEqual([pauses]);
  });

  test("if Kubernetes would reject one of the new objects", async () => {
    const scene = await afterDeleting([pool, cluster]);
    const rejection = new KubeError("invalid", "denied by a policy");
    const kube: Kube = {
      ...scene.kube,
      create: (kind, made) =>
        kind.kind === CephCluster.kind ? Promise.reject(rejection) : scene.kube.create(kind, made),
    };

    await expect(scene.run({ kube })).rejects.toThrow(
      "would not accept CephCluster rook-ceph/rook-ceph as a new object: denied by a policy",
    );
    for (const target of [pool, cluster])
      expect((await scene.get(target))?.metadata.deletionTimestamp).toBeDefined();
    expect(await scene.run()).toBe("cancelled");
  });
});

describe("the command reports no success", () => {
  test("if GitOps deletes an object again, and the next run cancels that too", async () => {
    const scene = await afterDeleting([filesystem, cluster]);
    const afterWrite = (write: string) =>
      write === "create CephCluster rook-ceph" && scene.remove([filesystem], "Foreground");

    await expect(scene.run({ afterWrite })).rejects.toThrow(
      "deleted CephFilesystem rook-ceph/files again",
    );
    expect(await scene.run()).toBe("cancelled");
    await scene.world.settle();

    expect(await stateOf(scene)).toEqual(scene.before);
    expect(await daemonPods(scene)).toEqual(scene.pods);
  });

  test("if a deletion ends while the user is asked", async () => {
    const scene = await createDeletionScene();
    await scene.remove([pool, cluster]);
    const released = { metadata: { finalizers: null } };
    const confirm = () =>
      scene.kube.mergePatch(CephBlockPool, keyOf("images"), released).then(() => true);

    await expect(scene.run({ confirm })).rejects.toThrow(
      "the deletion of CephBlockPool rook-ceph/images ended before the operator paused",
    );
    expect((await scene.get(cluster))?.metadata.deletionTimestamp).toBeUndefined();
    expect(await scene.get(sign)).toBeUndefined();
  });

  test("while the mons are down", async () => {
    const scene = await afterDeleting([pool]);
    await scene.kube.mergePatch(Deployment, keyOf("rook-ceph-mon-a"), { spec: { replicas: 0 } });
    await scene.world.clock.advance(60_000);

    await expect(scene.run({ asksToCancel: async () => true })).rejects.toThrow(
      "may still need a recovery; run the command again",
    );
    expect((await scene.get(pool))?.metadata.deletionTimestamp).toBeUndefined();
  });

  test("while the mons only sleep", async () => {
    const scene = await afterDeleting([pool]);
    await putToSleep(scene.world, "rook-ceph-mon-a");
    await scene.world.clock.advance(60_000);

    await expect(scene.run({ asksToCancel: async () => true })).rejects.toThrow(
      "may still need a recovery; run the command again",
    );
  });

  test("without the cluster's Secret, and lets the operator form no new cluster", async () => {
    const scene = await afterDeleting(ofCeph, "Foreground");
    for (const [kind, name] of [identity, [ConfigMap, "rook-ceph-mon-endpoints"] as const])
      if ((await scene.get([kind, name])) !== undefined)
        await scene.kube.mergePatch(kind, keyOf(name), { metadata: { finalizers: null } });

    await expect(scene.run()).rejects.toThrow("may still need a recovery");
    await scene.world.settle();

    expect((await scene.get(sign))?.metadata.name).toBe("jackdaw-recovery");
    expect(await scene.get(identity)).toBeUndefined();
    await expect(scene.run()).rejects.toThrow("the command has begun to read the nodes");
  });

  test("during an unfinished recovery, whose pause remains", async () => {
    const scene = await afterDeleting([cluster]);
    const made = { apiVersion: "v1", kind: "ConfigMap", metadata: keyOf("jackdaw-recovery") };
    const { uid } = (await scene.kube.create(ConfigMap, made)).metadata;

    await expect(scene.run()).rejects.toThrow("may still need a recovery");

    expect((await scene.get(sign))?.metadata.uid).toBe(uid);
    await expect(scene.run()).rejects.toThrow("the command has begun to read the nodes");
  });
});

describe("the command cancels the deletion", () => {
  test("beside the clean-up Job of an earlier cluster", async () => {
    const scene = await createDeletionScene();
    await addCleanupJob(scene);
    await scene.world.clock.advance(5000);
    await scene.remove([pool]);
    // only a CephCluster that is created again can be newer than the scene's Job
    const { kube } = scene;
    const { spec } = await scene.world.cluster();
    await kube.delete(CephCluster, keyOf("rook-ceph"), { propagationPolicy: "Orphan" });
    await scene.world.clock.advance(5000);
    await kube.mergePatch(CephCluster, keyOf("rook-ceph"), { metadata: { finalizers: null } });
    await kube.create(CephCluster, objectOf(CephCluster, "rook-ceph", spec));

    expect(await scene.run()).toBe("cancelled");
  });

  test("although the operator renews the list of mons while the user is asked", async () => {
    const scene = await createDeletionScene();
    await scene.remove([cluster, [ConfigMap, "rook-ceph-mon-endpoints"]]);

    expect(
      await scene.run({
        confirm: () => scene.world.reconcile(keyOf("rook-ceph")).then(() => true),
      }),
    ).toBe("cancelled");
  });

  test("of a cluster that is shut down", async () => {
    const scene = await afterDeleting([cluster]);
    const made = { apiVersion: "v1", kind: "ConfigMap", metadata: keyOf("jackdaw-shutdown") };
    await scene.kube.create(ConfigMap, made);
    await scene.kube.mergePatch(Deployment, keyOf("rook-ceph-mon-a"), { spec: { replicas: 0 } });

    expect(await scene.run()).toBe("cancelled");
  });

  test("without the claims in a deleted namespace, and says how to keep their buckets", async () => {
    const scene = await afterDeleting([store]);
    await scene.kube.delete(Namespace, { name: "apps" });
    await scene.world.clock.advance(10_000);

    expect(await scene.run()).toBe("cancelled");

    expect(scene.said).toContainEqual(
      expect.stringMatching(
        /apps\/photos cannot return.* kubectl patch objectbucket obc-apps-photos/,
      ),
    );
    expect((await scene.get(claim))?.metadata.deletionTimestamp).toBeDefined();
  });

  test("under Rook, whose operator it stops first and starts last", async () => {
    const scene = await afterDeleting([cluster]);
    const labels = { app: "rook-ceph-operator" };
    const containers = [{ name: "operator", image: "docker.io/rook/ceph:v1.20.6" }];
    await scene.kube.create(Deployment, {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: keyOf("rook-ceph-operator"),
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
      },
    });

    expect(await scene.run({ operator: async () => {} })).toBe("cancelled");

    const scaling = "apply Deployment rook-ceph-operator";
    expect([scene.writes[0], scene.writes.at(-1)]).toEqual([scaling, scaling]);
  });
});
