import { describe, expect, test } from "@jest/globals";
import { objectOf, storeSpec } from "../../../../test/support/store-objects.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { CephCluster, type CephClusterSpec } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { CephObjectStore } from "../../../api/ceph-object-store/ceph-object-store.ts";
import { Deployment, Job, Node, Pod } from "../../../kube/kinds.ts";
import { powerAnnotation } from "../../../simkube/index.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const old = "quay.io/ceph/ceph:v20.2.5";
const next = "quay.io/ceph/ceph:v21.2.0";
const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const nodeSelectorTerms = [
  { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "NotIn", values: ["node4"] }] },
];
const placement = {
  all: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
};
const start = () =>
  createSettledWorld({
    nodes: 4,
    devices,
    spec: { cephVersion: { image: old, allowUnsupported: true }, placement },
  });

/** Changes the spec, and runs a pass every 15 s. */
async function change(world: TestWorld, spec: CephClusterSpec, passes = 20): Promise<void> {
  await world.kube.mergePatch(CephCluster, key, { spec });
  for (let pass = 0; pass < passes; pass += 1) {
    await world.reconcile(key);
    await world.clock.advance(15_000);
  }
}

/** The nodes on which a Job has started with the new image, in order. `failing` cannot run it. */
function watchTrials(world: TestWorld, failing?: string): string[] {
  const nodes: string[] = [];
  world.sim.faults.onStart(({ spec }, { metadata: { name = "" } }) => {
    if (spec?.containers[0]?.image !== next || spec.nodeSelector === undefined) return undefined;
    const isJob = spec.restartPolicy === "Never";
    if (spec.containers[0].name === "cmd-reporter") nodes.push(name);
    const failure = { exitCode: 127, log: "Fatal glibc error: CPU does not support x86-64-v3\n" };
    return name !== failing
      ? undefined
      : isJob
        ? { type: "end", afterMs: 100, ...failure }
        : { type: "crash", ...failure };
  });
  return nodes;
}

async function monImages({ kube }: TestWorld): Promise<unknown[]> {
  const mons = await kube.list(Deployment, { labels: { app: "rook-ceph-mon" } });
  return [...new Set(mons.map(({ spec }) => spec?.template.spec?.containers[0]?.image))];
}

const trialJobs = async ({ kube }: TestWorld) =>
  (await kube.list(Job))
    .map(({ metadata }) => metadata.name)
    .filter((name) => name?.startsWith("rook-ceph-detect-version-"));

const messages = (world: TestWorld) =>
  world
    .events()
    .map(({ message }) => message)
    .join("\n");

const said = async (world: TestWorld) => JSON.stringify(await world.condition("Progressing"));

test("the Job that detects the version prefers the operator's node, among those of the mons", async () => {
  const world = await start();
  const jobKey = { namespace: "rook-ceph", name: "rook-ceph-detect-version" };
  const podAffinityTerm = {
    labelSelector: { matchLabels: { app: "rook-ceph-operator" } },
    topologyKey: "kubernetes.io/hostname",
  };

  const job = await world.kube.get(Job, jobKey);

  expect(job?.spec?.template.spec?.affinity).toEqual({
    nodeAffinity: placement.all.nodeAffinity,
    podAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }],
    },
  });
  // no Pod of the operator exists here, as if it ran outside Kubernetes
  expect(job?.status?.succeeded).toBe(1);
});

