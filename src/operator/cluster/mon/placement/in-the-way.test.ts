import { describe, expect, test } from "@jest/globals";
import { runFor } from "../../../../../test/support/go-back.ts";
import {
  change,
  cutPower,
  live,
  monsOf,
  request,
  restorePower,
  sayOf,
} from "../../../../../test/support/mon-world.ts";
import { createTestWorld, type TestWorld } from "../../../../../test/support/test-world.ts";
import { Deployment, deleteStored, Node, Pod } from "../../../../library/kube/index.ts";
import { typedStore } from "../../../../library/simkube/index.ts";
import { CephCluster, type CephClusterSpec } from "../../../api/ceph-cluster/ceph-cluster.ts";

const labels = { app: "rook-ceph-mon" };
const labelSelector = { matchLabels: labels };
const apartBy = (topologyKey: string): CephClusterSpec => ({
  placement: {
    mon: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector, topologyKey }],
      },
    },
  },
});
const apart = apartBy("room");
const spread = (more: object): CephClusterSpec => ({
  placement: {
    mon: {
      topologySpreadConstraints: [
        {
          labelSelector,
          topologyKey: "room",
          maxSkew: 1,
          whenUnsatisfiable: "DoNotSchedule",
          ...more,
        },
      ],
    },
  },
});
const onClaims = { count: 3, volumeClaimTemplate: { spec: { storageClassName: "fast" } } };

/** A cluster that is Ready. node1, node2… are in these rooms. */
async function start(rooms: string, spec: CephClusterSpec): Promise<TestWorld> {
  const world = await createTestWorld({
    devices: { node1: ["sdb"] },
    nodes: rooms.length,
    spec: { mon: { count: 3 }, mgr: { count: 1 }, crashCollector: { disable: true }, ...spec },
  });
  for (const [index, room] of rooms.split("").entries())
    await change(world, Node, `node${index + 1}`, { metadata: { labels: { room } } });
  await world.settle();
  expect(await sayOf(world)).toMatchObject({ status: "True" });
  return world;
}

const podsOf = (world: TestWorld, mon: string) =>
  world.kube.list(Pod, { labels: { ...labels, mon } });
const nodeOf = async (world: TestWorld, id: string) =>
  (await podsOf(world, id))[0]?.spec?.nodeName ?? "";
const setSpec = (world: TestWorld, spec: object) =>
  world.kube.mergePatch(CephCluster, request, { spec });
const cordon = (world: TestWorld, node: string) =>
  change(world, Node, node, { spec: { unschedulable: true } });

const killNode = async (world: TestWorld, id: string) => cutPower(world, await nodeOf(world, id));

async function damageStore(world: TestWorld, id: string): Promise<void> {
  world.sim.faults.onStart(({ metadata }) =>
    metadata.labels?.["mon"] === id ? { type: "crash", exitCode: 1, message: "" } : undefined,
  );
  for (const pod of await podsOf(world, id)) await deleteStored(world.kube, Pod, pod);
}

const annotate = (world: TestWorld, id: string) =>
  change(world, Deployment, `rook-ceph-mon-${id}`, {
    metadata: { annotations: { "mon.rook.io/replace": `yes-really-replace-mon-${id}` } },
  });

/** Runs until these mons are the monmap and its quorum; returns the size of the smallest quorum. */
async function becomes(world: TestWorld, ids: string, seconds = 1200): Promise<number> {
  let fewest = Number.POSITIVE_INFINITY;
  for (let left = seconds; left > 0; left -= 30) {
    await world.reconcile(request);
    await world.clock.advance(30_000);
    const { quorum, deployments } = await monsOf(world);
    fewest = Math.min(fewest, quorum.length);
    if (quorum === ids && deployments === ids) break;
  }
  expect(await monsOf(world)).toMatchObject({ monmap: ids, quorum: ids, deployments: ids });
  return fewest;
}

