import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import type { Deployment } from "../../../src/library/kube/index.ts";
import { readRecord } from "../../../src/operator/daemons/rollout/change-record.ts";
import {
  type CephStatus,
  ceph,
  clusterFindings,
  createCephCluster,
  deployToolbox,
  patchCephCluster,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";

const slowly = { seconds: 480, everyMs: 3000 };

const deploymentsOf = (type: string) =>
  listObjects<Deployment>(namespace, "deployments", `app=rook-ceph-${type}`);

const withText = async (type: string, text: string) =>
  (await deploymentsOf(type)).filter(({ spec }) => JSON.stringify(spec?.template).includes(text));

const osdMap = async () => (await ceph<CephStatus>("status")).osdmap;

beforeAll(async () => {
  await testCluster.up(3);
  await operator.deploy();
  const disksOf = async (node: number) => [
    await testCluster.addDisk(node),
    await testCluster.addDisk(node),
  ];
  const devices = { node1: await disksOf(1), node2: await disksOf(2), node3: await disksOf(3) };
  // Ceph soon has copied the data of lost OSDs, and then allows the next stop
  const config = {
    osd_pool_default_size: "2",
    mon_osd_down_out_interval: "10",
    mon_osd_down_out_subtree_limit: "root",
    mon_osd_min_in_ratio: "0.1",
  };
  await createCephCluster({ mons: 3, mgrs: 1, devices, config });
  await waitForReady(600);
  await deployToolbox();
}, 900_000);

afterAll(() => testCluster.down());

test("three bad edits cost two of six OSDs and no other daemon, and their revert ends the fault", async () => {
  for (const [index, memory] of ["16Mi", "17Mi", "18Mi"].entries()) {
    const labels = index === 0 ? {} : { labels: { all: { attempt: `fix-${index}` } } };
    await patchCephCluster({ resources: { osd: { limits: { memory } } }, ...labels });
    await eventually(
      `the OSDs with ${memory} stop the roll-out`,
      async () => {
        expect(await withText("osd", memory)).toHaveLength(2);
        expect(await osdMap()).toMatchObject({ num_up_osds: 4, num_in_osds: 4 });
        expect(await clusterFindings()).toContain("scale its Deployment to 0");
        await toolbox(["ceph", "osd", "ok-to-stop", "5"]);
      },
      slowly,
    );
    // several passes find that Ceph would allow the next stop
    await setTimeout(30_000);
    expect(await withText("osd", memory)).toHaveLength(2);
    expect(await osdMap()).toMatchObject({ num_up_osds: 4 });
    expect([...(await withText("mon", "fix-")), ...(await withText("mgr", "fix-"))]).toEqual([]);
  }

  await patchCephCluster({ resources: null, labels: null });

  await eventually(
    "all OSDs are back, and no record remains",
    async () => {
      expect(await osdMap()).toMatchObject({ num_up_osds: 6, num_in_osds: 6 });
      expect((await deploymentsOf("osd")).filter(readRecord)).toEqual([]);
    },
    slowly,
  );
  await waitForReady();
}, 1_500_000);
