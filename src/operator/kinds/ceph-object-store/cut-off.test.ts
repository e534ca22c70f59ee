import { describe, expect, test } from "@jest/globals";
import { createCutOffScene, placedOn } from "../../../../test/support/cut-off-scene.ts";
import { keyOf, objectOf, storeSpec } from "../../../../test/support/store-objects.ts";
import { ConfigMap, Deployment, Pod } from "../../../library/kube/index.ts";
import { CephObjectStore } from "../../api/ceph-object-store/ceph-object-store.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { CephError } from "../../ceph/ceph-error.ts";
import type { CephStatus } from "../../ceph/commands/cluster.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import { isReady } from "../../daemons/pod/pods.ts";

type Gateway = NonNullable<CephObjectStore["spec"]["gateway"]>;

/** A store whose RGWs all run on one node. */
async function withRgwsOn(node: string, gateway: Gateway = {}, mgrNode?: string) {
  const scene = await createCutOffScene(mgrNode);
  const { world } = scene;
  const spec = { ...storeSpec(3), gateway: { port: 80, ...gateway } };
  const store = objectOf(CephObjectStore, "my-store", spec);
  await scene.startOn(node, () => world.kube.create(CephObjectStore, store));
  const { connector } = world.dependencies;
  return {
    ...scene,
    /** The nodes to which the Service sends requests. */
    endpoints: async () =>
      (await scene.podsOf("rgw"))
        .filter(isReady)
        .map((pod) => pod.spec?.nodeName ?? "")
        .sort(),
    deletions: () =>
      world.events().flatMap(({ reason, message }) => (reason === "RGWCutOff" ? message : [])),
    ready: () => world.conditionOf(CephObjectStore, "my-store", "Ready"),
    addRgwOn: (other: string, instances: number) =>
      scene.startOn(other, () =>
        world.kube.mergePatch(CephObjectStore, keyOf("my-store"), {
          spec: { gateway: { instances } },
        }),
      ),
    /** The mgr lists only RGWs with this metadata, or the operator's requests get no answer. */
    distort({ listed, isUnreachable }: { listed?: () => object[]; isUnreachable?: true }) {
      const distorted = (ceph: Ceph): Ceph => ({
        close: () => ceph.close(),
        command: async <T>(...[command, options]: Parameters<Ceph["command"]>) => {
          if (isUnreachable && command.prefix === "s3 bucket ls")
            throw new CephError("unreachable", command.prefix, "no answer");
          const answer = await ceph.command<T>(command, options);
          if (command.prefix !== "status" || listed === undefined) return answer;
          const entries = listed().map((metadata, id) => [id, { metadata }] as const);
          const servicemap: CephStatus["servicemap"] = {
            services: { rgw: { daemons: Object.fromEntries(entries) } },
          };
          return { ...answer, servicemap };
        },
      });
      const connect: typeof connector.connect = (identity) =>
        distorted(connector.connect(identity));
      Object.assign(world.dependencies, { connector: { ...connector, connect } });
    },
  };
}

describe("a node with RGWs loses its peers", () => {
  test.each([
    ["the only RGW", "node3", 1, "node1"],
    ["the only RGW, without a mon or an OSD", "node4", 1, "node1"],
    ["the only RGW and the only mgr", "node3", 1, "node3"],
    ["both RGWs", "node3", 2, "node1"],
  ])("%s: S3 is served from other nodes", async (_what, node, instances, mgrNode) => {
    const scene = await withRgwsOn(node, { instances }, mgrNode);

    scene.setPower(node, "no-peers");
    await scene.run(60);
    expect(await scene.endpoints()).toHaveLength(instances);
    expect(await scene.endpoints()).not.toContain(node);

    scene.setPower(node, "on");
    await scene.world.settle();
    expect(await scene.ready()).toMatchObject({ status: "True" });
    expect(scene.deletions()).toHaveLength(instances);
  });

  test("an event gives the evidence", async () => {
    const scene = await withRgwsOn("node3");

    scene.setPower("node3", "no-peers");
    await scene.run(15);

    expect(scene.deletions()).toEqual([
      expect.stringMatching(
        /^The operator has deleted Pod rook-ceph-rgw-my-store-a-\S+, so that Kubernetes replaces it: node3 is Ready, but Ceph has lost contact with mon\.. and osd\.\d there; check the network of node3$/,
      ),
    ]);
  });

  test("with one RGW on each allowed node, its successor stays out of the Service until the repair", async () => {
    const placement = placedOn("node2", "node3");
    const scene = await withRgwsOn("node3", { placement, hostNetwork: true });
    await scene.addRgwOn("node2", 2);

    scene.setPower("node3", "no-peers");
    await scene.run(240);
    expect([await scene.endpoints(), scene.deletions().length]).toEqual([["node2"], 1]);

    scene.setPower("node3", "on");
    await scene.world.settle();
    expect(await scene.endpoints()).toEqual(["node2", "node3"]);
  });

  test("the only RGW moves on if Kubernetes has started it there", async () => {
    const scene = await withRgwsOn("node2");
    const others = ["node1", "node2", "node4", "node5"];

    scene.setPower("node3", "no-peers");
    await scene.cordon(others, true);
    for (const { metadata } of await scene.podsOf("rgw"))
      await scene.world.kube.delete(Pod, keyOf(metadata.name));
    await scene.run(15);
    await scene.cordon(others, false);
    await scene.run(30);
    expect(scene.deletions()).toEqual([]);
    await scene.run(60);

    expect(await scene.endpoints()).toEqual(["node4"]);
  });
});

