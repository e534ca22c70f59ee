import { beforeEach, describe, expect, test } from "@jest/globals";
import { createTestWorld, type TestWorld, type TestWorldState } from "../../../../test/support/test-world.ts";
import { CephCluster } from "../../../api/ceph-cluster/ceph-cluster.ts";
import { markOsdsOut, osdDump, purgeOsd } from "../../../ceph/commands/osd.ts";
import { permitted } from "../../../ceph/permit.ts";
import { Deployment, Node } from "../../../kube/kinds.ts";

const key = { namespace: "rook-ceph", name: "rook-ceph" };
const name = "rook-ceph-osd-1";
const hour = 3_600_000;

describe("an OSD that is down and out", () => {
  let saved: TestWorldState | undefined;
  let world: TestWorld;

  beforeEach(async () => {
    const devices = { node1: ["sdb"], node2: ["sdb"], node3: ["sdb"], node4: ["sdb"] };
    const spec = { removeOSDsIfOutAndSafeToRemove: true };
    world = await createTestWorld({ devices, nodes: 4, spec, ...(saved ? { from: saved } : {}) });
    if (saved === undefined) await world.settle();
    saved ??= world.save();
  });

  const stop = async () => {
    await world.kube.mergePatch(Deployment, { ...key, name }, { spec: { replicas: 0 } });
    await world.clock.advance(30_000);
    await markOsdsOut(world.ceph.admin(), [1]);
  };
  const pass = async (afterMs: number) => {
    await world.clock.advance(afterMs);
    await world.reconcile(key);
    return {
      osds: (await osdDump(world.ceph.admin())).osds.map(({ osd }) => osd),
      hasDeployment: (await world.names(Deployment)).includes(name),
    };
  };
  const stays = { osds: [0, 1, 2, 3], hasDeployment: true };

  test("is removed after an hour, and does not come back from its disk", async () => {
    await stop();
    expect(await pass(hour / 2)).toEqual(stays);

    expect(await pass(hour / 2)).toEqual({ osds: [0, 2, 3], hasDeployment: false });
    expect(world.events()).toContainEqual(
      expect.objectContaining({ reason: "OSDRemoved", message: expect.stringContaining("osd.1 of node") }),
    );
    await world.settle();
    expect(await pass(hour)).toEqual({ osds: [0, 2, 3], hasDeployment: false });
  });

  test("stays while its node is cordoned", async () => {
    const node = (await world.kube.get(Deployment, { ...key, name }))?.spec?.template.spec?.nodeSelector?.["kubernetes.io/hostname"] ?? "";
    await world.kube.mergePatch(Node, { name: node }, { spec: { unschedulable: true } });
    await stop();
    expect(await pass(2 * hour)).toEqual(stays);

    await world.kube.mergePatch(Node, { name: node }, { spec: { unschedulable: null } });
    expect(await pass(0)).toEqual({ osds: [0, 2, 3], hasDeployment: false });
  });

  test("stays while the check of the OSDs is disabled", async () => {
    await world.kube.mergePatch(CephCluster, key, { spec: { healthCheck: { daemonHealth: { osd: { disabled: true } } } } });
    await stop();
    expect(await pass(2 * hour)).toEqual(stays);

    await world.kube.mergePatch(CephCluster, key, { spec: { healthCheck: null } });
    expect(await pass(0)).toEqual({ osds: [0, 2, 3], hasDeployment: false });
  });

  test("stays while Ceph has not copied its data", async () => {
    await world.ceph.admin().command({ prefix: "osd pool create", pool: "data", pg_num: 8, size: 4 });
    await stop();
    expect(await pass(2 * hour)).toEqual(stays);
  });

  test("stays without the setting", async () => {
    await world.kube.mergePatch(CephCluster, key, { spec: { removeOSDsIfOutAndSafeToRemove: false } });
    await stop();
    expect(await pass(2 * hour)).toEqual(stays);
  });

  test("keeps its Deployment if Ceph's maps have never had it", async () => {
    await stop();
    await purgeOsd(permitted(world.ceph.admin()), 1);
    Object.assign(world.ceph.state() ?? {}, { maxOsd: 1 });
    expect(await pass(0)).toEqual({ osds: [0, 2, 3], hasDeployment: true });
  });

  test("loses its Deployment if an earlier pass has only removed it from Ceph", async () => {
    await stop();
    await purgeOsd(permitted(world.ceph.admin()), 1);
    expect(await pass(0)).toEqual({ osds: [0, 2, 3], hasDeployment: false });
  });
});
