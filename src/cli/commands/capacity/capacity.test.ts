import { expect, test } from "@jest/globals";
import {
  GiB,
  hostsOf,
  spaceFacts,
  stepsOf,
  withPgs,
} from "../../../../test/support/space-facts.ts";
import { namespace, statusScene } from "../../../../test/support/status-scene.ts";
import { type PersistentVolume } from "../../../library/kube/index.ts";
import { plainScreen } from "../../frame/terminal.ts";
import { decideCapacity } from "./decide.ts";
import { formatCapacity } from "./explain.ts";
import { type CapacityWorld, observeCapacity } from "./observe.ts";

const volumeOf = (storage: string, volumeAttributes: Record<string, string>) =>
  ({ spec: { capacity: { storage }, csi: { volumeAttributes } } }) as unknown as PersistentVolume;

const disks = [
  ...hostsOf({ node1: [1000, 1000], node2: [1000, 1000] }, 0.375),
  ...hostsOf({ "node3-lan": [1000, 500] }, 0.5),
];
const world: CapacityWorld = {
  facts: spaceFacts(disks, [
    { pool_name: "images", stored: 600 },
    { pool_name: "archive", stored: 300, dataChunks: 2 },
  ]),
  filesystems: [],
  volumes: [
    volumeOf("1500Gi", { pool: "images" }),
    volumeOf("400Gi", { pool: "images", dataPool: "archive" }),
  ],
  portableNodes: new Map(),
};
const screenOf = (seen: CapacityWorld, ...without: string[]) =>
  formatCapacity(decideCapacity(seen, without), plainScreen);

test("a subvolume that a static volume shares with a second namespace is promised once", () => {
  const path = "/volumes/csi/csi-vol-1/x";
  const volumes = [
    volumeOf("100Gi", { pool: "images", subvolumePath: path }),
    volumeOf("100Gi", { pool: "images", staticVolume: "true", rootPath: path }),
    volumeOf("20Gi", { pool: "images", staticVolume: "true", rootPath: "/media" }),
  ];

  expect(screenOf({ ...world, volumes })).toContain("PVCs have been promised 120 GiB");
});

test("one screen has the room, its limit, the promises, and the worst disk and node", () => {
  expect(screenOf(world)).toMatchInlineSnapshot(`
"Pools on all disks: 6 OSDs, 2.2 TiB of 5.4 TiB raw used
  images (3 replicas by host)
    █████████░░░░░░░░░░░ 600 GiB stored, free space for about 675 GiB more
    The limit is the small host node3-lan, because all data needs each host.
    Ceph warns after 525 GiB more.
    PVCs have been promised 1.5 TiB, at least 225 GiB more than would fit.
  archive (2+1 chunks by host)
    ████░░░░░░░░░░░░░░░░ 300 GiB stored, free space for about 1.3 TiB more
    The limit is the small host node3-lan, because all data needs each host.
    Ceph warns after 1 TiB more.
    PVCs have been promised 400 GiB, which would not fit beside the other pools'
    PVCs.

Without the worst disk, osd.4
    ████████████████████ osd.5 on node3-lan at 150 %
    Ceph would run out of space: it stops restoring replicas to an OSD at 90 %.
    Add a disk beside that OSD, or see docs/disks/free-space.md.

Without the worst node, node1
    ██████████░░░░░░░░░░ osd.4 on node3-lan at 50 %
    Replicas remain missing until the hardware returns.
    The pools keep enough replicas to serve, if the mons keep their quorum.

All figures are estimates. Pools on the same disks share their free space.
"
`);
});

test("claims that fit in each pool may not fit on the disks that the pools share", () => {
  const verdictsFor = (images: string, archive: string) => {
    const volumes = [volumeOf(images, { pool: "images" }), volumeOf(archive, { pool: "archive" })];
    return screenOf({ ...world, volumes }).match(/which would (not fit|fit at best)/g);
  };

  // these need 80 % of each pool's room, and then 40 %
  expect(verdictsFor("1140Gi", "1380Gi")).toEqual(Array(2).fill("which would not fit"));
  expect(verdictsFor("870Gi", "840Gi")).toEqual(Array(2).fill("which would fit at best"));
});

test("--without takes OSDs and nodes together, and a node's name may have dots", () => {
  expect(decideCapacity(world, ["node3.lan", "osd.0", "osd.4"])).toMatchObject({
    without: { osds: [4, 5, 0], stoppedPools: ["images", "archive"], lostPools: ["archive"] },
  });
  expect(screenOf(world, "osd.0")).toContain(
    "Ceph restores all replicas, with the fullest OSD at 75 %.",
  );
});

