import { describe, expect, jest, test } from "@jest/globals";
import { backupOf, boundVolume } from "../../../../test/support/backup-world.ts";
import {
  changeStores,
  createRecoveryScene,
  type RecoveryScene,
} from "../../../../test/support/recovery-scene.ts";
import {
  ConfigMap,
  Deployment,
  KubeError,
  Lease,
  Node,
  PersistentVolume,
  Pod,
  VolumeAttachment,
} from "../../../library/kube/index.ts";
import { CephFilesystem } from "../../../operator/api/ceph-filesystem/ceph-filesystem.ts";

const namespace = "rook-ceph";
const hostnames = ["node1", "node2", "node3"];

async function withoutStores(lost = hostnames): Promise<RecoveryScene> {
  const scene = await createRecoveryScene();
  for (const node of lost.map(scene.node)) node.stores = [];
  return scene;
}

const messageOf = (run: Promise<boolean>) => run.then(String, (error: Error) => error.message);

test("a dry run lists all that a dead node needs, and the command goes on when its Node is deleted", async () => {
  const scene = await withoutStores(["node2"]);
  const { kube, clock } = scene.world;
  const conditions = [{ type: "Ready", status: "Unknown" }];
  await kube.mergePatch(
    Node,
    { name: "node1" },
    { status: { conditions } },
    { subresource: "status" },
  );
  expect((await messageOf(scene.run({ isDryRun: true }))).split("\n")).toEqual([
    "3 things are in the way:",
    expect.stringMatching(/--without node1$/),
    expect.stringMatching(/--without osd.0$/),
    expect.stringContaining("power that node off, delete its Node"),
  ]);

  await kube.delete(Node, { name: "node1" });
  for (const { metadata, spec } of await kube.list(Pod))
    if (spec?.nodeName === "node1") await kube.delete(Pod, metadata, { gracePeriodSeconds: 0 });
  await clock.advance(120_000);

  expect(await scene.run({ without: ["node1", "osd.0"] })).toBe(true);
});

test("an OSD that two nodes show is listed for both, and nothing stops until one is left", async () => {
  const scene = await withoutStores(["node1", "node2"]);
  const { osds } = scene.node("node1");
  osds.push(...scene.node("node3").osds);

  await expect(scene.run()).rejects.toThrow("the same OSD (osd.2 on node1, osd.2 on node3)");

  expect(scene.said.join("\n")).toMatch(/osd.2 on node1: .*\n +osd.2 on node3: /);
  expect(scene.writes).toEqual([]);
  osds.pop();
  expect(await scene.run()).toBe(true);
});

test("nothing stops while one node has a copy of its OSD's disk", async () => {
  const scene = await withoutStores(["node1", "node2"]);
  const { osds } = scene.node("node3");
  osds.push(...osds.splice(0).map((osd) => ({ ...osd, disks: ["/dev/sdb", "/dev/sdc"] })));

  await expect(scene.run()).rejects.toThrow("(osd.2 on node3 /dev/sdb, osd.2 on node3 /dev/sdc)");

  expect(scene.writes).toEqual([]);
});

test("a cluster that is shut down needs its start first", async () => {
  const scene = await withoutStores();
  await scene.world.kube.create(ConfigMap, {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { namespace, name: "jackdaw-shutdown" },
  });

  expect([await messageOf(scene.run()), scene.writes]).toEqual([
    expect.stringContaining("run jackdaw start"),
    [],
  ]);
});

test("a rebuild names a dead disk and a file system with two ranks before anything stops", async () => {
  const scene = await withoutStores();
  scene.node("node2").osds = [];
  const metadata = { namespace, name: "wide" };
  const spec = { metadataPool: {}, dataPools: [{}], metadataServer: { activeCount: 2 } };
  await scene.world.kube.create(CephFilesystem, {
    apiVersion: "ceph.rook.io/v1",
    kind: "CephFilesystem",
    metadata,
    spec,
  });

  await expect(scene.run()).rejects.toThrow(/--without osd.1\n.*--without fs.wide,/);

  expect(scene.writes).toEqual([]);
  expect(await scene.run({ without: ["osd.1", "fs.wide"] })).toBe(true);
});

