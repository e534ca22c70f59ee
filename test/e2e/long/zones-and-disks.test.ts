import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Event, Pod } from "../../../src/library/kube/kinds.ts";
import {
  ceph,
  cephCluster,
  clusterName,
  deployToolbox,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, kubectl, listObjects } from "../support/kubectl.ts";
import { LocalOperator } from "../support/local-operator.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";

/** The id of the OSD on a node. */
async function osdOn(node: string): Promise<string> {
  const pods = await listObjects<Pod>(namespace, "pods", "app=rook-ceph-osd");
  return (
    pods.find(({ spec }) => spec?.nodeName === node)?.metadata.labels?.["ceph-osd-id"] ?? "none"
  );
}

/** In TiB, as Ceph counts it. */
async function weightOf(osd: string): Promise<number> {
  const { nodes } = await ceph<{ nodes: { id: number; crush_weight: number }[] }>("osd", "tree");
  return nodes.find(({ id }) => String(id) === osd)?.crush_weight ?? 0;
}

describe("a cluster with a zone for its mon, and with disks that change", () => {
  let disk: string;
  let local: LocalOperator | undefined;

  beforeAll(async () => {
    await testCluster.up(3);
    disk = await testCluster.addDisk(1);
    const devices = {
      node1: [disk],
      node2: [await testCluster.addDisk(2)],
      node3: [await testCluster.addDisk(3)],
    };
    await operator.deploy();
    const { spec, ...rest } = await cephCluster({
      mons: 1,
      mgrs: 1,
      devices,
      config: { osd_pool_default_size: "2" },
    });
    const storage = { ...(spec["storage"] as object), allowOsdCrushWeightUpdate: true };
    const cluster = {
      ...rest,
      spec: {
        ...spec,
        mon: { count: 1, zones: [{ name: "zone3" }] },
        storage,
        removeOSDsIfOutAndSafeToRemove: true,
      },
    };
    await applyObjects(cluster);
    await waitForReady();
    await deployToolbox();
  });

  afterAll(async () => {
    await local?.stop();
    await testCluster.down();
  });

  test("mon.zones: the mon is in the zone of the spec", async () => {
    const [mon] = await listObjects<Pod>(namespace, "pods", "app=rook-ceph-mon");
    expect(mon?.spec?.nodeName).toBe("node3");
  });

  test("allowOsdCrushWeightUpdate: a disk that has grown gets a higher weight", async () => {
    const osd = await osdOn("node1");
    expect(await weightOf(osd)).toBeCloseTo(8 / 1024, 3);
    await testCluster.growDisk(disk, "16G");
    await kubectl(["delete", "pod", "-n", namespace, "-l", `ceph-osd-id=${osd}`, "--timeout=60s"]);

    await eventually(
      "the OSD has the weight of its disk",
      async () => expect(await weightOf(osd)).toBeCloseTo(16 / 1024, 3),
      {
        seconds: 150,
      },
    );
  });

  test("removeOSDsIfOutAndSafeToRemove: an OSD that has been down for an hour is removed, once Ceph has its data elsewhere", async () => {
    const osd = await osdOn("node2");
    const deployment = `deploy/rook-ceph-osd-${osd}`;
    await operator.scale(0);
    await kubectl(["scale", "-n", namespace, deployment, "--replicas=0"]);
    await eventually("the OSD is down", async () =>
      expect(await ceph("osd", "stat")).toMatchObject({ num_up_osds: 2 }),
    );
    await toolbox(["ceph", "osd", "out", osd]);
    await eventually(
      "Ceph has copied its data",
      async () => {
        await toolbox(["ceph", "osd", "safe-to-destroy", osd]);
      },
      {
        seconds: 120,
      },
    );

    local = LocalOperator.start({ aheadMs: 3_660_000 });
    await eventually(
      "the OSD is removed",
      async () => expect(await ceph("osd", "stat")).toMatchObject({ num_osds: 2 }),
      { seconds: 120 },
    );
    await eventually("its Deployment is gone", async () => {
      await expect(kubectl(["get", "-n", namespace, deployment])).rejects.toThrow("not found");
    });
    const events = await listObjects<Event>(namespace, "events");
    expect(
      events
        .filter(({ reason }) => reason === "OSDRemoved")
        .map(({ involvedObject }) => involvedObject.name),
    ).toEqual([clusterName]);
  });
});