describe("the operator deletes no RGW", () => {
  type Scene = Awaited<ReturnType<typeof withRgwsOn>>;
  const paused = { metadata: { labels: { [doNotReconcileLabel]: "true" } } };
  const patch =
    (kind: typeof Deployment | typeof CephObjectStore, name: string) =>
    (change: Record<string, unknown>) =>
    ({ world }: Scene) =>
      world.kube.mergePatch<Deployment | CephObjectStore>(kind, keyOf(name), change);
  const unreadable = { data: { config: "[global\n" } };

  test.each<[string, (scene: Scene) => unknown]>([
    ["of a paused store", patch(CephObjectStore, "my-store")(paused)],
    ["that a user holds", patch(Deployment, "rook-ceph-rgw-my-store-a")(paused)],
    ["without a quorum", (scene) => scene.setPower("node2", "no-peers")],
    [
      "whose successor would find no other node",
      (scene) => scene.cordon(["node1", "node2", "node4", "node5"], true),
    ],
    [
      "whose successor would lack a Secret",
      patch(CephObjectStore, "my-store")({ spec: { gateway: { caBundleRef: "missing" } } }),
    ],
    [
      "whose successor could not read its ceph.conf",
      ({ world }) => world.kube.mergePatch(ConfigMap, keyOf("rook-config-override"), unreadable),
    ],
  ])("%s", async (_when, prepare) => {
    const scene = await withRgwsOn("node3");

    await prepare(scene);
    scene.setPower("node3", "no-peers");
    await scene.run(90);

    expect(scene.deletions()).toEqual([]);
  });

  const none = () => [];
  test.each<[string, string, Parameters<Scene["distort"]>[0]]>([
    ["that only the operator cannot reach", "node4", { isUnreachable: true }],
    ["that answers, although the mgr does not list it", "node4", { listed: none }],
    ["on a node whose mon and OSD Ceph hears", "node3", { listed: none, isUnreachable: true }],
    [
      "if the mgr does not say which Pods it lists",
      "node4",
      { listed: () => [{}], isUnreachable: true },
    ],
  ])("%s", async (_when, node, distortion) => {
    const scene = await withRgwsOn(node);

    scene.distort(distortion);
    await scene.run(90);

    expect(scene.deletions()).toEqual([]);
  });

  test("beside another one, if the mgr lists neither", async () => {
    const scene = await withRgwsOn("node4");
    await scene.addRgwOn("node3", 2);
    await scene.run(90);

    scene.distort({ listed: none });
    await scene.run(90);

    expect([await scene.endpoints(), scene.deletions()]).toEqual([["node3", "node4"], []]);
  });

  test("that has started within the last minute", async () => {
    const scene = await withRgwsOn("node4");

    scene.distort({ listed: none, isUnreachable: true });
    await scene.run(60);

    expect(scene.deletions()).toHaveLength(1);
  });

  test("by the list of a mgr that is gone", async () => {
    const scene = await withRgwsOn("node4");

    scene.setPower("node1", "no-peers");
    scene.distort({ listed: none, isUnreachable: true });
    await scene.run(90);

    expect(scene.deletions()).toEqual([]);
  });

  test("beside a crashed OSD", async () => {
    const scene = await withRgwsOn("node3");

    scene.world.sim.faults.onStart(({ metadata }) =>
      metadata.labels?.["osd"] === undefined ? undefined : { type: "crash", exitCode: 1 },
    );
    for (const { metadata, spec } of await scene.podsOf("osd"))
      if (spec?.nodeName === "node3") await scene.world.kube.delete(Pod, keyOf(metadata.name));
    scene.distort({ isUnreachable: true });
    await scene.run(120);

    expect([await scene.endpoints(), scene.deletions()]).toEqual([["node3"], []]);
  });

  test("beside a mgr that has not become active", async () => {
    const scene = await withRgwsOn("node4", {}, "node4");

    scene.world.ceph.state()?.entities.delete("mgr.a");
    scene.distort({ isUnreachable: true });
    await scene.world.reconcileOthers();

    expect([scene.world.ceph.state()?.mgrs, scene.deletions()]).toEqual([[], []]);
  });

  test("of a second node while that of the first is ending", async () => {
    const scene = await withRgwsOn("node4");
    await scene.addRgwOn("node5", 2);

    scene.distort({ listed: none, isUnreachable: true });
    await scene.world.reconcileOthers();
    await scene.world.reconcileOthers();

    expect(scene.deletions()).toHaveLength(1);
  });

  test("on a node without power, which Kubernetes handles", async () => {
    const scene = await withRgwsOn("node3");

    scene.setPower("node3", "off");
    await scene.run(390);

    expect([await scene.endpoints(), scene.deletions()]).toEqual([["node4"], []]);
  });
});
