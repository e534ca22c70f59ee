import { describe, expect, test } from "@jest/globals";
import {
  allAre,
  breakMons,
  change,
  cutPower,
  keyOf,
  live,
  monsOf,
  request,
  restorePower,
  sayOf,
  startWith,
} from "../../../../test/support/mon-world.ts";
import type { TestWorld } from "../../../../test/support/test-world.ts";
import {
  Deployment,
  deleteStored,
  Node,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
} from "../../../library/kube/index.ts";
import { CephCluster, type CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { reconnectMs } from "../../ceph/commands/mon.ts";
import { monIpAnnotation } from "../../daemons/names.ts";
import { boundTo } from "../../daemons/pod/pods.ts";

const onHost: CephClusterSpec = { network: { provider: "host" } };

const ask = (world: TestWorld, id: string, value: string | null = `yes-really-replace-mon-${id}`) =>
  change(world, Deployment, `rook-ceph-mon-${id}`, {
    metadata: { annotations: { "mon.rook.io/replace": value } },
  });

const setMonIp = (world: TestWorld, node: string, address: string) =>
  change(world, Node, node, { metadata: { annotations: { [monIpAnnotation]: address } } });

const nodeOf = async ({ kube }: TestWorld, id: string) =>
  boundTo(await kube.get(Deployment, keyOf(`rook-ceph-mon-${id}`)));

const addressesOf = ({ ceph }: TestWorld) =>
  ceph
    .state()
    ?.mons.map(({ host }) => host)
    .sort();

/** Runs passes until the cluster is Ready, and returns each monmap that Ceph had meanwhile. */
async function monmapsUntilReady(world: TestWorld): Promise<string[]> {
  const seen = new Set([(await monsOf(world)).monmap]);
  for (let pass = 0; pass < 80; pass += 1) {
    await world.reconcile(request);
    await world.clock.advance(5000);
    seen.add((await monsOf(world)).monmap);
    if ((await sayOf(world)).status === "True") break;
  }
  expect(await sayOf(world)).toEqual(expect.objectContaining({ status: "True" }));
  return [...seen];
}

async function messageAtRest(world: TestWorld): Promise<string> {
  await world.settle();
  return (await sayOf(world)).message;
}

describe("on request, the operator replaces a mon", () => {
  test.each([
    { network: "Pod", spec: {}, nodes: 4, node: "node4" },
    { network: "host", spec: onHost, nodes: 4, node: "node4" },
    { network: "Pod", spec: {}, nodes: 3, node: "node2" },
  ])("by one that joins first, on $node in the $network network", async ({ spec, nodes, node }) => {
    const world = await startWith(nodes, spec);
    await ask(world, "b");

    expect(await monmapsUntilReady(world)).toEqual(["abc", "abcd", "acd"]);
    expect(await nodeOf(world, "d")).toBe(node);
    expect(world.events().map(({ message }) => message)).toContain(
      `mon d on ${node} is added to replace mon b on node2: its Deployment has the annotation mon.rook.io/replace`,
    );
  });

  test("that is the only one, and whose node is cordoned", async () => {
    const world = await startWith(3, { mon: { count: 1, allowMultiplePerNode: true } });
    await change(world, Node, "node1", { spec: { unschedulable: true } });
    await ask(world, "a");

    expect(await monmapsUntilReady(world)).toEqual(["a", "ab", "b"]);
    expect(await nodeOf(world, "b")).not.toBe("node1");
  });

  test.each([
    { network: "Pod", spec: {} },
    { network: "host", spec: onHost },
  ])("that is down in the $network network, also without failover", async ({ spec }) => {
    const healthCheck = { daemonHealth: { mon: { disabled: true } } };
    const world = await startWith(3, { ...spec, healthCheck });
    await breakMons(world, "node2", "b");
    for (const pod of await world.kube.list(Pod, { labels: { mon: "b" } }))
      await deleteStored(world.kube, Pod, pod);
    await live(world, 60);
    await ask(world, "b");

    expect((await monmapsUntilReady(world)).at(-1)).toBe("acd");
  });

  test.each([
    { network: "Pod", spec: {} },
    { network: "host", spec: onHost },
  ])("whose claim has a former class, in the $network network", async ({ spec }) => {
    const ofClass = (storageClassName: string) => ({
      mon: { count: 3, volumeClaimTemplate: { spec: { storageClassName } } },
    });
    const world = await startWith(3, { ...spec, ...ofClass("gp2") });
    await world.kube.mergePatch(CephCluster, request, { spec: ofClass("gp3") });
    expect(await messageAtRest(world)).toContain(
      'mon a has a PVC of the class "gp2", but spec.mon requests "gp3" (likewise mon b and c): replace the mon with kubectl',
    );
    await ask(world, "a");

    expect((await monmapsUntilReady(world)).at(-1)).toBe("bcd");
    const claims = await world.kube.list(PersistentVolumeClaim);
    expect(claims.map((claim) => claim.spec?.storageClassName)).toEqual(["gp2", "gp2", "gp3"]);
  });
});

test.each([
  { after: "the operator has restarted it to share its node", isAway: false },
  { after: "an outage", isAway: true },
])("the only mon serves next to its successor after $after", async ({ isAway }) => {
  const world = await startWith(3, { mon: { count: 1 } });
  if (isAway) {
    await cutPower(world, "node1");
    await live(world, 120);
    await restorePower(world, "node1");
  } else
    for (const node of ["node2", "node3"])
      await change(world, Node, node, { spec: { unschedulable: true } });
  await ask(world, "a");

  let togetherMs = 0;
  const messages = new Set<string>();
  for (let pass = 0; pass < 80 && (await monsOf(world)).monmap !== "b"; pass += 1) {
    await world.reconcile(request);
    messages.add((await sayOf(world)).message);
    if ((await monsOf(world)).quorum === "ab") togetherMs += 2500;
    await world.clock.advance(2500);
  }

  expect(await monsOf(world)).toMatchObject({ monmap: "b" });
  expect(togetherMs).toBeGreaterThanOrEqual(reconnectMs);
  expect([...messages]).toContainEqual(
    expect.stringContaining(
      "Cannot remove mon a on node1 yet: clients may know no other mon, and need up to 35 s after an election to learn of the others",
    ),
  );
});

test("the oldest mon leaves once the others have served for long, although it causes an election every 30 s", async () => {
  const world = await startWith(4);
  await ask(world, "a");

  for (let second = 0; second < 480; second += 10) {
    const state = world.ceph.state();
    if (second % 30 === 0 && state?.quorum.includes("a")) state.quorumSince = world.clock.now();
    await world.reconcile(request);
    await world.clock.advance(10_000);
  }

  expect((await monsOf(world)).monmap).toBe("bcd");
});

test("the only mon stays next to a successor that has run for long, but has just joined", async () => {
  const world = await startWith(3, { mon: { count: 1 } });
  await ask(world, "a");
  for (let pass = 0; pass < 20 && (await monsOf(world)).quorum !== "ab"; pass += 1) {
    await world.reconcile(request);
    await world.clock.advance(2500);
  }
  await world.clock.advance(600_000);
  const joinedAt = world.clock.now();
  Object.assign(world.ceph.state() ?? {}, { monsChangedAt: joinedAt, quorumSince: joinedAt });

  for (let pass = 0; pass < 3; pass += 1) await world.reconcile(request);

  expect((await monsOf(world)).monmap).toBe("ab");
});

describe("on the host network without a free node", () => {
  test("mons follow a new mon-ip only on request, and one at a time", async () => {
    const world = await startWith(3, onHost);
    for (const n of [1, 2, 3]) await setMonIp(world, `node${n}`, `198.51.100.${n}`);
    expect(await messageAtRest(world)).toContain(
      "mon a on node1 listens on 192.0.2.1, but its node's address for mons is now 198.51.100.1 (likewise mon b and c): replace the mon with kubectl -n rook-ceph annotate deployment rook-ceph-mon-a mon.rook.io/replace=yes-really-replace-mon-a",
    );
    for (const id of ["a", "b", "c"]) await ask(world, id);

    expect(await monmapsUntilReady(world)).toEqual(["abc", "bc", "bcd", "cd", "cde", "de", "def"]);
    expect(addressesOf(world)).toEqual(["198.51.100.1", "198.51.100.2", "198.51.100.3"]);
    expect(await messageAtRest(world)).not.toContain("listens on");
  });

  test("no mon may be evicted before the old one leaves, and it stays if the request ends", async () => {
    const world = await startWith(3, {
      ...onHost,
      disruptionManagement: { managePodBudgets: true },
    });
    await ask(world, "b");
    await world.reconcile(request);
    expect(await monsOf(world)).toMatchObject({ endpoints: "ac", monmap: "abc" });
    const budget = await world.kube.get(PodDisruptionBudget, keyOf("rook-ceph-mon-pdb"));
    expect(budget?.spec?.maxUnavailable).toBe(0);

    await ask(world, "b", null);

    expect(await monmapsUntilReady(world)).toEqual(["abc"]);
  });

  test("a successor that has never joined makes way for one with the corrected mon-ip", async () => {
    const world = await startWith(3, onHost);
    await setMonIp(world, "node2", "198.51.100.222");
    await breakMons(world, "node2", "d");
    await ask(world, "b");
    await live(world, 90);
    expect(await monsOf(world)).toMatchObject({ endpoints: "acd", quorum: "ac" });

    await setMonIp(world, "node2", "198.51.100.2");
    await live(world, 600);

    expect((await monmapsUntilReady(world)).at(-1)).toBe("ace");
    expect(addressesOf(world)).toContain("198.51.100.2");
  });

  test("a mon stays if its own node could not take the successor either", async () => {
    const world = await startWith(3, onHost);
    await change(world, Node, "node2", { spec: { unschedulable: true } });
    await ask(world, "b");

    expect(await messageAtRest(world)).toContain(
      "Replacing mon b on node2: its Deployment has the annotation mon.rook.io/replace; no node can take the new mon: node1 has mon a, node2 is cordoned, node3 has mon c; add or uncordon a node, or remove the annotation",
    );
    expect(await sayOf(world)).toMatchObject({ reason: "NotEnoughNodes" });
    expect(await monsOf(world)).toMatchObject({ endpoints: "abc", quorum: "abc" });
  });
});

describe("the operator replaces no mon", () => {
  test("whose annotation names another mon", async () => {
    const world = await startWith(4);
    await ask(world, "b", "yes-really-replace-mon-a");

    expect(await messageAtRest(world)).toContain(
      'annotation mon.rook.io/replace of Deployment rook-ceph-mon-b is "yes-really-replace-mon-a" and has no effect: set it to yes-really-replace-mon-b',
    );
    expect(await monsOf(world)).toEqual(allAre("abc", "2"));
  });

  test("that a user has scaled to 0, also on request", async () => {
    const world = await startWith(4);
    await change(world, Deployment, "rook-ceph-mon-b", { spec: { replicas: 0 } });
    await ask(world, "b");
    await live(world, 200);

    expect(await monsOf(world)).toMatchObject({ maxMonId: "2", monmap: "abc", quorum: "ac" });
  });

  test("whose Deployment a user has paused, also on request", async () => {
    const world = await startWith(4);
    await change(world, Deployment, "rook-ceph-mon-b", { spec: { paused: true } });
    await ask(world, "b");
    await live(world, 200);

    expect(await monsOf(world)).toMatchObject({ maxMonId: "2", monmap: "abc" });
  });

  test("outside the public range, and says how to give it another address", async () => {
    const addressRanges = { public: ["192.0.2.2/31"] };
    const world = await startWith(3, { network: { provider: "host", addressRanges } });
    expect(await messageAtRest(world)).toContain(
      "mon a on node1 listens on 192.0.2.1, outside network.addressRanges.public: name the address for mons in its node's annotation network.rook.io/mon-ip",
    );

    await setMonIp(world, "node1", "192.0.2.1");

    expect(await messageAtRest(world)).not.toContain("listens on");
  });
});

test("a new mon ignores a mon-ip that is no address, and the status says so", async () => {
  const world = await startWith(3, onHost);
  await setMonIp(world, "node2", "198.51.100.2/24");
  await ask(world, "b");
  await monmapsUntilReady(world);

  expect(addressesOf(world)).toEqual(["192.0.2.1", "192.0.2.2", "192.0.2.3"]);
  expect(await messageAtRest(world)).toContain(
    `mon d on node2 ignores its node's annotation network.rook.io/mon-ip, which is "198.51.100.2/24": set it to one IP address`,
  );
});
