import { describe, expect, jest, test } from "@jest/globals";
import { letRookWrite } from "../../../../test/crash/rook-objects.ts";
import {
  changeStores,
  createRecoveryScene,
  patchSpec,
  type RecoveryScene,
} from "../../../../test/support/recovery-scene.ts";
import {
  ConfigMap,
  Deployment,
  Lease,
  Node,
  PersistentVolumeClaim,
  Pod,
  Secret,
  secretText,
} from "../../../library/kube/index.ts";
import { typedStore } from "../../../library/simkube/controllers/sim-kinds.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";

const namespace = "rook-ceph";
const keyOf = (name: string, home = namespace) => ({ namespace: home, name });
const operatorKey = keyOf("rook-ceph-operator");
const scaling = "apply Deployment rook-ceph-operator";

function operator(
  home = namespace,
  image = "docker.io/rook/ceph:v1.20.6",
  replicas = 1,
): Deployment {
  const labels = { app: "rook-ceph-operator" };
  const containers = [
    { name: "operator", image, readinessProbe: { httpGet: { path: "/readyz", port: 8081 } } },
  ];
  const spec = {
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: keyOf(operatorKey.name, home),
    spec,
  };
}

const jackdaw = (home: string) => operator(home, "jackdaw/operator:dev");

/** These nodes have lost their stores. The scene's own operator never runs. */
async function underRook(
  lost = ["node1", "node2"],
  operators = [operator()],
  isOnClaims = false,
): Promise<RecoveryScene> {
  const scene = await createRecoveryScene(undefined, isOnClaims);
  for (const each of operators) await scene.world.kube.create(Deployment, each);
  await scene.world.clock.advance(10_000);
  // the simulated Ceph does not see the scene's stores, and would not let the new mon start
  const identity = await scene.world.kube.get(Secret, keyOf("rook-ceph-mon"));
  for (const node of ["node1", "node2", "node3"])
    scene.world.folders.write(
      node,
      "/var/lib/rook/mon-d",
      (identity && secretText(identity, "fsid")) ?? "",
    );
  for (const hostname of lost) scene.node(hostname).stores = [];
  return { ...scene, run: (how) => scene.run({ hasOperator: false, ...how }) };
}

async function withRooksObjects(): Promise<RecoveryScene> {
  const scene = await underRook();
  const { sim, clock } = scene.world;
  letRookWrite({ sim, clock, user: typedStore(sim.store) });
  await clock.advance(120_000);
  return scene;
}

const replicas = async ({ world }: RecoveryScene, home = namespace) =>
  (await world.kube.get(Deployment, keyOf(operatorKey.name, home)))?.spec?.replicas;

const scaleRook = ({ world }: RecoveryScene, count: number) =>
  world.kube.mergePatch(Deployment, operatorKey, { spec: { replicas: count } });

test("Rook stops first, and starts last, when the recovered mon runs on its node", async () => {
  const scene = await withRooksObjects();
  const { kube } = scene.world;
  const atPause: string[] = [];
  const create = kube.create.bind(kube);
  jest.spyOn(kube, "create").mockImplementation(async (...call: Parameters<typeof create>) => {
    if (call[1].kind === "ConfigMap" && call[1].metadata.name === "jackdaw-recovery")
      atPause.push(...(await scene.world.names(Pod)));
    return create(...call);
  });

  await scene.run();

  expect([scene.writes[0], ...scene.writes.slice(-2)]).toEqual([
    scaling,
    "delete ConfigMap jackdaw-recovery",
    scaling,
  ]);
  expect(atPause.filter((name) => /operator|mon-c/.test(name))).toEqual([
    expect.stringContaining("mon-c"),
  ]);
  expect(await replicas(scene)).toBe(1);
  const mons = await kube.list(Pod, { namespace, labels: { app: "rook-ceph-mon" } });
  expect(mons).toMatchObject([
    {
      metadata: { labels: { mon: "d" } },
      spec: { nodeName: "node3" },
      status: { phase: "Running" },
    },
  ]);
  const keyring = await kube.get(Secret, keyOf("rook-ceph-mons-keyring"));
  expect(keyring && secretText(keyring, "keyring")).toContain("key-of-mons");
});

