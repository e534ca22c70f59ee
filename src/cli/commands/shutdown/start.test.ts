import { describe, expect, test } from "@jest/globals";
import {
  allAre,
  cutPower,
  live,
  monsOf,
  restorePower,
  sayOf,
} from "../../../../test/support/mon-world.ts";
import { putToSleep } from "../../../../test/support/put-to-sleep.ts";
import {
  afterStart,
  failingFor,
  lastWait,
  nodeNames,
  shutdownScene,
  silence,
  stateOf,
  toolsIn,
  up,
} from "../../../../test/support/shutdown-scene.ts";
import { KubeError, type KubeObject, Node } from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { askCeph } from "./observe.ts";
import { shutDown } from "./shutdown.ts";
import { start } from "./start.ts";

describe("a start", () => {
  test.each([0, 5])(
    "does not wait for what was down before the shutdown, whose Ceph answered after %i s",
    async (seconds) => {
      const scene = await shutdownScene();
      await cutPower(scene.world, "node2");
      await scene.world.clock.advance(60_000);
      const ceph = Object.assign(silence(scene), { isSilent: seconds > 0 });
      const each = (second: number) => Object.assign(ceph, { isSilent: second < seconds });

      expect([await scene.shutdown({ each }), await scene.start()]).toEqual([0, 0]);
    },
  );

  test("waits for what went off before a second shutdown, unless it is forced", async () => {
    const scene = await shutdownScene();
    const ceph = silence(scene);
    await scene.shutdown({ timeoutMs: 5000 });
    ceph.isSilent = false;
    await cutPower(scene.world, "node2");
    await scene.world.clock.advance(60_000);
    await scene.shutdown();

    expect([await scene.start({ timeoutMs: 10_000 }), (await stateOf(scene)).flags]).toEqual([
      2,
      ["noout"],
    ]);
    expect([await scene.start({ isForced: true }), await afterStart(scene)]).toEqual([0, up]);
  });

  test("uncordons although a webhook fails the writes of its record until a node takes Pods", async () => {
    const scene = await shutdownScene();
    await scene.shutdown();
    const tools = toolsIn(scene.world);
    const isCordoned = () => scene.user.list(Node).every(({ spec }) => spec?.unschedulable);
    const mergePatch: typeof tools.kube.mergePatch = (kind, ...call) =>
      kind.kind === "ConfigMap" && isCordoned()
        ? Promise.reject(new KubeError("serverError", "failed calling webhook"))
        : tools.kube.mergePatch(kind, ...call);

    const run = start(
      { ...tools, kube: { ...tools.kube, mergePatch } },
      { timeoutMs: 30_000, isForced: false },
    );
    await scene.world.clock.advance(31_000);

    expect([await run, await afterStart(scene)]).toEqual([0, up]);
  });

  test("believes no map of the mons until the mgr itself shows the PGs as active", async () => {
    const scene = await shutdownScene();
    silence(scene, /pg stat/);
    await scene.shutdown();

    expect([await scene.start({ timeoutMs: 10_000 }), lastWait(scene)]).toEqual([
      2,
      "Waiting: Ceph in rook-ceph is missing active PGs",
    ]);
  });

  test("waits for the Pod of an OSD that is up, also if that was not ready before", async () => {
    const scene = await shutdownScene();
    const tools = toolsIn(scene.world);
    const withoutStatus = <T extends KubeObject>(object: T): T =>
      object.metadata.name === "rook-ceph-osd-1" ? { ...object, status: {} } : object;
    const list: typeof tools.kube.list = async (...call) =>
      (await tools.kube.list(...call)).map(withoutStatus);
    const slow = { ...tools, kube: { ...tools.kube, list }, confirm: async () => true };
    const options = { timeoutMs: 20_000, isForced: false, ignoresBudgets: false, isDryRun: false };

    const running = shutDown(slow, options).then(async (code) => [
      code,
      await start(slow, options),
    ]);
    await scene.world.clock.advance(45_000);

    expect(await running).toEqual([0, 2]);
  });

  test("excuses only as many inactive PGs as there were before", async () => {
    const scene = await shutdownScene();
    const inactive = { name: "peering", num: 1 };
    const answer = { pg_ready: true, pg_summary: { num_pg_by_state: [inactive] } };
    scene.world.ceph.surround(async ({ prefix }, run) => (prefix === "pg stat" ? answer : run()));
    await scene.shutdown();

    inactive.num = 2;
    expect(await scene.start({ timeoutMs: 10_000 })).toBe(2);
    inactive.num = 1;
    expect(await scene.start()).toBe(0);
  });

  test("uncordons without Ceph, and says that the flag stays if it is forced", async () => {
    const scene = await shutdownScene();
    await scene.shutdown();
    const ceph = silence(scene);
    expect([
      await scene.start({ timeoutMs: 10_000 }),
      await scene.start({ isForced: true }),
    ]).toEqual([2, 0]);
    ceph.isSilent = false;

    expect(await afterStart(scene)).toEqual({ ...up, flags: ["noout"] });
    expect(scene.said).toContain(
      "Ceph keeps the flag noout. When it answers, run: jackdaw tools -n rook-ceph ceph osd unset noout",
    );
  });

  test("outlasts an API server that is still starting, and a request that hangs does not outlast its time", async () => {
    const scene = await shutdownScene();
    await scene.shutdown();
    const tools = toolsIn(scene.world);
    const hanging = { ...tools.kube, list: () => new Promise<never>(() => {}) };
    const starting = (["unreachable", "forbidden", "notFound"] as const).map((code) =>
      failingFor(tools, 50_000, code),
    );

    const kubes = [...starting, hanging, failingFor(tools, Infinity, "forbidden")];
    const runs = kubes.map((kube) =>
      start({ ...tools, kube }, { timeoutMs: 90_000, isForced: false }).catch(String),
    );
    await scene.world.clock.advance(91_000);

    expect(await Promise.all(runs)).toEqual([0, 0, 0, 2, "KubeError: refused"]);
    expect(await stateOf(scene)).toEqual(up);
  });
});

test("an OSD that only sleeps is doubted while an old map shows it as up", async () => {
  const { world } = await shutdownScene();
  const oldMap = await world.ceph.admin().command({ prefix: "osd dump" });
  await putToSleep(world, "rook-ceph-osd-0");
  await world.clock.advance(60_000);
  world.ceph.surround(({ prefix }, run) => (prefix === "osd dump" ? oldMap : run()));
  const clusters = await world.kube.list(CephCluster);
  const home = { namespace: "rook-ceph", clusters, record: undefined };

  expect(await askCeph(toolsIn(world), home)).toMatchObject({ doubted: ["osd.0"] });
});

test("an unplanned power cut of all nodes needs no command", async () => {
  const scene = await shutdownScene();
  const { world } = scene;
  for (const node of nodeNames) await cutPower(world, node);
  await world.clock.advance(3_600_000);
  for (const node of nodeNames) {
    await restorePower(world, node);
    await live(world, 60);
  }

  await world.settle();

  expect([await stateOf(scene), await monsOf(world), (await sayOf(world)).status]).toEqual([
    up,
    allAre("abc", "2"),
    "True",
  ]);
});
