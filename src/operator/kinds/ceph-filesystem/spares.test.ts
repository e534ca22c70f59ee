import { describe, expect, test } from "@jest/globals";
import { createCutOffScene, placedOn } from "../../../../test/support/cut-off-scene.ts";
import { drainNode } from "../../../../test/support/drain-node.ts";
import { exampleFilesystem } from "../../../../test/support/example-filesystem.ts";
import { runFor } from "../../../../test/support/go-back.ts";
import { createScene } from "../../../../test/support/kind-scene.ts";
import { keyOf } from "../../../../test/support/store-objects.ts";
import { Deployment, Pod, Secret } from "../../../library/kube/index.ts";
import { CephCluster } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";

type Servers = Partial<CephFilesystem["spec"]["metadataServer"]>;

/** A file system whose MDSs all run on one node. */
async function withMdssOn(node: string, servers: Servers = {}) {
  const scene = await createCutOffScene();
  const { world } = scene;
  const spec = { ...exampleFilesystem.spec, metadataServer: { activeCount: 1, ...servers } };
  await scene.startOn(node, () =>
    world.kube.create(CephFilesystem, { ...exampleFilesystem, spec }),
  );
  const fsMap = () => world.ceph.state()?.fsMap;
  return {
    ...scene,
    filesystem: () => fsMap()?.filesystems.get("myfs"),
    /** The MDSs that have a Deployment. */
    mdss: async () =>
      (await world.names(Deployment)).flatMap((name) => /-mds-(.*)/.exec(name)?.[1] ?? []),
    /** The MDSs that are active, and not laggy. */
    serving: () =>
      (fsMap()?.mdss ?? [])
        .filter(({ state, laggySince }) => state === "active" && laggySince === undefined)
        .map(({ name }) => name)
        .sort(),
    ready: () => world.conditionOf(CephFilesystem, "myfs", "Ready"),
    nodeOf: async (mds: string) =>
      (await world.kube.list(Pod, { labels: { mds } }))[0]?.spec?.nodeName,
    async deletePodOf(mds: string) {
      for (const { metadata } of await world.kube.list(Pod, { labels: { mds } }))
        await world.kube.delete(Pod, keyOf(metadata.name));
    },
  };
}

/** The spare myfs-b serves, because node3 has lost its peers. */
async function withSpare() {
  const scene = await withMdssOn("node3");
  scene.setPower("node3", "no-peers");
  await scene.run(90);
  expect(scene.serving()).toEqual(["myfs-b"]);
  return scene;
}