test("the plan says that going on confirms a suspended GitOps, and nothing stops without consent", async () => {
  const scene = await underRook();
  await scene.run({ isDryRun: true });
  await scene.run({ confirm: async () => false });

  expect(scene.said[0]).toBe("The operator of this cluster is Rook's, in namespace rook-ceph.");
  expect(
    scene.said.filter((line) => /also with --yes, .* SUSPENDED Flux, Argo CD/.test(line)),
  ).toHaveLength(2);
  expect(scene.writes).toEqual([]);
});

test("a rebuild for mons on claims starts the mon on its node's folder, and gives Rook its zone", async () => {
  const scene = await underRook([], [operator()], true);
  const { kube } = scene.world;
  for (const place of scene.monPlaces) scene.node(place).stores = [];
  const zones = ["node1", "node2", "node3"].map((name) => ({ name }));
  await patchSpec(scene, { mon: { failureDomainLabel: "kubernetes.io/hostname", zones } });
  await kube.delete(ConfigMap, keyOf("rook-config-override"));

  await scene.run();

  const volumes = (await kube.get(Deployment, keyOf("rook-ceph-mon-d")))?.spec?.template.spec
    ?.volumes;
  expect(volumes?.map(({ hostPath }) => hostPath?.path)).toContain("/var/lib/rook/mon-d/data");
  const endpoints = await kube.get(ConfigMap, keyOf("rook-ceph-mon-endpoints"));
  expect(JSON.parse(endpoints?.data?.["mapping"] ?? "")).toMatchObject({
    node: { d: { Hostname: "node1", zone: "node1" } },
  });
  expect(await scene.world.names(ConfigMap)).toContain("rook-config-override");
});

test("the former mons' claims lose the label by which Rook would delete them, also one that is left out", async () => {
  const scene = await underRook([], [operator()], true);
  const { kube } = scene.world;

  await scene.run({ without: ["pvc/rook-ceph-mon-a"] });

  expect(
    await kube.list(PersistentVolumeClaim, { namespace, labels: { app: "rook-ceph-mon" } }),
  ).toEqual([]);
  expect(
    (await scene.world.names(PersistentVolumeClaim)).filter((name) => name.includes("-mon-")),
  ).toHaveLength(3);
});

test.each([
  ["are lost", undefined, "2"],
  [
    "name the mon of a cluster that Rook has begun",
    { data: "z=10.96.9.9:6789", maxMonId: "25", mapping: '{"node":{}}' },
    "25",
  ],
])("Rook gets the mons of a sound quorum if the endpoints %s", async (_how, data, maxMonId) => {
  const scene = await underRook([]);
  const { kube } = scene.world;
  changeStores(scene, { state: "inQuorum" });
  for (const place of scene.osdPlaces) scene.node(place).areRunning = true;
  const identity = await kube.get(Secret, keyOf("rook-ceph-mon"));
  await kube.mergePatch(Secret, keyOf("rook-ceph-mon"), {
    data: { fsid: identity?.data?.["fsid"], "mon-secret": null },
  });
  await scene.run();
  const key = keyOf("rook-ceph-mon-endpoints");
  const before = (await kube.get(ConfigMap, key))?.data ?? {};
  await kube.mergePatch(ConfigMap, key, { metadata: { finalizers: null }, data });
  if (data === undefined) await kube.delete(ConfigMap, key);
  scene.writes.length = 0;

  await scene.run();
  await scene.run();

  expect((await kube.get(ConfigMap, key))?.data).toMatchObject({
    data: before["data"],
    mapping: before["mapping"],
    maxMonId,
  });
  expect(scene.writes.filter((write) => /delete Deployment|endpoints/.test(write))).toEqual([
    `apply ConfigMap ${key.name}`,
  ]);
  expect(scene.said.at(-1)).toContain("nothing to recover");
});

test("a run in the wrong namespace names the right one first, and the next run says how to get Rook started", async () => {
  const scene = await underRook();
  const confirm = async () =>
    scene.said.some((line) => line.includes("CephClusters are in rook-ceph;"));
  await expect(scene.run({ namespace: "default", confirm })).rejects.toThrow(
    "now create the CephCluster",
  );

  await scene.run();

  expect(scene.said.at(-1)).toContain("kubectl -n default delete configmap jackdaw-recovery");
});

