import { describe, expect, test } from "@jest/globals";
import { drainNode } from "../../../../test/support/drain-node.ts";
import { keyOf, request } from "../../../../test/support/mon-world.ts";
import { objectOf } from "../../../../test/support/store-objects.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import {
  Deployment,
  isKubeError,
  KubeError,
  Pod,
  PodDisruptionBudget,
} from "../../../library/kube/index.ts";
import { evictPod } from "../../../library/simkube/api/evict.ts";
import { typedStore } from "../../../library/simkube/index.ts";
import { CephBlockPool } from "../../api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { isReady } from "../../daemons/pod/pods.ts";

const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };

async function settled(): Promise<TestWorld> {
  const spec = { disruptionManagement: { managePodBudgets: true } };
  const world = await createSettledWorld({ devices, spec, timing: { startMs: 6000 } });
  await world.clock.advance(60_000);
  await world.reconcile(request);
  await world.clock.advance(1000);
  return world;
}

async function run(world: TestWorld, { passes, everyMs }: { passes: number; everyMs: number }) {
  for (let pass = 0; pass < passes; pass += 1) {
    await world.reconcile(request);
    await world.reconcileOthers();
    await world.clock.advance(everyMs);
  }
}

const edit = (world: TestWorld, type: string) =>
  world.kube.mergePatch(CephCluster, request, { spec: { annotations: { [type]: { team: "x" } } } });

const changed = async ({ kube }: TestWorld, type: string) =>
  (await kube.list(Deployment, { labels: { app: `rook-ceph-${type}` } })).filter(
    ({ spec }) => spec?.template.metadata?.annotations?.["team"] === "x",
  ).length;

/** Evicts the daemon that the roll-out stops last; false if a budget refuses. */
function evictLast({ sim, clock }: TestWorld, type: string): boolean {
  const names = typedStore(sim.store)
    .list(Pod)
    .filter((pod) => pod.metadata.labels?.["app"] === `rook-ceph-${type}` && isReady(pod))
    .map(({ metadata }) => metadata.name ?? "");
  try {
    evictPod(sim.store, keyOf(names.sort().at(-1) ?? ""), clock.now());
    return true;
  } catch (error) {
    if (!isKubeError(error, "tooManyRequests")) throw error;
    return false;
  }
}

describe.each([
  ["mon", "rook-ceph-mon-pdb"],
  ["osd", "rook-ceph-osd"],
])("an eviction and the restart of another %s", (type, budget) => {
  const allowed = async ({ kube }: TestWorld) =>
    (await kube.get(PodDisruptionBudget, keyOf(budget)))?.spec?.maxUnavailable;

  test("no daemon stops after an eviction that only the Pod shows", async () => {
    const world = await settled();
    await edit(world, type);

    expect(evictLast(world, type)).toBe(true);
    await world.reconcile(request);

    expect(await changed(world, type)).toBe(0);
  });

  test("no daemon stops after an eviction during the pass", async () => {
    const world = await settled();
    await edit(world, type);
    const evictions: boolean[] = [];
    world.ceph.intercept(({ prefix }, when) => {
      if (prefix === `${type} ok-to-stop` && when === "before")
        evictions.push(evictLast(world, type));
    });

    await world.reconcile(request);

    expect({ evictions, changed: await changed(world, type) }).toEqual({
      evictions: [true],
      changed: 0,
    });
  });

  test("no daemon stops after an eviction that only the budget shows", async () => {
    const world = await settled();
    await edit(world, type);
    const store = typedStore(world.sim.store);
    const [pod] = await world.kube.list(Pod, { labels: { app: `rook-ceph-${type}` } });
    const found = store.get(PodDisruptionBudget, keyOf(budget));
    if (pod === undefined || found?.status === undefined) throw new Error("no budget or Pod");
    // the API server writes this before it deletes the Pod
    const disruptedPods = { [pod.metadata.name]: new Date(world.clock.now()).toISOString() };
    store.setStatus(PodDisruptionBudget, found, { ...found.status, disruptedPods });

    await world.reconcile(request);

    expect(await changed(world, type)).toBe(0);
  });

  test("no daemon stops after an eviction just before the budget closes", async () => {
    const world = await settled();
    await edit(world, type);
    const evictions: boolean[] = [];
    // the dry run of the Deployment is the last request before that
    world.sim.store.setWebhook(({ kind }, object) => {
      if (kind === "Deployment" && JSON.stringify(object).includes('"team"')) {
        world.sim.store.setWebhook(undefined);
        evictions.push(evictLast(world, type));
      }
      return object;
    });

    await world.reconcile(request);

    expect([evictions, await changed(world, type)]).toEqual([[true], 0]);
  });

  test("no daemon stops after a user has deleted a Pod during the pass", async () => {
    const world = await settled();
    await edit(world, type);
    const pods = await world.kube.list(Pod, { labels: { app: `rook-ceph-${type}` } });
    world.ceph.intercept(({ prefix }, when) => {
      if (prefix !== `${type} ok-to-stop` || when !== "before") return;
      for (const pod of pods.slice(-1)) typedStore(world.sim.store).remove(Pod, pod);
    });

    await world.reconcile(request);

    expect(await changed(world, type)).toBe(0);
  });

  // by the second stop, the budget has been closed for longer than a request can be under way
  test.each([1, 2])("no eviction follows stop %i, until the daemon is back", async (stops) => {
    const world = await settled();
    await edit(world, type);
    await run(world, { passes: stops - 1, everyMs: 100_000 });
    await world.reconcile(request);
    expect(await changed(world, type)).toBe(stops);

    const evictions: boolean[] = [];
    for (const ms of [0, 0, 5, 5, 20, 100, 500, 1000, 1000]) {
      if (ms > 0) await world.clock.advance(ms);
      evictions.push(evictLast(world, type));
      await world.reconcile(request);
    }
    expect(evictions).not.toContain(true);

    await run(world, { passes: 12, everyMs: 15_000 });
    expect([await changed(world, type), await allowed(world)]).toEqual([3, 1]);
  });

  test("the budget stays as it is for a change that a policy rejects", async () => {
    const world = await settled();
    world.sim.store.setWebhook(({ kind }, object) => {
      if (kind !== "Deployment" || !JSON.stringify(object).includes('"team"')) return object;
      throw new KubeError("forbidden", "denied by a policy", { httpStatus: 403 });
    });
    await edit(world, type);
    const before = await world.kube.get(PodDisruptionBudget, keyOf(budget));

    await world.reconcile(request);

    expect(await world.kube.get(PodDisruptionBudget, keyOf(budget))).toEqual(before);
  });
});