/** Runs until the pass that adds mon d, whose Pod Kubernetes has not scheduled yet. */
async function untilMonIsAdded(world: TestWorld): Promise<void> {
  for (let pass = 0; pass < 40 && (await monsOf(world)).maxMonId === "2"; pass += 1) {
    await world.clock.advance(30_000);
    await world.reconcile(request);
  }
  expect(await monsOf(world)).toMatchObject({ maxMonId: "3" });
}

const causes = [
  ["its node dies", killNode],
  ["it no longer starts", damageStore],
  ["a user annotates it", annotate],
] as const;

describe.each(causes)(
  "a mon whose Pod is in the way of its successor is replaced if %s",
  (_cause, hit) => {
    test.each([
      ["an anti-affinity", apart],
      ["the host network", { ...apart, network: { provider: "host" } }],
      ["PVCs", { ...apart, mon: onClaims }],
      ["nodes that mons may share", { ...apart, mon: { count: 3, allowMultiplePerNode: true } }],
      ["a spread constraint", spread({ minDomains: 4, nodeAffinityPolicy: "Ignore" })],
      ["a spread constraint and PVCs", { ...spread({ minDomains: 4 }), mon: onClaims }],
    ] as const)("with %s", async (name, spec) => {
      const world = await start("xyzxyz", spec);
      const others = [await podsOf(world, "a"), await podsOf(world, "c")];
      await hit(world, "b");

      // a spread constraint does not count the Pod on the dead node, so the mon itself moves
      const moves = hit === killNode && name === "a spread constraint and PVCs";
      if (moves) await runFor(world, 900, 120);
      expect(await becomes(world, moves ? "abc" : "acd")).toBeGreaterThanOrEqual(2);
      expect([await podsOf(world, "a"), await podsOf(world, "c")]).toEqual(others);
    });

    test("with five mons", async () => {
      const world = await start("vwxyzw", { ...apart, mon: { count: 5 } });
      await hit(world, "b");

      expect(await becomes(world, "acdef")).toBe(4);
    });
  },
);

