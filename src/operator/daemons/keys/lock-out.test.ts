import { describe, expect, test } from "@jest/globals";
import { setPower } from "../../../../test/support/applications.ts";
import { runFor } from "../../../../test/support/go-back.ts";
import { keyOf } from "../../../../test/support/mon-world.ts";
import { createSettledWorld, type TestWorld } from "../../../../test/support/test-world.ts";
import { Deployment, type Kind, Pod, ResourceQuota, Secret } from "../../../library/kube/index.ts";
import { silentLogger } from "../../../library/kube/logger.ts";
import type { Power } from "../../../library/simkube/controllers/nodes.ts";
import { typedStore } from "../../../library/simkube/index.ts";
import { CephCluster, type CephClusterSpec } from "../../api/ceph-cluster/ceph-cluster.ts";
import { withDefaults } from "../../api/ceph-cluster/defaults.ts";
import { CephFilesystem } from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { authGet } from "../../ceph/commands/auth.ts";
import { fsDump, isServed } from "../../ceph/commands/fs.ts";
import { mdsMetadata } from "../../ceph/commands/mds.ts";
import { mgrMetadata, mgrStat } from "../../ceph/commands/mgr.ts";
import { doNotReconcileLabel } from "../labels.ts";
import { isReady } from "../pod/pods.ts";
import { keyIn } from "./key-rotation.ts";
import { tendKeys } from "./tend-keys.ts";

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

const deleteByForce = ({ kube }: TestWorld, name: string) =>
  kube.delete(Pod, keyOf(name), { gracePeriodSeconds: 0 });

/** The mons list the two processes in turns, so only some passes see the former one. */
async function messagesOfTenPasses(world: TestWorld): Promise<string> {
  let all = "";
  for (let pass = 0; pass < 10; pass++) {
    await runFor(world, 4, 4);
    all += `${(await world.conditionOf(CephFilesystem, "data", "Ready"))?.message}\n`;
  }
  return all;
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

  test.each([mds, "mgr.a"])(
    "is locked out after a forced deletion of its Pod: %s",
    async (daemon) => {
      const world = await withFilesystem();
      const [pod] = await podsOf(world, daemon);
      await failNodeOf(world, daemon, "no-kubelet");
      await deleteByForce(world, pod?.metadata.name ?? "");

      await runFor(world, 100, 4);

      await expectOneProcess(world, daemon);
    },
  );

  test.each([
    [mds, CephFilesystem, "data", { dataPools: [pool, { ...pool, name: "data0" }] }],
    ["mgr.a", CephCluster, "rook-ceph", { external: { enable: true } }],
  ] as const)(
    "is locked out beside an invalid spec: %s",
    async (daemon, kind: Kind, name, spec) => {
      const world = await withFilesystem();
      await world.kube.mergePatch(kind, keyOf(name), { spec });
      await failNodeOf(world, daemon, "no-kubelet");

      await runFor(world, 100, 4);

      expect(await world.conditionOf(kind, name, "Ready")).toMatchObject({ reason: "InvalidSpec" });
      await expectOneProcess(world, daemon);
    },
  );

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
    expect(await messagesOfTenPasses(world)).toMatch(
      /mds.data-a still runs in the deleted Pod .* because Deployment rook-ceph-mds-data-a .*few-pods/,
    );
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
    expect(await messagesOfTenPasses(world)).toContain("or power off the node of the deleted Pod");
  });
});

describe("a mgr keeps its key although the mons list another Pod", () => {
  /** Calls `tendKeys` for a mgr that has run for five minutes, and returns its pending key. */
  async function tendBeside(world: TestWorld, podName: string, quorumAge: number) {
    await world.clock.advance(300_000);
    const labels = { app: "rook-ceph-mgr" };
    const { spec } = await world.cluster();
    const { kube } = world;
    await tendKeys(
      { kube, live: kube, ceph: world.ceph.admin(), log: silentLogger },
      {
        type: "mgr",
        context: { namespace: "rook-ceph", spec: withDefaults(spec) },
        fields: { resources: "resources.mgr", placement: "placement.mgr" },
        deployments: await kube.list(Deployment, { labels }),
        pods: await kube.list(Pod, { labels }),
        keyring: () => "rook-ceph-mgr-a-keyring",
        listed: () => Promise.resolve([{ name: "a", pod_name: podName }]),
        quorumAge,
        now: world.clock.now(),
      },
    );
    return (await userOf(world, "mgr.a"))?.pending_key;
  }

  test("if that is a user's copy without labels", async () => {
    const world = await withFilesystem();
    const spec = { containers: [{ name: "mgr", image: "busybox" }] };
    await world.kube.create(Pod, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: keyOf("repair"),
      spec,
    });

    expect(await tendBeside(world, "repair", 300)).toBeUndefined();
    expect(await tendBeside(world, "gone", 300)).toMatch(/^A[\w+/]{30,}=*$/);
  });

  test("if the mons have only just formed their quorum, as after a loss of power", async () => {
    expect(await tendBeside(await withFilesystem(), "gone", 20)).toBeUndefined();
  });
});
