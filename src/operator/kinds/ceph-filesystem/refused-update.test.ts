import { beforeAll, expect, test } from "@jest/globals";
import { exampleFilesystem } from "../../../../test/support/example-filesystem.ts";
import { runFor } from "../../../../test/support/go-back.ts";
import { limitRangeOf } from "../../../../test/support/namespace-limits.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import {
  createSettledWorld,
  createTestWorld,
  type TestWorld,
  type TestWorldState,
} from "../../../../test/support/test-world.ts";
import { Deployment, LimitRange, Pod } from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { imageOfDeployment } from "../../daemons/image/daemon-images.ts";

const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const image = "quay.io/ceph/ceph:v20.2.5";

/** Two ranks, and an update whose MDS Pods request more than a LimitRange allows. */
let refused: TestWorldState;

beforeAll(async () => {
  const world = await createTestWorld({ devices });
  await world.settle();
  const resources = { requests: { cpu: "1" } };
  const metadataServer = { activeCount: 2, activeStandby: true, resources };
  const spec = { ...exampleFilesystem.spec, metadataServer };
  await world.kube.create(CephFilesystem, { ...exampleFilesystem, spec });
  await world.settle();
  const small = limitRangeOf("rook-ceph", "small", { default: { cpu: "500m" } });
  await world.kube.create(LimitRange, small);
  await world.kube.mergePatch(CephCluster, keyOf("rook-ceph"), {
    spec: { cephVersion: { image } },
  });
  await runFor(world, 400, 20);
  refused = world.save();
});

const ranksOf = ({ ceph }: TestWorld) =>
  ceph.state()?.fsMap.mdss.filter(({ state }) => state === "active").length;

async function updatedMdss({ kube }: TestWorld): Promise<number> {
  const mdss = await kube.list(Deployment, { labels: { app: "rook-ceph-mds" } });
  return mdss.filter((each) => imageOfDeployment(each)?.image === image).length;
}

test("a file system keeps its ranks until the new Pods of its MDSs are accepted", async () => {
  const world = await createTestWorld({ devices, from: refused });

  expect(ranksOf(world)).toBe(2);
  expect(await world.conditionOf(CephFilesystem, "myfs", "Ready")).toMatchObject({
    reason: "UpdatingMDSs",
    message: expect.stringContaining("change LimitRange small"),
  });

  await world.kube.delete(LimitRange, keyOf("small"));
  await world.settle();

  expect([ranksOf(world), await updatedMdss(world)]).toEqual([2, 4]);
});

test.each([
  ["runs", false],
  ["has no Pod", true],
])("a file system stays whole while an MDS that %s is paused", async (_, losesPod) => {
  const world = await createTestWorld({ devices, from: refused });
  const pause = (paused: boolean) =>
    world.kube.mergePatch(Deployment, keyOf("rook-ceph-mds-myfs-d"), { spec: { paused } });
  await pause(true);
  const [pod] = await world.kube.list(Pod, { labels: { mds: "myfs-d" } });
  if (losesPod) await world.kube.delete(Pod, keyOf(pod?.metadata.name ?? ""));
  await runFor(world, 60, 20);

  await world.kube.delete(LimitRange, keyOf("small"));
  await runFor(world, 300, 20);

  expect([ranksOf(world), await updatedMdss(world)]).toEqual([2, 0]);
  expect((await world.conditionOf(CephFilesystem, "myfs", "Ready"))?.message).toContain(
    "resume its rollout",
  );

  await pause(false);
  await world.settle();
  expect([ranksOf(world), await updatedMdss(world)]).toEqual([2, 4]);
});

test("meanwhile, no MDS gets the new image: neither one without a Pod, nor a missing one", async () => {
  const world = await createTestWorld({ devices, from: refused });
  const [pod] = await world.kube.list(Pod, { labels: { mds: "myfs-c" } });
  await world.kube.delete(Pod, keyOf(pod?.metadata.name ?? ""));
  await world.kube.delete(Deployment, keyOf("rook-ceph-mds-myfs-d"));

  await runFor(world, 120, 20);

  expect(await world.names(Deployment)).toContain("rook-ceph-mds-myfs-d");
  expect([ranksOf(world), await updatedMdss(world)]).toEqual([2, 0]);
});

test("a file system keeps its ranks while the node of an MDS cannot pull the new image", async () => {
  const matchExpressions = [
    { key: "kubernetes.io/hostname", operator: "NotIn", values: ["node4"] },
  ];
  const required = { nodeSelectorTerms: [{ matchExpressions }] };
  const notNode4 = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
  const placement = { mon: notNode4, mgr: notNode4 };
  const world = await createSettledWorld({ nodes: 4, devices, spec: { placement } });
  const metadataServer = { activeCount: 2, activeStandby: true };
  const spec = { ...exampleFilesystem.spec, metadataServer };
  await world.kube.create(CephFilesystem, { ...exampleFilesystem, spec });
  await world.settle();
  let mayPull = false;
  world.sim.faults.onStart((pod, node) =>
    !mayPull && pod.spec?.containers[0]?.image === image && node.metadata.name === "node4"
      ? { type: "noImage", message: "pull access denied" }
      : undefined,
  );

  await world.kube.mergePatch(CephCluster, keyOf("rook-ceph"), {
    spec: { cephVersion: { image } },
  });
  await runFor(world, 600, 20);

  const states = world.ceph.state()?.fsMap.mdss.map(({ state }) => state);
  expect(states?.sort()).toEqual(["active", "active", "standby-replay", "standby-replay"]);
  expect((await world.conditionOf(CephFilesystem, "myfs", "Ready"))?.message).toContain(
    "its node node4 has not run the new image yet",
  );

  mayPull = true;
  await runFor(world, 600, 20);
  expect([ranksOf(world), await updatedMdss(world)]).toEqual([2, 4]);
});
