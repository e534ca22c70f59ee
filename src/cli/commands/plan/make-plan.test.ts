import { beforeAll, beforeEach, describe, expect, test } from "@jest/globals";
import {
  type CrashWorld,
  type CrashWorldState,
  clusterKey,
  clusterOf,
  createCrashWorld,
} from "../../../../test/crash/crash-world.ts";
import { letRookWrite } from "../../../../test/crash/rook-objects.ts";
import { smallCluster } from "../../../../test/crash/small-cluster.ts";
import {
  editObject,
  installCsiOperator,
  installPrometheusOperator,
  mustGet,
  removeObject,
  setClusterSpec,
} from "../../../../test/crash/user-acts.ts";
import { exampleFilesystem } from "../../../../test/support/example-filesystem.ts";
import { storeNewerFields } from "../../../../test/support/newer-fields.ts";
import { operatorDeployment } from "../../../../test/support/status-scene.ts";
import { createStoreScene } from "../../../../test/support/store-scene.ts";
import { KubeError, type KubeReader } from "../../../library/kube/index.ts";
import {
  ConfigMap,
  Deployment,
  PersistentVolumeClaim,
  Pod,
  Secret,
} from "../../../library/kube/kinds.ts";
import type { Kind } from "../../../library/kube/object.ts";
import { CephBlockPool } from "../../../operator/api/ceph-block-pool/ceph-block-pool.ts";
import { CephCluster } from "../../../operator/api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../../operator/api/ceph-filesystem/ceph-filesystem.ts";
import { ObjectBucketClaim } from "../../../operator/api/object-bucket-claim/object-bucket-claim.ts";
import type { CephConnector } from "../../../operator/ceph/ceph.ts";
import { CephError } from "../../../operator/ceph/ceph-error.ts";
import { block } from "../../../operator/ceph/commands/blocklist.ts";
import { isMutation } from "../../../operator/ceph/is-mutation.ts";
import { ServiceMonitor } from "../../../operator/cluster/metrics/service-monitor.ts";
import { CephConnection } from "../../../operator/csi/configure/ceph-connection.ts";
import { explainPlan } from "./explain.ts";
import {
  exitCodeOf,
  isEmpty,
  makePlan,
  type Plan,
  type PlanOptions,
  type Progress,
} from "./make-plan.ts";

const { namespace } = clusterKey;
const mdss = ["mds-myfs-a", "mds-myfs-b"].map((name) => `rook-ceph-${name}`);
const daemons = [
  ...["mon-a", "mon-b", "mon-c", "mgr-a", "mgr-b", "osd-0", "osd-1", "osd-2"].map(
    (name) => `rook-ceph-${name}`,
  ),
  ...mdss,
];

const planIn = (world: CrashWorld, more: Partial<PlanOptions> = {}): Promise<Plan> =>
  makePlan({
    kube: world.kube,
    connector: world.sim.ceph,
    now: world.clock.now(),
    random: (count) => new Uint8Array(count).fill(1),
    operatorNamespace: namespace,
    deviceIntervalMs: 0,
    ...more,
  });

/** The world's Ceph, which does not answer these commands. */
const silentOn = (world: CrashWorld, prefixes: RegExp): CephConnector => ({
  release: async () => {},
  close: async () => {},
  connect: (identity) => ({
    close: async () => {},
    command: (command, options) =>
      prefixes.test(command.prefix)
        ? Promise.reject(new CephError("timedOut", command.prefix, "no answer within 15 s"))
        : world.sim.ceph.connect(identity).command(command, options),
  }),
});

