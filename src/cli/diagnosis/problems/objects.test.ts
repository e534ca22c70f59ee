import { describe, expect, test } from "@jest/globals";
import {
  commandsOf,
  namespace,
  operatorDeployment,
  remediesOf,
  screen,
  statusScene,
  warnAbout,
} from "../../../../test/support/status-scene.ts";
import { keyOf, objectOf } from "../../../../test/support/store-objects.ts";
import { createTestWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { Deployment, type Kind, type KubeObject, Node, Pod } from "../../../library/kube/index.ts";
import { disksAnnotation, powerAnnotation } from "../../../library/simkube/index.ts";
import { CephBlockPool } from "../../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { ObjectBucketClaim } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import { awaitedIn } from "../../commands/status/verdict.ts";
import { plainScreen } from "../../frame/terminal.ts";
import { decide, type Status } from "../decide.ts";
import { observe } from "../observe.ts";
import { renderStatus } from "../screen.ts";

const codesOf = ({ problems }: Status) =>
  problems.flatMap(({ severity, code }) => (severity === "note" ? [] : `${severity} ${code}`));
const setStatus = ({ kube }: TestWorld, kind: Kind<KubeObject>, name: string, status: object) =>
  kube.mergePatch(kind, keyOf(name), { status }, { subresource: "status" });

describe("with Jackdaw's operator, jackdaw status", () => {
  test.each([
    ["the same message share a problem", ["a", "b"], () => "a bad value", 1],
    [
      "messages that name them keep those",
      ["first", "second"],
      (name: string) => `remove pool ${name}-data`,
      2,
    ],
  ])("lets objects with %s", async (_, names, messageFor, count) => {
    const { world, kube, look } = await statusScene();
    for (const name of names) {
      await kube.create(CephBlockPool, objectOf(CephBlockPool, name, { replicated: { size: 3 } }));
      const ready = {
        type: "Ready",
        status: "False",
        reason: "InvalidSpec",
        observedGeneration: 1,
      };
      const conditions = [{ ...ready, message: messageFor(name) }];
      await setStatus(world, CephBlockPool, name, { observedGeneration: 1, conditions });
    }

    expect(codesOf(await look())).toEqual(Array(count).fill("fault InvalidSpec"));
  });

  test("shows the mistake in a bucket claim, but --wait waits only until the operator has seen it", async () => {
    const { kube, look, after } = await statusScene();
    await kube.create(
      ObjectBucketClaim,
      objectOf(ObjectBucketClaim, "shop/photos", { storageClassName: "buckets", bucketName: "A" }),
    );
    expect(awaitedIn(await look())?.code).toBe("NotObserved");
    const status = await after(20);

    expect([status.state, awaitedIn(status), status.problems[0]?.claims]).toEqual([
      "fault",
      undefined,
      ["shop/photos"],
    ]);
  });

  test("does not wait for ever for an object that the operator never looks at", async () => {
    const { world, kube, look } = await statusScene();
    await kube.create(CephBlockPool, objectOf(CephBlockPool, "new", { replicated: { size: 3 } }));
    expect(codesOf(await look())).toEqual(["progress NotObserved"]);

    await world.clock.advance(16 * 60_000);
    expect(codesOf(await look())).toEqual(["fault NotObserved"]);
  });

  test("calls a daemon a fault whose Pod starts for ever, without saying why", async () => {
    const { world, kube } = await statusScene();
    const [pod] = await kube.list(Pod, {
      namespace,
      labels: { app: "rook-ceph-mgr", mgr_role: "standby" },
    });
    world.sim.faults.onStart(() => ({ type: "stuck", warning: { reason: "Slow", message: "" } }));
    await kube.delete(Pod, keyOf(pod?.metadata.name ?? ""));
    const codesAfter = async (minutes: number) => {
      await world.clock.advance(minutes * 60_000);
      // as if its events had expired
      return codesOf(
        decide({
          ...(await observe({ kube, connector: world.ceph, clock: world.clock, namespace })),
          warnings: new Map(),
        }),
      );
    };

    expect([await codesAfter(1), await codesAfter(15)]).toEqual([
      ["progress DaemonStarting"],
      ["fault DaemonStarting"],
    ]);
  });

  test("follows the state of a daemon that gets no Pod, and calls it a fault in the end", async () => {
    const { world, kube } = await statusScene();
    const labels = { app: "rook-ceph-mgr", mgr_role: "standby" };
    const [pod] = await kube.list(Pod, { namespace, labels });
    world.sim.faults.onStart(() => ({ type: "stuck", warning: { reason: "Slow", message: "" } }));
    await kube.delete(Pod, keyOf(pod?.metadata.name ?? ""));
    const saidAfter = async (minutes: number) => {
      await world.clock.advance(minutes * 60_000);
      const seen = await observe({ kube, connector: world.ceph, clock: world.clock, namespace });
      const [problem] = decide({ ...seen, pods: [] }).problems;
      return `${problem?.severity}: ${problem?.summary}`;
    };

    expect([await saidAfter(1), await saidAfter(6), await saidAfter(10)]).toEqual([
      expect.stringMatching(/^progress: mgr . is not ready yet$/),
      expect.stringMatching(/^progress: mgr . is still not ready$/),
      expect.stringMatching(/^fault: mgr . is still not ready$/),
    ]);
  });

  test("does not count a status of Rook, or one from before a lost quorum, as Ready", async () => {
    const { world, kube, look } = await statusScene();
    await setStatus(world, CephBlockPool, "images", { conditions: null });
    expect((await look()).objects.notReady).toMatchObject([
      { name: "images", reason: "NotObserved" },
    ]);

    for (const id of ["b", "c"])
      await kube.mergePatch(Deployment, keyOf(`rook-ceph-mon-${id}`), { spec: { replicas: 0 } });
    await world.clock.advance(40_000);
    expect(screen(await look())).toContain("Objects   0 of 4 Ready\n");
  });

  test("offers the way back first for a CephCluster that is being deleted", async () => {
    const { world, kube, after } = await statusScene();
    await kube.delete(CephCluster, keyOf(namespace));
    await after(20);
    const seen = await observe({ kube, connector: world.ceph, clock: world.clock, namespace });

    expect(decide(seen, { context: "lab" }).problems[0]?.remedy[0]).toEqual({
      text: expect.stringContaining("delete nothing else"),
      commands: ["jackdaw recover --namespace rook-ceph --context lab"],
    });
  });

  test.each([
    [
      "foreignStore",
      "A store of another cluster is in the place of mons a, b and c",
      /^only if nobody needs/,
    ],
    ["lostStore", "There is no store of mons a, b and c", /^or bring back folder mon-a on node1/],
  ])(
    "makes one problem of mons that end with %s, and offers a recovery first",
    async (code, summary, later) => {
      const { world, kube, after } = await statusScene();
      world.sim.faults.onStart(({ metadata: { labels = {} }, spec }) => {
        if (labels["app"] === "rook-ceph-mgr")
          return { type: "crash", exitCode: 1, message: "error connecting to the cluster" };
        const message = `${code} mon=${labels["mon"]} node=${spec?.nodeName} claim=`;
        return labels["app"] === "rook-ceph-mon"
          ? { type: "crash", exitCode: 1, message }
          : undefined;
      });
      for (const app of ["rook-ceph-mon", "rook-ceph-mgr"])
        for (const { metadata } of await kube.list(Pod, { namespace, labels: { app } }))
          await kube.delete(Pod, keyOf(metadata.name));
      const status = await after(60, 60);

      expect(codesOf(status)).toEqual(["outage DaemonDown"]);
      const { summary: said, remedy = [] } = status.problems[0] ?? {};
      expect([said, remedy[0]?.commands]).toEqual([summary, ["jackdaw recover"]]);
      expect(remedy.map(({ text }) => text)).toContainEqual(expect.stringMatching(later));
    },
  );

  const foreign = "sdb=!osd-of-5f0c6a2e-0000-4000-8000-000000000000";
  test.each([
    [foreign, foreign, ["jackdaw recover", "jackdaw disks"]],
    ["sdb=ext4", "sdb=ext4", ["jackdaw disks"]],
    [foreign, "sdb", ["jackdaw disks"]],
  ])(
    "offers a recovery for another cluster's OSDs only to a cluster without OSDs: %s and %s",
    async (node1, node2, commands) => {
      const world = await createTestWorld({
        devices: { node1: ["sdb"], node2: ["sdb"] },
        disks: { node1, node2 },
      });
      const { kube, ceph, clock } = world;
      await kube.create(Deployment, operatorDeployment("Jackdaw"));
      await kube.create(
        CephBlockPool,
        objectOf(CephBlockPool, "images", { replicated: { size: 3 } }),
      );
      await world.settle();
      const status = decide(await observe({ kube, connector: ceph, clock, namespace }));
      const problems = status.problems.filter(
        ({ severity }) => severity === "fault" || severity === "outage",
      );

      // the pool lacks its hosts only because of the devices
      expect([problems.map(({ code }) => code), commandsOf({ ...status, problems })]).toEqual([
        ["DevicesRefused"],
        commands,
      ]);
    },
  );

  test("offers a recovery for one mon with another cluster's store only while the cluster of the others has no OSD", async () => {
    const { world, kube, look, after } = await statusScene();
    const crash = {
      type: "crash",
      exitCode: 1,
      message: "foreignStore mon=b node=node2 claim=",
    } as const;
    world.sim.faults.onStart(({ metadata }) =>
      metadata.labels?.["mon"] === "b" ? crash : undefined,
    );
    for (const { metadata } of await kube.list(Pod, { namespace, labels: { mon: "b" } }))
      await kube.delete(Pod, keyOf(metadata.name));
    const firstCommands = ({ problems }: Awaited<ReturnType<typeof look>>) =>
      problems.find(({ summary }) => summary.includes("store of another cluster"))?.remedy[0]
        ?.commands;
    expect(firstCommands(await after(60, 60))).toEqual([]);

    for (const id of [0, 1, 2, 3, 4, 5])
      await kube.delete(Deployment, keyOf(`rook-ceph-osd-${id}`));
    expect(firstCommands(await look())).toEqual(["jackdaw recover"]);
  });

  test.each([
    [
      {
        labels: {
          "kustomize.toolkit.fluxcd.io/name": "storage",
          "kustomize.toolkit.fluxcd.io/namespace": "flux",
        },
      },
      "Flux's Kustomization flux/storage",
    ],
    [
      {
        labels: { "helm.toolkit.fluxcd.io/name": "ceph" },
        annotations: { "meta.helm.sh/release-name": "ceph" },
      },
      "Flux's HelmRelease ceph",
    ],
    [
      {
        annotations: {
          "argocd.argoproj.io/tracking-id": "ceph:ceph.rook.io/CephBlockPool:rook-ceph/wide",
        },
      },
      "Argo CD's Application ceph",
    ],
    [
      {
        annotations: {
          "meta.helm.sh/release-name": "ceph",
          "meta.helm.sh/release-namespace": "lab",
        },
      },
      "the Helm release lab/ceph",
    ],
  ])("offers no edit that would be undone, for an object with %j", async (metadata, source) => {
    const { world, kube, look } = await statusScene();
    const pool = objectOf(CephBlockPool, "wide", {});
    await kube.create(CephBlockPool, { ...pool, metadata: { ...pool.metadata, ...metadata } });
    await world.reconcileOthers();
    const status = await look();

    expect([remediesOf(status), commandsOf(status)]).toEqual([
      expect.stringContaining(`change CephBlockPool wide in ${source},`),
      [],
    ]);
  });

  test("names Flux's rollback as the likely cause of a refused downgrade, and how to go on", async () => {
    const { world, kube, after } = await statusScene();
    const labels = {
      "helm.toolkit.fluxcd.io/name": "storage",
      "helm.toolkit.fluxcd.io/namespace": "flux",
    };
    const spec = { cephVersion: { image: "quay.io/ceph/ceph:v18.2.7" } };
    await kube.mergePatch(CephCluster, keyOf("rook-ceph"), { metadata: { labels }, spec });
    await world.settle();
    const status = await after(1);

    expect(codesOf(status)).toEqual(["fault DowngradeRefused"]);
    expect(remediesOf(status)).toMatch(/rolled the Helm release back.*upgrade\.disableWait: true/s);
    expect(commandsOf(status)).toEqual([
      "kubectl -n flux describe helmrelease storage",
      "kubectl -n flux annotate --overwrite helmrelease storage reconcile.fluxcd.io/requestedAt=generation-2 reconcile.fluxcd.io/forceAt=generation-2",
    ]);
  });

  test("keeps its verdict on a screen of 80 by 24, and repeats it below a problem that is longer", async () => {
    const { kube, after } = await statusScene();
    await kube.mergePatch(
      Node,
      { name: "node2" },
      { metadata: { annotations: { [disksAnnotation]: "sdb" } } },
    );
    await kube.mergePatch(
      Node,
      { name: "node3" },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    const status = await after(140, 70);
    const linesAt = (height: number) =>
      renderStatus(status, { ...plainScreen, height })
        .trimEnd()
        .split("\n");

    expect(
      linesAt(23).reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / 80)), 0),
    ).toBeLessThanOrEqual(23);
    expect(linesAt(23).join("\n")).toContain("kubectl describe node node3");
    expect(linesAt(8).at(-1)).toBe("CephCluster rook-ceph/rook-ceph has an outage");
  });

  test("names the namespace that has a cluster", async () => {
    const { world } = await statusScene();
    const status = decide(
      await observe({
        kube: world.kube,
        connector: world.ceph,
        clock: world.clock,
        namespace: "shop",
      }),
    );

    expect(screen(status)).toMatchInlineSnapshot(`
"Namespace shop needs your help

FAULT     There is no CephCluster in namespace shop [ClusterMissing]
Remedy    choose the namespace of one:
            jackdaw status -n rook-ceph

Manual    docs/reference/codes.md explains each code
"
`);
  });
});

