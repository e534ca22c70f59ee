import { describe, expect, test } from "@jest/globals";
import { installDriver } from "../../../test/support/csi-drivers.ts";
import { operatorDeployment } from "../../../test/support/status-scene.ts";
import { bucketClass, keyOf, objectOf, storeSpec } from "../../../test/support/store-objects.ts";
import {
  createTestWorld,
  type TestWorld,
  type TestWorldState,
} from "../../../test/support/test-world.ts";
import {
  ConfigMap,
  Deployment,
  type Kind,
  KubeError,
  type KubeReader,
  Lease,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  Secret,
} from "../../library/kube/index.ts";
import {
  disksAnnotation,
  makeCertificate,
  powerAnnotation,
  typedStore,
} from "../../library/simkube/index.ts";
import { CephBlockPool } from "../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../operator/api/ceph-object-store/ceph-object-store.ts";
import { ObjectBucketClaim } from "../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { StorageClass } from "../../operator/api/object-bucket-claim/storage-class.ts";
import { CephError } from "../../operator/ceph/ceph-error.ts";
import { names } from "../../operator/daemons/names.ts";
import { acceptAnnotation } from "../../operator/hazards/find-hazards.ts";
import { makeNamespace } from "../../simceph/sim-cluster.ts";
import { exitCodeOf } from "../commands/status/verdict.ts";
import { plainScreen } from "../frame/terminal.ts";
import { decide, type Status } from "./decide.ts";
import { observe } from "./observe.ts";
import { renderStatus } from "./screen.ts";

const namespace = "rook-ceph";
const driver = "rook-ceph.rbd.csi.ceph.com";
const image = "quay.io/ceph/ceph:v20.2.5";
const options = {
  devices: { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] },
  spec: { cephVersion: { image } },
};
let saved: Promise<TestWorldState> | undefined;

function deploymentOf(app: string): Deployment {
  const template = {
    metadata: { labels: { app } },
    spec: { containers: [{ name: "main", image }] },
  };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: keyOf(app),
    spec: { selector: { matchLabels: { app } }, template },
  };
}

/**
 * A Ready cluster with the operator's Deployment, the pool `images` with the volume of claim
 * `shop/db`, and a store with `shop/photos`.
 */
async function prepare(): Promise<TestWorldState> {
  const world = await createTestWorld(options);
  const { kube } = world;
  makeNamespace(typedStore(world.sim.store), "shop");
  await kube.create(Deployment, operatorDeployment("Jackdaw"));
  await kube.create(CephBlockPool, objectOf(CephBlockPool, "images", { replicated: { size: 3 } }));
  await kube.create(CephObjectStore, objectOf(CephObjectStore, "my-store", storeSpec(3)));
  await kube.create(StorageClass, bucketClass("buckets", "Delete"));
  await kube.create(
    ObjectBucketClaim,
    objectOf(ObjectBucketClaim, "shop/photos", {
      storageClassName: "buckets",
      bucketName: "photos",
    }),
  );
  const csi = {
    driver,
    volumeHandle: "1",
    volumeAttributes: { clusterID: namespace, pool: "images" },
  };
  const spec = {
    csi,
    claimRef: keyOf("shop/db"),
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
  };
  await kube.create(PersistentVolume, {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: "pvc-1" },
    spec,
  });
  await world.settle();
  return world.save();
}

async function scene() {
  const world = await createTestWorld({ ...options, from: await (saved ??= prepare()) });
  await world.clock.advance(100);
  const look = async (kube: KubeReader = world.kube) =>
    decide(await observe({ kube, connector: world.ceph, clock: world.clock, namespace }));
  const after = async (seconds: number) => {
    for (let left = seconds; left > 0; left -= 20) {
      await world.clock.advance(20_000);
      await world.reconcile(keyOf(namespace));
      await world.reconcileOthers();
    }
    return look();
  };
  return { world, kube: world.kube, look, after };
}

const screen = (status: Status) => renderStatus(status, { ...plainScreen, height: 40 });
const summariesOf = ({ problems }: Status) =>
  problems.flatMap(({ severity, summary }) => (severity === "note" ? [] : summary));
