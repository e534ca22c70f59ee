import { describe, expect, test } from "@jest/globals";
import { exampleFilesystem } from "../../../../test/support/example-filesystem.ts";
import {
  addRook,
  devices,
  loseStores,
  namespace,
  recoverIn,
  renameNodes,
} from "../../../../test/support/recover-world.ts";
import { clockOfCommand, createRecoveryScene } from "../../../../test/support/recovery-scene.ts";
import { setNodeAddresses } from "../../../../test/support/set-node-addresses.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { Deployment, type Kube, KubeError, keyOf, Node, Pod } from "../../../library/kube/index.ts";
import { disksAnnotation } from "../../../library/simkube/controllers/nodes.ts";
import { newNode, runningNodeStatus, typedStore } from "../../../library/simkube/index.ts";
import {
  CephCluster,
  type CephClusterSpec,
} from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephError } from "../../../operator/ceph/ceph-error.ts";
import { osdDump } from "../../../operator/ceph/commands/osd.ts";
import { advise, command } from "../../../operator/daemons/trouble/advice.ts";
import { remedyFor } from "../../../operator/daemons/trouble/last-words.ts";
import type { Restored } from "./decide-start.ts";
import { explainTroubles } from "./explain-start.ts";
import { hostnameLabel } from "./places.ts";
import { watchStart } from "./watch.ts";

/** With serial numbers, the simulated disks stay with their machines. */
const disks = { node1: "sdb#disk1", node2: "sdb#disk2", node3: "sdb#disk3" };
const onHosts: CephClusterSpec = { network: { provider: "host" } };
const advisesRecovery = /jackdaw recover|run the command again/i;

const upOsds = ({ ceph }: TestWorld) =>
  [...(ceph.state()?.osds.values() ?? [])].filter(({ up }) => up).map(({ id }) => id);

const patchSpec = ({ kube }: TestWorld, spec: object) =>
  kube.mergePatch(CephCluster, { namespace, name: "rook-ceph" }, { spec });

async function deletePods(world: TestWorld, labels: Record<string, string>): Promise<void> {
  for (const pod of await world.kube.list(Pod, { namespace, labels }))
    await world.kube.delete(Pod, keyOf(pod));
  await world.clock.advance(120_000);
}

/** The nodes get new addresses without a reboot, and only the mons restart. */
async function moveToAnotherSubnet(world: TestWorld): Promise<void> {
  for (const number of [1, 2, 3])
    setNodeAddresses(typedStore(world.sim.store), `node${number}`, `198.51.100.${number}`);
  await deletePods(world, { app: "rook-ceph-mon" });
}

describe("after a move to another subnet, a recovery", () => {
  test("restarts the daemons that look for the former mons", async () => {
    const world = await createSettledWorld({ devices, spec: onHosts });
    await moveToAnotherSubnet(world);

    const { code, output } = await recoverIn(world);

    expect([code, upOsds(world)]).toEqual([0, [0, 1, 2]]);
    expect(output).toContain("is recovered");
  });

  test("names the former addressRanges in its plan, but not those of a second interface", async () => {
    const network = { ...onHosts.network, addressRanges: { public: ["192.0.2.0/24"] } };
    const world = await createSettledWorld({ devices, spec: { network } });
    await moveToAnotherSubnet(world);
    const plan = async () => (await recoverIn(world, { isDryRun: true })).output;

    expect(await plan()).toMatch(/osd.2 on node3 may have no address in 192.0.2.0\/24 .*Ranges/);
    await patchSpec(world, { network: { addressRanges: { public: ["203.0.113.0/24"] } } });
    expect(await plan()).not.toContain("addressRanges");
  });
});