describe("under an anti-affinity among the mons", () => {
  test("a new cluster starts its mons in different rooms", async () => {
    const world = await start("xxxyz", apart);

    expect(await monsOf(world)).toMatchObject({ quorum: "abc" });
  });

  test.each(causes)("the new mon joins first if a room is free, and %s", async (_cause, hit) => {
    const world = await start("xyzyw", apart);
    await hit(world, "b");
    await untilMonIsAdded(world);

    expect((await monsOf(world)).monmap).toContain("b");
    await becomes(world, "acd");
    expect(await nodeOf(world, "d")).toBe("node5");
  });

  test("a mon is replaced on its own node if a user asks for it, and no other mon restarts", async () => {
    const world = await start("xyz", apartBy("kubernetes.io/hostname"));
    const others = await podsOf(world, "a");
    await annotate(world, "b");
    await live(world, 10);

    expect((await sayOf(world)).message).toContain(
      "the operator first removes it from the monmap, because placement.mon.podAntiAffinity allows no new mon beside it",
    );
    await becomes(world, "acd");
    expect(await podsOf(world, "a")).toEqual(others);
  });

  test("a lost mon stays in the monmap if stopping it frees the only node", async () => {
    const world = await start("xyzx", apart);
    await damageStore(world, "b");
    await untilMonIsAdded(world);

    expect((await monsOf(world)).monmap).toContain("b");
    await becomes(world, "acd");
  });

  test("a mon stays if its node comes back in time", async () => {
    const world = await start("xyzy", apart);
    await cutPower(world, "node2");
    // after each pass, because the next one would take back a mon that was dismissed too early
    for (let seconds = 0; seconds < 480; seconds += 30) {
      await world.reconcile(request);
      expect(await monsOf(world)).toMatchObject({ endpoints: "abc", deployments: "abc" });
      await world.clock.advance(30_000);
    }
    await restorePower(world, "node2");
    await runFor(world, 300, 60);

    expect(await monsOf(world)).toMatchObject({ maxMonId: "2", quorum: "abc" });
  });

  /** Mon b has left the monmap, and its Pod on a dead node keeps that of mon d Pending. */
  async function startWithPodInTheWay(): Promise<TestWorld> {
    const world = await start("xyzy", apart);
    await killNode(world, "b");
    await annotate(world, "b");
    for (let pass = 0; pass < 80 && (await podsOf(world, "d")).length === 0; pass += 1) {
      await world.reconcile(request);
      await world.clock.advance(3000);
    }
    return world;
  }

  test("the Pod of a removed mon is left to the kubelet while its node is Ready", async () => {
    const world = await startWithPodInTheWay();
    await world.clock.advance(120_000);
    const store = typedStore(world.sim.store);
    const reportReady = (status: string) => {
      const node = store.get(Node, { name: "node2" }) as Node;
      store.setStatus(Node, node, { ...node.status, conditions: [{ type: "Ready", status }] });
    };

    reportReady("True");
    await world.reconcile(request);
    expect(await podsOf(world, "b")).toHaveLength(1);

    reportReady("Unknown");
    await world.reconcile(request);
    expect(await podsOf(world, "b")).toEqual([]);
  });

  test("the Pod of a removed mon keeps its grace period", async () => {
    const world = await startWithPodInTheWay();
    await world.reconcile(request);

    expect(await podsOf(world, "b")).toHaveLength(1);
    expect(await monsOf(world)).toMatchObject({ deployments: "acd", monmap: "ac" });
    await becomes(world, "acd");
  });

  test("of two lost mons, the one is replaced whose room has a free node", async () => {
    const world = await start("vwxyzy", { ...apart, mon: { count: 5 } });
    await killNode(world, "b");
    await killNode(world, "d");
    await runFor(world, 1500, 60);

    expect(await monsOf(world)).toMatchObject({ monmap: "abcef", quorum: "acef" });
  });

  test("a successor that fails makes way for the next", async () => {
    const world = await start("xyzyy", apart);
    await damageStore(world, "d");
    await killNode(world, "b");

    await becomes(world, "ace", 2400);
  });

  test("the room of the lost mon is used if the successor fails in the free room", async () => {
    const world = await start("xyzyw", apart);
    world.sim.faults.onStart(({ spec }) =>
      spec?.nodeName === "node5" ? { type: "crash", exitCode: 1, message: "" } : undefined,
    );
    await killNode(world, "b");

    await becomes(world, "ace", 2400);
    expect(await nodeOf(world, "e")).toBe("node4");
  });

  test("a successor that the old mon's Pod keeps Pending is given up", async () => {
    const world = await start("xyzw", apart);
    const taints = [{ key: "late", effect: "NoSchedule" }];
    await killNode(world, "b");
    await untilMonIsAdded(world);
    await change(world, Node, "node4", { metadata: { labels: { room: "y" } }, spec: { taints } });
    await world.clock.advance(1000);
    await change(world, Node, "node4", { spec: { taints: null } });

    await becomes(world, "ace", 2400);
  });

  test("the Pod of a removed mon stays on its dead node if it is in nobody's way", async () => {
    const world = await start("xyzw", apart);
    await killNode(world, "b");
    await becomes(world, "acd");
    await cordon(world, "node4");
    for (const pod of await podsOf(world, "d")) await deleteStored(world.kube, Pod, pod);
    await live(world, 120);

    expect(await podsOf(world, "b")).toHaveLength(1);
  });

  test("the Pod of a mon in the monmap stays on its dead node, although it is in its own way", async () => {
    const world = await start("xyzy", { ...apart, mon: onClaims });
    const node = await nodeOf(world, "b");
    await cutPower(world, node);
    await live(world, 400);

    const nodes = (await podsOf(world, "b")).map(({ spec }) => spec?.nodeName ?? "Pending");
    expect(nodes.sort()).toEqual(["Pending", node]);
  });
});

