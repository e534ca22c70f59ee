import { describe, expect, test } from "@jest/globals";
import { cordon } from "../../../../test/support/drain-node.ts";
import {
  allAre,
  cutPower,
  live,
  monsOf,
  restorePower,
  sayOf,
} from "../../../../test/support/mon-world.ts";
import {
  afterStart,
  application,
  down,
  failingFor,
  lastWait,
  nodeNames,
  podSpecWith,
  type ShutdownScene,
  shutdownScene,
  silence,
  stateOf,
  subvolumePath,
  toolsIn,
  up,
} from "../../../../test/support/shutdown-scene.ts";
import {
  ConfigMap,
  Deployment,
  KubeError,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  type PodSpec,
  Service,
  ValidatingWebhookConfiguration,
} from "../../../library/kube/index.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { osdDump, setOsdFlag } from "../../../operator/ceph/commands/osd.ts";
import { shutDown } from "./shutdown.ts";
import { start } from "./start.ts";

const record = { namespace: "rook-ceph", name: "jackdaw-shutdown" };
const done =
  "All volumes are unmounted. The nodes may go off now, in any order. When they are on again, run: jackdaw start";

const tolerant = {
  tolerations: [
    { key: "node.kubernetes.io/unschedulable", operator: "Exists", effect: "NoSchedule" },
  ],
};

async function sceneWith(name: string, more: Partial<PodSpec>): Promise<ShutdownScene> {
  const scene = await shutdownScene();
  scene.user.create(Deployment, application(name, podSpecWith("files", more)));
  await scene.world.clock.advance(10_000);
  return scene;
}

async function addBudget({ user, world }: ShutdownScene, name: string, spec: object) {
  const head = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { namespace: "shop", name },
  };
  user.create(PodDisruptionBudget, {
    ...head,
    spec: { selector: { matchLabels: { app: "db" } }, ...spec },
  });
  await world.clock.advance(2000);
}