describe("a plan", () => {
  let world: CrashWorld;
  const plan = () => planIn(world);

  let ready: CrashWorldState;

  beforeAll(async () => {
    const first = createCrashWorld({ fault: { type: "none" } });
    first.startOperator();
    first.user.create(CephCluster, clusterOf());
    await first.settle();
    first.stopOperators();
    ready = first.save();
  });
  beforeEach(async () => {
    world = createCrashWorld({ fault: { type: "none" }, from: ready });
    await world.settle();
  });

  test("for a cluster that is as its spec says is empty", async () => {
    const made = await plan();

    expect({
      objects: made.objects,
      commands: made.commands,
      restarts: made.restarts,
      unknown: made.unknown,
    }).toEqual({
      objects: [],
      commands: [],
      restarts: [],
      unknown: [],
    });
    expect(exitCodeOf(made)).toBe(0);
    expect(explainPlan(made)).toBe(
      "The operator would change nothing.\n\nIn the end:\n  CephCluster rook-ceph/rook-ceph is Ready: Cluster created successfully\n",
    );
  });

  test("changes nothing, and asks Ceph nothing that would", async () => {
    world.byUser(() => letRookWrite(world));
    await world.settle();
    const before = world.sim.store.version();
    const commands: string[] = [];
    world.sim.ceph.intercept((command, when) => {
      if (when === "before" && isMutation(command)) commands.push(command.prefix);
    });

    expect(isEmpty(await plan())).toBe(false);
    expect(world.sim.store.version()).toBe(before);
    expect(commands).toEqual([]);
  });

  test("shows the take-over while Rook's operator still runs", async () => {
    world.byUser(() => letRookWrite(world));
    await world.kube.create(Deployment, operatorDeployment("Rook"));
    await world.settle();

    expect((await plan()).restarts.length).toBeGreaterThan(0);
  });

  test("asks Ceph each question once, and reports its progress", async () => {
    world.byUser(() => letRookWrite(world));
    await world.settle();
    const questions: string[] = [];
    world.sim.ceph.intercept((command, when) => {
      if (when === "before") questions.push(JSON.stringify(command));
    });
    const progress: Progress[] = [];

    const made = await planIn(world, { onProgress: (each) => void progress.push(each) });

    expect(questions).toEqual([...new Set(questions)]);
    expect(progress.slice(0, 2)).toEqual([{ type: "reading" }, { type: "connecting", namespace }]);
    expect(progress.at(-1)).toEqual({
      type: "planning",
      restarts: made.restarts.length,
      questions: questions.length,
    });
    expect(exitCodeOf(made)).toBe(2);
  });

  test("fails if the mons do not answer", async () => {
    await expect(planIn(world, { connector: silentOn(world, /./) })).rejects.toThrow(
      /^Cannot make a plan without Ceph in namespace rook-ceph: Ceph does not answer: ceph status: no answer within 15 s/,
    );
  });

  test("fails if no mon runs", async () => {
    for (const pod of world.user.list(Pod, namespace)) world.user.remove(Pod, pod, true);

    await expect(plan()).rejects.toThrow("no mon of the cluster in namespace rook-ceph is running");
  });

  test("is incomplete if Ceph leaves a question unanswered", async () => {
    const made = await planIn(world, { connector: silentOn(world, /^config dump$/) });

    expect(exitCodeOf(made)).toBe(1);
    expect(explainPlan(made)).toContain(
      "The plan is incomplete, because Ceph did not answer:\n  ceph config dump: no answer within 15 s",
    );
    expect(explainPlan(made)).not.toContain("would change nothing");
  });

  test("for a changed spec names the fields and every daemon in its order", async () => {
    const cluster = world.user.get(CephCluster, clusterKey);
    if (cluster === undefined) throw new Error("there is no CephCluster");
    world.user.change(CephCluster, cluster, (c) => ({
      ...c,
      spec: { ...c.spec, labels: { mon: { tier: "gold" } } },
    }));

    const made = await plan();

    expect(made.restarts.map(({ name }) => name)).toEqual(daemons.slice(0, 3));
    expect(explainPlan(made)).toContain(
      '  Deployment rook-ceph/rook-ceph-mon-a\n    + spec.template.metadata.labels.tier: "gold"\n',
    );
  });

  test("names a fence that is left, and does not lift it", async () => {
    const data = {
      node1: JSON.stringify({
        bootID: "earlier",
        addresses: ["192.0.2.1"],
        since: "2026-01-01T00:00:00Z",
      }),
    };
    world.user.create(ConfigMap, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { ...clusterKey, name: "jackdaw-fences" },
      data,
    });
    await block(world.sim.ceph.admin(), "192.0.2.1", Date.UTC(2100, 0, 1) - world.clock.now());

    const made = await plan();

    expect(made.warnings).toEqual([
      expect.stringMatching(/^node node1 is still fenced.*ceph osd blocklist rm 192\.0\.2\.1$/),
    ]);
    expect(explainPlan(made)).not.toContain("blocklistop");
  });

  test.each([
    [
      { operatorNamespace: "other" },
      "its operator has run in namespace rook-ceph, but the plan is for one in other; ",
    ],
    [{ namespace: "other" }, "The plan is only for namespace other, which has no CephCluster"],
  ])("warns of %j, which may be a mistake", async (options, warning) => {
    expect((await planIn(world, options)).warnings).toEqual([expect.stringContaining(warning)]);
  });

  test.each([
    ["v1.21.3", []],
    [
      "v1.22.0",
      [expect.stringContaining("CephCluster rook-ceph/rook-ceph: Rook v1.22.0 is newer than 1.21")],
    ],
  ])(
    "names the stored fields that the CRDs would drop, under Rook %s",
    async (version, warnings) => {
      editObject(world, Deployment, "rook-ceph-mon-a", (mon) => ({
        ...mon,
        metadata: { ...mon.metadata, labels: { ...mon.metadata.labels, "rook-version": version } },
      }));
      storeNewerFields(world.user, namespace);

      expect((await plan()).warnings).toEqual([
        ...warnings,
        "Jackdaw's CRDs would drop spec.tenant of CephObjectStoreUser rook-ceph/ann, which would then name something else in Ceph; keep Rook",
        "Jackdaw's CRDs would drop spec.comment of CephObjectStoreUser rook-ceph/ann; remove the field first, or keep Rook",
      ]);
    },
  );

  test.each([
    [undefined, "objectbuckets", "so the plan has not looked at objectbuckets"],
    [namespace, "objectbuckets", "so the plan has not looked at objectbuckets"],
    [
      namespace,
      "cephobjectstoreusers",
      "so the plan has not looked at cephobjectstoreusers outside namespace rook-ceph",
    ],
  ])("for namespace %s goes on if the user may not list all %s", async (only, refused, words) => {
    storeNewerFields(world.user, namespace);
    const list: KubeReader["list"] = (kind, selection) =>
      kind.plural === refused && (refused === "objectbuckets" || selection?.namespace === undefined)
        ? Promise.reject(new KubeError("forbidden", "refused"))
        : world.kube.list(kind, selection);

    expect(
      (await planIn(world, { namespace: only, kube: { ...world.kube, list } })).warnings,
    ).toEqual([
      expect.stringContaining("would drop spec.tenant"),
      expect.stringContaining("would drop spec.comment"),
      expect.stringContaining(`${words};`),
    ]);
  });

  test("begins with its summary and with what cannot be undone", async () => {
    const spec = { name: ".mgr", replicated: { size: 2 } } as const;
    world.user.create(CephBlockPool, {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephBlockPool",
      metadata: { namespace, name: "mgr" },
      spec,
    });

    expect(explainPlan(await plan())).toMatch(
      /^The operator would .*\n\nThese acts cannot be undone:\n {2}CephBlockPool "rook-ceph\/mgr": The operator will reduce pool .mgr from 3 to 2 replicas: .*\n\n/,
    );
  });

  test("for a cluster that Rook runs tells what the operator then does, in the order of an update", async () => {
    world.startOperator();
    world.user.create(CephFilesystem, exampleFilesystem);
    await world.settle();
    world.stopOperators();
    world.byUser(() => letRookWrite(world));
    // the simulated Ceph goes on only when it is asked
    for (let asked = 0; asked < 3; asked += 1) {
      await world.settle();
      await world.sim.ceph.admin().command({ prefix: "fsid" });
    }
    const made = await plan();
    const restarted = new Set<string>();
    world.sim.store.subscribe((resource, { type, object }) => {
      const { ceph_daemon_type: daemon, ceph_daemon_id: id = "" } = object.metadata.labels ?? {};
      if (resource.kind === Pod.kind && type === "added" && daemon !== undefined)
        restarted.add(`rook-ceph-${daemon}-${id}`);
    });
    const deployments = () =>
      new Map(
        world.user
          .list(Deployment, namespace)
          .map(({ metadata }) => [metadata.name, metadata.generation]),
      );
    const before = deployments();

    world.startOperator();
    await world.settle();

    expect(made.restarts.map(({ name }) => name).filter((name) => daemons.includes(name))).toEqual([
      ...restarted,
    ]);
    expect([...restarted].sort()).toEqual([...daemons].sort());
    const collectors = [1, 2, 3].map((node) => `rook-ceph-crashcollector-node${node}`);
    expect(made.restarts.slice(-5).map(({ name }) => name)).toEqual([
      ...collectors,
      ...mdss.toReversed(),
    ]);
    const changed = [...deployments()]
      .filter(([name, generation]) => before.get(name) !== generation)
      .map(([name]) => name);
    const planned = made.objects
      .filter(({ kind }) => kind === "Deployment")
      .map(({ name }) => name);
    expect(new Set(planned)).toEqual(new Set(changed));
    expect(
      made.objects.find(({ name }) => name === "rook-ceph-mgr")?.fields.map(({ field }) => field),
    ).toEqual(["spec.ipFamilyPolicy"]);
    // no exporter runs that would show whether the image contains one
    expect(explainPlan(made)).toContain(`
It would wait for these Jobs; what follows from their results is unknown:
  rook-ceph/rook-ceph-detect-version
  rook-ceph/rook-ceph-osd-prepare-node1
`);
  });
});

