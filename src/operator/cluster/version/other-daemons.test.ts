import { expect, test } from "@jest/globals";
import { namespace, statusScene } from "../../../../test/support/status-scene.ts";
import { keyOf, objectOf } from "../../../../test/support/store-objects.ts";
import type { TestWorld } from "../../../../test/support/test-world.ts";
import { Deployment, Pod } from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { CephNFS } from "../../api/ceph-nfs/ceph-nfs.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import { isReady } from "../../daemons/pod/pods.ts";

const image = "quay.io/ceph/ceph:v20.2.6";
const cluster = keyOf(namespace);

/** Sets the image, and runs the operator until the CephCluster is no longer `Progressing`. */
async function updateUntilDone(world: TestWorld): Promise<Set<string>> {
  await world.kube.mergePatch(CephCluster, cluster, { spec: { cephVersion: { image } } });
  const stages = new Set<string>();
  for (let second = 0; second < 600; second += 1) {
    await world.reconcile(cluster);
    const progress = await world.conditionOf(CephCluster, namespace, "Progressing");
    if (progress?.status === "False") return stages;
    stages.add(`${(await world.cluster()).status?.phase} ${progress?.reason}`);
    await world.reconcileOthers();
    await world.clock.advance(1000);
  }
  throw new Error(`the update does not end: ${[...stages].join(", ")}`);
}

const imagesOfReady = async ({ kube }: TestWorld, type: string) =>
  (await kube.list(Pod, { labels: { app: `rook-ceph-${type}` } }))
    .filter(isReady)
    .map(({ spec }) => spec?.containers[0]?.image);

test("the CephCluster is Progressing until the MDSs and RGWs run the new image", async () => {
  const { world } = await statusScene();

  const stages = await updateUntilDone(world);

  expect([...stages]).toContain("Ready UpdatingOtherDaemons");
  expect(await imagesOfReady(world, "mds")).toEqual([image, image]);
  expect(await imagesOfReady(world, "rgw")).toEqual([image]);
}, 60_000);

test("it is so too if the RGWs have got the image before the CephCluster is Ready", async () => {
  const { world, kube } = await statusScene();
  await kube.mergePatch(CephFilesystem, keyOf("myfs"), {
    metadata: { labels: { [doNotReconcileLabel]: "true" } },
  });
  await kube.mergePatch(CephObjectStore, keyOf("my-store"), {
    spec: { gateway: { instances: 3 } },
  });
  await world.settle();
  world.sim.faults.onStart(({ metadata }) =>
    metadata.labels?.["app"] === "rook-ceph-rgw"
      ? { type: "serve", readyAfterMs: 40_000 }
      : undefined,
  );

  await updateUntilDone(world);

  expect(await imagesOfReady(world, "rgw")).toEqual([image, image, image]);
}, 60_000);

test.each([
  [
    "a file system that needs a user",
    ({ kube }: TestWorld) =>
      kube.mergePatch(CephFilesystem, keyOf("myfs"), {
        spec: { metadataPool: { replicated: { size: 1, requireSafeReplicaSize: true } } },
      }),
  ],
  [
    "an MDS that a user has paused",
    ({ kube }: TestWorld) =>
      kube.mergePatch(Deployment, keyOf("rook-ceph-mds-myfs-a"), { spec: { paused: true } }),
  ],
])(
  "it waits neither for %s, nor for the NFS server behind that",
  async (_what, hinder) => {
    const { world, kube } = await statusScene();
    await kube.create(CephNFS, objectOf(CephNFS, "nfs", { server: { active: 1 } }));
    await world.settle();
    await hinder(world);

    await updateUntilDone(world);

    expect(await imagesOfReady(world, "mds")).not.toEqual([image, image]);
    expect(await imagesOfReady(world, "rgw")).toEqual([image]);
  },
  60_000,
);

test("an edit of a file system does not make the CephCluster Progressing", async () => {
  const { world, kube } = await statusScene();
  const metadataServer = { annotations: { edited: "yes" } };
  await kube.mergePatch(CephFilesystem, keyOf("myfs"), { spec: { metadataServer } });

  await world.reconcileOthers();
  await world.reconcile(cluster);

  expect(await world.conditionOf(CephFilesystem, "myfs", "Progressing")).toMatchObject({
    status: "True",
  });
  expect(await world.condition("Progressing")).toMatchObject({ status: "False" });
});