describe("a pool that gets a third copy", () => {
  async function withPool(parameters: Record<string, string> = {}, size = 2): Promise<TestWorld> {
    const world = await settled();
    const spec = { replicated: { size, requireSafeReplicaSize: false }, parameters };
    await world.kube.create(CephBlockPool, objectOf(CephBlockPool, "images", spec));
    await world.settle();
    await run(world, { passes: 2, everyMs: 30_000 });
    return world;
  }
  const grow = ({ kube }: TestWorld) =>
    kube.mergePatch(CephBlockPool, keyOf("images"), { spec: { replicated: { size: 3 } } });
  const minSizeIn = ({ ceph }: TestWorld) =>
    ceph.state()?.pools.find(({ pool_name }) => pool_name === "images")?.min_size;

  test("keeps its min_size while an OSD is being restarted", async () => {
    const world = await withPool();
    await edit(world, "osd");
    await world.reconcile(request);
    expect(await changed(world, "osd")).toBe(1);

    await grow(world);
    await world.reconcileOthers();

    expect(minSizeIn(world)).toBe(1);
  });

  test("goes before the restart of the OSDs, and both end", async () => {
    const world = await withPool();
    await grow(world);
    await edit(world, "osd");

    await world.reconcile(request);
    expect(await changed(world, "osd")).toBe(0);

    await run(world, { passes: 12, everyMs: 15_000 });
    expect([minSizeIn(world), await changed(world, "osd")]).toEqual([2, 3]);
  });

  const manyPgs = { pg_autoscale_mode: "off", pg_num: "256" };
  const messageOf = async (world: TestWorld) =>
    (await world.conditionOf(CephBlockPool, "images", "Ready"))?.message;

  test("waits for the budget if the mons run with a higher limit of PGs than they store", async () => {
    const world = await withPool(manyPgs);
    // as with the option in rook-config-override
    world.ceph.surround(async ({ prefix }, run) => (prefix === "config show" ? 600 : run()));

    await grow(world);
    await world.reconcileOthers();

    expect(await messageOf(world)).toContain("until PodDisruptionBudget");
  });

  test("gets its second copy and Ceph's reason if Ceph refuses only the third", async () => {
    const world = await withPool(manyPgs, 1);

    await grow(world);
    await run(world, { passes: 4, everyMs: 60_000 });

    expect(await messageOf(world)).toContain("exceeds the mon_max_pg_per_osd");
  });

  test.each([
    ["too many PGs", manyPgs, "exceeds the mon_max_pg_per_osd"],
    ["a flag", { nosizechange: "true" }, "unset nosizechange"],
  ])("blocks no drain if Ceph refuses the size for %s", async (_, parameters, words) => {
    const world = await withPool(parameters);
    await grow(world);
    await run(world, { passes: 3, everyMs: 15_000 });
    expect(await messageOf(world)).toContain(words);

    const drain = drainNode(world.sim.store, world.clock, "node2");
    await run(world, { passes: 5, everyMs: 30_000 });

    expect(drain.isDone()).toBe(true);
  });
});