describe("after the nodes were renamed, a recovery", () => {
  async function renamedWorld(spec: CephClusterSpec = {}): Promise<TestWorld> {
    const world = await createSettledWorld({ devices, disks });
    await patchSpec(world, spec);
    await renameNodes(world);
    return world;
  }
  const anyNode = { storage: { useAllNodes: true, useAllDevices: true, nodes: [] } };

  test("needs nothing more if the spec uses all nodes", async () => {
    const { code, output } = await recoverIn(await renamedWorld(anyNode));

    expect([code, output]).toEqual([0, expect.stringContaining("is recovered")]);
    expect(output).not.toContain("keeps OSDs from starting");
  });

  test("names storage.nodes in its plan and at its end, and exits with 2", async () => {
    const world = await renamedWorld();

    const { code, output } = await recoverIn(world);

    const [plan, end = ""] = output.split("Stopping the mons");
    const obstacle =
      "osd.0 on host1, osd.1 on host2 and osd.2 on host3 cannot start until spec.storage.nodes";
    expect([code, plan, end]).toEqual([
      2,
      expect.stringContaining(obstacle),
      expect.stringContaining(obstacle),
    ]);
    expect(end).not.toContain("is recovered");
    expect(end).not.toMatch(advisesRecovery);

    const nodes = [1, 2, 3].map((number) => ({
      name: `host${number}`,
      devices: [{ name: "sdb" }],
    }));
    await patchSpec(world, { storage: { nodes } });
    await world.settle();
    expect(upOsds(world)).toEqual([0, 1, 2]);
  });

  test("prints the commands that correct the Deployments of Rook's OSDs", async () => {
    const world = await renamedWorld(anyNode);
    await addRook(world);

    const { code, output } = await recoverIn(world, {}, { hasOperator: false });

    expect([code, output]).toEqual([2, expect.not.stringContaining("bring that node back")]);
    for (const [, name = "", patch = ""] of output.matchAll(/patch deployment (\S+) -p '(.*)'/g))
      await world.kube.mergePatch(
        Deployment,
        { namespace, name },
        JSON.parse(patch) as { spec: object },
      );
    await world.clock.advance(120_000);
    await world.ceph.admin().command({ prefix: "status" });
    expect(upOsds(world)).toEqual([0, 1, 2]);
  });
});

test("the plan accepts the name of a Node in storage.nodes, as the operator does", async () => {
  const { world, run, said } = await createRecoveryScene();
  const store = typedStore(world.sim.store);
  const name = "node2.example.com";
  await world.kube.delete(Node, { name: "node2" });
  const node = store.create(Node, newNode(name, { address: "192.0.2.2", disks: "" }));
  store.setStatus(Node, node, runningNodeStatus(["192.0.2.2"], world.clock.now()));
  await world.kube.mergePatch(
    Node,
    { name },
    { metadata: { labels: { [hostnameLabel]: "node2" } } },
  );
  await world.clock.advance(120_000);
  await patchSpec(world, { storage: { nodes: [{ name: "node1" }, { name }] } });

  await run({ isDryRun: true });

  expect(said.join("\n")).toContain("  - osd.2 on node3 cannot start until spec.storage.nodes");
});

