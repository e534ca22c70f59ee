import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "@jest/globals";
import type { Pod } from "../../../src/library/kube/kinds.ts";
import {
  type CephStatus,
  ceph,
  cephCluster,
  clusterFindings,
  deployToolbox,
  readCephCluster,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { endClientLoad, startClientLoad } from "../support/client-load.ts";
import { budgets, downOsds, drain, flags, type OsdDump } from "../support/drains.ts";
import { eventually, rest } from "../support/eventually.ts";
import { applyObjects, kubectl, listObjects } from "../support/kubectl.ts";
import { LocalOperator } from "../support/local-operator.ts";
import { namespace, operator } from "../support/operator.ts";
import { run } from "../support/run.ts";
import { testCluster, top } from "../support/test-cluster.ts";

/** Ceph runs on these, with two OSDs on each. A fourth node has only the client. */
const nodes = ["node1", "node2", "node3"];
const pool = "things";
const mgrLabel = "example.com/mgr";
const patiently = { seconds: 240, everyMs: 2000 };
/** Of a disk, in TiB. */
const weight = 8 / 1024;
const minutes = 60_000;
const fullSpeed =
  "ceph config rm osd osd_recovery_sleep; ceph config rm osd osd_recovery_sleep_degraded";
const refusal = /Cannot evict pod as it would violate the pod's disruption budget/;

const shell = (script: string) => toolbox(["bash", "-ec", script], { seconds: 240 });
const osdBudgets = async () => (await budgets()).filter((each) => each.startsWith("rook-ceph-osd"));
const osdMap = async () => (await ceph<OsdDump>("osd", "dump")).osds;
const pgStates = async () =>
  (await ceph<CephStatus>("status")).pgmap.pgs_by_state.map(({ state_name }) => state_name).sort();
const expectBackfill = async () => expect((await pgStates()).join()).toContain("backfilling");
const readyCondition = async () =>
  (await readCephCluster()).status?.conditions?.find(({ type }) => type === "Ready");

const waitForNode = (node: string, ready: "True" | "Unknown") =>
  kubectl(["wait", `node/${node}`, `--for=condition=Ready=${ready}`, "--timeout=110s"]);

/** The ids of a node's OSDs, the lowest first. */
async function osdsOn(node: string): Promise<number[]> {
  return (await ceph<number[]>("osd", "ls-tree", node)).sort((a, b) => a - b);
}

/**
 * Makes Ceph move all data of each node to its first OSD (0) or its second (1). No copy goes
 * missing.
 */
async function moveDataTo(target: number): Promise<void> {
  const osds = await Promise.all(nodes.map(osdsOn));
  await shell(osds.map((ids) => `ceph osd crush reweight osd.${ids[target]} ${weight}`).join("\n"));
  await shell(osds.map((ids) => `ceph osd crush reweight osd.${ids[1 - target]} 0`).join("\n"));
}

async function expectOnlyMisplaced(): Promise<void> {
  const states = await pgStates();
  expect(states).toContain("active+remapped+backfill_wait");
  expect(states.filter((state) => !/^active\+(clean|remapped\+backfill)/.test(state))).toEqual([]);
}

/** Waits until nothing is left of a drain or a repair. */
async function expectAtRest(): Promise<void> {
  const attempt = async () => {
    expect((await osdMap()).map((osd) => [osd.up, osd.in])).toEqual(
      Array.from({ length: 6 }, () => [1, 1]),
    );
    expect(await ceph("status")).toMatchObject({
      mgrmap: { available: true },
      osdmap: { num_remapped_pgs: 0 },
    });
    expect([await pgStates(), await flags(), await osdBudgets()]).toEqual([
      ["active+clean"],
      {},
      ["rook-ceph-osd 1"],
    ]);
  };
  await eventually("all OSDs serve, all PGs are clean, and no domain is open", attempt, patiently);
  await waitForReady(240);
}

/**
 * Expects that only the OSDs of this node may be evicted, and that their data stays where it is.
 */
async function expectOnlyOpen(node: string): Promise<void> {
  const blocked = nodes
    .filter((each) => each !== node)
    .map((each) => `rook-ceph-osd-host-${each} 0`);
  expect([await osdBudgets(), await flags()]).toEqual([blocked, { [node]: ["noout"] }]);
}

/** Expects that something stays true. */
async function throughout(seconds: number, check: () => Promise<void>): Promise<void> {
  for (const end = Date.now() + seconds * 1000; Date.now() < end; await rest(2000)) await check();
}

/** The disks of each node. */
const devices: Record<string, string[]> = {};

beforeAll(async () => {
  await testCluster.up(4);
  await kubectl(["taint", "node", "node4", "example.com/client:NoSchedule"]);
  await kubectl(["label", "node", ...nodes, `${mgrLabel}=true`]);
  for (const [index, node] of nodes.entries())
    devices[node] = [await testCluster.addDisk(index + 1), await testCluster.addDisk(index + 1)];
  await operator.deploy();
  // only with this scheduler does a sleep set the pace of a backfill
  const config = {
    osd_op_queue: "wpq",
    osd_recovery_sleep_hdd: "0",
    osd_recovery_sleep_degraded_hdd: "0",
    osd_pool_default_pg_autoscale_mode: "off",
  };
  const cluster = await cephCluster({ mons: 3, mgrs: 1, devices, config });
  const nodeSelectorTerms = [{ matchExpressions: [{ key: mgrLabel, operator: "Exists" }] }];
  const placement = {
    mgr: {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    },
  };
  Object.assign(cluster.spec, { placement, removeOSDsIfOutAndSafeToRemove: true });
  await applyObjects(cluster);
  await waitForReady(480);
  await deployToolbox();
  const onNode4 = JSON.stringify({ spec: { template: { spec: { nodeName: "node4" } } } });
  await kubectl(["patch", "-n", namespace, "deploy/rook-ceph-tools", "-p", onNode4]);
  await eventually(
    "the toolbox is on node4",
    async () => {
      const pods = await listObjects<Pod>(namespace, "pods", "app=rook-ceph-tools");
      expect(pods).toMatchObject([{ spec: { nodeName: "node4" }, status: { phase: "Running" } }]);
    },
    patiently,
  );
  // Ceph backfills only PGs whose logs no longer reach back to their creation, as on any cluster
  // that is in use
  await shell(`
    short="osd_min_pg_log_entries osd_max_pg_log_entries osd_pg_log_trim_min"
    for option in $short; do ceph config set osd $option 10; done
    ceph osd pool create ${pool} 16
    ceph osd pool application enable ${pool} rados
    rados -p ${pool} bench 200 write -b 4096 --max-objects 1000 --no-cleanup
    for option in $short; do ceph config rm osd $option; done`);
  await expectAtRest();
}, 15 * minutes);

afterAll(() => testCluster.down());

describe("a drain", () => {
  afterEach(async () => {
    for (const number of [1, 2, 3]) await testCluster.setPower(number, "on");
    await kubectl(["uncordon", ...nodes]);
    await kubectl(["label", "--overwrite", "node", ...nodes, `${mgrLabel}=true`]);
    await shell(
      `ceph osd crush reweight-subtree default ${weight}; ceph osd unset nobackfill; ${fullSpeed}`,
    );
    await expectAtRest();
  }, 10 * minutes);

  test(
    "that evicts the only mgr opens no second failure domain, although Ceph keeps reporting clean PGs",
    async () => {
      const [mgr] = await listObjects<Pod>(namespace, "pods", "app=rook-ceph-mgr");
      const first = mgr?.spec?.nodeName ?? "";
      const others = nodes.filter((node) => node !== first);
      await kubectl(["label", "node", ...others, `${mgrLabel}-`]);

      // the mgr goes first, so that its last report is from before the OSDs stopped
      await drain(first, 60, "app=rook-ceph-mgr");
      await drain(first, 180);

      await eventually("only this node is open", () => expectOnlyOpen(first), patiently);
      await throughout(150, () => expectOnlyOpen(first));
      expect(await ceph("status")).toMatchObject({
        mgrmap: { available: false },
        osdmap: { num_up_osds: 4 },
      });
      expect(await pgStates()).toEqual(["active+clean"]);
      await expect(drain(others[0] ?? "", 20, "app=rook-ceph-osd")).rejects.toThrow(refusal);
      expect((await downOsds()).map(({ osd }) => osd)).toEqual(await osdsOn(first));
    },
    10 * minutes,
  );

  test(
    "goes through while PGs are misplaced",
    async () => {
      await shell("ceph osd set nobackfill");
      await moveDataTo(0);
      await eventually("PGs are misplaced, and none lacks a copy", expectOnlyMisplaced, patiently);
      // a new process has seen nothing but misplaced PGs
      await operator.restart();
      await throughout(30, async () => expect(await osdBudgets()).toEqual(["rook-ceph-osd 1"]));

      await drain("node2", 120);

      await eventually("only this node is open", () => expectOnlyOpen("node2"), patiently);
      await kubectl(["uncordon", "node2"]);
      await eventually(
        "the drain has ended",
        async () => expect([await osdBudgets(), await flags()]).toEqual([["rook-ceph-osd 1"], {}]),
        patiently,
      );
      await expectOnlyMisplaced();
    },
    10 * minutes,
  );

  test(
    "and a power cut of each node in turn, while data moves, lose no write and delay none by more than 30 s",
    async () => {
      await shell(
        "ceph config set osd osd_recovery_sleep 1; ceph config set osd osd_recovery_sleep_degraded 0.2",
      );
      await startClientLoad(pool, undefined, 1);

      // nothing waits for Ready: the budgets have to hold a drain back while copies are missing
      for (const [index, node] of nodes.entries()) {
        await moveDataTo(index % 2);
        await eventually("Ceph is moving data", expectBackfill, patiently);
        await drain(node, 420);
        await eventually("Ceph is still moving data", expectBackfill);
        await testCluster.setPower(index + 1, "off");
        await waitForNode(node, "Unknown");
        expect((await downOsds()).map(({ osd }) => osd)).toEqual(await osdsOn(node));
        await testCluster.setPower(index + 1, "on");
        await waitForNode(node, "True");
        await kubectl(["uncordon", node]);
      }
      await shell(`ceph osd crush reweight-subtree default ${weight}; ${fullSpeed}`);
      await expectAtRest();

      const { written, bad, longestWrite, longestRead } = await endClientLoad();
      process.stdout.write(
        `    ${written} writes; the longest waited ${longestWrite[0]} s (${longestWrite[1]}), the longest read ${longestRead[0]} s\n`,
      );
      expect(bad).toEqual([]);
      expect(written).toBeGreaterThan(300);
      expect(longestWrite[0]).toBeLessThanOrEqual(30);
    },
    30 * minutes,
  );
});

describe("an OSD that is down and out", () => {
  let local: LocalOperator | undefined;

  // each node is a zone, and by default Ceph marks no whole zone out
  beforeAll(() =>
    shell(
      "ceph config set mon mon_osd_down_out_interval 20; ceph config set mon mon_osd_down_out_subtree_limit root",
    ),
  );

  afterAll(() => local?.stop());

  test(
    "keeps the cluster from being Ready only while PGs are missing replicas, and stays a fault",
    async () => {
      const disk = devices["node2"]?.[0] ?? "";
      const metadata = await ceph<{ id: number; bluestore_bdev_partition_path: string }[]>(
        "osd",
        "metadata",
      );
      const id = metadata.find((each) => each.bluestore_bdev_partition_path === disk)?.id;
      const restart = () => kubectl(["delete", "pod", "-n", namespace, "-l", `ceph-osd-id=${id}`]);
      await shell("ceph osd set nobackfill; ceph osd set norecover");
      await testCluster.exec(2, "mv", disk, "/run/pulled-disk");
      await restart();

      await eventually(
        "the OSD is out",
        async () => expect(await downOsds()).toMatchObject([{ osd: id, in: 0 }]),
        patiently,
      );
      await throughout(90, async () =>
        expect(await readyCondition()).toMatchObject({ status: "False" }),
      );
      expect((await pgStates()).join()).toContain("degraded");

      await shell("ceph osd unset nobackfill; ceph osd unset norecover");
      await waitForReady(300);
      expect(await downOsds()).toMatchObject([{ osd: id, in: 0 }]);
      expect(await pgStates()).toEqual(["active+clean"]);
      expect(await clusterFindings()).toContain(`warning: it serves without osd.${id}`);
      const printed = await run(
        "bash",
        ["-c", '"$@" || echo exit=$?', "-", process.execPath, join(top, "dist/main.mjs"), "status"],
        {
          env: { KUBECONFIG: testCluster.kubeconfig },
        },
      );
      expect(printed).toMatch(new RegExp(`^FAULT +osd\\.${id} on node2 .*exit=2$`, "ms"));

      await testCluster.exec(2, "mv", "/run/pulled-disk", disk);
      await restart();
      await expectAtRest();
    },
    15 * minutes,
  );

  test(
    "for over an hour is not purged when its node comes back",
    async () => {
      // two copies, so that the other nodes can hold all data
      await shell(`for pool in $(ceph osd pool ls); do ceph osd pool set $pool size 2; done`);
      await operator.scale(0);
      const before = await osdMap();
      const [mgr] = await listObjects<Pod>(namespace, "pods", "app=rook-ceph-mgr");
      const number = mgr?.spec?.nodeName === "node3" ? 2 : 3;
      const ids = await osdsOn(`node${number}`);
      await testCluster.setPower(number, "off");
      await eventually(
        "its OSDs are down",
        async () => expect(await downOsds()).toHaveLength(2),
        patiently,
      );
      const downSince = Date.now();
      await waitForNode(`node${number}`, "Unknown");
      await eventually(
        "Ceph has copied their data",
        () => toolbox(["ceph", "osd", "safe-to-destroy", ...ids.map(String)]),
        patiently,
      );
      await rest(downSince + 3 * minutes - Date.now());

      // by this operator's clock the OSDs went down an hour ago, and the node's return is less than
      // an hour ago for three more minutes
      local = LocalOperator.start({ aheadMs: 57 * minutes });
      await eventually("the operator has seen the node", async () =>
        expect(await readyCondition()).toMatchObject({ status: "False" }),
      );
      // OSDs on hard disks take this long to start
      await shell("ceph osd set noup");
      await testCluster.setPower(number, "on");
      await waitForNode(`node${number}`, "True");
      await throughout(75, async () =>
        expect(await downOsds()).toMatchObject(ids.map((osd) => ({ osd, in: 0 }))),
      );
      await toolbox(["ceph", "osd", "safe-to-destroy", ...ids.map(String)]);
      await shell("ceph osd unset noup");

      await expectAtRest();
      expect((await osdMap()).map(({ uuid }) => uuid)).toEqual(before.map(({ uuid }) => uuid));
    },
    20 * minutes,
  );
});