describe("a node with MDSs loses its peers", () => {
  test.each([
    ["the only MDS", "node3", {}, ["myfs-b"]],
    ["the only MDS, without a mon or an OSD", "node4", {}, ["myfs-b"]],
    ["an MDS and its standby", "node3", { activeStandby: true }, ["myfs-c"]],
    ["two ranks", "node3", { activeCount: 2 }, ["myfs-c", "myfs-d"]],
  ])("%s: spares serve until the repair", async (_what, node, servers, spares) => {
    const scene = await withMdssOn(node, servers);
    const before = { mdss: await scene.mdss(), secrets: await scene.world.names(Secret) };

    scene.setPower(node, "no-peers");
    await scene.run(90);
    expect(scene.serving()).toEqual(spares);
    await scene.run(360);
    expect(scene.serving()).toEqual(spares);
    expect(await scene.mdss()).toEqual([...before.mdss, ...spares]);

    scene.setPower(node, "on");
    await scene.world.settle();
    expect({ mdss: await scene.mdss(), secrets: await scene.world.names(Secret) }).toEqual(before);
    expect(scene.world.ceph.state()?.entities.has(`mds.${spares[0]}`)).toBe(false);
    expect(await scene.ready()).toMatchObject({ status: "True" });
  });

  test("the status message tells of the spare", async () => {
    const { world } = await withSpare();

    expect((await world.conditionOf(CephFilesystem, "myfs", "Progressing"))?.message).toContain(
      "Spare MDSs of myfs: myfs-b, because node3 had lost contact with Ceph; waiting for myfs-a to run",
    );
  });

  test("a spare keeps to the placement, and avoids that node although it is the emptiest", async () => {
    const scene = await withMdssOn("node4", { placement: placedOn("node2", "node4") });

    scene.setPower("node4", "no-peers");
    await scene.run(90);

    expect(await scene.nodeOf("myfs-b")).toBe("node2");
  });

  test("if the placement allows no other node, one spare waits, and the status says why", async () => {
    const scene = await withMdssOn("node3", { placement: placedOn("node3") });

    scene.setPower("node3", "no-peers");
    await scene.run(150);
    expect(await scene.mdss()).toEqual(["myfs-a", "myfs-b"]);
    const progress = await scene.world.conditionOf(CephFilesystem, "myfs", "Progressing");
    expect(progress?.message).toMatch(/mds myfs-b .*0\/5 nodes are available/);

    scene.setPower("node3", "on");
    await scene.run(60);
    expect(await scene.mdss()).toEqual(["myfs-a"]);
  });

  test("an MDS that restarts there never becomes ready, and gets a spare too", async () => {
    const scene = await withMdssOn("node3");
    const others = ["node1", "node2", "node4", "node5"];

    scene.setPower("node3", "no-peers");
    await scene.cordon(others, true);
    await scene.deletePodOf("myfs-a");
    await scene.run(120);
    await scene.cordon(others, false);
    await scene.run(60);

    expect([await scene.nodeOf("myfs-a"), scene.serving()]).toEqual(["node3", ["myfs-b"]]);
  });

  test("the spare's node follows: a second spare serves", async () => {
    const scene = await withSpare();
    await scene.run(60);

    scene.setPower((await scene.nodeOf("myfs-b")) ?? "", "no-peers");
    await scene.run(90);

    expect(scene.serving()).toEqual(["myfs-c"]);
  });

  test("the spare's node loses power: the spare moves", async () => {
    const scene = await withSpare();
    const others = ["node1", "node2", "node3", "node5"];
    await scene.cordon(others, true);
    await scene.deletePodOf("myfs-b");
    await scene.run(60);
    await scene.cordon(others, false);

    scene.setPower("node4", "off");
    await scene.run(60);
    // as Kubernetes does when the node is no longer Ready
    await scene.deletePodOf("myfs-b");
    await scene.run(120);

    expect(scene.serving()).toEqual(["myfs-b"]);
    expect(await scene.podsOf("mds")).toContainEqual(
      expect.objectContaining({
        spec: expect.objectContaining({ nodeName: expect.stringMatching(/node[125]/) }),
      }),
    );
  });

  test("a link that comes and goes does not take the rank from a new spare", async () => {
    const scene = await withSpare();

    for (const power of ["on", "no-peers", "on", "no-peers", "on"] as const) {
      scene.setPower("node3", power);
      await scene.run(30);
      expect(scene.serving()).toEqual(["myfs-b"]);
    }
    await scene.run(180);

    expect([await scene.mdss(), scene.serving()]).toEqual([["myfs-a"], ["myfs-a"]]);
  });
});