const commandsOf = ({ problems }: Status) =>
  problems[0]?.remedy.flatMap(({ commands }) => commands);
const scale = ({ kube }: TestWorld, name: string, replicas: number) =>
  kube.mergePatch(Deployment, keyOf(name), { spec: { replicas } });
const annotate = ({ kube }: TestWorld, name: string, annotations: object) =>
  kube.mergePatch(Node, { name }, { metadata: { annotations } });
const setImage = ({ kube }: TestWorld, to: string) =>
  kube.mergePatch(CephCluster, keyOf(namespace), { spec: { cephVersion: { image: to } } });

async function issueCertificate({ kube, clock }: TestWorld, daysLeft: number): Promise<void> {
  const { cert, key } = await makeCertificate(clock.now() + (daysLeft - 365) * 86_400_000);
  const data = { "tls.crt": btoa(cert), "tls.key": btoa(key) };
  await kube.apply(
    Secret,
    { apiVersion: "v1", kind: "Secret", metadata: keyOf("tls"), type: "kubernetes.io/tls", data },
    { fieldManager: "user" },
  );
}

/** A fault, the only problem that the status must show, and what its remedy does. */
interface Case {
  readonly fault: string;
  readonly plant: (world: TestWorld) => Promise<unknown>;
  readonly summary: string | RegExp;
  readonly exitCode: number;
  readonly claims: readonly string[];
  readonly commands: readonly string[];
  readonly cure: (world: TestWorld) => Promise<unknown>;
}