describe("a shutdown and a start", () => {
  test("warn of a ceph.conf with which no daemon would start again, and go on", async () => {
    const scene = await shutdownScene();
    const override = { namespace: "rook-ceph", name: "rook-config-override" };
    await scene.world.kube.mergePatch(ConfigMap, override, { data: { config: "[global]" } });

    expect(await scene.shutdown()).toBe(0);

    expect(scene.said.join("\n")).toContain("Ceph cannot read ConfigMap rook-config-override");
  });

  test("record first, and remove the record last", async () => {
    const scene = await shutdownScene();
    const patches = nodeNames.map((name) => `patch ${name}`);

    expect(await scene.shutdown()).toBe(0);
    expect(await stateOf(scene)).toEqual(down);
    expect(scene.writes.splice(0)).toEqual([
      "create jackdaw-shutdown",
      "osd set noout",
      ...patches,
      "evict db",
      "evict files",
    ]);
    expect(scene.said.slice(0, 5)).toEqual([
      "The shutdown will:",
      "  - make the operator leave Ceph in rook-ceph alone",
      "  - set noout for Ceph in rook-ceph",
      "  - cordon nodes node1, node2, node3 and node4",
      "  - evict 2 Pods with volumes of Ceph:",
    ]);
    expect(scene.said.slice(-2)).toEqual([
      "Waiting: node node4 has not unmounted shop/db and shop/files",
      done,
    ]);
    expect((await sayOf(scene.world)).message).toMatch(
      /^The cluster is shut down since .*: jackdaw start$/,
    );

    expect(await scene.start()).toBe(0);
    expect(await afterStart(scene)).toEqual(up);
    const ofRecord = "patch jackdaw-shutdown";
    expect(scene.writes).toEqual([
      ofRecord,
      ...patches,
      ofRecord,
      "osd unset noout",
      "delete jackdaw-shutdown",
    ]);
  });

  test("change nothing in a dry run, if the user declines, or for a start without a shutdown", async () => {
    const scene = await shutdownScene();
    cordon(scene.user, "node1", true);

    expect([
      await scene.shutdown({ isDryRun: true }),
      await scene.shutdown({ isConfirmed: false }),
      await scene.start(),
    ]).toEqual([0, 1, 0]);
    expect([scene.writes, scene.said.at(-1)]).toEqual([[], "No cluster is shut down."]);
  });

  test("can be killed at every write, and repeated or undone", async () => {
    const scene = await sceneWith("agent", tolerant);
    const before = await stateOf(scene);
    await scene.shutdown();
    const shut = await stateOf(scene);
    const { length: ofShutdown } = scene.writes.splice(0);
    await scene.start();
    const { length: ofStart } = scene.writes;
    expect([shut, ofShutdown, ofStart]).toEqual([{ ...down, tainted: nodeNames }, 9, 8]);

    for (let killAfter = 1; killAfter <= ofShutdown; killAfter += 1)
      for (const isRepeated of [true, false]) {
        expect(await afterStart(scene)).toEqual(before);
        await expect(scene.shutdown({ killAfter })).rejects.toThrow("killed");
        if (isRepeated) expect([await scene.shutdown(), await stateOf(scene)]).toEqual([0, shut]);
        if (isRepeated && killAfter <= ofStart)
          await expect(scene.start({ killAfter })).rejects.toThrow("killed");
        expect(await scene.start()).toBe(0);
      }
    expect(await afterStart(scene)).toEqual(before);
  });

  test("keep the cordon and the flag of a person", async () => {
    const scene = await shutdownScene();
    cordon(scene.user, "node2", true);
    await setOsdFlag(scene.world.ceph.admin(), "noout", true);

    expect([await scene.shutdown(), await scene.shutdown(), await scene.start()]).toEqual([
      0, 0, 0,
    ]);

    expect(await afterStart(scene)).toEqual({ ...up, cordoned: ["node2"], flags: ["noout"] });
  });

  test("bring Ceph back whose Pods were all deleted, as by a graceful shutdown of the nodes", async () => {
    const scene = await shutdownScene();
    const { world, user } = scene;
    await scene.shutdown();
    for (const pod of user.list(Pod)) user.remove(Pod, pod, true);
    await live(world, 1800);
    expect(user.list(Pod).filter(({ spec }) => spec?.nodeName !== undefined)).toEqual([]);

    expect(await scene.start()).toBe(0);

    await world.settle();
    expect([await stateOf(scene), await monsOf(world), (await sayOf(world)).status]).toEqual([
      up,
      allAre("abc", "2"),
      "True",
    ]);
  });

  test("keep the mon and the OSD of a node that comes 20 minutes late", async () => {
    const scene = await shutdownScene();
    const { world } = scene;
    await scene.shutdown();
    for (const node of nodeNames) await cutPower(world, node);
    await live(world, 600);
    for (const node of ["node1", "node3", "node4"]) await restorePower(world, node);

    expect(await scene.start({ timeoutMs: 120_000 })).toBe(2);
    expect(lastWait(scene)).toBe("Waiting: Ceph in rook-ceph is missing mon.b and osd.1");
    await live(world, 1200);
    expect((await sayOf(world)).message).toContain("but its start has begun");
    cordon(scene.user, "node3", true);
    await restorePower(world, "node2");

    expect(await scene.start()).toBe(0);
    expect(await monsOf(world)).toEqual(allAre("abc", "2"));
    expect((await osdDump(world.ceph.admin())).osds.map((osd) => osd.up + osd.in)).toEqual([
      2, 2, 2,
    ]);
    expect(await afterStart(scene)).toEqual({ ...up, cordoned: ["node3"] });
  });

  test("cover all CephClusters, and ask only Kubernetes about an external one", async () => {
    const scene = await shutdownScene();
    const { world, user } = scene;
    const head = {
      apiVersion: CephCluster.apiVersion,
      kind: "CephCluster",
      metadata: { namespace: "shop", name: "outside" },
    };
    user.create(CephCluster, { ...head, spec: { external: { enable: true } } });
    const volume = await world.kube.get(PersistentVolume, { name: "foreign" });
    const csi = {
      driver: "rook-ceph.rbd.csi.ceph.com",
      volumeHandle: "far",
      volumeAttributes: { clusterID: "shop" },
    };
    user.create(PersistentVolume, {
      ...volume,
      metadata: { name: "far" },
      spec: { ...volume?.spec, csi },
    } as PersistentVolume);
    const options = { timeoutMs: 60_000, isForced: false, ignoresBudgets: false, isDryRun: false };
    const records = () =>
      user.list(ConfigMap).filter(({ metadata }) => metadata.name === record.name);

    const running = shutDown({ ...toolsIn(world), confirm: async () => true }, options);
    await world.clock.advance(30_000);
    expect([await running, await stateOf(scene), records().length]).toEqual([
      0,
      { ...down, running: [] },
      2,
    ]);

    expect([await start(toolsIn(world), options), await afterStart(scene), records()]).toEqual([
      0,
      up,
      [],
    ]);
  });

  test("give way to the later command", async () => {
    const scene = await shutdownScene();
    const options = { timeoutMs: 1000, isForced: false, ignoresBudgets: false, isDryRun: false };
    const tools = { ...toolsIn(scene.world), confirm: async () => true };
    scene.added.inUse.push(["node4", "db"]);

    await expect(
      scene.shutdown({ each: (second) => second === 5 && start(tools, options) }),
    ).rejects.toThrow("jackdaw start has begun");
    expect(await afterStart(scene)).toEqual(up);

    await scene.shutdown({ timeoutMs: 5000 });
    const ceph = silence(scene);
    const each = (second: number) => void (second === 5 && shutDown(tools, options));
    await expect(scene.start({ each })).rejects.toThrow("jackdaw shutdown has begun again");
    ceph.isSilent = false;
    expect(await stateOf(scene)).toMatchObject({
      cordoned: nodeNames,
      flags: ["noout"],
      hasRecord: true,
    });
  });
});