test("--without says when the data has nowhere to go", () => {
  const withHosts = (...names: string[]) => ({
    ...world,
    facts: spaceFacts(hostsOf(Object.fromEntries(names.map((name) => [name, [100]])), 0.1)),
  });

  expect(screenOf(withHosts("a", "b", "c"), "a")).toContain("The data has nowhere to go");
  expect(screenOf(withHosts("a", "b", "c", "d"), "a")).not.toContain("nowhere to go");
});

test.each([
  ["osd.9", '--without specifies "osd.9", but Ceph has no such OSD'],
  ["3", "name an OSD such as osd.0, or one of node1, node2 and node3-lan"],
  ["", '--without specifies "", which is no node'],
])("--without refuses %j", (name, message) => {
  expect(() => decideCapacity(world, [name])).toThrow(message);
});

test("portable OSDs belong to the node on which they run", () => {
  const facts = spaceFacts(hostsOf({ set0: [100], set1: [100], set2: [100] }, 0.1));
  const portableNodes = new Map([0, 1, 2].map((id) => [id, id < 2 ? "crowded" : "other"]));

  expect(decideCapacity({ ...world, facts, portableNodes }, []).worstNode).toMatchObject({
    names: ["crowded"],
    stoppedPools: ["images"],
  });
});

test("the screen says what the command could not follow or read", () => {
  const steps = stepsOf("default", "choosemsr 3 host");
  const facts = spaceFacts(disks, [{ pool_name: "images" }, { pool_name: "o\u001bdd", steps }]);

  const screen = screenOf({ ...world, facts, volumes: undefined }).replaceAll(/\s+/g, " ");

  expect(screen).toMatch(/Pool o\S*d has no estimate, because the command cannot follow its CRUSH/);
  expect(screen).toContain("You may not list PersistentVolumes");
  expect(screen).not.toContain("\u001b");
});

const textOf = (facts: CapacityWorld["facts"]) =>
  screenOf({ ...world, facts }).replaceAll(/\s+/g, " ");

test.each([
  ["active+remapped+backfilling", [1, 2, 4], /^32 PGs are on the way to other OSDs/],
  ["active+undersized+degraded", [2, 4], /^32 PGs are degraded.*images may have to wait/],
  ["peering", [0, 2, 4], /^32 PGs are not active.*cannot tell which OSDs have complete replicas/],
])("the screen begins with the PGs that are %s", (state, acting, words) => {
  expect(textOf(withPgs(spaceFacts(disks), state, [0, 2, 4], acting))).toMatch(words);
});

test("the screen names a shared disk, a close result, and too few PGs", () => {
  const halves = hostsOf({ a: [100], b: [100], c: [100] }, 0.44).flatMap((disk) =>
    ["sdb", "sdb", "sdc", "sdc"].map((device) => ({ ...disk, device })),
  );
  const pool = { pool_name: "images", pg_num: 1, pg_autoscale_mode: "off" };

  const text = textOf(withPgs(spaceFacts(halves, [pool]), "active+clean", [0, 4, 8]));

  expect(text).toContain("Without the worst disk, sdb on a with osd.0 and osd.1");
  expect(text).toContain("with the fullest OSD at 88 %. The result is close");
  expect(text).toContain("The limit is the number of PGs: with only 1, osd.0 on a fills");
});

test("in a running cluster, the claims of RBD and CephFS count for their pools", async () => {
  const { world, kube } = await statusScene();

  const seen = await observeCapacity(kube, world.sim.ceph.admin(namespace), namespace);

  const { groups, worstDisk, worstNode } = decideCapacity(seen, []);
  const promised = groups.flatMap(({ pools }) =>
    pools.filter((pool) => pool.promisedBytes === GiB),
  );
  expect(promised.map(({ name }) => name).sort()).toEqual([
    "images",
    expect.stringMatching(/^myfs/),
  ]);
  expect(promised[0]?.roomBytes).toBeCloseTo(0.95 * 16 * GiB, -6);
  expect([worstDisk?.outcome, worstNode?.outcome]).toEqual(["restores", "copiesMissing"]);
}, 60_000);

test.each(["norebalance", "nobackfill", "norecover"])("the halting flag %s is named", (flag) => {
  const osdMap = { ...world.facts.osdMap, flags_set: ["noscrub", flag] };

  expect(screenOf({ ...world, facts: { ...world.facts, osdMap } })).toContain(
    `Ceph has the flag ${flag},`,
  );
});

test("a result is not close if no placement has room for the copies", () => {
  const four = [1000, 1000, 1000, 1000];
  const facts = spaceFacts(hostsOf({ a: four, b: four, c: four }, 0.5), [
    { pool_name: "images", stored: 2000 },
  ]);

  expect(decideCapacity({ ...world, facts }, ["osd.0", "osd.1"]).without).toMatchObject({
    outcome: "outOfRoom",
    isClose: false,
  });
});
