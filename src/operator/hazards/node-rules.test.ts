import { describe, expect, test } from "@jest/globals";
import { patchSpec, readiness, withSet } from "../../../test/support/osd-world.ts";
import { hostsOf, spaceFacts, stepsOf } from "../../../test/support/space-facts.ts";
import { keyOf, objectOf } from "../../../test/support/store-objects.ts";
import { createTestWorld } from "../../../test/support/test-world.ts";
import { Deployment, Node, Pod } from "../../library/kube/index.ts";
import { disksAnnotation } from "../../library/simkube/controllers/nodes.ts";
import { newNode, runningNodeStatus, typedStore } from "../../library/simkube/index.ts";
import { CephBlockPool } from "../api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster, type CephClusterSpec } from "../api/ceph-cluster/ceph-cluster.ts";
import { chosenDomains } from "../capacity/domain-loss.ts";
import { crushDump } from "../ceph/commands/crush.ts";
import { osdDump } from "../ceph/commands/osd.ts";
import { daemonPlaces } from "./daemon-places.ts";
import { nodeRules } from "./node-rules.ts";

const disks = hostsOf({ a: [1, 1], b: [1, 1], c: [1, 1] });
const overOsds = { steps: stepsOf("default", "choose_firstn 0 osd") };
const oneCopy = { size: 1, min_size: 1 };
const copies = (size: number) => ({ replicated: { size } });

interface Scene {
  /** The pool `images` in Ceph, and the spec of its object. */
  readonly pool?: object;
  readonly spec?: object;
  readonly mon?: CephClusterSpec["mon"];
  /** One letter for the node of each daemon. */
  readonly mons?: string;
  readonly osds?: string;
  readonly away?: readonly number[];
}

function messagesOf({
  pool,
  spec,
  mon,
  mons = "abc",
  osds = "aabbcc",
  away = [],
}: Scene): string[] {
  const { crush, osdMap } = spaceFacts(disks, [{ pool_name: "images", ...pool }]);
  const states = osdMap.osds.map((each) =>
    away.includes(each.osd) ? ({ ...each, up: 0, in: 0, weight: 0 } as const) : each,
  );
  const found = nodeRules.DependsOnOneNode.find(objectOf(CephCluster, "rook-ceph", { mon }), {
    operator: "jackdaw",
    crush,
    osdMap: { ...osdMap, osds: states },
    children: spec === undefined ? [] : [objectOf(CephBlockPool, "images", spec)],
    places: {
      mons: new Map(mons.split("").map((node, index) => [`m${index}`, node])),
      monLabels: new Map(),
      osds: new Map(osds.split("").entries()),
      storageNodes: new Set(osds).size,
    },
  });
  return found.map(({ message }) => message);
}

test.each<[string, Scene, string]>([
  [
    "one copy without an object",
    { pool: oneCopy },
    "size 2 && ceph osd pool set images min_size 1, and once its PGs are clean, run ceph osd pool set images size 3",
  ],
  [
    "a name that fits no command",
    { pool: { ...oneCopy, pool_name: "--a" } },
    "one replica at a time",
  ],
  ["copies over OSDs", { pool: overOsds, spec: copies(3) }, "failureDomain to host"],
  ["the same without an object", { pool: overOsds }, "create-replicated images_host default host"],
  [
    "two copies that are both needed",
    { pool: { size: 2, min_size: 2 }, spec: copies(2) },
    "replicated.size to 3",
  ],
  ["three that are all needed", { pool: { min_size: 3 }, spec: copies(3) }, 'min_size to "2"'],
  ["two CRUSH hosts on one node", { osds: "aaabcc" }, "topologySpreadConstraints"],
  ["one mon", { mon: { count: 1 }, mons: "a" }, "set mon.count to 3"],
  ["two of three mons on a node", { mons: "aab" }, "yes-really-replace-mon-m1"],
])("%s: the hazard has the remedy", (_name, scene, remedy) => {
  expect(messagesOf(scene)).toEqual([expect.stringContaining(remedy)]);
});