test("no mon stops if the operator would start none", async () => {
  const scene = await withoutStores(["node1", "node2"]);
  const { kube } = scene.world;
  const osd = structuredClone(await kube.get(Deployment, { namespace, name: "rook-ceph-osd-0" }));
  osd?.spec?.template.spec?.containers[0]?.env?.push({
    name: "ROOK_METADATA_DEVICE",
    value: "/dev/sdx",
  });
  if (osd !== undefined) await kube.writesAs("rook").update(Deployment, osd);

  await expect(scene.run()).rejects.toThrow(
    "the operator would start no recovered mon: Rook created daemons",
  );
  expect(scene.writes).toEqual([]);
});

test("a mon that has no folder cannot be left out", async () => {
  const scene = await createRecoveryScene();
  await expect(scene.run({ without: ["mon.x"] })).rejects.toThrow(
    "no node or PVC has a directory of mon.x",
  );
});

test("an only mon that does not run is no success, although its store is sound", async () => {
  const scene = await withoutStores(["node2", "node3"]);
  const address = scene.node("node1").stores[0]?.mons["a"] ?? "";
  changeStores(scene, { mons: { a: address } });
  await scene.world.kube.mergePatch(
    ConfigMap,
    { namespace, name: "rook-ceph-mon-endpoints" },
    { data: { data: `a=${address}:6789` } },
  );
  await scene.run();

  await expect(scene.run()).rejects.toThrow(
    "mon a has no quorum, although its store and the Secret are sound",
  );
});

describe("a Pod of the command that cannot start", () => {
  const name = "jackdaw-recover-node2";

  test("has its reason told once during the wait, and again in the refusal", async () => {
    const { world, run, said } = await createRecoveryScene();
    const warning = { reason: "FailedCreatePodSandBox", message: "no IP addresses available" };
    world.sim.faults.onStart(({ metadata }) =>
      metadata.name === name ? { type: "stuck", warning } : undefined,
    );

    await expect(run()).rejects.toThrow(`Pod ${name} does not run (${warning.message}); repair`);
    expect(said.filter((line) => line.includes(name))).toEqual([
      `Pod ${name} waits: ${warning.message}`,
    ]);
  });

  test("ends the run at once if it gets no image", async () => {
    const { world, run } = await createRecoveryScene();
    world.sim.faults.onStart(({ metadata }) =>
      metadata.name === name ? { type: "noImage", message: "access denied" } : undefined,
    );
    const began = world.clock.now();

    await expect(run()).rejects.toThrow("(access denied); check that its node can pull");
    expect(world.clock.now() - began).toBeLessThan(60_000);
  });
});

describe("a full disk", () => {
  test("admits the command's Pods, and one that fails all the same is reported at once", async () => {
    const scene = await createRecoveryScene();
    const { kube, clock } = scene.world;
    const key = { namespace, name: "jackdaw-recover-node2" };
    const status = {
      phase: "Failed",
      reason: "Evicted",
      message: "The node had condition: [DiskPressure]",
    };
    const get = kube.get.bind(kube);
    const isRejected = ({ metadata, spec }: Pod) =>
      metadata.name === key.name && spec?.priorityClassName === "system-node-critical";
    jest.spyOn(kube, "get").mockImplementation(async (...call) => {
      const found = await get(...call);
      return found && isRejected(found) ? { ...found, status } : found;
    });
    const began = clock.now();

    await expect(scene.run()).rejects.toThrow(
      `Pod ${key.name} has failed (Evicted: ${status.message}); repair its node`,
    );
    expect(clock.now() - began).toBeLessThan(60_000);
  });

  test("gets no rebuilt store, and is named if it has the store for the new mon", async () => {
    const scene = await createRecoveryScene();
    scene.node("node1").freeShare = 0.04;
    await scene.run({ isDryRun: true });
    await scene.run({ isDryRun: true, without: ["mon.a", "mon.b", "mon.c"] });

    expect(scene.said.filter((line) => /95 %|rebuild a store/.test(line))).toEqual([
      expect.stringMatching(/^The disk of dataDirHostPath on node1 is 95 % full/),
      expect.stringMatching(/the only mon, d on node2$/),
    ]);
  });
});

