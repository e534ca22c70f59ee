import { describe, expect, test } from "@jest/globals";
import { backupOf } from "../../../../test/support/backup-world.ts";
import {
  changeStores,
  createRecoveryScene,
  type RecoveryScene,
} from "../../../../test/support/recovery-scene.ts";
import { ConfigMap, Deployment, Secret } from "../../../library/kube/index.ts";
import { parseKeyring } from "../../../operator/ceph/keyring.ts";
import { osdOfDeployment } from "../../../operator/cluster/for-recovery.ts";

const namespace = "rook-ceph";
const hostnames = ["node1", "node2", "node3"];
const keyOf = (letter: string) => `AQ${letter.repeat(36)}==`;
const user = (entity: string, letter: string) => ({
  entity,
  key: keyOf(letter),
  caps: { mon: "allow r" },
});
const passphrases = Object.fromEntries(
  hostnames.map((_, id) => [`dm-crypt/osd/u${id}/luks`, `secret-${id}`]),
);
const saved = {
  users: [user("client.admin", "a"), user("client.app", "b"), user("client.rotated", "c")],
  configKeys: {
    ...passphrases,
    "config/global/x": "of the store",
    "config-history/1/": "",
    blob: "<<< binary blob of length 3 >>>",
  },
};

/**
 * The nodes have rebooted, so the encrypted OSDs are locked; only last night's copy of one mon's
 * folder is left.
 */
async function withOldStore(content: object = { saved }): Promise<RecoveryScene> {
  const scene = await createRecoveryScene();
  changeStores(scene, { osdEpoch: 40, ...content });
  for (const [id, node] of hostnames.map(scene.node).entries())
    Object.assign(node, { passphrase: `secret-${id}` }, id > 0 && { stores: [] });
  return scene;
}

const rebuilt = ({ node }: RecoveryScene) => {
  const { keyring = "", configKeys } = node("node1").rebuiltWith?.saved ?? {};
  return {
    keys: Object.fromEntries(parseKeyring(keyring).map(({ entity, key }) => [entity, key])),
    configKeys,
  };
};

describe("an old store of encrypted OSDs", () => {
  const all = ["osd.0", "osd.1", "osd.2"];

  test("opens them, never starts, and gives a rebuilt store its passphrases, users and settings", async () => {
    const scene = await withOldStore();
    await expect(scene.run()).rejects.toThrow("has OSD map 40, but osd.0 on node1 has 50");
    await expect(scene.run({ without: all, trusted: "mon.a", mayRebuild: true })).rejects.toThrow(
      "take the OSDs out of --without",
    );

    await scene.run({ mayRebuild: true });

    expect(scene.writes).not.toContain("prepare on node1");
    expect(rebuilt(scene)).toEqual({
      keys: { "client.app": keyOf("b"), "client.rotated": keyOf("c") },
      configKeys: { ...passphrases, "config/global/x": "of the store" },
    });
    expect(scene.said).toContainEqual(
      expect.stringContaining("store of mon a on node1, whose last OSD map 40 is of 2025-06-01T"),
    );
  });

  test("that cannot open them starts only if the user trusts it by name", async () => {
    const scene = await withOldStore({});
    for (const how of [{}, { without: all }, { without: all, mayRebuild: true }])
      await expect(scene.run(how)).rejects.toThrow(
        /they DELETE the pools .* continue with --trust mon\.a$/,
      );
    expect(scene.writes).toEqual([]);

    expect(await scene.run({ without: all, trusted: "mon.a" })).toBe(true);
    expect(scene.said).toContainEqual(
      expect.stringMatching(/^With --trust, .* they DELETE the pools/),
    );
  });

  test("gives its passphrases also if no mon starts on it", async () => {
    const scene = await withOldStore();
    const left = {
      name: "a",
      state: "stopped",
      unreadable: "Corruption",
      saved: { users: [], configKeys: passphrases },
    } as const;
    Object.assign(scene.node("node1"), { stores: [], damaged: [left] });

    await scene.run({ mayRebuild: true });

    expect(rebuilt(scene)).toEqual({ keys: {}, configKeys: passphrases });
  });

  test.each([
    [39, { "client.app": keyOf("b"), "client.rotated": keyOf("s") }, "of the store"],
    [40, { "client.app": keyOf("n"), "client.rotated": keyOf("s") }, "of the backup"],
    [41, { "client.app": keyOf("n") }, "of the backup"],
  ])(
    "yields to Secrets, and to a backup that is not older: that has OSD map %i",
    async (epoch, keys, setting) => {
      const scene = await withOldStore();
      const backup = await backupOf(scene.world);
      const maps = { ...backup.maps, osd: { ...backup.maps.osd, epoch } };
      const data = { userID: btoa("rotated"), userKey: btoa(keyOf("s")) };
      await scene.world.kube.create(Secret, {
        apiVersion: "v1",
        kind: "Secret",
        metadata: { namespace, name: "rotated" },
        data,
      });
      const content = {
        users: [user("client.app", "n")],
        configKeys: { "config/global/x": "of the backup" },
      };

      await scene.run({ mayRebuild: true, backup: { ...backup, maps, ...content } });

      expect(rebuilt(scene)).toEqual({
        keys,
        configKeys: { ...passphrases, "config/global/x": setting },
      });
    },
  );
});