describe("the watch after a recovery", () => {
  async function worldWithFilesystem(): Promise<TestWorld> {
    const world = await createSettledWorld({ devices });
    await world.kube.create(CephFilesystem, exampleFilesystem);
    await world.settle();
    return world;
  }

  /** Watches a world in which no operator acts. */
  async function watchIn(world: TestWorld, more: Partial<Restored> = {}, kube: Kube = world.kube) {
    const said: string[] = [];
    const clock = clockOfCommand(world, false);
    const tools = {
      kube,
      connector: world.ceph,
      clock,
      say: (line: string) => void said.push(line),
    };
    const former = { osds: [], monAddresses: [], without: [] };
    const restored = { ...former, fsid: "f", namespace, isUnderRook: false, hasOperator: true };
    const code = await watchStart(tools, { ...restored, ...more }, 20_000);
    return { code, output: said.join("\n") };
  }

  const stillWaits = (what: string) => ({
    code: 0,
    output: expect.stringContaining(
      `The time is up after 20 s, and the cluster still waits for ${what}.`,
    ),
  });

  test("exits with 0 while daemons are still starting, but does not say recovered", async () => {
    const world = await createSettledWorld({ devices });
    await loseStores(world);

    const result = await recoverIn(world, {}, { startsDaemons: false, timeoutMs: 20_000 });

    expect(result).toEqual(stillWaits("a quorum of the mons"));
    expect(result.output).not.toContain("is recovered");
  });

  test("believes no map that shows an OSD as up, until that has reported to the mgr", async () => {
    const world = await createSettledWorld({ devices });
    const nodes = [0, 1, 2].map((id) => ({ id, kb: id === 1 ? 0 : 100 }));
    world.ceph.surround(async ({ prefix }, run) => (prefix === "osd df" ? { nodes } : run()));

    expect(await watchIn(world)).toEqual(stillWaits("osd.1"));
  });

  test("waits for an OSD that is down in the map, although it runs and has reported", async () => {
    const world = await createSettledWorld({ devices });
    const map = await osdDump(world.ceph.admin());
    const osds = map.osds.map((each) => (each.osd === 1 ? { ...each, up: 0 } : each));
    world.ceph.surround(async ({ prefix }, run) =>
      prefix === "osd dump" ? { ...map, osds } : run(),
    );

    expect(await watchIn(world)).toEqual(stillWaits("osd.1"));
  });

  test("believes neither the map nor the mgr about an OSD that has no Pod", async () => {
    const world = await createSettledWorld({ devices });
    const former = new Map<string, unknown>();
    for (const prefix of ["osd dump", "osd df"])
      former.set(prefix, await world.ceph.admin().command({ prefix }));
    world.ceph.surround(async ({ prefix }, run) => former.get(prefix) ?? run());
    await world.kube.delete(Deployment, { namespace, name: "rook-ceph-osd-1" });
    await world.clock.advance(60_000);

    expect(await watchIn(world, { isUnderRook: true })).toEqual(stillWaits("osd.1"));
  });

  test("does not blame storage.nodes for the name of a Node whose hostname label differs", async () => {
    const world = await createSettledWorld({ devices });
    const metadata = { labels: { [hostnameLabel]: "short" } };
    await world.kube.mergePatch(Node, { name: "node2" }, { metadata });
    const nodes = [0, 1, 2].map((id) => ({ id, kb: id === 1 ? 0 : 100 }));
    world.ceph.surround(async ({ prefix }, run) => (prefix === "osd df" ? { nodes } : run()));
    const osds = [{ id: 1, uuid: "u1", fsid: "f", place: "short" }];

    expect(await watchIn(world, { osds })).toEqual(stillWaits("osd.1"));
  });

  test("exits with 2 and names the CephFilesystem that a file system in Ceph lacks", async () => {
    const world = await worldWithFilesystem();
    const former = await world.ceph.admin().command({ prefix: "fs dump" });
    await world.kube.delete(CephFilesystem, { namespace, name: "myfs" });
    await world.settle();
    world.ceph.surround(async ({ prefix }, run) => (prefix === "fs dump" ? former : run()));

    const { code, output } = await watchIn(world);

    expect([code, output]).toEqual([2, expect.stringContaining("create CephFilesystem myfs")]);
    expect(output).not.toContain("Waiting");
    expect((await watchIn(world, { without: ["fs.myfs"] })).output).toContain("is recovered");
  });

  test("believes no map while the mgr does not answer", async () => {
    const world = await createSettledWorld({ devices });
    world.ceph.surround(({ prefix }, run) =>
      prefix === "osd df" ? Promise.reject(new CephError("timedOut", prefix, "no answer")) : run(),
    );

    expect(await watchIn(world)).toEqual(stillWaits("an active mgr"));
  });

  test("believes no map that shows an MDS as active, while that has no Pod", async () => {
    const world = await worldWithFilesystem();
    expect((await watchIn(world)).output).toContain("is recovered");
    const former = await world.ceph.admin().command({ prefix: "fs dump" });
    world.ceph.surround(async ({ prefix }, run) => (prefix === "fs dump" ? former : run()));
    const labels = { app: "rook-ceph-mds" };
    for (const deployment of await world.kube.list(Deployment, { namespace, labels }))
      await world.kube.delete(Deployment, keyOf(deployment));
    await world.clock.advance(60_000);

    expect(await watchIn(world)).toEqual(stillWaits("file system myfs"));
    expect((await watchIn(world, { without: ["fs.myfs"] })).output).toContain("is recovered");
  });

  test("exits with 2 and names the trouble of an OSD's Pod, unless the user has left that out", async () => {
    const world = await createSettledWorld({ devices });
    const metadata = { annotations: { [disksAnnotation]: "" } };
    await world.kube.mergePatch(Node, { name: "node2" }, { metadata });
    await deletePods(world, { app: "rook-ceph-osd", "ceph-osd-id": "1" });

    const { code, output } = await watchIn(world);

    expect([code, output]).toEqual([
      2,
      expect.stringMatching(/NOT serve yet.*\n {2}- osd.1 .*no device/),
    ]);
    expect(output).not.toMatch(advisesRecovery);
    for (const left of ["osd.1", "node2"])
      expect(await watchIn(world, { without: [left] })).toEqual({
        code: 0,
        output: expect.stringContaining("is recovered"),
      });
  });

  test("exits with 2 and gives the remedy if the OSDs that are left serve no PG", async () => {
    const world = await createSettledWorld({ devices });
    const metadata = { annotations: { [disksAnnotation]: "" } };
    for (const name of ["node2", "node3"])
      await world.kube.mergePatch(Node, { name }, { metadata });
    await deletePods(world, { app: "rook-ceph-osd" });

    const { code, output } = await watchIn(world, { without: ["osd.1", "osd.2"] });

    expect(code).toBe(2);
    expect(output).toMatch(
      /NOT serve yet: it is missing active placement groups.\n.*bring back osd.1 and osd.2.* .mgr min_size 1\n/,
    );
    expect(output).not.toMatch(advisesRecovery);
    expect((await watchIn(world, { without: ["osd.1"] })).output).not.toContain("min_size");
  });

  test.each([
    [true, "peering"],
    [true, "stale+active+clean"],
    [false, "active+clean"],
  ])("believes no former report of PGs if the mgr has pg_ready %s and %s", async (ready, name) => {
    const world = await createSettledWorld({ devices });
    const answer = { pg_ready: ready, pg_summary: { num_pg_by_state: [{ name, num: 1 }] } };
    world.ceph.surround(async ({ prefix }, run) => (prefix === "pg stat" ? answer : run()));

    expect(await watchIn(world)).toEqual(stillWaits("active placement groups"));
  });

  test("overlooks only the mgr's own pool if a single node cannot hold three copies", async () => {
    const world = await createSettledWorld({ devices: { node1: ["sdb"] } });
    const ceph = world.ceph.admin();
    await ceph.command({ prefix: "osd pool set", pool: ".mgr", var: "size", val: "3" });
    expect((await watchIn(world)).output).toContain("is recovered");

    await ceph.command({ prefix: "osd pool create", pool: "images", pg_num: 1, size: 3 });

    expect((await watchIn(world)).code).toBe(2);
  });

  test("needs no size of an OSD that is up and out", async () => {
    const world = await createSettledWorld({ devices });
    await world.ceph.admin().command({ prefix: "osd out", ids: ["0"] });
    const uuid = world.ceph.state()?.osds.get(0)?.uuid ?? "";

    const { output } = await watchIn(world, { osds: [{ id: 0, uuid, fsid: "f", place: "node1" }] });

    expect(output).toContain("is recovered");
  });

  test("does not fail the recovery if Kubernetes stops answering", async () => {
    const world = await createSettledWorld({ devices });
    const list = () => Promise.reject(new KubeError("unreachable", "connection refused"));

    expect(await watchIn(world, {}, { ...world.kube, list })).toEqual({
      code: 0,
      output: expect.stringContaining("the command cannot see the daemons: connection refused"),
    });
  });

  test("does not begin while Rook's operator stays stopped", async () => {
    const world = await createSettledWorld({ devices });
    await addRook(world);
    const operator = { namespace, name: "rook-ceph-operator" };
    await world.kube.mergePatch(Deployment, operator, { spec: { replicas: 0 } });
    await loseStores(world, ["node1", "node2"]);

    const { code, output } = await recoverIn(world, {}, { hasOperator: false });

    expect([code, output]).toEqual([0, expect.stringContaining("only when Rook's operator runs")]);
    expect(output).not.toContain("is recovered");
  });

  test.each([
    ["a command", [advise("to restore the quorum", command`jackdaw recover`)]],
    ["a known error", remedyFor("store.db/CURRENT: does not exist") ?? ""],
  ])("never advises another recovery, as the remedy for %s does", (_source, help) => {
    const trouble = { what: "terminated", since: undefined, help };

    expect(explainTroubles([{ object: "mon d", trouble }], 0)).toEqual([
      "mon d terminated; see the log of its Pod",
    ]);
  });
});

test("if GitOps starts Rook while the mons stop, the command blames that, and no node", async () => {
  const world = await createSettledWorld({ devices });
  await addRook(world);
  await loseStores(world, ["node1", "node2"]);
  const mons = await world.kube.list(Deployment, { namespace, labels: { app: "rook-ceph-mon" } });
  const remove: Kube["delete"] = async (kind, key, how) => {
    const result = await world.kube.delete(kind, key, how);
    if (kind.kind !== "Deployment" || key.name !== "rook-ceph-mon-c") return result;
    const operator = { namespace, name: "rook-ceph-operator" };
    await world.kube.mergePatch(Deployment, operator, { spec: { replicas: 1 } });
    // Rook creates the mons of the endpoints again
    for (const { apiVersion, metadata, spec } of mons) {
      const head = { namespace, name: metadata.name, labels: metadata.labels };
      await world.kube.create(Deployment, {
        apiVersion,
        kind: "Deployment",
        metadata: head,
        spec,
      } as Deployment);
    }
    return result;
  };

  const kube = { ...world.kube, delete: remove };
  const { output } = await recoverIn(world, {}, { hasOperator: false, kube });

  expect(output.split("\n").at(-1)).toContain("somebody has changed Deployment");
});