describe("a shutdown", () => {
  test("needs a flag for a Pod without a controller, also if that comes after the question", async () => {
    const scene = await shutdownScene();
    const metadata = { namespace: "shop", name: "bare" };
    const add = () =>
      scene.user.create(Pod, {
        apiVersion: "v1",
        kind: "Pod",
        metadata,
        spec: podSpecWith("files", { nodeName: "node1" }),
      });
    expect(
      await scene.shutdown({ timeoutMs: 20_000, each: (second) => second === 0 && add() }),
    ).toBe(2);
    scene.writes.length = 0;

    await expect(scene.shutdown()).rejects.toThrow(
      "nothing was changed: no controller would create Pod shop/bare again",
    );
    expect([await scene.shutdown({ isForced: true }), scene.writes]).toEqual([0, ["evict bare"]]);
  });

  test("needs a flag for a budget that would refuse, and for two that cover one Pod", async () => {
    const strict = await shutdownScene();
    const lax = await shutdownScene();
    await addBudget(strict, "strict", { minAvailable: 1 });
    await addBudget(lax, "lax", { maxUnavailable: 1 });
    expect(await lax.shutdown({ isDryRun: true })).toBe(0);
    await addBudget(lax, "second", { maxUnavailable: 1 });

    await expect(lax.shutdown()).rejects.toThrow(
      "PodDisruptionBudgets shop/lax and shop/second would refuse",
    );
    await expect(strict.shutdown()).rejects.toThrow("PodDisruptionBudget shop/strict would refuse");
    expect(strict.writes).toEqual([]);
    for (const scene of [strict, lax])
      expect([await scene.shutdown({ ignoresBudgets: true }), await stateOf(scene)]).toEqual([
        0,
        down,
      ]);
  });

  test("without that flag deletes no Pod whose eviction is refused", async () => {
    const scene = await shutdownScene();
    const confirm = () => addBudget(scene, "late", { minAvailable: 1 }).then(() => true);
    const options = { timeoutMs: 10_000, isForced: false, ignoresBudgets: false, isDryRun: false };
    const { promise: asked, resolve } = Promise.withResolvers<unknown>();

    const running = shutDown(
      { ...toolsIn(scene.world), confirm: () => confirm().finally(() => resolve(0)) },
      options,
    );
    await asked;
    await scene.world.clock.advance(15_000);

    expect([await running, (await stateOf(scene)).running]).toEqual([2, ["db", "foreign"]]);
  });

  test("goes on after an eviction that a webhook denies, and does not delete that Pod", async () => {
    const scene = await shutdownScene();
    const tools = toolsIn(scene.world, (line) => void scene.said.push(line));
    const evict: typeof tools.evict = (pod) =>
      pod.metadata.labels?.["app"] === "db"
        ? Promise.reject(new KubeError("forbidden", "the webhook denies it"))
        : tools.evict(pod);
    const options = { timeoutMs: 10_000, isForced: false, ignoresBudgets: true, isDryRun: false };

    const running = shutDown({ ...tools, evict, confirm: async () => true }, options);
    await scene.world.clock.advance(15_000);

    expect([await running, (await stateOf(scene)).running]).toEqual([2, ["db", "foreign"]]);
    expect(scene.said).toContain("Waiting: the webhook denies it");
  });

  test.each([
    ["tolerates every taint", { tolerations: [{ operator: "Exists" }] }, 0],
    ["names its node", { nodeName: "node1" }, 2],
  ])("unmounts all else, and then names a Pod that %s", async (_, spec, evictions) => {
    const scene = await sceneWith("agent", spec);

    expect(await scene.shutdown()).toBe(2);

    expect(scene.said.at(-2)).toMatch(
      /^The shutdown is NOT complete: the volumes of Pod shop\/agent-\S+ remain mounted/,
    );
    expect(scene.writes.filter((write) => write === "evict agent")).toHaveLength(evictions);
  });

  test("does not evict a Pod that names its node, and that its controller would create again only later", async () => {
    const scene = await shutdownScene();
    const { apiVersion, kind, metadata } =
      scene.user.list(Deployment, "shop")[0] ?? application("none", podSpecWith("db"));
    const ownerReferences = [
      { apiVersion, kind, name: metadata.name ?? "", uid: metadata.uid ?? "", controller: true },
    ];
    const pod = {
      metadata: { namespace: "shop", name: "job", ownerReferences },
      spec: podSpecWith("files", { nodeName: "node1" }),
    };
    await scene.world.kube.apply(
      Pod,
      { apiVersion: "v1", kind: "Pod", ...pod },
      { fieldManager: "kube-controller-manager" },
    );

    expect([await scene.shutdown(), scene.said.at(-2)]).toEqual([
      2,
      expect.stringContaining("the volumes of Pod shop/job remain mounted"),
    ]);
  });

  test("evicts the Pods that mount an NFS server of Ceph, by themselves or through a volume", async () => {
    const scene = await shutdownScene();
    const { user, world } = scene;
    const head = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { namespace: "rook-ceph", name: "nfs" },
    };
    const { spec } = user.create(Service, {
      ...head,
      spec: { selector: { app: "rook-ceph-nfs" }, ports: [{ port: 2049 }] },
    });
    for (const [name, server] of Object.entries({
      address: spec?.clusterIP ?? "",
      named: "nfs.rook-ceph.svc",
      nas: "nas.example.com",
    }))
      user.create(
        Deployment,
        application(
          name,
          podSpecWith("db", { volumes: [{ name: "data", nfs: { server, path: "/" } }] }),
        ),
      );
    const claimRef = { namespace: "shop", name: "foreign" };
    const volume = {
      claimRef,
      accessModes: ["ReadWriteMany"],
      capacity: { storage: "1Gi" },
      nfs: { server: "nfs", path: "/" },
    };
    user.create(PersistentVolume, {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: "share" },
      spec: volume,
    });
    await world.clock.advance(10_000);

    expect([await scene.shutdown(), (await stateOf(scene)).running]).toEqual([0, ["nas"]]);

    expect(scene.said).toContainEqual(
      expect.stringMatching(
        /^Waiting: NFS is still mounted for Pods shop\/address-\S+ and shop\/named-/,
      ),
    );
  });

  test("evicts an application that exports its volume by NFS only after its clients have ended", async () => {
    const scene = await shutdownScene();
    const { user, world } = scene;
    const { spec } = user.create(Service, {
      apiVersion: "v1",
      kind: "Service",
      metadata: { namespace: "shop", name: "nfs" },
      spec: { selector: { app: "db" }, ports: [{ port: 2049 }] },
    });
    const volumes = [{ name: "data", nfs: { server: spec?.clusterIP ?? "", path: "/" } }];
    user.create(Deployment, application("client", podSpecWith("db", { volumes })));
    await world.clock.advance(10_000);
    const serverLeftFirst: boolean[] = [];
    const each = () => {
      const onNodes = user.list(Pod, "shop").filter((pod) => pod.spec?.nodeName !== undefined);
      const hasClient = onNodes.some(({ metadata }) => metadata.labels?.["app"] === "client");
      serverLeftFirst.push(hasClient && scene.writes.includes("evict db"));
    };

    expect([await scene.shutdown({ each }), await stateOf(scene)]).toEqual([0, down]);

    expect(serverLeftFirst).not.toContain(true);
    expect(scene.writes.filter((write) => /^evict (db|client)/.test(write))).toEqual([
      "evict client",
      "evict db",
    ]);
    expect(scene.said).toContainEqual(expect.stringMatching(/evicts Pod shop\/db-\S+ last/));
  });

  test("works with an account that may list neither all Services nor webhooks, and says so", async () => {
    const scene = await shutdownScene();
    const tools = toolsIn(scene.world, (line) => void scene.said.push(line));
    const list: typeof tools.kube.list = (kind, where) =>
      /^Service$|Webhook/.test(kind.kind) && where?.namespace === undefined
        ? Promise.reject(new KubeError("forbidden", "no right"))
        : tools.kube.list(kind, where);
    const options = { timeoutMs: 40_000, isForced: false, ignoresBudgets: false, isDryRun: true };

    const code = await shutDown(
      { ...tools, kube: { ...tools.kube, list }, confirm: async () => true },
      options,
    );

    expect([code, scene.said.at(-1)]).toEqual([0, expect.stringContaining("list all Services")]);
  });

  test("names the webhooks that could keep the start from uncordoning", async () => {
    const scene = await shutdownScene();
    const webhook = (name: string, resource: string, more: object = {}) => ({
      name: `${name}.example.com`,
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      clientConfig: { service: { namespace: "shop", name } },
      rules: [
        { apiGroups: [""], apiVersions: ["v1"], resources: [resource], operations: ["UPDATE"] },
      ],
      ...more,
    });
    const webhooks = [
      webhook("nodes", "nodes"),
      webhook("all", "*"),
      webhook("pods", "pods"),
      webhook("lenient", "nodes", { failurePolicy: "Ignore" }),
      webhook("outside", "nodes", { clientConfig: { url: "https://policy.example.com" } }),
    ];
    const { apiVersion, kind } = ValidatingWebhookConfiguration;
    scene.user.create(ValidatingWebhookConfiguration, {
      apiVersion,
      kind,
      metadata: { name: "policies" },
      webhooks,
    });

    await scene.shutdown({ isDryRun: true });

    expect(scene.said.at(-1)).toContain(
      "while webhooks nodes.example.com and all.example.com cannot",
    );
  });

  test("outlasts an API server that is away at first, but not its own time", async () => {
    const scene = await shutdownScene();
    const tools = { ...toolsIn(scene.world), confirm: async () => true };
    const options = { timeoutMs: 40_000, isForced: false, ignoresBudgets: false, isDryRun: false };

    const kubes = [
      failingFor(tools, 20_000, "unreachable"),
      failingFor(tools, 50_000, "unreachable"),
    ];
    const runs = kubes.map((kube) => shutDown({ ...tools, kube }, options));
    await scene.world.clock.advance(41_000);

    expect(await Promise.all(runs)).toEqual([0, 2]);
  });

  test("unmounts, but lets no node go off while that would destroy the volume of a mon's deleted claim", async () => {
    const scene = await shutdownScene();
    const key = { namespace: "rook-ceph", name: "rook-ceph-mon-z" };
    const accessModes = ["ReadWriteOnce"];
    const size = { storage: "1Gi" };
    const spec = {
      claimRef: key,
      accessModes,
      capacity: size,
      hostPath: { path: "/disk" },
      persistentVolumeReclaimPolicy: "Delete",
    };
    scene.user.create(PersistentVolume, {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: "disk" },
      spec,
    });
    scene.user.create(PersistentVolumeClaim, {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: key,
      spec: { accessModes, volumeName: "disk", resources: { requests: size } },
    });
    scene.user.create(Pod, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: key,
      spec: podSpecWith("db", {
        nodeName: "node4",
        volumes: [{ name: "data", persistentVolumeClaim: { claimName: key.name } }],
      }),
    });
    await scene.world.clock.advance(10_000);
    await scene.world.kube.delete(PersistentVolumeClaim, key);

    expect([await scene.shutdown(), await stateOf(scene)]).toEqual([2, down]);
    expect(
      scene.said.filter((line) =>
        /PVC rook-ceph-mon-z .* DESTROYS .* kubectl patch pv disk /.test(line),
      ),
    ).toEqual([
      expect.stringMatching(/^Note: /),
      expect.stringMatching(/^The shutdown is NOT complete: /),
    ]);

    scene.added.inUse.push(["node2", "db"]);
    expect([await scene.shutdown(), scene.said.at(-2)]).toEqual([
      2,
      expect.stringMatching(/DESTROYS .*; and the time is up/),
    ]);
    scene.added.inUse.pop();

    await scene.world.kube.mergePatch(
      PersistentVolume,
      { name: "disk" },
      { spec: { persistentVolumeReclaimPolicy: "Retain" } },
    );
    expect([await scene.shutdown(), scene.said.at(-1)]).toEqual([0, done]);
    expect(scene.said.findLast((line) => line.startsWith("Note: "))).toContain(
      "whose Pods cannot start again; create each again",
    );
  });

  test("evicts no OSD that is on a volume of Ceph", async () => {
    const scene = await sceneWith("rook-ceph-osd", {});

    expect([
      await scene.shutdown(),
      scene.writes.filter((write) => write.startsWith("evict")),
    ]).toEqual([2, ["evict db", "evict files"]]);
  });

  test.each<[string, (scene: ShutdownScene) => unknown, string]>([
    [
      "a kubelet lists a volume",
      ({ added }) => added.inUse.push(["node2", "db"]),
      "node node2 has not unmounted shop/db",
    ],
    [
      "an image has a watcher",
      ({ added, clientOn }) => added.watchers.push(clientOn("node2")),
      "a client for shop/db on node2",
    ],
    [
      "a subvolume has a session",
      ({ added }) =>
        added.sessions.push({ address: "203.0.113.7:0/1", hostname: "node2", root: subvolumePath }),
      "a client for shop/files on node2",
    ],
    ["the mons do not answer", (scene) => silence(scene), "Ceph in rook-ceph does not answer"],
    ["an image does not answer", (scene) => silence(scene, /watcher/), "csi watcher ls: no answer"],
    ["the MDS does not answer", (scene) => silence(scene, /mount/), "csi mount ls: no answer"],
  ])("evicts, but is not complete while %s", async (_, cause, words) => {
    const scene = await shutdownScene();
    cause(scene);

    expect(await scene.shutdown({ timeoutMs: 20_000 })).toBe(2);

    expect(lastWait(scene)).toContain(words);
    expect(scene.writes.slice(-2)).toEqual(["evict db", "evict files"]);
  });

  test("lets Ceph decide for a node that is not ready, whatever the client's address", async () => {
    const scene = await shutdownScene();
    await cutPower(scene.world, "node4");
    await scene.world.clock.advance(60_000);
    scene.silent.add("node4");
    scene.added.watchers.push("203.0.113.7:0/1");
    expect(await scene.shutdown({ timeoutMs: 10_000 })).toBe(2);

    scene.added.watchers.length = 0;
    expect(await scene.shutdown()).toBe(0);
  });

  test("names other clients, but not Ceph's daemons, and waits for neither", async () => {
    const scene = await shutdownScene();
    const mgr = scene.user
      .list(Pod)
      .find(({ metadata }) => metadata.labels?.["app"] === "rook-ceph-mgr");
    scene.added.watchers.push("203.0.113.7:0/1");
    scene.added.sessions.push(
      { address: "203.0.113.8:0/1", hostname: "nas", root: "/" },
      { address: `${mgr?.status?.podIP}:0/1`, hostname: "mgr", root: "/" },
    );

    const ofMons = Object.entries({
      "csi-rbd-node": "192.0.2.1",
      backup: "192.0.2.1",
      admin: "203.0.113.9",
    }).map(([user, ip]) => ({
      con_type: "client",
      entity_name: `client.${user}`,
      addrs: { addrvec: [{ type: "any", addr: `${ip}:0` }] },
    }));
    scene.world.ceph.surround(async ({ prefix }, run) => (prefix === "sessions" ? ofMons : run()));

    expect(await scene.shutdown()).toBe(0);

    const heading = expect.stringContaining("Other clients still use Ceph");
    expect(scene.said.slice(-5)).toEqual([
      heading,
      "  192.0.2.1: client.backup",
      "  203.0.113.7: images/db",
      "  203.0.113.8 (nas): myfs:/",
      done,
    ]);
  });

  test("says how to stop an operator that does not confirm it, such as Rook's", async () => {
    const scene = await shutdownScene();

    expect(await scene.shutdown({ hasOperator: false })).toBe(0);

    expect(scene.said.at(-2)).toBe(
      "  kubectl -n rook-ceph scale deployment rook-ceph-operator --replicas=0",
    );
  });

  test("cordons again what a tool uncordons meanwhile", async () => {
    const scene = await shutdownScene();

    expect(
      await scene.shutdown({
        each: (second) => second === 0 && cordon(scene.user, "node4", false),
      }),
    ).toBe(0);

    expect(await stateOf(scene)).toEqual(down);
  });
});
