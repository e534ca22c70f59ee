import { describe, expect, jest, test } from "@jest/globals";
import {
  claimTemplate,
  isReady,
  namespace,
  osdWorld,
  patchSpec,
  placedOsds,
  readiness,
  setDisks,
  withSet,
} from "../../../../../test/support/osd-world.ts";
import type { TestWorld } from "../../../../../test/support/test-world.ts";
import {
  Deployment,
  Job,
  Node,
  PersistentVolumeClaim,
  Pod,
  Secret,
} from "../../../../library/kube/kinds.ts";
import { KubeError } from "../../../../library/kube/kube-error.ts";
import { powerAnnotation } from "../../../../library/simkube/controllers/nodes.ts";
import { CephError } from "../../../ceph/ceph-error.ts";
import type { CephStatus } from "../../../ceph/commands/cluster.ts";
import type { OsdMap } from "../../../ceph/commands/osd.ts";

const all = { useAllNodes: true, useAllDevices: true };
/** Pools have three copies, so the data of one node can move. */
const four = ["sdb#a", "sdb#b", "sdb#c", "sdb#d"];
const three = four.slice(0, 3);

async function annotate(
  world: TestWorld,
  ids: readonly number[],
  goal: string,
  value: string | null,
): Promise<void> {
  for (const id of ids)
    await world.kube.mergePatch(
      Deployment,
      { namespace, name: `rook-ceph-osd-${id}` },
      { metadata: { annotations: { [`osd.rook.io/${goal}`]: value } } },
    );
  await rest(world);
}

async function rest(world: TestWorld, rounds = 3): Promise<void> {
  for (let round = 0; round < rounds; round += 1) {
    await world.settle();
    await world.clock.advance(10_000);
  }
  await world.settle();
}

const request = (world: TestWorld, goal: string, id: number) =>
  annotate(world, [id], goal, `yes-really-${goal}-osd-${id}`);
const idsOn = async (world: TestWorld, node: string) =>
  (await placedOsds(world)).filter(({ hostname }) => hostname === node).map(({ id }) => id);
const inCeph = (world: TestWorld, id: number) => world.ceph.state()?.osds.get(id);
const endings = (world: TestWorld) =>
  world.events().flatMap(({ reason, message }) => (reason === "OSDDestroyed" ? [message] : []));
const wipeJobs = async (world: TestWorld) =>
  (await world.names(Job)).filter((name) => name.includes("wipe"));

