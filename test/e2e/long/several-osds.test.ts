import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { CephBlockPool } from "../../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import type { OsdTree } from "../../../src/operator/ceph/commands/osd.ts";
import {
  ceph,
  cephCluster,
  clusterName,
  deployToolbox,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, kubectl } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";

describe("two nodes with two OSDs on one disk each", () => {
  let disks: string[];
  const hosts = async () =>
    (await ceph<OsdTree>("osd", "tree")).nodes.filter(({ type }) => type === "host");

  beforeAll(async () => {
    await testCluster.up(2);
    disks = [await testCluster.addDisk(1, "12G"), await testCluster.addDisk(2, "12G")];
    await operator.deploy();
    const devices = { node1: disks.slice(0, 1), node2: ["/dev/disk/by-id/node2-disk0"] };
    const { spec, ...rest } = await cephCluster({
      mons: 1,
      mgrs: 1,
      devices,
      config: { osd_pool_default_size: "2" },
    });
    const storage = {
      ...(spec["storage"] as object),
      config: { osdsPerDevice: "2", deviceClass: "fast" },
    };
    const cephConfig = {
      ...(spec["cephConfig"] as object),
      osd: { bluestore_min_alloc_size: "16384" },
    };
    // mkfs has to reach the mons also if they accept only encrypted msgr2
    const network = { connections: { requireMsgr2: true, encryption: { enabled: true } } };
    const cleanupPolicy = { confirmation: "yes-really-destroy-data" };
    const cluster = { ...rest, spec: { ...spec, storage, cephConfig, network, cleanupPolicy } };
    await applyObjects(cluster);
    await waitForReady();
    await deployToolbox();
  });

  afterAll(() => testCluster.down());

  test("osdsPerDevice: each host has two OSDs of the requested class", async () => {
    expect((await hosts()).map(({ children }) => children?.length)).toEqual([2, 2]);
    expect(await ceph("osd", "crush", "class", "ls-osd", "fast")).toEqual([0, 1, 2, 3]);
    expect(await ceph("osd", "stat")).toMatchObject({ num_up_osds: 4 });
  });

  test("cephConfig reaches the creation of OSDs", async () => {
    const osds = await ceph<{ bluestore_min_alloc_size: string }[]>("osd", "metadata");

    expect(osds.map((osd) => osd.bluestore_min_alloc_size)).toEqual([
      "16384",
      "16384",
      "16384",
      "16384",
    ]);
  });

  test("replicasPerFailureDomain: a pool has four copies on two hosts", async () => {
    const pool: CephBlockPool = {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephBlockPool",
      metadata: { name: "pairs", namespace },
      spec: {
        deviceClass: "fast",
        replicated: { size: 4, replicasPerFailureDomain: 2, subFailureDomain: "osd" },
      },
    };
    await applyObjects(pool);
    await kubectl([
      "wait",
      "-n",
      namespace,
      "--for=condition=Ready",
      "--timeout=90s",
      "cephblockpool/pairs",
    ]);

    await toolbox(["rados", "-p", "pairs", "put", "keepsake", "-"], { input: "words" });
    expect(
      (await ceph<{ up: number[] }>("osd", "map", "pairs", "keepsake")).up.toSorted(
        (a, b) => a - b,
      ),
    ).toEqual([0, 1, 2, 3]);
  });

  test("the pool's rule goes with the pool", async () => {
    await kubectl([
      "annotate",
      "-n",
      namespace,
      "cephblockpool/pairs",
      "rook.io/force-deletion=true",
    ]);
    await kubectl(["delete", "-n", namespace, "cephblockpool/pairs", "--timeout=90s"]);
    await eventually("the rule is gone", async () =>
      expect(await ceph("osd", "crush", "rule", "ls")).toEqual(["replicated_rule"]),
    );
  });

  test("the clean-up leaves the disks without partitions", async () => {
    const signatures = () =>
      Promise.all(
        disks.map((disk, index) => testCluster.exec(index + 1, "wipefs", "--noheadings", disk)),
      );
    expect(await signatures()).toEqual([
      expect.stringContaining("gpt"),
      expect.stringContaining("gpt"),
    ]);
    await kubectl(["delete", "-n", namespace, `cephcluster/${clusterName}`, "--timeout=180s"], {
      seconds: 190,
    });
    expect(await signatures()).toEqual(["", ""]);
  });
});
