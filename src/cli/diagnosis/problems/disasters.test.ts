import { describe, expect, test } from "@jest/globals";
import { createRecoveryScene } from "../../../../test/support/recovery-scene.ts";
import {
  commandsOf,
  namespace,
  operatorDeployment,
  screen,
} from "../../../../test/support/status-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import type { TestWorld } from "../../../../test/support/test-world.ts";
import { ConfigMap, Deployment, Pod, Secret } from "../../../library/kube/index.ts";
import { decide } from "../decide.ts";
import { type Observed, observe } from "../observe.ts";

const see = (world: TestWorld) =>
  observe({ kube: world.kube, connector: world.ceph, clock: world.clock, namespace });

async function underRook() {
  const scene = await createRecoveryScene();
  await scene.world.kube.create(Deployment, operatorDeployment("Rook"));
  await scene.world.clock.advance(10_000);
  return scene;
}

describe("with Rook's operator, jackdaw status", () => {
  test("never says to start the operator that a recovery has stopped", async () => {
    const { world, run } = await underRook();
    await expect(run({ killAfter: 2, hasOperator: false })).rejects.toThrow("killed");
    const status = decide(await see(world));
    expect(commandsOf(status)).toEqual(["jackdaw recover --namespace rook-ceph"]);
    expect(screen(status)).not.toMatch(/Ceph keeps running|leaves the/);

    // the unfinished recovery may be that of another cluster
    await world.kube.delete(ConfigMap, keyOf("jackdaw-recovery"));
    expect(commandsOf(decide(await see(world)))).toEqual(["jackdaw recover"]);
  });

  test.each([
    ["unknown", { running: 1, doubtful: 0, stopped: 0 }],
    ["lost", { running: 0, doubtful: 0, stopped: 1 }],
  ] as const)(
    "leads to recover if the mons of a new cluster stay silent, and their quorum is %s",
    async (quorum, voters) => {
      const { world } = await underRook();
      await world.clock.advance(16 * 60_000);
      const seen = await see(world);
      const deployments = seen.deployments.filter(
        ({ metadata }) => metadata.name === "rook-ceph-mon-a",
      );
      const status = decide({
        ...seen,
        deployments,
        ceph: { type: "silent", quorum, voters, words: "" },
      } satisfies Observed);

      expect([status.state, commandsOf(status)]).toEqual([
        "fault",
        expect.arrayContaining(["jackdaw recover --dry-run"]),
      ]);
    },
  );

  test.each([
    ["IPv6", "10.244.1.7", true],
    ["IPv6", "fd00::7", false],
    ["IPv4", "fd00::7", true],
    ["IPv4", "10.244.1.7", false],
  ] as const)(
    "compares the ipFamily %s of silent mons with their Pods' address %s",
    async (ipFamily, podIP, isWrong) => {
      const seen = await see((await underRook()).world);
      const cluster = seen.cluster && {
        ...seen.cluster,
        spec: { ...seen.cluster.spec, network: { ipFamily } },
      };
      const workloads = {
        ...seen.workloads,
        pods: seen.workloads.pods.map((pod) => ({ ...pod, status: { ...pod.status, podIP } })),
      };
      const { problems } = decide({
        ...seen,
        cluster,
        workloads,
        ceph: {
          type: "silent",
          quorum: "unknown",
          voters: { running: 3, doubtful: 0, stopped: 0 },
          words: "",
        },
      });

      expect(problems[0]?.code === "MonFamilyWrong").toBe(isWrong);
    },
  );

  test("leads to recover if the mons run on without their Secret", async () => {
    const { world } = await underRook();
    await world.kube.mergePatch(Secret, keyOf("rook-ceph-mon"), { metadata: { finalizers: null } });
    await world.kube.delete(Secret, keyOf("rook-ceph-mon"));

    expect(commandsOf(decide(await see(world)))).toEqual(["jackdaw recover"]);
  });

  test("leads to recover if the mons know none of the OSDs", async () => {
    const { world } = await underRook();
    world.sim.faults.onStart(({ metadata }) =>
      metadata.name?.includes("-osd-") ? { type: "crash", exitCode: 1 } : undefined,
    );
    for (const pod of await world.kube.list(Pod, { namespace, labels: { app: "rook-ceph-osd" } }))
      await world.kube.delete(Pod, pod.metadata);
    await world.clock.advance(300_000);
    world.ceph.state()?.osds.clear();
    world.ceph.state()?.pools.splice(0);

    expect(commandsOf(decide(await see(world)))).toEqual(["jackdaw recover --dry-run"]);
  });
});

test("with one copy left, jackdaw status says how a pool can serve again", async () => {
  const { world } = await createRecoveryScene();
  for (const id of [0, 1]) await world.kube.delete(Deployment, keyOf(`rook-ceph-osd-${id}`));
  for (let minutes = 0; minutes < 3; minutes++) {
    await world.clock.advance(60_000);
    await see(world);
  }

  expect(commandsOf(decide(await see(world)))).toContain(
    "jackdaw tools ceph osd pool set .mgr min_size 1",
  );
});