const cases: readonly Case[] = [
  {
    fault: "full OSDs",
    plant: async ({ ceph }) => {
      for (const osd of ceph.state()?.osds.values() ?? []) osd.used = 0.7;
      await ceph.admin().command({ prefix: "osd set-full-ratio", ratio: 0.6 });
    },
    summary: "Clients cannot write: osd.0, osd.1 and osd.2 are full",
    exitCode: 3,
    claims: ["shop/db", "shop/photos"],
    commands: ["jackdaw tools ceph osd set-full-ratio 0.95"],
    cure: ({ ceph }) => ceph.admin().command({ prefix: "osd set-full-ratio", ratio: 0.95 }),
  },
  {
    fault: "a pulled disk",
    plant: (world) => annotate(world, "node2", { [disksAnnotation]: "" }),
    summary: "osd.1 on node2 is crash-looping",
    exitCode: 2,
    claims: [],
    commands: [
      "kubectl -n rook-ceph annotate deployment rook-ceph-osd-1 osd.rook.io/replace=yes-really-replace-osd-1",
    ],
    cure: (world) => annotate(world, "node2", { [disksAnnotation]: "sdb" }),
  },
  {
    fault: "a dead node",
    plant: async (world) => {
      const volumesAttached = [{ name: `kubernetes.io/csi/${driver}^1`, devicePath: "" }];
      await world.kube.mergePatch(
        Node,
        { name: "node3" },
        { status: { volumesAttached } },
        { subresource: "status" },
      );
      await annotate(world, "node3", { [powerAnnotation]: "off" });
    },
    summary: "Node node3 is not ready",
    exitCode: 2,
    claims: ["shop/db"],
    commands: [
      "kubectl describe node node3",
      "kubectl taint node node3 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
    ],
    cure: (world) => annotate(world, "node3", { [powerAnnotation]: "on" }),
  },
  {
    fault: "no quorum",
    plant: (world) => Promise.all(["b", "c"].map((id) => scale(world, `rook-ceph-mon-${id}`, 0))),
    summary: /^mon b on node2 \(also mon c on node3\) is scaled to 0/,
    exitCode: 3,
    claims: ["shop/db", "shop/photos"],
    commands: [
      ...["b", "c"].map(
        (id) => `kubectl -n rook-ceph scale deployment rook-ceph-mon-${id} --replicas=1`,
      ),
      "jackdaw recover --dry-run",
    ],
    cure: (world) => Promise.all(["b", "c"].map((id) => scale(world, `rook-ceph-mon-${id}`, 1))),
  },
  {
    fault: "a wrong image",
    plant: (world) => setImage(world, "quay.io/ceph/ceph:nosuch"),
    summary: "CephCluster rook-ceph is not Ready (DetectingVersion)",
    exitCode: 2,
    claims: [],
    commands: ["kubectl -n rook-ceph edit cephcluster rook-ceph"],
    cure: (world) => setImage(world, image),
  },
  {
    fault: "a missing driver",
    plant: async ({ kube }) => {
      // no driver runs here, so the class names no Secrets
      const annotations = { [acceptAnnotation]: "ClassLacksParameter" };
      const parameters = { clusterID: namespace, pool: "images" };
      await kube.create(StorageClass, {
        ...bucketClass("block", "Delete"),
        metadata: { name: "block", annotations },
        provisioner: driver,
        parameters,
      });
      const spec = {
        storageClassName: "block",
        accessModes: ["ReadWriteOnce"],
        resources: { requests: { storage: "1Gi" } },
      };
      await kube.create(PersistentVolumeClaim, {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: keyOf("shop/cache"),
        spec,
      });
    },
    summary: `PVCs of StorageClass block get no volumes, because Kubernetes has no CSI driver ${driver}`,
    exitCode: 2,
    claims: ["shop/cache"],
    commands: ["kubectl describe storageclass block"],
    cure: (world) =>
      annotate(world, "node1", {
        "csi.volume.kubernetes.io/nodeid": JSON.stringify({ [driver]: "node1" }),
      }),
  },
  {
    fault: "an expired certificate",
    plant: async (world) => {
      await issueCertificate(world, -1);
      await world.kube.mergePatch(CephObjectStore, keyOf("my-store"), {
        spec: { gateway: { securePort: 443, sslCertificateRef: "tls" } },
      });
    },
    summary: "CephObjectStore my-store is not Ready (CertificateExpired)",
    exitCode: 3,
    claims: ["shop/photos"],
    commands: [
      "kubectl -n rook-ceph create secret tls tls --cert=tls.crt --key=tls.key --dry-run=client -o yaml | kubectl apply -f -",
    ],
    cure: (world) => issueCertificate(world, 90),
  },
  {
    fault: "a pool with more copies than hosts",
    plant: ({ kube }) =>
      kube.create(CephBlockPool, objectOf(CephBlockPool, "wide", { replicated: { size: 4 } })),
    summary: "CephBlockPool wide is not Ready (NotEnoughDomains)",
    exitCode: 2,
    claims: [],
    commands: ["kubectl -n rook-ceph edit cephblockpool wide"],
    cure: ({ kube }) =>
      kube.mergePatch(CephBlockPool, keyOf("wide"), { spec: { replicated: { size: 3 } } }),
  },
  {
    fault: "a blocked deletion",
    plant: async ({ kube, ceph }) => {
      ceph.setObject("images", "rbd_directory", ["id_1", "name_a"]);
      await kube.delete(CephBlockPool, keyOf("images"));
    },
    summary: "CephBlockPool images is not deleted yet (ObjectHasDependents)",
    exitCode: 2,
    claims: ["shop/db"],
    commands: ["jackdaw recover --namespace rook-ceph"],
    cure: async ({ kube, ceph }) => {
      ceph.setObject("images", "rbd_directory", []);
      await kube.delete(PersistentVolume, { name: "pvc-1" });
    },
  },
  {
    fault: "the operator scaled to 0",
    plant: (world) => scale(world, "rook-ceph-operator", 0),
    summary: /^The operator is scaled to 0/,
    exitCode: 2,
    claims: [],
    commands: ["kubectl -n rook-ceph scale deployment rook-ceph-operator --replicas=1"],
    cure: (world) => scale(world, "rook-ceph-operator", 1),
  },
];

