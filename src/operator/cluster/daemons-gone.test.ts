import { describe, expect, test } from "@jest/globals";
import { cutPower, live, request, restorePower } from "../../../test/support/mon-world.ts";
import {
  createSettledWorld,
  createTestWorld,
  type TestWorld,
} from "../../../test/support/test-world.ts";
import { Pod } from "../../library/kube/kinds.ts";
import type { Ceph, CephCommand, CephCommandOptions } from "../ceph/ceph.ts";
import { withinLimits } from "../ceph/limits.ts";
import { createReconciler } from "../reconciler/create-reconciler.ts";
import { clusterKind } from "./kind.ts";

const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };

/**
 * Starts a pass in which Ceph falls silent from the first command that `isFirst` accepts: as with
 * librados, the callers wait. If that command is for the mgr, the mons go on answering.
 */
function passUntilSilence(
  world: TestWorld,
  isFirst: (command: CephCommand, options: CephCommandOptions) => boolean,
) {
  const pass = { isSilent: false, isOver: false };
  let areMonsSilent = false;
  const silent = (ceph: Ceph): Ceph => ({
    close: () => ceph.close(),
    command: <T>(command: CephCommand, options: CephCommandOptions = {}) => {
      const isForMgr = options.target === "mgr";
      pass.isSilent ||= isFirst(command, options);
      areMonsSilent ||= isFirst(command, options) && !isForMgr;
      return (isForMgr ? pass.isSilent : areMonsSilent)
        ? withinLimits(world.clock, command.prefix, options, () => new Promise<T>(() => {}))
        : ceph.command<T>(command, options);
    },
  });
  const connector = {
    ...world.ceph,
    connect: (...given: Parameters<TestWorld["ceph"]["connect"]>) =>
      silent(world.ceph.connect(...given)),
  };
  const reconciler = createReconciler(clusterKind, { ...world.dependencies, connector });
  void reconciler.reconcile(request, new AbortController().signal).then(() => (pass.isOver = true));
  return pass;
}

async function deletePods(world: TestWorld, app: string, count = 9): Promise<void> {
  for (const { metadata } of (await world.kube.list(Pod, { labels: { app } })).slice(0, count))
    await world.kube.delete(Pod, { namespace: "rook-ceph", name: metadata.name ?? "" });
}

describe("a pass that waits for Ceph", () => {
  test("reports within 3 s that the mons are gone", async () => {
    const world = await createSettledWorld({ devices });
    const pass = passUntilSilence(world, ({ prefix }) => prefix === "config dump");
    await world.clock.advance(100);
    expect(pass).toEqual({ isSilent: true, isOver: false });

    world.sim.faults.onStart(() => ({ type: "crash", exitCode: 1 }));
    await deletePods(world, "rook-ceph-mon");
    await world.clock.advance(3000);

    expect(pass.isOver).toBe(true);
    expect((await world.cluster()).status?.phase).toBe("Progressing");
    // that pass has read the Pods before they ended, and their watch starts the next one
    await world.reconcile(request);
    expect((await world.cluster()).status?.ceph?.health).toBe("HEALTH_ERR");
  });

  test("goes on waiting while a majority of the mons runs", async () => {
    const world = await createSettledWorld({ devices });
    const pass = passUntilSilence(world, ({ prefix }) => prefix === "config dump");
    await world.clock.advance(100);

    await deletePods(world, "rook-ceph-mon", 1);
    await world.clock.advance(10_000);

    expect(pass).toEqual({ isSilent: true, isOver: false });
  });

  test("does not wait for a mgr that is gone", async () => {
    const world = await createSettledWorld({ devices, spec: { dashboard: { enabled: true } } });
    const pass = passUntilSilence(world, (_command, { target }) => target === "mgr");
    await world.clock.advance(100);
    expect(pass).toEqual({ isSilent: true, isOver: false });

    await deletePods(world, "rook-ceph-mgr");
    await world.clock.advance(3000);

    expect(pass.isOver).toBe(true);
    expect((await world.cluster()).status?.phase).toBe("Progressing");
  });
});

describe("status.ceph.health without a quorum", () => {
  test("is HEALTH_ERR for a cluster that has run, until the mons are back", async () => {
    const world = await createSettledWorld({ devices });
    const fsid = (await world.cluster()).status?.ceph?.fsid;

    for (const node of ["node1", "node2"]) await cutPower(world, node);
    await live(world, 120);
    expect((await world.cluster()).status?.ceph).toMatchObject({ health: "HEALTH_ERR", fsid });

    for (const node of ["node1", "node2"]) await restorePower(world, node);
    await world.settle();
    expect((await world.cluster()).status?.ceph?.health).toBe("HEALTH_OK");
  });

  test("is never HEALTH_ERR while a new cluster starts", async () => {
    const world = await createTestWorld({ devices });
    const seen = new Set<string | undefined>();

    for (let pass = 0; pass < 100 && (await world.cluster()).status?.phase !== "Ready"; pass += 1) {
      await world.reconcile(request);
      seen.add((await world.cluster()).status?.ceph?.health);
      await world.clock.advance(1000);
    }

    expect([...seen]).toContain("HEALTH_OK");
    expect([...seen]).not.toContain("HEALTH_ERR");
  });
});