describe("no spare starts", () => {
  type Scene = Awaited<ReturnType<typeof withMdssOn>>;
  const paused = { metadata: { labels: { [doNotReconcileLabel]: "true" } } };

  test.each<[string, (scene: Scene) => unknown]>([
    ["for a failed file system", (s) => Object.assign(s.filesystem() ?? {}, { joinable: false })],
    [
      "for a paused file system",
      (s) => s.world.kube.mergePatch(CephFilesystem, keyOf("myfs"), paused),
    ],
    [
      "for an MDS that a user holds",
      (s) => s.world.kube.mergePatch(Deployment, keyOf("rook-ceph-mds-myfs-a"), paused),
    ],
    ["without a quorum", (s) => s.setPower("node2", "no-peers")],
  ])("%s", async (_when, prepare) => {
    const scene = await withMdssOn("node3");

    // a spare that is removed again counts, too
    const written = new Set<string | undefined>();
    scene.world.sim.store.subscribe((_kind, { object }) => void written.add(object.metadata.name));

    await prepare(scene);
    scene.setPower("node3", "no-peers");
    await scene.run(120);

    expect(written).not.toContain("rook-ceph-mds-myfs-b");
  });

  test("if a standby has taken over", async () => {
    const scene = await withMdssOn("node3", { activeStandby: true });
    await scene.startOn("node2", () => scene.deletePodOf("myfs-b"));

    scene.setPower("node3", "no-peers");
    await scene.run(120);

    expect([await scene.mdss(), scene.serving()]).toEqual([["myfs-a", "myfs-b"], ["myfs-b"]]);
  });

  test.each(["no-peers", "off"] as const)("for half a minute with a node %s", async (power) => {
    const scene = await withMdssOn("node3");

    scene.setPower("node3", power);
    await scene.run(45);

    expect(await scene.mdss()).toEqual(["myfs-a"]);
  });

  test("if Kubernetes has noticed the loss of the node", async () => {
    const tolerations = [{ key: "node.kubernetes.io/unreachable", operator: "Exists" }];
    const scene = await withMdssOn("node3", { placement: { tolerations } });

    scene.setPower("node3", "off");
    await scene.run(120);

    expect(await scene.mdss()).toEqual(["myfs-a"]);
  });

  test("for an MDS that hangs in a cluster of one node", async () => {
    const { world, put } = await createScene();
    const pool = { replicated: { size: 1, requireSafeReplicaSize: false } };
    const metadataServer = { activeCount: 1 };
    await put(CephFilesystem, "myfs", { metadataPool: pool, dataPools: [pool], metadataServer });

    for (const mds of world.ceph.state()?.fsMap.mdss ?? []) mds.laggySince = world.clock.now();
    await runFor(world, 120);

    const ready = await world.conditionOf(CephFilesystem, "myfs", "Ready");
    expect(ready).toMatchObject({ reason: "StartingMDSs" });
    expect(await world.names(Deployment)).not.toContain("rook-ceph-mds-myfs-b");
  });

  test("for an MDS that is too busy with its recovery, on a node without other daemons", async () => {
    const scene = await withMdssOn("node4");

    scene.setPower("node4", "no-peers");
    await scene.run(20);
    for (const mds of scene.world.ceph.state()?.fsMap.mdss ?? []) mds.state = "replay";
    await scene.run(100);

    expect(await scene.mdss()).toEqual(["myfs-a"]);
  });

  test.each(["node3", "node4"])("for an MDS that crashes on %s", async (node) => {
    const scene = await withMdssOn(node, { placement: placedOn(node) });

    scene.world.sim.faults.onStart(({ metadata }) =>
      metadata.labels?.["mds"] === undefined ? undefined : { type: "crash", exitCode: 1 },
    );
    await scene.deletePodOf("myfs-a");
    await scene.run(120);

    expect([await scene.mdss(), scene.serving()]).toEqual([["myfs-a"], []]);
  });
});

describe("while a spare serves", () => {
  test("a drain moves the MDS, and the spare is removed without a repair", async () => {
    const { world, ...scene } = await withSpare();

    const drain = drainNode(world.sim.store, world.clock, "node3");
    await scene.run(330);
    drain.stop();

    expect([await scene.mdss(), scene.serving()]).toEqual([["myfs-a"], ["myfs-a"]]);
  });

  test("it becomes an ordinary MDS if the spec asks for a standby", async () => {
    const { world, ...scene } = await withSpare();

    const spec = { metadataServer: { activeStandby: true } };
    await world.kube.mergePatch(CephFilesystem, keyOf("myfs"), { spec });
    await scene.run(60);
    expect(scene.serving()).toEqual(["myfs-b"]);
    scene.setPower("node3", "on");
    await world.settle();

    const second = await world.kube.get(Deployment, keyOf("rook-ceph-mds-myfs-b"));
    expect(second?.spec?.template.spec?.affinity?.nodeAffinity).toBeUndefined();
    expect(await scene.ready()).toMatchObject({ status: "True" });
  });

  test("an update of Ceph ends after the repair", async () => {
    const { world, ...scene } = await withSpare();

    const spec = { cephVersion: { image: "quay.io/ceph/ceph:v20.2.6" } };
    await world.kube.mergePatch(CephCluster, keyOf("rook-ceph"), { spec });
    await scene.run(300);
    expect(scene.serving()).toEqual(["myfs-b"]);
    scene.setPower("node3", "on");
    await world.settle();

    expect(world.ceph.state()?.fsMap.mdss).toMatchObject([{ name: "myfs-a", version: "20.2.6" }]);
    expect(await scene.ready()).toMatchObject({ status: "True" });
  });

  test("the deletion of the file system removes it too", async () => {
    const { world, ...scene } = await withSpare();

    await world.kube.delete(CephFilesystem, keyOf("myfs"));
    await scene.run(120);

    expect([await world.names(CephFilesystem), await scene.mdss()]).toEqual([[], []]);
    expect(world.ceph.state()?.entities.has("mds.myfs-b")).toBe(false);
  });
});