test("a plan takes over the Secret and the ConfigMap of Rook's claim in an application's namespace", async () => {
  const { world, kube, create } = await createStoreScene();
  await create(ObjectBucketClaim, "apps/one", {
    storageClassName: "deleted",
    bucketName: "photos",
  });
  const key = { namespace: "apps", name: "one" };
  for (const kind of [Secret, ConfigMap] as readonly Kind[])
    await kube.mergePatch(kind, key, { metadata: { finalizers: ["objectbucket.io/finalizer"] } });

  const made = await makePlan({
    kube,
    connector: world.ceph,
    now: world.clock.now(),
    random: (count) => new Uint8Array(count).fill(1),
    operatorNamespace: namespace,
    deviceIntervalMs: 0,
  });

  const fields = [{ field: "metadata.finalizers[0]", from: "objectbucket.io/finalizer" }];
  expect(made.statuses.find(({ name }) => name === "one")).toMatchObject({ isReady: true });
  expect(made.objects.filter(({ name }) => name === "one")).toEqual(
    ["Secret", "ConfigMap"].map((kind) => ({ what: "change", kind, ...key, fields })),
  );
  expect((await kube.get(Secret, key))?.metadata.finalizers).toHaveLength(1);
});

test("a plan for one namespace counts only the bucket claims that the operator serves", async () => {
  const { world, kube, create } = await createStoreScene();
  await create(ObjectBucketClaim, "apps/one", {
    storageClassName: "deleted",
    bucketName: "photos",
  });
  const planFor = async (watched: string) => {
    const { statuses, warnings } = await makePlan({
      kube,
      connector: world.ceph,
      now: world.clock.now(),
      random: (count) => new Uint8Array(count).fill(1),
      operatorNamespace: namespace,
      deviceIntervalMs: 0,
      namespace: watched,
    });
    return {
      claims: statuses
        .filter(({ kind }) => kind === ObjectBucketClaim.kind)
        .map(({ name }) => name),
      warnings: warnings.filter((warning) => warning.includes("apps/one")),
    };
  };

  expect(await planFor(namespace)).toEqual({ claims: ["one"], warnings: [] });
  expect(await planFor("other")).toEqual({ claims: [], warnings: [] });
  expect(await planFor("apps")).toEqual({
    claims: [],
    warnings: [
      expect.stringContaining(
        "would not serve ObjectBucketClaim apps/one, whose object store is in another namespace",
      ),
    ],
  });
});

