// When the command tells the user to wait, and when it does not.

import { describe, expect, test } from "@jest/globals";
import { problemsOf } from "../../../test/support/application-scene.ts";
import { decideChecked } from "../../../test/support/decide-checked.ts";
import { exampleFilesystem } from "../../../test/support/example-filesystem.ts";
import {
  namespace,
  remediesOf,
  screen,
  showPgs,
  statusScene,
} from "../../../test/support/status-scene.ts";
import { keyOf, objectOf, storeSpec } from "../../../test/support/store-objects.ts";
import { createTestWorld } from "../../../test/support/test-world.ts";
import { Lease, Pod } from "../../library/kube/index.ts";
import { typedStore } from "../../library/simkube/index.ts";
import { CephCluster } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephObjectStore } from "../../operator/api/ceph-object-store/ceph-object-store.ts";
import { CephError } from "../../operator/ceph/ceph-error.ts";
import type { CephStatus } from "../../operator/ceph/commands/cluster.ts";
import type { OsdMap } from "../../operator/ceph/commands/osd.ts";
import { makeNamespace } from "../../simceph/sim-cluster.ts";
import { observe } from "./observe.ts";

/** Lets the CephCluster say that the operator has waited for three minutes. */
async function showLongWait(
  { world, kube }: Awaited<ReturnType<typeof statusScene>>,
  reason: string,
) {
  const lastTransitionTime = new Date(world.clock.now() - 180_000).toISOString();
  const waiting = { reason, message: "2 of 3", lastTransitionTime, observedGeneration: 1 };
  const conditions = [
    { ...waiting, type: "Ready", status: "False" },
    { ...waiting, type: "Progressing", status: "True" },
  ];
  await kube.mergePatch(
    CephCluster,
    keyOf(namespace),
    { status: { conditions, phase: "Progressing" } },
    { subresource: "status" },
  );
}

describe("a mon that Ceph misses, although its Pod is ready,", () => {
  const laggy = { "active+clean": 31, "active+clean+laggy": 1 };

  async function withoutMon(quorumSeconds: number, leaseSeconds: number | undefined) {
    const scene = await statusScene();
    const { world, kube } = scene;
    await world.clock.advance(400_000);
    world.ceph.surround(async ({ prefix }, run) => {
      const answer = (await run()) as CephStatus;
      const quorum = { quorum: [0, 1], quorum_names: ["a", "b"], quorum_age: quorumSeconds };
      return prefix === "status" ? { ...answer, ...quorum } : answer;
    });
    if (leaseSeconds === undefined) return scene;
    makeNamespace(typedStore(world.sim.store), "kube-node-lease");
    const renewTime = new Date(world.clock.now() - leaseSeconds * 1000).toISOString();
    for (const name of ["node1", "node2", "node3"])
      await kube.create(Lease, {
        apiVersion: Lease.apiVersion,
        kind: Lease.kind,
        metadata: { namespace: "kube-node-lease", name },
        spec: { renewTime: renewTime.replace("Z", "000Z") },
      });
    return scene;
  }

  test("is a fault while elections go on, if its node is alive and requests hang", async () => {
    const { world, look } = await withoutMon(3, 5);
    showPgs(world, laggy, { num_pgs: 32 });
    const status = await look();

    expect(problemsOf(status)[0]).toMatchObject({
      severity: "fault",
      code: "DaemonNotInCeph",
      detail: expect.stringMatching(/neither a lost node nor a restart: .* renews its Lease/),
    });
    expect(remediesOf(status)).toContain("MTU");
    expect(status.problems[0]?.remedy.at(-1)?.commands).toEqual(["jackdaw probe --no-volumes"]);
  });

  test("stays the cause when the operator has long waited for it", async () => {
    const scene = await withoutMon(3, 5);
    showPgs(scene.world, laggy, { num_pgs: 32 });
    await showLongWait(scene, "StartingMons");

    const [first, ...others] = problemsOf(await scene.look());

    expect(first).toMatchObject({
      severity: "fault",
      code: "DaemonNotInCeph",
      detail: expect.stringContaining("neither a lost node nor a restart"),
    });
    expect(first?.remedy[0]?.text).toContain("MTU");
    expect(first?.effects).toContain("Not Ready: CephCluster rook-ceph");
    expect(others).toEqual([]);
  });

  test("is progress in an election, whose empty quorum has no age", async () => {
    const { world, look } = await statusScene();
    await world.clock.advance(600_000);
    world.ceph.surround(async ({ prefix }, run) => {
      const answer = (await run()) as CephStatus;
      const quorum = { quorum: [], quorum_names: [], quorum_age: 86_400 };
      return prefix === "status" ? { ...answer, ...quorum } : answer;
    });

    expect(problemsOf(await look())).toMatchObject([
      { severity: "progress", code: "DaemonNotInCeph" },
    ]);
  });

  test.each([
    ["after", 5, "fault"],
    ["before", 14, "progress"],
  ])(
    "with the OSDs of its node, which renewed its Lease %s that",
    async (_when, lease, severity) => {
      const { world, kube, look } = await withoutMon(10, lease);
      const [mon] = await kube.list(Pod, { labels: { mon: "c" } });
      const osds = await kube.list(Pod, { labels: { app: "rook-ceph-osd" } });
      const ids = osds
        .filter(({ spec }) => spec?.nodeName === mon?.spec?.nodeName)
        .map(({ metadata }) => Number(metadata.labels?.["ceph-osd-id"]));
      const leftAt = world.clock.now() - 10_000;
      world.ceph.surround(async ({ prefix }, run) => {
        const answer = (await run()) as CephStatus & OsdMap;
        if (prefix === "status") return { ...answer, osdmap: { ...answer.osdmap, num_up_osds: 4 } };
        if (prefix !== "osd dump") return answer;
        const down = { up: 0, down_at: answer.epoch };
        return {
          ...answer,
          modified: new Date(leftAt).toISOString().replace("Z", "000+0000"),
          osds: answer.osds?.map((each) => (ids.includes(each.osd) ? { ...each, ...down } : each)),
        };
      });

      expect(problemsOf(await look())).toMatchObject([
        {
          severity,
          summary: expect.stringContaining("1 mon and 2 OSDs"),
          since: severity === "fault" ? new Date(leftAt).toISOString() : undefined,
        },
      ]);
    },
  );

  test.each([
    [20, 5, "progress"],
    [100, 5, "fault"],
    [100, undefined, "fault"],
    [100, 110, "progress"],
  ])("for %d s, with a Lease that is %s s old, is %s", async (missed, lease, severity) => {
    const { look } = await withoutMon(missed, lease);

    expect(problemsOf(await look())).toMatchObject([{ severity, code: "DaemonNotInCeph" }]);
  });
});