test("the OSDs restart only if the mon has another address", async () => {
  const restarts = async (scene: RecoveryScene) => {
    const pods = async () =>
      (await scene.world.kube.list(Pod, { namespace, labels: { app: "rook-ceph-osd" } })).map(
        (pod) => pod.metadata.uid,
      );
    const before = await pods();
    await scene.run();
    await scene.world.clock.advance(60_000);
    return (await pods()).filter((uid) => !before.includes(uid)).length;
  };
  const kept = await underRook();
  const moved = await underRook();
  changeStores(moved, { mons: { a: "203.0.113.1", b: "203.0.113.2", c: "203.0.113.3" } });
  expect([await restarts(kept), await restarts(moved)]).toEqual([0, 3]);
});

test("runs that are killed again and again leave Rook stopped, and the last one starts it", async () => {
  const scene = await underRook();
  const { kube } = scene.world;
  // with an operator of Jackdaw next to it, only the field manager tells that Rook was not replaced
  await kube.create(Deployment, jackdaw("default"));
  for (const killAfter of [1, 4, 6])
    await expect(scene.run({ killAfter })).rejects.toThrow("killed");
  const apply = kube.apply.bind(kube);
  const killedAtTheEnd = jest
    .spyOn(kube, "apply")
    .mockImplementation((...call: Parameters<typeof apply>) =>
      call[1].metadata.name === operatorKey.name
        ? Promise.reject(new Error("killed"))
        : apply(...call),
    );
  await expect(scene.run()).rejects.toThrow("killed");
  killedAtTheEnd.mockRestore();
  expect(await scene.world.names(ConfigMap)).not.toContain("jackdaw-recovery");
  changeStores(scene, { state: "inQuorum" });
  for (const place of scene.osdPlaces) scene.node(place).areRunning = true;
  await scene.run({ isDryRun: true });
  expect(await replicas(scene)).toBe(0);

  await scene.run();

  expect([await replicas(scene), scene.node("node3").stores]).toMatchObject([1, [{ name: "d" }]]);
});

describe("if somebody starts Rook, even for a moment, the command ends", () => {
  test.each([
    "create ConfigMap jackdaw-recovery",
    "delete Deployment rook-ceph-mon-a",
    "apply Service rook-ceph-mon-d",
  ])("after %s", async (write) => {
    const scene = await underRook();
    const push = scene.writes.push.bind(scene.writes);
    const user = typedStore(scene.world.sim.store);
    scene.writes.push = (what = "") => {
      for (const count of what === write ? [1, 0] : [])
        user.change(
          Deployment,
          operator(),
          (now) =>
            ({ ...now, spec: { ...operator().spec, ...now.spec, replicas: count } }) as Deployment,
        );
      return push(what);
    };

    await expect(scene.run()).rejects.toThrow(
      "somebody has changed Deployment rook-ceph/rook-ceph-operator",
    );

    expect(scene.writes.at(-1)).toBe(write);
    expect(scene.said.at(-1)).toMatch(
      /^Rook's operator remains stopped; do not start it, .* recovery in rook-ceph is finished$/,
    );
    await scene.world.clock.advance(5000);
    expect(
      [...(await scene.world.names(Pod)), ...(await scene.world.names(Lease))].join(),
    ).not.toContain("jackdaw-recover");
  });
});

test("a prepared store is set aside if Rook has meanwhile brought back the former mons", async () => {
  const scene = await underRook([]);
  const { spec, metadata } =
    (await scene.world.kube.get(Deployment, keyOf("rook-ceph-mon-a"))) ?? operator();
  const mon = {
    ...operator(),
    metadata: { ...keyOf("rook-ceph-mon-a"), labels: metadata.labels ?? {} },
    ...(spec && { spec }),
  };
  while (!scene.writes.includes("prepare on node1"))
    await expect(scene.run({ killAfter: 1 })).rejects.toThrow("killed");
  await scaleRook(scene, 1);
  await scene.world.kube.create(Deployment, mon);
  for (const node of scene.monPlaces.map(scene.node)) {
    node.stores = node.stores.map((store) =>
      store.name === "d" ? store : { ...store, state: "inQuorum" },
    );
    node.areRunning = true;
  }

  await scene.run();

  expect([
    scene.monPlaces.flatMap((place) => scene.node(place).aside),
    await replicas(scene),
  ]).toEqual([["d"], 1]);
});

