import { expect, test } from "@jest/globals";
import { power, runOperator, threeNodes } from "../../../../test/support/slow-scene.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { Deployment, Node } from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";

const request = { namespace: "rook-ceph", name: "rook-ceph" };
const timeoutMs = 300_000;

async function createScene(): Promise<TestWorld> {
  const world = await createSettledWorld({ devices: threeNodes });
  await world.clock.advance(600_000);
  return world;
}

async function readStatus(world: TestWorld) {
  const { message, ceph, conditions } = (await world.cluster()).status ?? {};
  const ready = conditions?.find(({ type }) => type === "Ready")?.status;
  return { message, health: ceph?.health, ready };
}

const upgrade = (world: TestWorld, image: string) =>
  world.kube.mergePatch(CephCluster, request, { spec: { cephVersion: { image } } });

test(
  "an upgrade ends although each answer of Ceph takes 6 s",
  async () => {
    const world = await createScene();
    const operator = runOperator(world, { cephMs: () => 6000 });
    const image = "quay.io/ceph/ceph:v20.2.5";
    await upgrade(world, image);

    let isDone = false;
    for (let minute = 0; minute < 60 && !isDone; minute += 1) {
      await operator.during(60);
      const { status } = await world.cluster();
      expect(status?.message).not.toContain("0 of 3 in quorum");
      isDone = status?.version?.image === image && status.phase === "Ready";
    }
    operator.kill();

    expect(isDone).toBe(true);
  },
  timeoutMs,
);

test(
  "mons that run and never answer in time have an unknown quorum, and none is changed",
  async () => {
    const world = await createScene();
    const listMons = async () =>
      (await world.kube.list(Deployment, { labels: { app: "rook-ceph-mon" } })).map(
        ({ metadata }) => `${metadata.name} ${metadata.generation}`,
      );
    const before = await listMons();
    const operator = runOperator(world, { cephMs: () => 20_000 });
    await upgrade(world, "quay.io/ceph/ceph:v20.2.5");
    await world.kube.mergePatch(Node, { name: "node2" }, { spec: { unschedulable: true } });

    await operator.during(900);
    operator.kill();

    const status = await readStatus(world);
    expect(status).toEqual({
      message: expect.stringContaining("3 of 3 running, quorum unknown"),
      health: "HEALTH_WARN",
      ready: "False",
    });
    expect(status.message).not.toMatch(/being changed|out of quorum|jackdaw recover/);
    expect(await listMons()).toEqual(before);
  },
  timeoutMs,
);

test(
  "slow mons under frozen kubelets keep their quorum",
  async () => {
    const world = await createScene();
    await power(world, "node2", "no-kubelet");
    await power(world, "node3", "no-kubelet");
    const operator = runOperator(world, { cephMs: () => 6000 });

    await operator.during(900);
    operator.kill();

    const status = await readStatus(world);
    expect(status.message).not.toMatch(/0 of 3 in quorum|jackdaw recover/);
    expect(status.health).not.toBe("HEALTH_ERR");
  },
  timeoutMs,
);

test(
  "two of three nodes without power are a lost quorum within a minute",
  async () => {
    const world = await createScene();
    let answerMs = 0;
    const operator = runOperator(world, { cephMs: () => answerMs });
    await operator.during(30);
    await power(world, "node2", "off");
    await power(world, "node3", "off");
    // real mons without a quorum let each question run into its time limit
    answerMs = 3_600_000;

    await operator.during(60);
    operator.kill();

    expect(await readStatus(world)).toEqual({
      message: expect.stringContaining("0 of 3 in quorum"),
      health: "HEALTH_ERR",
      ready: "False",
    });
  },
  timeoutMs,
);