test("a plan for a new cluster needs no Ceph", async () => {
  const world = createCrashWorld({ fault: { type: "none" }, nodes: 1 });
  world.user.create(CephCluster, smallCluster());

  const made = await planIn(world, { connector: silentOn(world, /./) });

  expect(made.unknown).toEqual([{ namespace, name: "rook-ceph-detect-version" }]);
  expect(exitCodeOf(made)).toBe(2);
});

describe("a plan for a cluster of one mon", () => {
  let ready: CrashWorldState;
  let world: CrashWorld;
  /** What the plan does to the objects of a kind. */
  const done = ({ objects }: Plan, kind: Kind) =>
    objects
      .filter((each) => each.kind === kind.kind)
      .map(({ what, name, fields }) => [what, name, ...fields.map(({ field }) => field)]);

  beforeAll(async () => {
    const first = createCrashWorld({ fault: { type: "none" }, nodes: 1 });
    first.startOperator();
    first.user.create(
      CephCluster,
      smallCluster({
        mon: { count: 1, volumeClaimTemplate: { spec: { storageClassName: "fast" } } },
      }),
    );
    await first.settle();
    first.stopOperators();
    ready = first.save();
  });
  beforeEach(async () => {
    world = createCrashWorld({ fault: { type: "none" }, nodes: 1, from: ready });
    await world.settle();
  });

  test("asks the mons for their clients before it gives them other ports", async () => {
    setClusterSpec(world, {
      network: { connections: { encryption: { enabled: true }, requireMsgr2: true } },
    });

    expect((await planIn(world)).commands).toContainEqual(
      expect.objectContaining({ prefix: "mon set-addrs" }),
    );
  });

  test("names options from Secrets without their values", async () => {
    world.user.create(Secret, {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { namespace, name: "options" },
      data: { contact: Buffer.from("hidden").toString("base64") },
    });
    setClusterSpec(world, {
      cephConfigFromSecret: {
        mgr: { "mgr/telemetry/contact": { name: "options", key: "contact" } },
      },
    });

    const made = await planIn(world);

    expect(explainPlan(made)).toContain(
      "ceph config set who=mgr name=mgr/telemetry/contact value=(secret)\n",
    );
    expect(JSON.stringify(made)).not.toContain("hidden");
  });

  test("changes the claims of Rook's mons, and deletes them with the cluster's data", async () => {
    const { metadata } = mustGet(world, CephCluster, clusterKey.name);
    const owner = {
      apiVersion: CephCluster.apiVersion,
      kind: CephCluster.kind,
      name: clusterKey.name,
      uid: metadata.uid ?? "",
    };
    editObject(world, PersistentVolumeClaim, "rook-ceph-mon-a", (claim) => ({
      ...claim,
      metadata: { ...claim.metadata, ownerReferences: [owner] },
    }));
    const released = await planIn(world);
    setClusterSpec(world, { cleanupPolicy: { confirmation: "yes-really-destroy-data" } });
    removeObject(world, CephCluster, clusterKey.name);
    const destroyed = await planIn(world);

    const lost = ["kind", "name", "uid"].map(
      (field) => `metadata.ownerReferences[rook-ceph].${field}`,
    );
    expect(done(released, PersistentVolumeClaim)).toEqual([["change", "rook-ceph-mon-a", ...lost]]);
    expect(done(destroyed, PersistentVolumeClaim)).toEqual([["delete", "rook-ceph-mon-a"]]);
  });

  test("creates the first objects of kinds that others have installed", async () => {
    installPrometheusOperator(world);
    installCsiOperator(world);
    setClusterSpec(world, { monitoring: { enabled: true } });

    const made = await planIn(world);

    expect(done(made, ServiceMonitor)).toEqual([["create", "rook-ceph-mgr"]]);
    expect(done(made, CephConnection)).toEqual([["create", namespace]]);
    expect(explainPlan(made)).not.toContain("not installed");
  });

  test("creates no objects of kinds that are not installed", async () => {
    setClusterSpec(world, { monitoring: { enabled: true } });

    const made = await planIn(world);

    expect(done(made, ServiceMonitor)).toEqual([]);
    expect(explainPlan(made)).toContain("Prometheus Operator");
  });
});