describe("the image of a new release", () => {
  test("runs once on each node with daemons, also on a cordoned one, and its Jobs go when the update ends", async () => {
    const world = await start();
    const tried = watchTrials(world);
    await world.kube.mergePatch(Node, { name: "node3" }, { spec: { unschedulable: true } });

    await change(world, { cephVersion: { image: next } });

    expect(tried.toSorted()).toEqual(["node1", "node2", "node3"]);
    expect(await monImages(world)).toContain(next);
    await world.kube.mergePatch(Node, { name: "node3" }, { spec: { unschedulable: false } });
    await change(world, {});
    expect(await trialJobs(world)).toEqual([]);
  });

  test("reaches no mon while a node cannot run it, and the user can go back", async () => {
    const world = await start();
    watchTrials(world, "node3");

    await change(world, {
      cephVersion: { image: next },
      continueUpgradeAfterChecksEvenIfNotHealthy: true,
    });

    expect(await monImages(world)).toEqual([old]);
    expect(messages(world)).toMatch(
      /2 of 3 have run it; Job rook-ceph-detect-version-node3 on node3 terminated .*CPU does not support x86-64-v3; this image needs a newer CPU.*stays at 20.2.5/,
    );
    await change(world, { cephVersion: { image: old } });
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await trialJobs(world)).toEqual([]);
  });

  test("reaches no mon when the node that cannot run it is switched off", async () => {
    const world = await start();
    watchTrials(world, "node3");
    await world.kube.mergePatch(CephCluster, key, {
      spec: { cephVersion: { image: next }, continueUpgradeAfterChecksEvenIfNotHealthy: true },
    });
    for (let pass = 0; pass < 3; pass += 1) {
      await world.reconcile(key);
      await world.clock.advance(5000);
    }
    await world.kube.mergePatch(
      Node,
      { name: "node3" },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    await world.clock.advance(60_000);

    // the Pod that told the version was on that node too, and goes meanwhile
    await change(world, {}, 28);

    expect(await said(world)).toContain("2 of 3 have run it; Job rook-ceph-detect-version-node3");
  });

  test("is tried again where another image has run", async () => {
    const world = await start();
    await world.kube.mergePatch(
      Node,
      { name: "node3" },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    await world.clock.advance(60_000);
    await change(world, { cephVersion: { image: "quay.io/ceph/ceph:v21.1.0" } });
    const tried = watchTrials(world);

    await change(world, { cephVersion: { image: next } });

    expect(tried.toSorted()).toEqual(["node1", "node2"]);
  });

  test("waits for a node that is down, unless the user goes on without it", async () => {
    const world = await start();
    await world.kube.mergePatch(
      Node,
      { name: "node3" },
      { metadata: { annotations: { [powerAnnotation]: "off" } } },
    );
    await world.clock.advance(60_000);

    await change(world, { cephVersion: { image: next } });
    expect(await monImages(world)).toEqual([old]);
    expect(await said(world)).toContain(
      "2 of 3 have run it; node3 is not ready; bring it back, or set continueUpgradeAfterChecksEvenIfNotHealthy",
    );

    await change(world, { continueUpgradeAfterChecksEvenIfNotHealthy: true });
    expect(await said(world)).not.toContain("Trying the image");
  });

  test("is not tried with skipUpgradeChecks", async () => {
    const world = await start();
    const tried = watchTrials(world);

    await change(world, { cephVersion: { image: next }, skipUpgradeChecks: true });

    expect(tried).toEqual([]);
    expect(await monImages(world)).toEqual([next]);
  });
});

describe("the image of a patch release", () => {
  const patch = "quay.io/ceph/ceph:v20.2.6";
  const onFirstThree = {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [
          {
            matchExpressions: [
              { key: "kubernetes.io/hostname", operator: "In", values: Object.keys(devices) },
            ],
          },
        ],
      },
    },
  };
  const nine = Array.from({ length: 9 }, (_, n) => `node${n + 1}`);
  const startNine = () =>
    createSettledWorld({
      nodes: 9,
      devices: Object.fromEntries(nine.map((node) => [node, ["sdb"]])),
      spec: { cephVersion: { image: old }, placement: { mon: onFirstThree, mgr: onFirstThree } },
    });
  const cannotPull = (world: TestWorld, nodes: readonly string[]) =>
    world.sim.faults.onStart(({ spec }, { metadata: { name = "" } }) =>
      spec?.containers[0]?.image === patch && nodes.includes(name)
        ? { type: "noImage", message: "502 Bad Gateway" }
        : undefined,
    );
  /** Runs passes until the version of the new image is known, and no node has tried it. */
  const detect = async (world: TestWorld) => {
    // the first pass deletes the Job of the old image
    await change(world, { cephVersion: { image: patch } }, 2);
    expect(await trialJobs(world)).toEqual([]);
  };
  const namesOf = async ({ kube }: TestWorld, isMeant: (each: Deployment) => boolean) =>
    (await kube.list(Deployment)).filter(isMeant).map(({ metadata }) => metadata.name);
  const unready = (world: TestWorld) => namesOf(world, ({ status }) => !status?.readyReplicas);
  const osdsBehind = (world: TestWorld) =>
    namesOf(
      world,
      ({ metadata, spec }) =>
        metadata.labels?.["app"] === "rook-ceph-osd" &&
        spec?.template.spec?.containers[0]?.image !== patch,
    );

  test("stops no daemon on a node that cannot pull it, and goes on once it can", async () => {
    const world = await startNine();
    const end = cannotPull(world, ["node8", "node9"]);

    await change(world, { cephVersion: { image: patch } }, 30);

    expect(await unready(world)).toEqual([]);
    expect(await osdsBehind(world)).toHaveLength(2);
    expect(await trialJobs(world)).toHaveLength(2);
    expect(await said(world)).toMatch(
      /on node8 .*cannot pull its image.*waits: its node node8 has not run the new image yet/,
    );
    end();
    await change(world, {}, 30);
    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await trialJobs(world)).toEqual([]);
  });

  test("is pulled by five nodes at a time, first by those of the mons", async () => {
    const world = await startNine();
    await detect(world);
    cannotPull(world, nine);

    await change(world, {}, 5);

    expect(await trialJobs(world)).toEqual(
      nine.slice(0, 5).map((node) => `rook-ceph-detect-version-${node}`),
    );
    expect(await monImages(world)).toEqual([old]);
  });

  test("waits on a node that is away only with the daemons of that node", async () => {
    const world = await startNine();
    await world.kube.mergePatch(
      Node,
      { name: "node9" },
      { metadata: { annotations: { [powerAnnotation]: "no-kubelet" } } },
    );
    await world.clock.advance(60_000);

    await change(world, { cephVersion: { image: patch } }, 10);

    expect(await monImages(world)).toEqual([patch]);
    expect(await trialJobs(world)).not.toContain("rook-ceph-detect-version-node9");
  });

  test("holds back no change that keeps the image", async () => {
    const world = await start();
    await detect(world);
    cannotPull(world, ["node1", "node2", "node3"]);
    await change(world, {}, 2);

    await change(world, { cephVersion: { image: old }, annotations: { osd: { team: "x" } } });

    expect(await world.condition("Ready")).toMatchObject({ status: "True" });
    expect(await trialJobs(world)).toEqual([]);
  });

  test("cures a daemon that does not run, although its node has not tried it", async () => {
    const world = await start();
    await detect(world);
    world.sim.faults.onStart(({ metadata, spec }) => {
      if (spec?.containers[0]?.name === "cmd-reporter") return { type: "hang" };
      const isFaulty = metadata.labels?.["mon"] === "a" && spec?.containers[0]?.image === old;
      return isFaulty ? { type: "crash", exitCode: 1 } : undefined;
    });
    const [pod] = await world.kube.list(Pod, { labels: { mon: "a" } });
    world.sim.controllers.crash({ ...key, name: pod?.metadata.name ?? "" }, "abort");

    await change(world, {}, 6);

    expect(await monImages(world)).toEqual([patch, old]);
    expect(await unready(world)).toEqual([]);
  });

  test.each([
    ["does not reach a daemon that only lacks its node", {}, [old]],
    ["reaches it beside another change", { annotations: { mon: { team: "x" } } }, [patch, old]],
  ])("%s", async (_name, alongside, images) => {
    const world = await start();
    await detect(world);
    cannotPull(world, ["node1", "node2", "node3"]);
    await world.kube.mergePatch(Node, { name: "node1" }, { spec: { unschedulable: true } });
    const [pod] = await world.kube.list(Pod, { labels: { mon: "a" } });
    await world.kube.delete(Pod, { ...key, name: pod?.metadata.name ?? "" });

    await change(world, alongside, 8);

    expect(await monImages(world)).toEqual(images);
  });

  test("keeps a gateway on its old image until its own node has run the new one", async () => {
    const world = await start();
    const onNode4 = structuredClone(onFirstThree);
    onNode4.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms = [
      { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["node4"] }] },
    ];
    const store = { ...storeSpec(3), gateway: { port: 80, placement: onNode4 } };
    await world.kube.create(CephObjectStore, objectOf(CephObjectStore, "my-store", store));
    await world.settle();
    cannotPull(world, ["node4"]);

    await change(world, { cephVersion: { image: patch } });
    await world.reconcileOthers();

    expect(await osdsBehind(world)).toEqual([]);
    const { status } = (await world.kube.get(CephObjectStore, { ...key, name: "my-store" })) ?? {};
    expect(JSON.stringify(status)).toContain("its node node4 has not run the new image yet");
  });
});