test.each([
  ["a quota", "forbidden"],
  ["a webhook or an admission policy", "invalid"],
] as const)(
  "the command's Pods do without a priority class that %s refuses",
  async (_who, code) => {
    const scene = await withoutStores(["node1", "node2"]);
    const { kube } = scene.world;
    const create = kube.create.bind(kube);
    const refusing = (...call: Parameters<typeof create>) =>
      JSON.stringify(call[1]).includes("system-node-critical")
        ? Promise.reject(new KubeError(code, "denied"))
        : create(...call);
    jest.spyOn(kube, "create").mockImplementation(refusing);

    expect(await scene.run()).toBe(true);
  },
);

test("the Pods of a dry run have no priority with which they would preempt others", async () => {
  const scene = await createRecoveryScene();
  const create = jest.spyOn(scene.world.kube, "create");
  await scene.run({ isDryRun: true });
  expect(
    create.mock.calls.map(([, pod]) => (pod as Pod).spec?.priorityClassName ?? "none"),
  ).toEqual(["none", "none", "none"]);
});

describe("a second run", () => {
  test("is refused while the first lives, and leaves it its Pods", async () => {
    const scene = await withoutStores(["node1", "node2"]);
    let second = "";
    const confirm = async () => {
      const uids = async () =>
        (await scene.world.kube.list(Pod, { namespace })).map(({ metadata }) => metadata.uid);
      const before = await uids();
      second = await messageOf(scene.run());
      expect(await uids()).toEqual(before);
      return true;
    };

    expect(await scene.run({ confirm })).toBe(true);

    expect(second).toMatch(/^another jackdaw recover is running/);
    expect(await scene.world.names(Lease)).not.toContain("jackdaw-recovery");
  });

  test("that has taken over makes the first end without a write", async () => {
    const scene = await withoutStores(["node1", "node2"]);
    const { kube, clock } = scene.world;
    const metadata = { namespace, name: "jackdaw-recovery" };
    const confirm = async () => {
      await kube.delete(Lease, metadata);
      await kube.create(Lease, { apiVersion: Lease.apiVersion, kind: Lease.kind, metadata });
      return true;
    };

    await expect(scene.run({ confirm })).rejects.toThrow("another jackdaw recover has taken over");

    await clock.advance(5000);
    expect([scene.writes, await scene.world.names(Lease)]).toEqual([
      [],
      expect.arrayContaining([metadata.name]),
    ]);
    expect(await scene.world.names(Pod)).toContain("jackdaw-recover-node1");
  });

  test("needs the backup of the first, as the status says, or the user's consent", async () => {
    const scene = await withoutStores();
    const backup = await backupOf(scene.world);
    await expect(scene.run({ backup, killAfter: 2 })).rejects.toThrow("killed");
    expect(scene.said.at(-1)).toMatch(/^The recovery is not finished, .* Run the command again/);
    expect((await scene.world.cluster()).status?.message).toMatch(
      /with the backup of \S+: jackdaw recover .* --from FILE --key FILE$/,
    );

    await expect(scene.run()).rejects.toThrow(
      `began with the backup of ${backup.created}; give it again`,
    );

    expect(await scene.run({ dropsBackup: true })).toBe(true);
  });
});