describe("with Rook's operator, jackdaw status", () => {
  const created = {
    type: "Ready",
    status: "True",
    reason: "ClusterCreated",
    message: "Cluster created successfully",
  };
  const logs = "kubectl logs -n rook-ceph deployment/rook-ceph-operator";

  /**
   * Rook keeps the condition Ready once the cluster was created. `pass` adds the condition of a
   * pass that runs, or has failed.
   */
  async function underRook() {
    const scene = await statusScene();
    const { world, kube } = scene;
    await kube.delete(Deployment, keyOf("rook-ceph-operator"));
    await world.clock.advance(40_000);
    await kube.create(Deployment, operatorDeployment("Rook"));
    await setStatus(world, CephCluster, namespace, { conditions: [created] });
    await setStatus(world, CephBlockPool, "images", { conditions: null });
    await world.clock.advance(10_000);
    const pass = (status: "True" | "False", message: string) => {
      const lastTransitionTime = new Date(world.clock.now()).toISOString().replace(/\.\d+/, "");
      const conditions = [
        created,
        { type: "Progressing", status, reason: "ClusterProgressing", message, lastTransitionTime },
      ];
      return setStatus(world, CephCluster, namespace, {
        phase: "Progressing",
        message,
        conditions,
      });
    };
    return { ...scene, pass };
  }

  test("names it, and counts a phase as Ready only for the present spec", async () => {
    const { kube, look } = await underRook();
    expect(screen(await look())).toMatch(
      / is healthy\n.*Objects +4 of 4 Ready\n.*Operator +Rook 1\.20\.6, running\n/s,
    );

    await kube.mergePatch(CephBlockPool, keyOf("images"), { spec: { replicated: { size: 2 } } });
    expect(codesOf(await look())).toEqual(["progress NotObserved"]);
  });

  test("shows a pass that has failed, and one that does not end", async () => {
    const { world, look, pass } = await underRook();
    await pass("False", "failed to start ceph osds");
    expect((await look()).problems).toMatchObject([
      { severity: "fault", detail: "failed to start ceph osds", remedy: [{ commands: [logs] }] },
    ]);

    await pass("True", "Configuring Ceph Mons");
    // older releases write this phase with each look at Ceph's health
    await setStatus(world, CephCluster, namespace, { phase: "Ready" });
    expect((await look()).problems).toMatchObject([
      { severity: "progress", detail: "Configuring Ceph Mons" },
    ]);
    await world.clock.advance(16 * 60_000);
    expect(codesOf(await look())).toEqual(["fault Progressing"]);
  });

  test.each(["Failure", "Progressing"])(
    "takes the error of a pool in phase %s from its event",
    async (phase) => {
      const { world, kube, look } = await underRook();
      const pool = await kube.create(
        CephBlockPool,
        objectOf(CephBlockPool, "bad", { replicated: { size: 3 } }),
      );
      await setStatus(world, CephBlockPool, "bad", { phase });
      expect((await look()).state).toBe(phase === "Failure" ? "fault" : "progress");

      await warnAbout(world, pool, "ReconcileFailed", "unrecognized failure domain rack");
      expect((await look()).problems).toMatchObject([
        { severity: "fault", code: "ReconcileFailed", detail: "unrecognized failure domain rack" },
      ]);
    },
  );

  test("does not take an OSD for one that is being removed, because Rook ignores that request", async () => {
    const { world, kube, look } = await underRook();
    const annotations = { "osd.rook.io/remove": "yes-really-remove-osd-1" };
    await kube.mergePatch(Deployment, keyOf("rook-ceph-osd-1"), {
      metadata: { annotations },
      spec: { replicas: 0 },
    });
    await world.clock.advance(40_000);

    expect((await look()).problems[0]?.summary).toMatch(/^osd\.1 on \S+ is scaled to 0/);
  });
});

test("a pool that gets more copies is progress for as long as its backfill takes", async () => {
  const { world, kube, after } = await statusScene();
  const resize = (size: number) =>
    kube.mergePatch(CephBlockPool, keyOf("images"), {
      spec: { replicated: { size, requireSafeReplicaSize: false } },
    });
  await resize(1);
  await world.settle();
  world.ceph.setPace({ backfillMs: 86_400_000 });
  await resize(3);

  const codes = codesOf(await after(1800, 600));

  expect(codes).toContain("progress AddingCopies");
  expect(codes.filter((each) => !each.startsWith("progress"))).toEqual([]);
});