test("the header counts only the mgrs, MDSs and RGWs that Ceph has", async () => {
  const { world, look } = await statusScene();
  expect(screen(await look())).toMatch(/mgr 2\/2.* mds 2\/2, rgw 1\/1/);
  world.ceph.surround(async ({ prefix }, run) => {
    const answer = (await run()) as CephStatus;
    const mgrmap = { ...answer.mgrmap, num_standbys: 0 };
    const fsmap = { by_rank: answer.fsmap?.by_rank?.slice(0, 1) };
    return prefix === "status"
      ? { ...answer, mgrmap, fsmap, servicemap: { services: {} } }
      : answer;
  });

  expect(screen(await look())).toMatch(/mgr 1\/2.* mds 1\/2, rgw 0\/1/);
});

test("the remedy of stalled work begins with that of its effect", async () => {
  const scene = await statusScene();
  const { world, look } = scene;
  await world.clock.advance(200_000);
  const message = "3 slow ops, oldest one blocked for 203 sec, osd.2 has slow ops";
  world.ceph.setHealth("SLOW_OPS", { severity: "HEALTH_WARN", message });
  await showLongWait(scene, "StartingMons");

  const [first] = problemsOf(await look());

  expect(first).toMatchObject({ severity: "fault", code: "StartingMons" });
  expect(first?.remedy.at(0)?.text).toBe("see what they wait for");
  expect(first?.remedy.map(({ text }) => text)).toContain("the operator's log may say more");
});

test("an object for which only the operator gets no answer is a fault after two minutes", async () => {
  const { world, kube, look, after } = await statusScene();
  await after(200, 100);
  world.ceph.intercept(({ prefix }) => {
    if (/zone|realm/.test(prefix)) throw new CephError("timedOut", prefix, "no answer within 30 s");
  });
  await kube.create(CephObjectStore, objectOf(CephObjectStore, "second", storeSpec(3)));
  expect((await after(40)).state).toBe("progress");

  expect(problemsOf(await after(120))[0]).toMatchObject({
    severity: "fault",
    code: "CephUnreachable",
    detail: expect.stringContaining("Ceph itself is not the cause"),
  });
  expect(remediesOf(await look())).toContain("reaches the OSDs");

  const seen = await observe({ kube, connector: world.ceph, clock: world.clock, namespace });
  const cluster = await kube.get(CephCluster, keyOf(namespace));
  const spec = { ...cluster?.spec, network: { provider: "multus" } };
  const withMultus = { ...seen, cluster: { ...cluster, spec } as typeof cluster };
  expect(remediesOf(decideChecked(withMultus))).toContain("k8s.v1.cni.cncf.io/networks");
});

test("an ordinary bring-up is progress, and advises no change of the spec", async () => {
  const world = await createTestWorld({
    devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] },
  });
  const { kube, ceph, clock } = world;
  await kube.create(CephFilesystem, exampleFilesystem);
  await kube.create(CephObjectStore, objectOf(CephObjectStore, "my-store", storeSpec(3)));
  const look = async () =>
    decideChecked(await observe({ kube, connector: ceph, clock, namespace }));
  const statuses = [];
  for (let step = 0; step < 60 && statuses.at(-1)?.state !== "healthy"; step += 1) {
    await world.reconcile(keyOf(namespace));
    await world.reconcileOthers();
    statuses.push(await look());
    await clock.advance(2000);
  }
  const messages = statuses.flatMap(({ objects }) =>
    objects.notReady.map(({ message }) => message),
  );

  expect(messages.join("\n")).toContain("waits for the OSDs of the new CephCluster");
  expect(
    statuses.filter(({ state }) => state === "fault" || state === "outage").map(screen),
  ).toEqual([]);
  expect([...messages, ...statuses.map(remediesOf)].join("\n")).not.toMatch(/reduce|lower|edit/);
  expect(statuses.at(-1)?.state).toBe("healthy");
});