describe("jackdaw status", () => {
  test("shows a healthy cluster on a few lines, and changes nothing", async () => {
    const { kube, look } = await scene();
    const status = await look();

    expect(screen(status)).toMatchInlineSnapshot(`
"CephCluster rook-ceph/rook-ceph is healthy

Ceph      HEALTH_OK, version 20.2.5
Capacity  ░░░░░░░░░░░░░░░░░░░░ 0% used: 0 B of 24 GiB raw; free space 7.6 GiB
Data      59 placement groups, all active and clean
Daemons   mon 3/3, mgr 2/2, osd 3/3, rgw 1/1
Objects   4 of 4 Ready
Drivers   none
Operator  Jackdaw 1.2.3, running, commit unknown

Not checked: S3 requests; if they fail, read the log of the RGWs:
  kubectl -n rook-ceph logs -l app=rook-ceph-rgw --tail=50
"
`);
    expect([exitCodeOf(status), kube.writes()]).toEqual([0, []]);
  });

  test.each(cases)(
    "names the cause of $fault, and nothing else, until its remedy is followed",
    async (fault) => {
      const { world, look, after } = await scene();
      await fault.plant(world);
      const status = await after(140);

      expect(summariesOf(status)).toEqual([
        typeof fault.summary === "string" ? fault.summary : expect.stringMatching(fault.summary),
      ]);
      expect([exitCodeOf(status), status.problems[0]?.claims, commandsOf(status)]).toEqual([
        fault.exitCode,
        fault.claims,
        fault.commands,
      ]);
      const isTooWide = (line: string) => line.length > 80 && !fault.commands.includes(line.trim());
      expect(screen(status).split("\n").filter(isTooWide)).toEqual([]);

      await fault.cure(world);
      // a kubelet waits up to 5 minutes before it restarts a container
      await world.clock.advance(300_000);
      await world.settle();
      expect(await look()).toMatchObject({ state: "healthy", problems: [] });
    },
  );

  test("puts an outage above an earlier fault, and the effects of a lost disk and a lost node below them", async () => {
    const { world, after } = await scene();
    await setImage(world, "quay.io/ceph/ceph:nosuch");
    await annotate(world, "node2", { [disksAnnotation]: "" });
    await annotate(world, "node3", { [powerAnnotation]: "off" });
    const status = await after(140);

    expect(status.problems.map(({ severity, code }) => `${severity} ${code}`)).toEqual([
      "outage NodeNotReady",
      "fault DaemonDown",
      "fault DetectingVersion",
    ]);
    expect(status.problems[0]?.effects.join("\n")).toMatch(
      /cannot read or write: \d+ of \d+ placement groups are inactive/,
    );
    const small = renderStatus(status, { ...plainScreen, height: 23 });
    expect(small).toContain(
      "kubectl describe node node3\n\nFAULT     osd.1 on node2 is crash-looping",
    );
    expect(small).toMatch(/--all shows each with its remedy\n$/);
  });

  test("says the trouble of many daemons once, and names them in the details", async () => {
    const { world, after } = await scene();
    for (const name of ["mgr-a", "osd-0", "osd-1", "osd-2"])
      await scale(world, `rook-ceph-${name}`, 0);
    const status = await after(20);

    expect(summariesOf(status)).toEqual([
      expect.stringMatching(/^mgr a \(also 3 more on node1, node2 and node3\) is scaled to 0/),
    ]);
    expect(status.problems[0]?.evidence).toContain(
      "the others are osd.0 on node1, osd.1 on node2 and osd.2 on node3",
    );
    expect(commandsOf(status)).toHaveLength(1);
  });

  test("does not call a cluster well whose node is lost before Kubernetes has noticed", async () => {
    const { world, look } = await scene();
    await annotate(world, "node3", { [powerAnnotation]: "off" });
    await world.clock.advance(30_000);
    const status = await look();

    expect([exitCodeOf(status), ...summariesOf(status)]).toEqual([
      2,
      "Ceph misses 1 mon and 1 OSD that Kubernetes reports as ready on node3",
    ]);
  });

  test.each([
    [
      "the operator",
      "rook-ceph-operator",
      { effects: expect.arrayContaining([expect.stringMatching(/^The operator /)]) },
    ],
    ["the only RGW", "rook-ceph-rgw", { severity: "outage", claims: ["shop/photos"] }],
  ])("takes the loss of %s with its node for an effect of that", async (_what, app, expected) => {
    const { world, kube, look } = await scene();
    const [pod] = await kube.list(Pod, { namespace, labels: { app } });
    await annotate(world, pod?.spec?.nodeName ?? "", { [powerAnnotation]: "off" });
    while ((await look()).problems[0]?.code !== "NodeNotReady") await world.clock.advance(1000);

    expect((await look()).problems).toMatchObject([expected]);
  });

  test("finds a fault by itself while the operator is down, and trusts no status", async () => {
    const { world, kube, look, after } = await scene();
    await kube.create(CephBlockPool, objectOf(CephBlockPool, "wide", { replicated: { size: 4 } }));
    await after(40);
    await scale(world, "rook-ceph-operator", 0);
    await annotate(world, "node2", { [disksAnnotation]: "" });
    await world.clock.advance(100_000);
    const status = await look();

    expect(status.problems.map(({ code }) => code)).toEqual(["DaemonDown", "OperatorDown"]);
    expect(status.problems[1]?.effects).toContain("Not Ready: CephBlockPool wide");
    expect(screen(status)).toContain("4 of 5 Ready when the operator stopped");
  });

  test("takes a fresh Lease for an operator outside the cluster, and an old one for none", async () => {
    const { world, kube, look } = await scene();
    await kube.delete(Deployment, keyOf("rook-ceph-operator"));
    expect(await look()).toMatchObject({ operator: "unknown", state: "healthy" });

    const spec = {
      holderIdentity: "laptop_1_v0.2.0+0123abcd",
      renewTime: new Date(world.clock.now()).toISOString().replace("Z", "000Z"),
    };
    await kube.create(Lease, {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: keyOf("rook-ceph-operator"),
      spec,
    });
    expect((await look()).operator).toBe("running");
    expect(screen(await look())).toContain("Jackdaw 0.2.0, running, commit 0123abcd");
    await world.clock.advance(61_000);
    expect((await look()).problems.map(({ summary }) => summary)).toEqual([
      "The operator is not installed",
    ]);
  });

  test("shows the operator's figures if Ceph does not answer, and does not call that healthy", async () => {
    const { world, look } = await scene();
    world.ceph.intercept(({ prefix }) => {
      throw new CephError("timedOut", prefix, "no answer within 4 s");
    });

    expect(await look()).toMatchObject({
      ceph: { health: "HEALTH_OK", isLive: false },
      problems: [{ severity: "fault", code: "CephUnreachable", detail: "no answer within 4 s" }],
    });
  });

  test("says which rights are missing, and shows what the others allow", async () => {
    const { world, kube, look, after } = await scene();
    await annotate(world, "node2", { [disksAnnotation]: "" });
    await after(60);
    const without = (...plurals: string[]): KubeReader => {
      const check = async (verb: string, { plural }: Kind) => {
        if (plurals.includes(plural))
          throw new KubeError(
            "forbidden",
            `User "u" cannot ${verb} resource "${plural}" in API group ""`,
          );
      };
      return {
        get: (kind, key) => check("get", kind).then(() => kube.get(kind, key)),
        list: (kind, selection) => check("list", kind).then(() => kube.list(kind, selection)),
      };
    };
    const status = await look(without("secrets", "nodes"));

    expect(status.ceph).toEqual({ health: "HEALTH_WARN", isLive: false });
    expect(summariesOf(status)).toEqual([
      "osd.1 is crash-looping",
      "This status is incomplete: you may not get secrets and list nodes",
    ]);
    expect((await look(without("cephclusters"))).problems).toContainEqual(
      expect.objectContaining({ code: "Incomplete", severity: "fault" }),
    );
  });

  test("shows an update with its progress as work, and a spec that the operator has not seen as not Ready", async () => {
    const { world, look } = await scene();
    await setImage(world, "quay.io/ceph/ceph:v20.2.6");
    expect((await look()).objects.notReady).toMatchObject([
      { kind: "CephCluster", reason: "NotObserved" },
    ]);

    const states = new Set<string>();
    let status = await look();
    while (status.update?.find(({ type }) => type === "osd")?.ready !== 1) {
      await world.reconcile(keyOf(namespace));
      await world.clock.advance(4000);
      status = await look();
      states.add(status.state);
    }
    expect([...states]).toEqual(["progress"]);
    expect(screen(status)).toContain("Update    to 20.2.6: mon 3/3, mgr 2/2, osd 1/3, rgw 0/1");
  });

  test("puts a recovery above the daemons that it has stopped", async () => {
    const { world, kube, after } = await scene();
    await kube.create(ConfigMap, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: keyOf(names.recovery),
    });
    for (const id of ["a", "b", "c"]) await scale(world, `rook-ceph-mon-${id}`, 0);
    const status = await after(20);

    expect(status.problems.map(({ code }) => code)).toEqual(["Recovering"]);
    expect(commandsOf(status)?.[0]).toBe("jackdaw recover --namespace rook-ceph");
  });

  test("puts a shutdown above the nodes that are off, although Ceph does not answer", async () => {
    const { world, kube, after } = await scene();
    await kube.create(ConfigMap, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: keyOf(names.shutdown),
    });
    for (const node of ["node1", "node2"])
      await annotate(world, node, { [powerAnnotation]: "off" });
    const status = await after(120);

    expect(status.problems.map(({ code }) => code)).toEqual(["ShutDown"]);
    expect(commandsOf(status)?.[0]).toBe("jackdaw start");
  });

  test("shows how far Ceph has recovered its data", async () => {
    const { world } = await scene();
    const seen = await observe({
      kube: world.kube,
      connector: world.ceph,
      clock: world.clock,
      namespace,
    });
    if (seen.ceph.type !== "answered") throw new Error("Ceph is silent");
    const { health } = seen.ceph;
    const recovering = {
      degraded_objects: 1200,
      misplaced_objects: 300,
      degraded_total: 6000,
      recovering_bytes_per_sec: 40 * 2 ** 20,
    };
    const status = { ...health.status, pgmap: { ...health.status.pgmap, ...recovering } };

    expect(
      screen(decide({ ...seen, ceph: { ...seen.ceph, health: { ...health, status } } })),
    ).toContain("Recovery  75% of replicas in place, 1,200 missing, 300 to move; 40 MiB/s\n");
  });

  test("finds a driver without Pods, and then one whose Pod crashes, whose log cannot steer the terminal", async () => {
    const { world, kube, look } = await scene();
    for (const [kind, object] of installDriver(namespace)) await kube.create(kind, object);
    await world.clock.advance(1000);
    expect(summariesOf(await look())).toEqual([
      "CSI driver rook-ceph.cephfs.csi.ceph.com has no Pods",
    ]);

    const app = "rook-ceph.cephfs.csi.ceph.com-ctrlplugin";
    const crash = {
      type: "crash",
      exitCode: 1,
      message: "error: \u001b[2Jno socket\u0007",
    } as const;
    world.sim.faults.onStart(({ metadata }) =>
      metadata.labels?.["app"] === app ? crash : undefined,
    );
    await kube.create(Deployment, deploymentOf(app));
    await world.clock.advance(180_000);
    const printed = screen(await look());

    expect(printed).toMatch(
      /FAULT +Pod rook-ceph.cephfs.csi.ceph.com-ctrlplugin-\S+ is\s+crash-looping.*no socket/s,
    );
    expect(printed.replaceAll("\n", "")).not.toMatch(/\p{Cc}/u);
  });

  test("prints a remedy once for Ceph's warnings that share it, and leaves out muted ones", async () => {
    const { world, look } = await scene();
    for (const code of ["A", "B", "C"])
      world.ceph.state()?.extraChecks.set(code, { severity: "HEALTH_WARN", message: "odd" });
    await world.ceph.admin().command({ prefix: "health mute", code: "B" });
    const status = await look();

    expect(screen(status)).toContain(
      "\n\nWARNING   Ceph reports A: odd\nWARNING   Ceph reports C: odd\nRemedy    for details:\n",
    );
    expect(exitCodeOf(status)).toBe(0);
  });
});