test("the Secrets of another cluster do not replace the keys of a former store", async () => {
  const scene = await createRecoveryScene("11111111-2222-4333-8444-555555555555");
  changeStores(scene, { damage: "Corruption", saved });
  const data = { userID: btoa("app"), userKey: btoa(keyOf("s")) };
  await scene.world.kube.create(Secret, {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { namespace, name: "app" },
    data,
  });

  await scene.run({ mayRebuild: true });

  expect(rebuilt(scene).keys["client.app"]).toBe(keyOf("b"));
  expect(scene.node("node1").rebuiltWith?.keys).toEqual({ "client.admin": keyOf("a") });
});

test("a damaged store is passed over, and set aside with the others", async () => {
  const scene = await createRecoveryScene();
  changeStores(scene, { damage: "Corruption" }, ["node1"]);

  await scene.run();

  expect([
    scene.writes.filter((write) => write.startsWith("prepare")),
    scene.node("node1").aside,
  ]).toEqual([["prepare on node2"], ["a"]]);
});

test.each([
  ["restored", [], "mon.a"],
  ["rebuilt", ["mon.a", "mon.b", "mon.c"], "mon.d"],
])(
  "a stopped OSD that is left out, and has a newer map than the %s store, lets only a trusted one start",
  async (_how, stores, trusted) => {
    const scene = await createRecoveryScene();
    const without = ["osd.1", ...stores];
    scene.node("node2").osds = scene.node("node2").osds.map((osd) => ({ ...osd, epoch: 51 }));
    await expect(scene.run({ without })).rejects.toThrow(`continue with --trust ${trusted}`);
    expect(scene.writes.filter((write) => write.includes(" on node"))).toEqual([]);
    await scene.world.kube.delete(ConfigMap, { namespace, name: "jackdaw-recovery" });
    for (const node of hostnames.map(scene.node)) node.areRunning = true;

    expect(await scene.run({ without, trusted })).toBe(true);

    expect(scene.said).toContainEqual(
      expect.stringMatching(/^The store does not have the newer maps of osd.1 on node2\./),
    );
  },
);