test.each<[string, Scene]>([
  ["a copy on each host", {}],
  ["a node whose OSDs are down and out", { away: [0, 1] }],
  ["two nodes", { pool: oneCopy, osds: "aaabbb" }],
  ["a spec that asks for one copy", { pool: oneCopy, spec: copies(1) }],
  [
    "a pool on its way to more copies",
    { pool: { ...overOsds, size: 2, min_size: 1 }, spec: copies(3) },
  ],
  ["more copies than any node has OSDs to lose", { pool: { ...overOsds, size: 4, min_size: 2 } }],
  ["two mons, which have their own hazard", { mon: { count: 2 }, mons: "ab" }],
  ["a mon beside its successor", { mons: "abca" }],
  ["two of five mons on a node", { mon: { count: 5 }, mons: "aabbc" }],
  ["one mon with two external ones", { mon: { count: 1, externalMonIDs: ["x", "y"] }, mons: "a" }],
])("%s: no hazard", (_name, scene) => {
  expect(messagesOf(scene)).toEqual([]);
});

describe("with a pool that spreads by zone", () => {
  const byZone = { pool_name: "images", steps: stepsOf("default", "chooseleaf_firstn 0 zone") };

  /** One letter for the zone of each host and of each mon; a dash stands for none. */
  function causesOf({ hosts = "aabbcc", mons = "abc", others = [] as string[], pool = byZone }) {
    const inZones = hosts
      .split("")
      .map((zone, index) => ({ host: `h${index}`, size: 1, ...(zone !== "-" && { zone }) }));
    const pools = [pool, ...others.map((pool_name) => ({ pool_name }))];
    const zones = mons.split("");
    const cluster = objectOf(CephCluster, "rook-ceph", { mon: { count: zones.length } });
    const found = nodeRules.DependsOnOneNode.find(cluster, {
      operator: "jackdaw",
      ...spaceFacts(inZones, pools),
      children: ["images", "named"].map((name) => objectOf(CephBlockPool, name, copies(3))),
      places: {
        mons: new Map(zones.map((_zone, index) => [`m${index}`, `h${index}`])),
        monLabels: new Map(
          zones.map((zone, index) => [`m${index}`, { "topology.kubernetes.io/zone": zone }]),
        ),
        osds: new Map(inZones.map(({ host }, id) => [id, host])),
        storageNodes: inZones.length,
      },
    });
    return found.map(({ cause, message }) => `${cause}: ${message}`);
  }

  test.each([
    [
      "two of three mons in a zone",
      { mons: "aab" },
      /^mons\/zone: the loss of zone a .*mon\.zones/,
    ],
    ["a pool without an object", { others: ["own"] }, /^rule\/zone: .*own_zone default zone/],
    ["a host in no zone", { hosts: "abc-" }, /^outside\/zone: .*host h3, .*kubernetes.io\/zone/],
  ])("%s is a hazard", (_name, scene, text) => {
    expect(causesOf(scene)).toEqual([expect.stringMatching(text)]);
  });

  test.each([
    ["a mon in each zone", {}],
    ["two zones", { hosts: "aaabbb-", mons: "aab", others: ["own"] }],
    ["four mons, of which one of three zones must have two", { mons: "aabc" }],
    ["a pool whose own spec asks for hosts", { others: ["named"] }],
    ["one host in each zone", { hosts: "abc", others: ["own"] }],
    [
      "zones that no pool has chosen",
      { mons: "aab", pool: { ...byZone, steps: stepsOf("default", "chooseleaf_firstn 0 host") } },
    ],
  ])("%s: no hazard", (_name, scene) => {
    expect(causesOf(scene)).toEqual([]);
  });
});