describe("the replacement of an OSD", () => {
  test("destroys and wipes it, leaves its disk alone, and gives a new disk its id", async () => {
    const world = await osdWorld(four, all);
    const [id = -1] = await idsOn(world, "node4");
    const before = inCeph(world, id)?.uuid;
    await request(world, "replace", id);

    expect(inCeph(world, id)).toMatchObject({ isDestroyed: true });
    expect(await readiness(world)).toMatch(
      new RegExp(
        `^ClusterCreated: .*node4 /dev/sdb is the wiped disk of OSD ${id} of this or an earlier cluster; swap it`,
      ),
    );
    expect(await wipeJobs(world)).toEqual([]);
    expect(endings(world)).toEqual([expect.stringContaining("and wiped /dev/sdb on node4")]);

    await setDisks(world, "node4", "sdb#new");
    expect(await idsOn(world, "node4")).toEqual([id]);
    expect(inCeph(world, id)).toMatchObject({
      up: true,
      in: true,
      uuid: expect.not.stringMatching(before ?? ""),
    });
  });

  test.each([
    { sizeGiB: 2048, crushWeight: 1 },
    { sizeGiB: 512, crushWeight: 0.5 },
  ])("of 1 TiB gives a disk of $sizeGiB GiB the weight $crushWeight", async (disk) => {
    const world = await osdWorld([...three, "sdb#d:1024"], all);
    const [id = -1] = await idsOn(world, "node4");
    await request(world, "replace", id);
    await setDisks(world, "node4", `sdb#new:${disk.sizeGiB}`);

    expect(inCeph(world, id)).toMatchObject({
      sizeKib: disk.sizeGiB * 2 ** 20,
      crushWeight: disk.crushWeight,
    });
  });

  test("keeps the id for its own node", async () => {
    const world = await osdWorld(four, all);
    const [id = -1] = await idsOn(world, "node4");
    await request(world, "replace", id);
    await setDisks(world, "node1", "sdb#a sdc#new");

    expect(await idsOn(world, "node1")).not.toContain(id);
  });

  test("gives the new disk the space of the old one on the metadata device", async () => {
    const world = await osdWorld(
      four.map((disk) => `${disk} nvme0n1`),
      { ...all, config: { metadataDevice: "nvme0n1", encryptedDevice: "true" } },
    );
    const [id = -1] = await idsOn(world, "node4");
    await request(world, "replace", id);
    await setDisks(world, "node4", "sdb#new nvme0n1");

    expect(await idsOn(world, "node4")).toEqual([id]);
    expect(await readiness(world)).toMatch(isReady);
  });

  test("works for a disk that is gone, and for a node that is gone", async () => {
    const world = await osdWorld([...four, "sdb#e"], all);
    const [pulled = -1] = await idsOn(world, "node4");
    const [lost = -1] = await idsOn(world, "node5");
    await setDisks(world, "node4", "");
    await world.kube.delete(Node, { name: "node5" });
    await world.clock.advance(120_000);
    await request(world, "replace", pulled);
    await request(world, "remove", lost);

    expect([inCeph(world, pulled)?.isDestroyed, inCeph(world, lost)]).toEqual([true, undefined]);
    expect(endings(world)).toEqual([
      expect.stringContaining("did not find /dev/sdb on node4, so its data may remain"),
      expect.stringContaining("did not wipe /dev/sdb on node5"),
    ]);
    expect(await readiness(world)).toMatch(isReady);
  });

  test("waits while its data has nowhere else to go, and says what helps", async () => {
    const world = await osdWorld(three, all);
    await request(world, "replace", 1);

    expect(inCeph(world, 1)).toMatchObject({ up: true, in: false });
    expect(await readiness(world)).toMatch(
      /^RemovingOSDs: Replacing osd.1: 1 PGs are left to move; no data is moving now.*add a disk.*ceph osd destroy 1 --force/,
    );
  });

  test.each([
    "peering",
    "stale+active+clean",
    "active+recovery_wait+degraded",
    "active+recovering+degraded",
  ])("keeps it running while a PG is %s, although Ceph calls it safe to destroy", async (name) => {
    const world = await osdWorld(four, all);
    const [id = -1] = await idsOn(world, "node4");
    let isRecovered = false;
    world.ceph.surround(({ prefix }, run) => {
      const answer = run();
      if (isRecovered) return answer;
      if (prefix === "pg stat")
        return { pg_ready: true, pg_summary: { num_pg_by_state: [{ name, num: 1 }] } };
      if (prefix !== "status") return answer;
      const status = answer as CephStatus;
      const pgmap = { ...status.pgmap, pgs_by_state: [{ state_name: name, count: 1 }] };
      return { ...status, pgmap };
    });
    await request(world, "replace", id);

    expect(inCeph(world, id)).toMatchObject({ up: true, in: false });
    const message = await readiness(world);
    expect(message).toContain(`osd.${id} keeps running until all PGs are active`);
    expect(message).not.toMatch(/--force|add a disk/);

    isRecovered = true;
    await rest(world, 6);
    expect(inCeph(world, id)).toMatchObject({ isDestroyed: true });
  });

  test.each(["replace", "remove"] as const)(
    "gives no advice to %s it while the mgr reports no PG that stays on it",
    async (goal) => {
      const world = await osdWorld(three, all);
      // the mgr learns of remapped PGs some seconds after the OSD is out
      world.ceph.surround(({ prefix }, run) =>
        prefix === "pg ls-by-osd" ? { pg_ready: true } : run(),
      );
      await request(world, goal, 1);

      const message = await readiness(world);
      expect(message).toContain("osd.1: 1 PGs are left to move");
      expect(message).not.toMatch(/no data is moving|--force/);
    },
  );

  test.each([
    ["active+remapped+backfilling", false],
    ["active+remapped+backfill_wait", false],
    ["active+recovery_wait+remapped", false],
    ["active+remapped+backfill_wait+backfill_toofull", true],
  ])("if the mgr calls its PG %s, advises to add a disk: %s", async (state, advises) => {
    const world = await osdWorld(three, all);
    world.ceph.surround(({ prefix }, run) => {
      if (prefix !== "pg ls-by-osd") return run();
      const answer = run() as { pg_stats?: object[] };
      return { ...answer, pg_stats: answer.pg_stats?.map((pg) => ({ ...pg, state })) };
    });
    await request(world, "replace", 1);

    const message = await readiness(world);
    expect(message).toContain("osd.1: 1 PGs are left to move");
    expect(message.includes("add a disk")).toBe(advises);
  });

  test("names a dead node before a new disk or fewer copies", async () => {
    const world = await osdWorld(four, all);
    const metadata = { annotations: { [powerAnnotation]: "off" } };
    await world.kube.mergePatch(Node, { name: "node4" }, { metadata });
    await world.clock.advance(1_800_000);
    await request(world, "remove", 1);

    expect(await readiness(world)).toMatch(
      /osd\.3 on node4 is down, so bring it back .*add a disk/,
    );
  });

  test("names the pool that holds up its removal, and offers no force", async () => {
    const world = await osdWorld(three, all);
    await world.ceph.admin().command({ prefix: "osd pool create", pool: "fits", size: 2 });
    await request(world, "remove", 1);

    const message = await readiness(world);
    expect(message).toContain(
      "all replicas of pool .mgr, add a disk first, or lower replicated.size, for .mgr in a CephBlockPool builtin-mgr",
    );
    expect(message).not.toContain("--force");
  });

  test.each([
    [0.2, false],
    [0.6, true],
  ])("with disks that are %d full, warns of the room: %s, and goes on", async (used, warns) => {
    const world = await osdWorld(["sdb#a sdc#b", "sdb#c sdc#d", "sdb#e sdc#f"], all);
    for (const osd of world.ceph.state()?.osds.values() ?? []) osd.used = used;
    const [leaving = 0, staying] = await idsOn(world, "node1");
    const cluster = world.ceph.state();
    if (cluster) cluster.pace = { backfillMs: 3_600_000 };

    await request(world, "remove", leaving);

    const warning = `the data of osd.${leaving} will probably not fit on osd.${staying} on node1`;
    expect((await readiness(world)).includes(warning)).toBe(warns);
    expect(inCeph(world, leaving)).toMatchObject({ up: true, in: false });
  });

  test("advises no force while the OSD may hold the only copy", async () => {
    const world = await osdWorld(three, all);
    await world.ceph
      .admin()
      .command({ prefix: "osd pool set", pool: ".mgr", var: "min_size", val: "3" });
    await request(world, "replace", 1);
    await world.kube.mergePatch(
      Deployment,
      { namespace, name: "rook-ceph-osd-1" },
      { spec: { replicas: 0 } },
    );
    await rest(world);

    expect(await readiness(world)).toContain(
      "osd.1: it may hold the only copy of some data, because not all PGs are active",
    );
    expect(await readiness(world)).not.toContain("--force");
  });

  test("does not wait for a Pod that was evicted", async () => {
    const world = await osdWorld(four, all);
    const [pod] = await world.kube.list(Pod, { namespace, labels: { "ceph-osd-id": "1" } });
    const metadata = {
      namespace,
      name: "evicted",
      labels: { app: "rook-ceph-osd", rook_cluster: namespace, "ceph-osd-id": "1" },
    };
    await world.kube.create(Pod, {
      apiVersion: "v1",
      kind: "Pod",
      metadata,
      spec: { containers: [{ name: "osd", image: "ceph" }], nodeName: pod?.spec?.nodeName ?? "" },
    });
    await world.kube.mergePatch(
      Pod,
      metadata,
      { status: { phase: "Failed", reason: "Evicted" } },
      { subresource: "status" },
    );
    await request(world, "replace", 1);

    expect((await world.kube.get(Pod, metadata))?.status?.phase).toBe("Failed");
    expect(inCeph(world, 1)).toMatchObject({ isDestroyed: true });
  });

  test("names a dead node that keeps the Pod, and goes on when its Node is deleted", async () => {
    const world = await osdWorld(four, all);
    const [id = -1] = await idsOn(world, "node4");
    await world.kube.mergePatch(
      Node,
      { name: "node4" },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    await world.clock.advance(120_000);
    await request(world, "remove", id);
    expect(await readiness(world)).toMatch(
      /cannot terminate on node4, which is not ready.*delete its Node object/,
    );
    expect(
      (await world.reconcile({ namespace, name: "rook-ceph" })).requeueAfterMs,
    ).toBeGreaterThan(1000);

    await world.kube.delete(Node, { name: "node4" });
    await world.clock.advance(120_000);
    await rest(world);
    expect(inCeph(world, id)).toBeUndefined();
  });

  test("can be cancelled until the OSD is destroyed", async () => {
    const world = await osdWorld(three, all);
    await request(world, "replace", 1);
    await world.kube.mergePatch(
      Deployment,
      { namespace, name: "rook-ceph-osd-1" },
      { spec: { replicas: 0 } },
    );
    await annotate(world, [1], "replace", null);

    expect(inCeph(world, 1)).toMatchObject({ up: true, in: true });
    expect(await wipeJobs(world)).toEqual([]);
    expect(await readiness(world)).toMatch(isReady);
  });

  test("destroys nothing if the request is withdrawn just before", async () => {
    const world = await osdWorld(four, all);
    const key = { namespace, name: "rook-ceph-osd-1" };
    const get = world.kube.get.bind(world.kube);
    jest.spyOn(world.kube, "get").mockImplementation(async (kind, asked) => {
      const annotations = { "osd.rook.io/replace": null };
      if (asked.name === key.name && inCeph(world, 1)?.up === false)
        await world.kube.mergePatch(Deployment, key, { metadata: { annotations } });
      return get(kind, asked);
    });
    await request(world, "replace", 1);

    expect(inCeph(world, 1)).toMatchObject({ up: true, in: true });
    expect(endings(world)).toEqual([]);
  });

  test("goes on when a user destroys the OSD, whatever happens to the annotation", async () => {
    const world = await osdWorld(three, all);
    await request(world, "replace", 1);
    await world.kube.mergePatch(
      Deployment,
      { namespace, name: "rook-ceph-osd-1" },
      { spec: { replicas: 0 } },
    );
    await rest(world);
    await world.ceph
      .admin()
      .command({ prefix: "osd destroy-actual", id: 1, yes_i_really_mean_it: true });
    await annotate(world, [1], "replace", null);

    expect((await placedOsds(world)).map(({ id }) => id)).toEqual([0, 2]);
    expect(world.disks.writes().at(-1)?.after).toEqual({ type: "obstacle", why: ["retired", "1"] });
  });

  test("is not assumed for an OSD that a user destroys without a request: its node still takes new disks", async () => {
    const world = await osdWorld(four, all);
    const [id = -1] = await idsOn(world, "node4");
    await setDisks(world, "node4", "");
    await world.ceph
      .admin()
      .command({ prefix: "osd destroy-actual", id, yes_i_really_mean_it: true });
    await setDisks(world, "node4", "sdc#new");

    expect(
      (await placedOsds(world))
        .filter(({ hostname }) => hostname === "node4")
        .map(({ device }) => device),
    ).toContain("/dev/sdc");
  });

  test("leaves an OSD out that a user has marked out", async () => {
    const world = await osdWorld(four, all);
    await world.ceph.admin().command({ prefix: "osd out", ids: ["1"] });
    await rest(world);

    expect(inCeph(world, 1)).toMatchObject({ in: false });
  });

  test("needs the OSD's own id in the annotation", async () => {
    const world = await osdWorld(four, all);
    await annotate(world, [1], "replace", "yes-really-replace-osd-2");

    expect([1, 2].map((id) => inCeph(world, id)?.in)).toEqual([true, true]);
    expect(await readiness(world)).toMatch(
      /^ClusterCreated: .*has no effect: set it to yes-really-replace-osd-1/,
    );
  });

  test("never follows from a name that left the spec", async () => {
    const world = await osdWorld(four, all);
    const migration = { confirmation: "yes-really-migrate-osds" };
    await patchSpec(world, {
      storage: { useAllNodes: false, nodes: [], config: { encryptedDevice: "true" }, migration },
    });
    await rest(world);

    expect([0, 1, 2, 3].map((id) => inCeph(world, id)?.in)).toEqual([true, true, true, true]);
  });
});

describe("the removal of a node's OSDs", () => {
  test("purges them, and their host", async () => {
    const world = await osdWorld([...three, "sdb#d sdc#e"], all);
    await annotate(world, await idsOn(world, "node4"), "remove", "yes-really-remove-node-node4");

    expect(world.ceph.state()?.osds.size).toBe(3);
    expect(await idsOn(world, "node4")).toEqual([]);
    expect(await readiness(world)).toMatch(isReady);
  });

  test("names the mon that still runs on a node, when the node's last OSD is gone", async () => {
    const world = await osdWorld(["sdb#a sdc#e", ...four.slice(1)], all);
    for (const id of await idsOn(world, "node1")) await request(world, "remove", id);

    expect(endings(world)).toEqual([
      expect.not.stringContaining("mon a"),
      expect.stringContaining(
        "; node1 has no OSD left, but still runs mon a; before you remove the node, cordon it and run kubectl -n rook-ceph annotate deployment rook-ceph-mon-a mon.rook.io/replace=yes-really-replace-mon-a",
      ),
    ]);
  });

  test("does not purge a new OSD that has got the id of a destroyed one", async () => {
    const world = await osdWorld(four, all);
    world.ceph.surround(async ({ prefix }, run) => {
      const answer = await run();
      const successor =
        prefix === "osd dump"
          ? (answer as Partial<OsdMap>).osds?.find(({ state }) => state.includes("destroyed"))
          : undefined;
      if (successor !== undefined)
        Object.assign(successor, { uuid: "another", state: ["exists", "new"] });
      return answer;
    });
    await request(world, "remove", 1);

    expect(endings(world)).toHaveLength(1);
    expect(world.ceph.mutations().filter(({ prefix }) => prefix.startsWith("osd purge"))).toEqual(
      [],
    );
  });
});

describe("an OSD on claims", () => {
  const set = { count: 4, portable: true, encrypted: true };
  const uids = async (world: TestWorld) => {
    const objects = [
      ...(await world.kube.list(PersistentVolumeClaim, { namespace })),
      ...(await world.kube.list(Secret, { namespace })),
    ];
    return objects
      .filter(({ metadata }) => metadata.name?.includes("set1"))
      .map(({ metadata }) => metadata.uid);
  };

  test("is replaced with new claims and a new passphrase, under its id", async () => {
    const world = await osdWorld(["", "", ""], withSet(set));
    const before = await uids(world);
    const uuid = inCeph(world, 2)?.uuid;
    await request(world, "replace", 2);

    expect((await uids(world)).filter((uid) => !before.includes(uid))).toHaveLength(2);
    expect((await placedOsds(world)).map(({ id }) => id)).toEqual([0, 1, 2, 3]);
    expect(inCeph(world, 2)).toMatchObject({
      up: true,
      in: true,
      uuid: expect.not.stringMatching(uuid ?? ""),
    });
  });

  test("keeps claims that another OSD's Deployment uses", async () => {
    const world = await osdWorld(["", "", ""], withSet(set));
    const before = await uids(world);
    const labels = {
      app: "rook-ceph-osd",
      "ceph.rook.io/pvc": (await placedOsds(world))[2]?.claims?.names.data ?? "",
    };
    const template = {
      metadata: { labels },
      spec: { containers: [{ name: "osd", image: "ceph" }] },
    };
    const metadata = { namespace, name: "rook-ceph-osd-9", labels };
    const spec = { replicas: 0, selector: { matchLabels: labels }, template };
    await world.kube.create(Deployment, {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec,
    });
    await request(world, "replace", 2);

    expect(await uids(world)).toEqual(before);
    expect(await readiness(world)).toMatch(
      /^RemovingOSDs: .*will not destroy osd.2 .*Deployment: \[rook-ceph-osd-9\]/,
    );
  });

  test("is removed for good after the count was lowered", async () => {
    const world = await osdWorld(["", "", ""], withSet(set));
    await patchSpec(world, { storage: withSet({ ...set, count: 3 }) });
    await request(world, "remove", 2);

    expect(await uids(world)).toHaveLength(6);
    expect((await placedOsds(world)).map(({ id }) => id)).toEqual([0, 1, 3]);
  });
});

describe("a migration", () => {
  const migration = { confirmation: "yes-really-migrate-osds" };

  test.each([
    ["devices", four, all, { ...all, config: { encryptedDevice: "true" } }],
    [
      "claims",
      ["", "", ""],
      withSet({ count: 4, portable: true }),
      withSet({ count: 4, portable: true, encrypted: true }),
    ],
  ])("encrypts the OSDs on %s in place, one at a time", async (_, disks, from, to) => {
    const world = await osdWorld(disks, from);
    const claims = await world.kube.list(PersistentVolumeClaim, { namespace });
    let mostAway = 0;
    world.sim.store.subscribe(() => {
      mostAway = Math.max(
        mostAway,
        [0, 1, 2, 3].filter((id) => inCeph(world, id)?.in !== true).length,
      );
    });
    await patchSpec(world, { storage: { ...to, migration } });
    await rest(world, 12);

    expect((await placedOsds(world)).map(({ id, isEncrypted }) => [id, isEncrypted])).toEqual(
      [0, 1, 2, 3].map((id) => [id, true]),
    );
    expect(mostAway).toBe(1);
    expect(await world.kube.list(PersistentVolumeClaim, { namespace })).toEqual(claims);
    expect(await readiness(world)).toMatch(isReady);
  });

  test("takes no further OSD while the API server rejects the passphrase of the first", async () => {
    const world = await osdWorld(["", "", ""], withSet({ count: 5, portable: true }));
    world.kube.intercept(({ verb, kind }) =>
      kind === "Secret" && verb === "create"
        ? new KubeError("forbidden", "exceeded quota")
        : undefined,
    );
    await patchSpec(world, {
      storage: { ...withSet({ count: 5, portable: true, encrypted: true }), migration },
    });
    await rest(world, 6);

    expect((await placedOsds(world)).map(({ id }) => id)).toEqual([1, 2, 3, 4]);
    expect(await readiness(world)).toContain("exceeded quota");
  });

  test("leaves an OSD alone whose disk would get no new one, and says so", async () => {
    const world = await osdWorld([...three, "nvme0n1"], all);
    await patchSpec(world, {
      storage: { deviceFilter: "^nvme", config: { encryptedDevice: "true" }, migration },
    });
    await rest(world, 6);

    expect(
      (await placedOsds(world))
        .map(({ device, isEncrypted }) => `${device} ${isEncrypted === true}`)
        .sort(),
    ).toEqual(["/dev/nvme0n1 true", ...three.map(() => "/dev/sdb false")]);
    expect(await readiness(world)).toMatch(
      /^ClusterCreated: .*does not migrate osd.\d, osd.\d and osd.\d.* in devices/,
    );
  });

  test("leaves the OSDs of a set alone that is invalid", async () => {
    const world = await osdWorld(["", "", ""], withSet({ count: 4, portable: true }));
    const volumeClaimTemplates = [claimTemplate("data"), claimTemplate("db")];
    await patchSpec(world, {
      storage: {
        ...withSet({ count: 4, portable: true, encrypted: true, volumeClaimTemplates }),
        migration,
      },
    });
    await rest(world);

    expect(await placedOsds(world)).toHaveLength(4);
  });

  test("names the id that it waits for", async () => {
    const world = await osdWorld(four, all);
    const [id = -1] = await idsOn(world, "node4");
    await request(world, "replace", id);
    await patchSpec(world, { storage: { config: { encryptedDevice: "true" }, migration } });

    expect(await readiness(world)).toContain(
      `3 left; the next one waits until the destroyed osd.${id} has a new disk on node4`,
    );
  });

  test("is cancelled with its confirmation", async () => {
    const world = await osdWorld(three, all);
    await patchSpec(world, { storage: { config: { encryptedDevice: "true" }, migration } });
    expect(await readiness(world)).toMatch(/^RemovingOSDs: Migrating osd.0: .*2 more to migrate/);

    await patchSpec(world, { storage: { migration: null } });
    await rest(world);
    expect(await readiness(world)).toMatch(isReady);
  });
});

describe("a cancellation", () => {
  test.each([
    ["leaves an OSD out that a user had marked out", true],
    ["marks an OSD in that the operator has marked out", false],
  ])("%s, also after the goal has changed", async (_, wasOut) => {
    const world = await osdWorld(three, all);
    if (wasOut) await world.ceph.admin().command({ prefix: "osd out", ids: ["1"] });
    await request(world, "remove", 1);
    await request(world, "replace", 1);
    await annotate(world, [1], "remove", null);
    await annotate(world, [1], "replace", null);
    await rest(world);

    expect([inCeph(world, 1)?.in, await wipeJobs(world)]).toEqual([!wasOut, []]);
  });
});

test("a set migrates with its ids on nodes that also have OSDs on their disks", async () => {
  const world = await osdWorld(four, { ...all, ...withSet({ count: 2 }) });
  const ids = async () => (await placedOsds(world)).map(({ id }) => id);
  const before = await ids();
  await patchSpec(world, {
    storage: {
      ...withSet({ count: 2, encrypted: true }),
      migration: { confirmation: "yes-really-migrate-osds" },
    },
  });
  await rest(world, 8);

  expect(await readiness(world)).toMatch(isReady);
  expect(await ids()).toEqual(before);
}, 60_000);

test("a new claim leaves a node the id that waits for its disk", async () => {
  const world = await osdWorld(four, all);
  const [id = -1] = await idsOn(world, "node4");
  await request(world, "replace", id);
  await patchSpec(world, {
    storage: withSet({ count: 1, volumeClaimTemplates: [claimTemplate("data", "100Gi")] }),
  });
  await setDisks(world, "node4", "sdb#new");

  const osds = await placedOsds(world);
  expect([osds.length, osds.find((osd) => osd.id === id)?.device]).toEqual([5, "/dev/sdb"]);
}, 60_000);

test("a replaced claim gets its id on a node that also has OSDs on its disks", async () => {
  const world = await osdWorld(four, {
    ...all,
    ...withSet({ count: 1, volumeClaimTemplates: [claimTemplate("data", "8Gi")] }),
  });
  const onClaims = async () => (await placedOsds(world)).filter(({ claims }) => claims);
  const [old] = await onClaims();
  await request(world, "replace", old?.id ?? -1);

  expect(await onClaims()).toMatchObject([
    { id: old?.id, uuid: expect.not.stringMatching(old?.uuid ?? "") },
  ]);
}, 60_000);

test("a stopped OSD starts again if its request is withdrawn while the spec asks for a migration", async () => {
  const world = await osdWorld(four, all);
  const [id = -1] = await idsOn(world, "node4");
  let isBusy = true;
  world.ceph.intercept(({ prefix }) => {
    if (isBusy && prefix.startsWith("osd destroy")) throw new CephError("EBUSY", prefix, "not now");
  });
  await request(world, "replace", id);
  await patchSpec(world, {
    storage: {
      config: { encryptedDevice: "true" },
      migration: { confirmation: "yes-really-migrate-osds" },
    },
  });
  expect(inCeph(world, id)).toMatchObject({ up: false, in: false });
  expect(inCeph(world, id)?.isDestroyed).toBeUndefined();

  isBusy = false;
  await annotate(world, [id], "replace", null);
  await rest(world, 12);

  expect((await placedOsds(world)).map(({ isEncrypted }) => isEncrypted)).toEqual([
    true,
    true,
    true,
    true,
  ]);
}, 60_000);