describe("a quorum", () => {
  const nothing = expect.stringContaining("there is nothing to recover");

  test("whose OSDs run is sound at once, and others only after they were opened", async () => {
    const scene = await createRecoveryScene();
    changeStores(scene, { state: "inQuorum" });
    await scene.run({ isDryRun: true });
    expect(await scene.run({ confirm: async () => false })).toBe(false);
    expect(scene.said.filter((line) => /nothing to recover|osd\.0 .* OSD map/.test(line))).toEqual(
      [],
    );

    for (const node of hostnames.map(scene.node)) node.areRunning = true;
    await scene.run();
    await scene.run({
      confirm: async () => false,
      mayRebuild: true,
      without: ["mon.a", "mon.b", "mon.c"],
    });
    expect(scene.said.at(-1)).toEqual(nothing);
  });

  test("from old snapshots is found out although no OSD runs, and is rebuilt on request", async () => {
    const scene = await createRecoveryScene();
    changeStores(scene, { state: "inQuorum", osdEpoch: 40 });
    await expect(scene.run()).rejects.toThrow("has OSD map 40, but osd.0 on node1 has 50");
    expect(scene.writes).toEqual([]);

    await scene.run({ mayRebuild: true });
    expect(scene.node("node1").rebuiltFrom).toBe("u0u1u2");
  });

  test("of one mon at an address that no Service has gets a Service there", async () => {
    const scene = await createRecoveryScene();
    changeStores(scene, { state: "inQuorum", mons: { a: "10.96.7.7" } });
    for (const node of hostnames.slice(1).map(scene.node)) node.stores = [];

    await scene.run();

    expect(scene.node("node1").stores).toMatchObject([{ name: "d", mons: { d: "10.96.7.7" } }]);
    expect(scene.said).toContainEqual(
      expect.stringContaining("in quorum, no Service has its address 10.96.7.7"),
    );
  });

  /**
   * The mons have started empty with the old fsid, and have made a blank disk their osd.0, which
   * has the Deployment of that name.
   */
  async function withSuccessor(): Promise<RecoveryScene> {
    const scene = await createRecoveryScene();
    const deployment = await scene.world.kube.get(Deployment, {
      namespace,
      name: "rook-ceph-osd-0",
    });
    const osd = { id: 0, uuid: (deployment && osdOfDeployment(deployment)?.uuid) ?? "" };
    changeStores(scene, {
      state: "inQuorum",
      osdEpoch: 90,
      createdAt: "2026-01-01T00:00:00Z",
      osds: [{ ...osd, isIn: true, isUp: true }],
    });
    const { osds } = scene.node("node3");
    osds.push(
      ...osds.map((each) => ({ ...each, ...osd, epoch: 90, createdAt: "2026-01-01T00:05:00Z" })),
    );
    return scene;
  }

  test("that knows only a new OSD is named, and replaced on request without that OSD", async () => {
    const scene = await withSuccessor();
    await expect(scene.run()).rejects.toThrow(
      /has started empty .* its osd.0 on node1, osd.1 on node2, osd.2 on node3; .* --rebuild/,
    );
    expect(scene.writes).toEqual([]);

    await scene.run({ mayRebuild: true });

    expect(scene.node("node1").rebuiltFrom).toBe("u0u1u2");
    expect(scene.said).toContain(
      "It gives up the data on osd.0 on node3, and deletes their Deployments; wipe those disks afterwards.",
    );
    expect(
      scene.writes.filter((write) => write.startsWith("delete Deployment rook-ceph-osd")),
    ).toEqual(["delete Deployment rook-ceph-osd-0"]);
  });

  test("is not replaced for another reason than the user has confirmed", async () => {
    const scene = await withSuccessor();
    const { stores } = scene.node("node1");
    for (const node of hostnames.map(scene.node)) node.stores = [];
    const answers = [true, false];
    const confirm = async () =>
      Object.assign(scene.node("node1"), { stores }) && answers.shift() === true;
    await expect(scene.run({ mayRebuild: true, confirm })).rejects.toThrow("is not finished");
  });
});

test("a rebuild does not take the maps of a later cluster with the same fsid", async () => {
  const scene = await createRecoveryScene();
  for (const node of hostnames.map(scene.node)) node.stores = [];
  scene.node("node3").collected = {
    osds: [{ id: 2, uuid: "u2", isIn: true, isUp: true }],
    createdAt: "2026-01-01T00:00:00Z",
  };
  await expect(scene.run()).rejects.toThrow("which does not know osd.0 on node1, osd.1 on node2;");
});

describe("mons in quorum that know the OSDs, but have never seen one up", () => {
  async function createdAt(time: string, wasUp = [false, false, false]): Promise<string> {
    const scene = await createRecoveryScene();
    const osds = wasUp.map((each, id) => ({
      id,
      uuid: `u${id}`,
      isIn: true,
      isUp: false,
      wasUp: each,
    }));
    changeStores(scene, {
      state: "inQuorum",
      osds,
      osdEpoch: 60,
      createdAt: `${time}:00.000000+0000`,
    });
    await scene.run();
    return scene.node("node1").rebuiltFrom ?? "kept";
  }

  test("are replaced if they are younger than the OSDs", async () => {
    expect(await createdAt("2025-07-01T00:00")).toBe("u0u1u2");
  });

  test("stay if a wrong clock can explain that, or one OSD has served them", async () => {
    expect([
      await createdAt("2025-01-01T00:30"),
      await createdAt("2025-07-01T00:00", [true, false, false]),
    ]).toEqual(["kept", "kept"]);
  });
});
