import { describe, expect, test } from "@jest/globals";
import { setPower } from "../../../../test/support/applications.ts";
import { runFor } from "../../../../test/support/go-back.ts";
import { change, keyOf } from "../../../../test/support/mon-world.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import {
  Deployment,
  KubeError,
  Node,
  Pod,
  ResourceQuota,
  Secret,
} from "../../../library/kube/index.ts";
import type { Power } from "../../../library/simkube/controllers/nodes.ts";
import { typedStore } from "../../../library/simkube/index.ts";
import type { CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { authGet, authPendingKey } from "../../ceph/commands/auth.ts";
import { fsDump, isServed } from "../../ceph/commands/fs.ts";
import { mdsMetadata } from "../../ceph/commands/mds.ts";
import { mgrMetadata, mgrStat } from "../../ceph/commands/mgr.ts";
import {
  decideRemedy,
  restartAnnotation,
  restartTimeFor,
  rivalsOf,
} from "../../daemons/keys/former-process.ts";
import { keyIn } from "../../daemons/keys/key-rotation.ts";
import { doNotReconcileLabel } from "../../daemons/labels.ts";
import { isReady, runningSince } from "../../daemons/pod/pods.ts";

const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"] };
const pool = { replicated: { size: 3 } };
const mds = "mds.data-a";

async function withFilesystem(spec: CephClusterSpec = { mgr: { count: 1 } }): Promise<TestWorld> {
  const world = await createSettledWorld({ devices, spec });
  await world.kube.create(CephFilesystem, {
    apiVersion: CephFilesystem.apiVersion,
    kind: CephFilesystem.kind,
    metadata: keyOf("data"),
    spec: { metadataPool: pool, dataPools: [pool], metadataServer: { activeCount: 1 } },
  });
  await world.settle();
  return world;
}

const nameOf = (daemon: string) => `rook-ceph-${daemon.replace(".", "-")}`;

function podsOf({ kube }: TestWorld, daemon: string) {
  const [type = "", id = ""] = daemon.split(".");
  return kube.list(Pod, { labels: { [type]: id } });
}

const userOf = (world: TestWorld, daemon: string) => authGet(world.ceph.admin(), daemon);

/** Lets a daemon's node fail, and waits without the operator until the successor runs. */
async function failNodeOf(world: TestWorld, daemon: string, power: Power): Promise<string> {
  const node = (await podsOf(world, daemon)).find(isReady)?.spec?.nodeName ?? "";
  setPower(typedStore(world.sim.store), node, power);
  await world.clock.advance(345_000);
  return node;
}

/** How many epochs the maps of the mgrs and the MDSs gain in a minute. */
async function newEpochs(world: TestWorld): Promise<number> {
  const admin = world.ceph.admin();
  const epochs = async () => (await mgrStat(admin)).epoch + (await fsDump(admin)).epoch;
  const first = await epochs();
  await runFor(world, 60, 20);
  return (await epochs()) - first;
}

const isCephFsServed = async (world: TestWorld) =>
  (await fsDump(world.ceph.admin())).filesystems.every(({ mdsmap }) => isServed(mdsmap));

/** Expects that only the daemon's ready Pod runs, with the key that Ceph and its Secret have. */
async function expectOneProcess(world: TestWorld, daemon: string): Promise<void> {
  const admin = world.ceph.admin();
  const listed = [...(await mgrMetadata(admin)), ...(await mdsMetadata(admin))];
  const ready = (await podsOf(world, daemon)).filter(isReady);
  const user = await userOf(world, daemon);
  const secret = await world.kube.get(Secret, keyOf(`${nameOf(daemon)}-keyring`));

  expect(listed.map(({ pod_name }) => pod_name)).toContain(ready[0]?.metadata.name);
  expect([user?.key, user?.pending_key]).toEqual([keyIn(secret, daemon), undefined]);
  expect(await newEpochs(world)).toBe(0);
  expect(await isCephFsServed(world)).toBe(true);
  expect((await podsOf(world, daemon)).filter(isReady)).toEqual(ready);
}

const failovers = (world: TestWorld) =>
  world.ceph.commands().filter(({ prefix }) => prefix === "mgr fail").length;

describe("a daemon that still runs on a node that is not Ready", () => {
  test.each([
    [mds, "no-kubelet"],
    [mds, "no-runtime"],
    ["mgr.a", "no-kubelet"],
  ] as const)("is locked out within a minute: the only %s, %s", async (daemon, power) => {
    const world = await withFilesystem();
    await failNodeOf(world, daemon, power);

    await runFor(world, 60, 4);

    await expectOneProcess(world, daemon);
  });

  test.each([
    ["the active one", true, 0],
    ["a standby", false, 1],
  ])("is locked out if it is one of two mgrs: %s", async (_role, isActive, mostFailovers) => {
    const world = await withFilesystem({ mgr: { count: 2 } });
    const { active_name: active } = await mgrStat(world.ceph.admin());
    const daemon = (active === "a") === isActive ? "mgr.a" : "mgr.b";
    await failNodeOf(world, daemon, "no-kubelet");

    await runFor(world, 80, 4);

    await expectOneProcess(world, daemon);
    expect(failovers(world)).toBeLessThanOrEqual(mostFailovers);
  });

  test("is locked out again when its successor's node fails later, also with rotated keys", async () => {
    const daemon = { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 } as const;
    const world = await withFilesystem({ mgr: { count: 1 }, security: { cephx: { daemon } } });
    const first = await failNodeOf(world, mds, "no-kubelet");
    await runFor(world, 60, 4);
    setPower(typedStore(world.sim.store), first, "on");
    await runFor(world, 60, 20);

    await failNodeOf(world, mds, "no-kubelet");
    await runFor(world, 60, 4);

    await expectOneProcess(world, mds);
  });

  test("is locked out although the first restart of its successor fails", async () => {
    const world = await withFilesystem();
    await failNodeOf(world, mds, "no-kubelet");
    let refusals = 0;
    world.kube.intercept(({ kind, name }) =>
      kind === "Deployment" && name === nameOf(mds) && refusals++ === 0
        ? new KubeError("serverError", "try again")
        : undefined,
    );

    await runFor(world, 80, 4);

    expect(refusals).toBeGreaterThan(0);
    await expectOneProcess(world, mds);
  });

  test("keeps a valid key, and serves, while its successor finds no node", async () => {
    const world = await withFilesystem();
    const before = await userOf(world, mds);
    await failNodeOf(world, mds, "no-kubelet");
    for (const node of Object.keys(devices))
      await change(world, Node, node, { spec: { unschedulable: true } });

    await runFor(world, 120, 4);

    expect((await userOf(world, mds))?.key).toBe(before?.key);
    expect(await isCephFsServed(world)).toBe(true);

    for (const node of Object.keys(devices))
      await change(world, Node, node, { spec: { unschedulable: false } });
    await runFor(world, 40, 4);
    await expectOneProcess(world, mds);
  });

  test("keeps its key, and its successor, while a new Pod would be refused", async () => {
    const world = await withFilesystem();
    await failNodeOf(world, mds, "no-kubelet");
    const seen = async () => [
      await userOf(world, mds),
      (await podsOf(world, mds)).map(({ metadata }) => metadata.name),
    ];
    const before = await seen();
    await world.kube.create(ResourceQuota, {
      apiVersion: ResourceQuota.apiVersion,
      kind: ResourceQuota.kind,
      metadata: keyOf("few-pods"),
      spec: { hard: { pods: "1" } },
    });

    await runFor(world, 40, 4);

    expect(await seen()).toEqual(before);
  });

  test("keeps its key and its session until the mons list a successor with the next key", async () => {
    const world = await withFilesystem();
    await failNodeOf(world, mds, "no-kubelet");
    const key = await authPendingKey(world.ceph.admin(), mds);
    const user = await userOf(world, mds);
    const deployment = await world.kube.get(Deployment, keyOf(nameOf(mds)));
    const pods = await podsOf(world, mds);
    const nodes = await world.kube.list(Node);
    const rivals = deployment && rivalsOf(deployment, { pods, nodes });
    if (rivals === undefined || user === undefined) throw new Error("the MDS does not run twice");
    const annotations = { [restartAnnotation]: restartTimeFor(key) };
    const successor = {
      ...rivals.successor,
      metadata: { ...rivals.successor.metadata, annotations },
    };
    const now = (runningSince(successor) ?? 0) + 20_000;
    const formerPod = rivals.former[0]?.metadata.name;
    const committed = { entity: user.entity, caps: user.caps, key };
    const remedy = (pod: typeof successor, listedPod = formerPod, entry = user) =>
      decideRemedy({ ...rivals, successor: pod }, { user: entry, listedPod, now });
    const crashing = {
      ...successor,
      status: { ...successor.status, startTime: new Date(now - 3_600_000).toISOString() },
    };

    expect(remedy({ ...successor, status: { phase: "Pending" } })).toBeUndefined();
    expect(remedy(successor)).toBe("watch");
    expect(remedy(successor, successor.metadata.name)).toBe("commit");
    expect(remedy(successor, formerPod, committed)).toBe("endSession");
    expect(remedy(crashing, formerPod, committed)).toBeUndefined();
  });

  test("keeps its key if a user holds its Deployment", async () => {
    const world = await withFilesystem();
    const before = await userOf(world, mds);
    const labels = { [doNotReconcileLabel]: "true" };
    await world.kube.mergePatch(Deployment, keyOf(nameOf(mds)), { metadata: { labels } });
    await failNodeOf(world, mds, "no-kubelet");

    await runFor(world, 60, 4);

    expect(await userOf(world, mds)).toEqual(before);
    expect(await newEpochs(world)).toBeGreaterThan(0);
  });
});

test("after a loss of power, the successor keeps its key and its Pod", async () => {
  const world = await withFilesystem();
  await failNodeOf(world, mds, "off");
  const seen = async () => [await userOf(world, mds), (await podsOf(world, mds)).filter(isReady)];
  const before = await seen();

  await runFor(world, 60, 4);

  expect(await seen()).toEqual(before);
});