describe("no mon is removed first, and the status names the rule and the remedy", () => {
  async function expectKept(world: TestWorld, monmap: string, ...words: string[]): Promise<void> {
    await runFor(world, 1500, 120);
    expect(await monsOf(world)).toMatchObject({ monmap, endpoints: monmap, deployments: monmap });
    const { message } = await sayOf(world);
    for (const each of words) expect(message).toContain(each);
  }

  test("if the room of a lost mon has no other node", async () => {
    const world = await start("xyzx", apart);
    await killNode(world, "b");

    await expectKept(
      world,
      "abc",
      "node4 is excluded by placement.mon.podAntiAffinity because of Pod rook-ceph-mon-a-",
      "add a node that placement.mon.podAntiAffinity allows, or bring node2 back",
    );
  });

  test("if the other node of its room is too small", async () => {
    const resources = { mon: { requests: { memory: "1Gi" } } };
    const world = await start("xyzy", { ...apart, resources });
    await world.kube.mergePatch(
      Node,
      { name: "node4" },
      { status: { allocatable: { memory: "512Mi" } } },
      { subresource: "status" },
    );
    await killNode(world, "b");

    await expectKept(world, "abc", "node4 has too little memory");
  });

  test("if fewer than two mons would remain", async () => {
    const world = await start("xyy", { ...apart, mon: { count: 2 } });
    await annotate(world, "b");

    await expectKept(
      world,
      "ab",
      "placement.mon.podAntiAffinity allows no new mon beside it, and the cluster cannot spare it; remove that rule until the mon is replaced, or use mon.zones instead",
    );
    await setSpec(world, { placement: { mon: null } });
    await becomes(world, "ac");
  });

  test("if another mon is down", async () => {
    const world = await start("xyzy", apart);
    await killNode(world, "c");
    await live(world, 120);
    await annotate(world, "b");

    await expectKept(world, "abc", "bring node3 back");
    expect((await monsOf(world)).quorum).toBe("ab");
  });

  test("if more mons are wanted than there are rooms", async () => {
    const world = await start("xyzxy", apart);
    await setSpec(world, { mon: { count: 5 } });

    await expectKept(world, "abc", "add nodes that placement.mon.podAntiAffinity allows");
  });

  const notNode2 = {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [
        {
          matchExpressions: [
            { key: "kubernetes.io/hostname", operator: "NotIn", values: ["node2"] },
          ],
        },
      ],
    },
  };

  test.each([
    ["another node", "b", "acd", { placement: { mon: { nodeAffinity: notNode2 } } }],
    ["PVCs", "a", "bcd", { mon: onClaims }],
  ])("if only the spec requests %s, until a user agrees", async (_what, id, after, spec) => {
    const world = await start("xyzy", apart);
    await setSpec(world, spec);

    await expectKept(
      world,
      "abc",
      `placement.mon.podAntiAffinity allows no new mon beside it; to let the operator remove it first, run kubectl -n rook-ceph annotate deployment rook-ceph-mon-${id} mon.rook.io/replace=yes-really-replace-mon-${id}`,
    );
    await annotate(world, id);
    await becomes(world, after);
  });

  test("if it is the tie-breaker of a stretch cluster", async () => {
    const zones = [{ name: "x" }, { name: "y" }, { name: "z", arbiter: true }];
    const stretchCluster = { failureDomainLabel: "topology.kubernetes.io/zone", zones };
    const world = await createTestWorld({
      devices: Object.fromEntries([1, 2, 3, 4].map((n) => [`node${n}`, ["sdb"]])),
      nodes: 6,
      spec: { ...apart, mon: { count: 5, stretchCluster } },
    });
    for (const [index, zone] of "xxyyzz".split("").entries())
      await change(world, Node, `node${index + 1}`, {
        metadata: { labels: { "topology.kubernetes.io/zone": zone, room: "pqrstt"[index] } },
      });
    await world.settle();
    await cutPower(world, "node5");

    await expectKept(
      world,
      "abcde",
      "placement.mon.podAntiAffinity allows no new mon beside it, and the cluster cannot spare it; if node5 is not ready, bring it back, or switch it off",
    );
  });
});