describe("what only stopped OSDs would show", () => {
  const later = /^Unless the cluster has changed since its last readable map, .* then refuse: /;
  const pools = [{ name: "meta", metadata: "shared" }];

  test("is refused at once if a damaged store has their map, and is a warning if its map is older", async () => {
    const scene = await createRecoveryScene();
    const osds = [0, 1, 2, 7].map((id) => ({ id, uuid: `u${id}`, isIn: true, isUp: true }));
    changeStores(scene, { damage: "Corruption", osds, pools });
    for (const node of hostnames.map(scene.node)) node.areRunning = true;
    await expect(scene.run({ mayRebuild: true })).rejects.toThrow(
      /--without osd.7\n.*--without fs.shared$/,
    );
    expect(scene.writes).toEqual([]);

    changeStores(scene, { osdEpoch: 49 });
    expect(await scene.run({ mayRebuild: true })).toBe(true);
    expect(scene.said.filter((line) => later.test(line))).toHaveLength(2);
  });

  test("is a warning by the map of a backup", async () => {
    const scene = await withoutStores();
    const backup = await backupOf(scene.world);
    const tagged = [
      { pool_name: "meta", application_metadata: { cephfs: { metadata: "shared" } } },
    ];
    const osds = [0, 7].map((osd) => ({ osd, uuid: `u${osd}`, in: 1, up: 1 }));
    const osd = { epoch: 9, created: "2025-02-01T00:00:00Z", osds, pools: tagged };

    await scene.run({ isDryRun: true, backup: { ...backup, maps: { ...backup.maps, osd } } });

    expect(
      scene.said.filter((line) => later.test(line)).map((line) => line.split(" ").at(-1)),
    ).toEqual(["osd.u1,osd.u2", "osd.7", "fs.shared"]);
  });
});

test("a rebuild names an OSD on a dead node before the others stop", async () => {
  const scene = await withoutStores();
  const conditions = [{ type: "Ready", status: "Unknown" }];
  await scene.world.kube.mergePatch(
    Node,
    { name: "node1" },
    { status: { conditions } },
    { subresource: "status" },
  );
  await expect(scene.run({ without: ["node1", "osd.0"] })).rejects.toThrow(
    /Pod rook-ceph-osd-0-\S+ may still run/,
  );
});

describe("the command says that mounted volumes do not return", () => {
  const hints = ({ said }: RecoveryScene) =>
    said.filter((line) => line.includes("restart all Pods that mount volumes"));

  test("after a rebuild, also with a backup, and names their nodes", async () => {
    const scene = await withoutStores();
    const { kube } = scene.world;
    await kube.create(PersistentVolume, boundVolume("data"));
    for (const [nodeName, persistentVolumeName] of Object.entries({
      node2: "pvc-data",
      node3: "of-another-driver",
    })) {
      const spec = { attacher: "driver", nodeName, source: { persistentVolumeName } };
      await kube.create(VolumeAttachment, {
        apiVersion: "storage.k8s.io/v1",
        kind: "VolumeAttachment",
        metadata: { name: nodeName },
        spec,
      });
    }

    await scene.run({ backup: await backupOf(scene.world) });

    expect(hints(scene)).toEqual([
      expect.stringMatching(/^A rebuilt mon .*; volumes are attached to node2$/),
    ]);
  });

  test("after an interrupted run has prepared the mon", async () => {
    const scene = await withoutStores();
    while (!scene.writes.includes("rebuild on node1"))
      await expect(scene.run({ killAfter: 2 })).rejects.toThrow("killed");
    await scene.run();
    expect(hints(scene)).toEqual([expect.stringMatching(/^If the interrupted run has rebuilt/)]);
  });

  test("after a lost quorum only if the mon has another address", async () => {
    const kept = await createRecoveryScene();
    const moved = await createRecoveryScene();
    changeStores(moved, { mons: { a: "203.0.113.1", b: "203.0.113.2", c: "203.0.113.3" } });
    for (const scene of [kept, moved]) await scene.run();
    expect([hints(kept), hints(moved)]).toEqual([
      [],
      [expect.stringMatching(/^The new mon has another address/)],
    ]);
  });
});

test.each([
  ["nodes", false],
  ["claims", true],
])("--without cannot hide the %s of a quorum", async (_what, isOnClaims) => {
  const scene = await createRecoveryScene(undefined, isOnClaims);
  changeStores(scene, { state: "inQuorum" });

  await expect(scene.run({ without: scene.monPlaces })).rejects.toThrow(
    "--without hides mon a, b, c, which run and may be a sound quorum",
  );
  expect(scene.writes).toEqual([]);
});
