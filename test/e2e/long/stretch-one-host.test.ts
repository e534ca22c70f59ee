import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Deployment, KubeObject, Service } from "../../../src/library/kube/index.ts";
import { stretchMons, zoneLabel } from "../../support/stretch-cluster.ts";
import {
  type CephStatus,
  ceph,
  cephCluster,
  clusterFindings,
  clusterName,
  deployToolbox,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { testCluster } from "../support/test-cluster.ts";

const put = (name: string) =>
  toolbox(["sh", "-c", `echo ${name} | timeout 20 rados -p data put ${name} -`]);
const monServices = () => listObjects<Service>(namespace, "services", "app=rook-ceph-mon");
const addresses = async () => (await monServices()).map(({ spec }) => spec?.clusterIP);
const osdsIn = (zone: string) => ceph<number[]>("osd", "ls-tree", zone);
const scaleOsds = (ids: readonly number[], replicas: number) =>
  kubectl([
    "scale",
    "-n",
    namespace,
    `--replicas=${replicas}`,
    ...ids.map((id) => `deployment/rook-ceph-osd-${id}`),
  ]);

interface OsdMap {
  readonly epoch: number;
  readonly osds: readonly { readonly osd: number; readonly up: number }[];
}

/** The OSDs that were down, for each OSD map since an epoch. */
async function downSince(first: number): Promise<number[][]> {
  const { epoch: last } = await ceph<OsdMap>("osd", "dump");
  const down: number[][] = [];
  for (let epoch = first; epoch <= last; epoch += 1) {
    const { osds } = await ceph<OsdMap>("osd", "dump", String(epoch));
    down.push(osds.filter(({ up }) => up === 0).map(({ osd }) => osd));
  }
  return down;
}

async function waitForPgs(state: RegExp): Promise<void> {
  const check = async () => {
    const { pg_stats } = await ceph<{ pg_stats: { state: string }[] }>("pg", "ls");
    expect(pg_stats.map((pg) => pg.state).filter((each) => !state.test(each))).toEqual([]);
  };
  await eventually(`all PGs match ${state}`, check, { seconds: 180 });
}

function requestCpu(cpu: string): Promise<string> {
  const patch = JSON.stringify({ spec: { resources: { osd: { requests: { cpu } } } } });
  return kubectl([
    "patch",
    "-n",
    namespace,
    "cephcluster",
    clusterName,
    "--type=merge",
    "-p",
    patch,
  ]);
}

async function waitForUpdate(cpu: string): Promise<void> {
  const check = async () => {
    const osds = await listObjects<Deployment>(namespace, "deployments", "app=rook-ceph-osd");
    const requests = osds.map(
      ({ spec }) => spec?.template.spec?.containers[0]?.resources?.requests,
    );
    expect(requests.map((each) => each?.["cpu"])).toEqual([cpu, cpu, cpu, cpu]);
  };
  await eventually("all OSDs have the change", check, { seconds: 300 });
  await waitForReady();
  await waitForPgs(/^active\+clean/);
}

describe("a stretch cluster with one node in each zone", () => {
  beforeAll(async () => {
    await testCluster.up(3);
    for (const [index, zone] of ["east", "west", "middle"].entries())
      await kubectl(["label", "--overwrite", "node", `node${index + 1}`, `${zoneLabel}=${zone}`]);
    const devices: Record<string, string[]> = {};
    for (const n of [1, 2])
      devices[`node${n}`] = [await testCluster.addDisk(n), await testCluster.addDisk(n)];
    // node2 will be cut off
    await kubectl(["cordon", "node2"]);
    await operator.deploy();
    await kubectl(["uncordon", "node2"]);
    const { spec, ...rest } = await cephCluster({ mons: 3, mgrs: 2, devices });
    const mon = {
      count: 3,
      stretchCluster: { ...stretchMons.stretchCluster, subFailureDomain: "osd" },
    };
    const small = { dashboard: { enabled: false }, crashCollector: { disable: true } };
    const pool = {
      apiVersion: "ceph.rook.io/v1",
      kind: "CephBlockPool",
      metadata: { name: "data", namespace },
    };
    const copies = {
      replicated: { size: 4 },
      parameters: { pg_autoscale_mode: "off", pg_num: "8" },
    };
    await applyObjects({ ...rest, spec: { ...spec, ...small, mon } }, { ...pool, spec: copies });
    await waitForReady(420);
    await kubectl(["cordon", "node2"]);
    await deployToolbox();
    await kubectl(["uncordon", "node2"]);
    await kubectl(
      ["wait", "-n", namespace, "--for=condition=Ready", "--timeout=120s", "cephblockpool/data"],
      { seconds: 130 },
    );
  }, 900_000);

  afterAll(() => testCluster.down());

  test("gets its mons' addresses back after their Services are restored with other ones", async () => {
    await put("before");
    const services = await monServices();
    const before = await addresses();
    await operator.scale(0);
    await kubectl(["delete", "services", "-n", namespace, "-l", "app=rook-ceph-mon"]);
    // as a backup tool restores them: without their addresses and owners
    const restored = services.map(({ metadata: { name, labels }, spec }) => ({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name, namespace, labels },
      spec: { ...spec, clusterIP: undefined, clusterIPs: undefined },
    }));
    await applyObjects(...(restored as KubeObject[]));
    expect(await addresses()).not.toEqual(before);
    await eventually("kube-proxy has dropped the old addresses", () =>
      expect(toolbox(["ceph", "--connect-timeout=5", "fsid"])).rejects.toThrow(/timed out/),
    );

    await kubectl(["cordon", "node2"]);
    await operator.scale(1);
    await kubectl(["uncordon", "node2"]);
    await eventually(
      "the Services have the old addresses",
      async () => expect(await addresses()).toEqual(before),
      { seconds: 90 },
    );
    await eventually(
      "all mons are in quorum",
      async () => expect((await ceph<CephStatus>("status")).quorum_names).toHaveLength(3),
      {
        seconds: 90,
      },
    );
    expect(await toolbox(["rados", "-p", "data", "get", "before", "-"])).toBe("before\n");
    await waitForReady();
  }, 600_000);

  describe("a site's last copy", () => {
    test("stays in an update, which restarts one OSD at a time", async () => {
      expect(await clusterFindings()).toContain("[SiteHasOneNode=west]");
      await waitForPgs(/^active\+clean/);
      const { epoch } = await ceph<OsdMap>("osd", "dump");
      await requestCpu("11m");
      await waitForUpdate("11m");

      const down = await downSince(epoch);
      expect(down.filter((ids) => ids.length > 1)).toEqual([]);
      expect(new Set(down.flat()).size).toBe(4);
    }, 600_000);

    test("holds an update while the site's other OSD is down", async () => {
      const west = await osdsIn("west");
      const { epoch } = await ceph<OsdMap>("osd", "dump");
      await scaleOsds(west.slice(0, 1), 0);
      try {
        await waitForPgs(/^active.*undersized/);
        await requestCpu("12m");
        await eventually(
          "the status names the site",
          async () => expect(await clusterFindings()).toContain("no replica in zone west"),
          { seconds: 240 },
        );
        await put("held");
      } finally {
        await scaleOsds(west, 1);
      }
      await waitForUpdate("12m");

      const down = await downSince(epoch);
      expect(down.filter((ids) => west.every((id) => ids.includes(id)))).toEqual([]);
    }, 600_000);

    test("is needed by all PGs, although Ceph lets it stop", async () => {
      const west = await osdsIn("west");
      expect(await toolbox(["ceph", "osd", "ok-to-stop", ...west.map(String)])).toMatch(
        /"ok_to_stop": ?true/,
      );
      await scaleOsds(west, 0);
      try {
        await waitForPgs(/^undersized.*peered/);
      } finally {
        await scaleOsds(west, 1);
      }
      await waitForPgs(/^active\+clean/);
    }, 600_000);
  });

  test("marks the OSDs of a lost site down, and accepts writes", async () => {
    await testCluster.setLink(2, "down");
    try {
      await eventually(
        "two OSDs are down",
        async () => expect((await ceph<CephStatus>("status")).osdmap.num_up_osds).toBe(2),
        {
          seconds: 150,
        },
      );
      await eventually("a write is acknowledged", () => put("during"), { seconds: 90 });
    } finally {
      await testCluster.setLink(2, "up");
    }
  }, 600_000);
});