describe("in a running cluster", () => {
  test("a pool by rack raises the hazard for the mons and .mgr, and its remedies end it", async () => {
    const label = "topology.rook.io/rack";
    const racks = { node1: "r1", node2: "r1", node3: "r2", node4: "r3" };
    const world = await createTestWorld({ nodes: 4, devices: {}, spec: { mon: { count: 3 } } });
    const { kube } = world;
    for (const [name, rack] of Object.entries(racks))
      await kube.mergePatch(
        Node,
        { name },
        { metadata: { labels: { [label]: rack }, annotations: { [disksAnnotation]: "sdb" } } },
      );
    await patchSpec(world, { storage: { useAllNodes: true, useAllDevices: true } });
    const byRack = { failureDomain: "rack", ...copies(3) };
    await kube.create(CephBlockPool, objectOf(CephBlockPool, "images", byRack));
    await world.settle();
    expect((await readiness(world)).split("; warning: ").slice(1)).toEqual([
      expect.stringMatching(/^the loss of rack r1 stops the quorum.*=mons\/rack\]$/),
      expect.stringMatching(/pool \.mgr, .*with failureDomain rack .*=rule\/rack\]$/),
    ]);

    const spec = { name: ".mgr", ...byRack } as const;
    await kube.create(CephBlockPool, objectOf(CephBlockPool, "builtin-mgr", spec));
    const zones = ["r1", "r2", "r3"].map((name) => ({ name }));
    await patchSpec(world, { mon: { failureDomainLabel: label, zones } });
    await world.settle();
    expect(await readiness(world)).toMatch(/Cluster created successfully$/);
    const ceph = world.ceph.admin();
    const [rack] = chosenDomains({ crush: await crushDump(ceph), osdMap: await osdDump(ceph) });
    expect(rack).toMatchObject({ type: "rack", fragile: [] });
  });

  test("growth from one node raises the hazard, and its remedies end it", async () => {
    const global = { osd_pool_default_size: "1", mon_warn_on_pool_no_redundancy: "false" };
    const world = await createTestWorld({
      nodes: 1,
      devices: {},
      disks: { node1: "sdb sdc sdd" },
      spec: {
        mon: { count: 3, allowMultiplePerNode: true },
        mgr: { count: 1 },
        cephConfig: { global },
        storage: { useAllNodes: true, useAllDevices: true },
      },
    });
    const { kube } = world;
    await kube.create(
      CephBlockPool,
      objectOf(CephBlockPool, "images", { failureDomain: "osd", ...copies(3) }),
    );
    await world.settle();
    expect(await readiness(world)).not.toContain("DependsOnOneNode");

    const store = typedStore(world.sim.store);
    for (const number of [2, 3]) {
      const address = `192.0.2.${number}`;
      const node = store.create(Node, newNode(`node${number}`, { address, disks: "sdb" }));
      store.setStatus(Node, node, runningNodeStatus([address], world.clock.now()));
    }
    await kube.mergePatch(CephCluster, keyOf("rook-ceph"), { spec: { cephConfig: null } });
    await world.settle();
    expect((await readiness(world)).split("; warning: ").slice(1)).toEqual([
      expect.stringMatching(/^the loss of node1 stops the quorum.*=mons\]$/),
      expect.stringMatching(/pool \.mgr, because size is 1; create a CephBlockPool.*=size\]$/),
      expect.stringMatching(/pool images, .*failureDomain to host.*=rule\]$/),
      expect.stringMatching(/default_size 1 and mon_warn_on_pool_no_redundancy false.*=options\]$/),
    ]);

    await kube.create(
      CephBlockPool,
      objectOf(CephBlockPool, "builtin-mgr", { name: ".mgr", ...copies(3) }),
    );
    const spec = { failureDomain: "host", enableCrushUpdates: true };
    await kube.mergePatch(CephBlockPool, keyOf("images"), { spec });
    await patchSpec(world, {
      mon: { allowMultiplePerNode: false },
      cephConfig: {
        global: { osd_pool_default_size: "3", mon_warn_on_pool_no_redundancy: "true" },
      },
    });
    await world.settle();
    expect(await readiness(world)).toMatch(/Cluster created successfully$/);
  });

  test("portable OSDs count on the nodes of their Pods, but not during a drain", async () => {
    const world = await createTestWorld({
      devices: {},
      nodes: 3,
      spec: { storage: withSet({ portable: true }) },
    });
    await world.settle();
    const { kube } = world;
    const deployments = await kube.list(Deployment);
    const pods = (await kube.list(Pod)).map((pod) => ({
      ...pod,
      spec: { containers: [], nodeName: "node1" },
    }));
    const placesNow = async () => daemonPlaces({ deployments, pods, nodes: await kube.list(Node) });

    const { osds, storageNodes } = await placesNow();
    expect([[...osds.values()], storageNodes]).toEqual([["node1", "node1", "node1"], 3]);

    await kube.mergePatch(Node, { name: "node2" }, { spec: { unschedulable: true } });
    expect([...(await placesNow()).osds.values()]).not.toContain("node1");
  });
});