describe("Rook stays stopped", () => {
  test("if the user has stopped it", async () => {
    const scene = await underRook();
    await scaleRook(scene, 0);
    await scene.run();
    expect([await replicas(scene), scene.said.at(-1)]).toEqual([
      0,
      expect.stringMatching(/scale deploy\/rook-ceph-operator --replicas=1$/),
    ]);
  });

  test("while the recovery of another cluster is unfinished", async () => {
    const scene = await underRook();
    await scene.world.kube.create(ConfigMap, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: keyOf("jackdaw-recovery", "default"),
    });
    await scene.run();
    expect([await replicas(scene), scene.said.at(-1)]).toEqual([
      0,
      expect.stringContaining("until the recovery in default is finished"),
    ]);
  });

  test("if the mon does not start", async () => {
    const scene = await underRook();
    await patchSpec(scene, { resources: { mon: { requests: { cpu: "10000" } } } });
    await expect(scene.run()).rejects.toThrow("mon d is not ready");
    expect(await replicas(scene)).toBe(0);
  });

  test("until the CephCluster is created again", async () => {
    const scene = await underRook();
    await scene.world.kube.mergePatch(CephCluster, keyOf("rook-ceph"), {
      metadata: { finalizers: null },
    });
    await scene.world.kube.delete(CephCluster, keyOf("rook-ceph"));
    await expect(scene.run()).rejects.toThrow("now create the CephCluster");
    expect(scene.writes).toEqual([scaling, "create ConfigMap jackdaw-recovery"]);
  });
});

describe("the command refuses before any write", () => {
  async function expectRefusal(
    scene: RecoveryScene,
    why: RegExp,
    without: string[] = [],
  ): Promise<void> {
    await expect(scene.run({ without })).rejects.toThrow(why);
    expect(scene.writes).toEqual([]);
  }

  test("while Rook would find too few nodes or zones for its mons", async () => {
    const scene = await underRook();
    const without = ["node1", "osd.0"];
    await expectRefusal(
      scene,
      /placed 3 mons, but only 2 nodes take one; .* lower spec.mon.count/,
      without,
    );
    await patchSpec(scene, { mon: { allowMultiplePerNode: true } });
    expect(await scene.run({ without, isDryRun: true })).toBe(true);
    await patchSpec(scene, { mon: { zones: [{ name: "a" }, { name: "b" }, { name: "c" }] } });
    await expectRefusal(scene, /only 0 zones take one/);
  });

  test("while Rook may run on a node that is cut off", async () => {
    const scene = await underRook();
    const { kube } = scene.world;
    const [pod] = await kube.list(Pod, { namespace, labels: { app: operatorKey.name } });
    const conditions = [{ type: "Ready", status: "Unknown" }];
    await kube.mergePatch(
      Node,
      { name: pod?.spec?.nodeName ?? "" },
      { status: { conditions } },
      { subresource: "status" },
    );
    await expectRefusal(scene, /Pod rook-ceph-operator-\S+ may still run/);
  });

  test("for mons that it cannot start, but not for OSDs that only Rook runs", async () => {
    const scene = await withRooksObjects();
    const { kube } = scene.world;
    const osd = structuredClone(await kube.get(Deployment, keyOf("rook-ceph-osd-0")));
    osd?.spec?.template.spec?.containers[0]?.env?.push({
      name: "ROOK_METADATA_DEVICE",
      value: "/dev/sdx",
    });
    if (osd !== undefined) await kube.writesAs("rook").update(Deployment, osd);
    expect(await scene.run({ isDryRun: true })).toBe(true);

    await patchSpec(scene, { network: { multiClusterService: { enabled: true } } });
    await expectRefusal(
      scene,
      /can start a mon with spec.network.multiClusterService; .* restore-quorum/,
    );
  });
});

test.each([
  ["in another namespace", [operator("default")], "Rook's"],
  ["that is stopped", [operator(namespace, undefined, 0)], "Rook's"],
  [
    "that is stopped, next to one of Jackdaw",
    [operator(namespace, undefined, 0), jackdaw("default")],
    "Looking at",
  ],
  ["for another namespace", [operator("default"), jackdaw(namespace)], "Looking at"],
  ["in each namespace", [operator("default"), operator()], "Rook's, in namespace rook-ceph"],
  [
    "in two other namespaces",
    [operator("default"), operator("kube-system")],
    "may all manage this cluster",
  ],
])(
  "the command tells whether it is responsible: an operator of Rook %s",
  async (_how, operators, said) => {
    const scene = await underRook([], operators);
    const first = await scene.run({ isDryRun: true }).then(() => scene.said[0], String);
    expect(first).toContain(said);
  },
);
