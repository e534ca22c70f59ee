// The health of a new cluster with three disks, from the chart's defaults and from the quick start.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { parse } from "yaml";
import type { Node, Pod, Stored } from "../../../src/library/kube/index.ts";
import { nodesWithOldKernels } from "../../../src/operator/cluster/for-commands.ts";
import { commandBlocks } from "../../support/command-blocks.ts";
import { ceph, deployToolbox, toolbox } from "../support/ceph-cluster.ts";
import { installCharts, waitForCharts } from "../support/chart-release.ts";
import { eventually } from "../support/eventually.ts";
import { chart } from "../support/helm.ts";
import { kubectl, listObjects } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { filledIn, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const minutes = 60_000;
const ofOldKeys = [
  "AUTH_INSECURE_CLIENT_KEY_TYPE",
  "AUTH_INSECURE_KEYS_ALLOWED",
  "AUTH_INSECURE_KEYS_CREATABLE",
];

/** The machine's own disk is nearly full, and Debian's build of the mgr records crashes. */
const cephConfig = {
  mon: { mon_data_avail_warn: "1" },
  mgr: { "mgr/crash/warn_recent_interval": "0" },
};

/** The nodes are too small for the default requests. */
const small = { requests: { cpu: "10m", memory: "100Mi" } };
const resources = {
  ...Object.fromEntries(
    ["mon", "mgr", "prepareosd", "cmd-reporter", "logcollector"].map((name) => [name, small]),
  ),
  osd: { requests: { cpu: "10m", memory: "1Gi" } },
};

/** Starts three nodes with a disk each, and resolves with what the spec needs for them. */
async function startNodes(): Promise<object> {
  await testCluster.up(3);
  await testCluster.loadImage(testCluster.operatorImage);
  const nodes: object[] = [];
  for (const node of [1, 2, 3])
    nodes.push({ name: `node${node}`, devices: [{ name: await testCluster.addDisk(node) }] });
  return { cephConfig, resources, storage: { useAllNodes: false, useAllDevices: false, nodes } };
}

/** The autoscaler adds PGs a minute after a pool's creation, so an earlier health proves nothing. */
async function expectHealthyAtRest(pools: number): Promise<void> {
  const nodes = await listObjects<Stored<Node>>(namespace, "nodes");
  const expected = nodesWithOldKernels(nodes).length > 0 ? ofOldKeys : [];
  await eventually(
    "the autoscaler has finished, and Ceph has no other health check",
    async () => {
      const scaled = await ceph<{ would_adjust: boolean }[]>("osd", "pool", "autoscale-status");
      expect(scaled.map((pool) => pool.would_adjust)).toEqual(Array(pools).fill(false));
      type Pool = { readonly pg_num: number; readonly pg_num_target: number };
      const listed = await ceph<Pool[]>("osd", "pool", "ls", "detail");
      expect(listed.filter((pool) => pool.pg_num !== pool.pg_num_target)).toEqual([]);
      const { num_pg_by_state: states } = (
        await ceph<{ pg_summary: { num_pg_by_state: { name: string; num: number }[] } }>(
          "pg",
          "stat",
        )
      ).pg_summary;
      const all = listed.reduce((sum, pool) => sum + pool.pg_num, 0);
      expect(states).toEqual([{ name: "active+clean", num: all }]);

      const { checks, mutes } = await ceph<{ checks: object; mutes: unknown[] }>("health");
      expect([Object.keys(checks).sort(), mutes]).toEqual([expected, []]);
    },
    { seconds: 300, everyMs: 10_000 },
  );
  expect(await toolbox(["ceph", "auth", "get-key", "client.csi-rbd-node"])).not.toBe("");
}

describe("the charts' defaults", () => {
  afterAll(() => testCluster.down());

  test(
    "raise no health check, other than for keys that the kernels need",
    async () => {
      const cephClusterSpec = await startNodes();
      const { cephFileSystems, cephObjectStores } = parse(
        readFileSync(join(chart("rook-ceph-cluster"), "values.yaml"), "utf8"),
      ) as {
        cephFileSystems: [{ spec: { metadataServer: object } }];
        cephObjectStores: [{ spec: { gateway: object } }];
      };
      Object.assign(cephFileSystems[0].spec.metadataServer, { resources: small });
      Object.assign(cephObjectStores[0].spec.gateway, { resources: small });
      const values = { cephClusterSpec, cephFileSystems, cephObjectStores };

      await installCharts([
        "--set=cephImage.tag=v20.2,toolbox.enabled=true",
        ...Object.entries(values).map(
          ([name, value]) => `--set-json=${name}=${JSON.stringify(value)}`,
        ),
      ]);
      await waitForCharts();
      const wait = ["wait", "--for=condition=Ready", "--timeout=240s", "-n", namespace];
      await kubectl([...wait, "cephobjectstore/ceph-objectstore"], { seconds: 250 });

      await expectHealthyAtRest(12);
    },
    15 * minutes,
  );
});

describe("the quick start on three nodes", () => {
  let reader: Reader;

  async function follow(section: string, index: number): Promise<void> {
    const blocks = commandBlocks("docs/start/quick-start.md").filter(
      (it) => it.section === section,
    );
    const own = { "npx --no ": "", "REGISTRY/jackdaw": "jackdaw/operator" };
    await reader.do(filledIn(blocks[index]?.commands ?? "false", own));
  }

  beforeAll(async () => {
    reader = await Reader.create();
    const spec = await startNodes();
    const file = join(reader.folder, "manifests/cluster.yaml");
    const cluster = parse(readFileSync(file, "utf8")) as { readonly spec: object };
    const adapted = { ...cluster, spec: { ...cluster.spec, ...spec } };
    await reader.write("manifests/cluster.yaml", JSON.stringify(adapted));
    await reader.edit("examples/filesystem.yaml", "cpu: 250m, memory: 1Gi", "cpu: 10m");
    await follow("Install the operator", 1);
    await follow("Start Ceph", 1);
    await follow("Start Ceph", 2);
    await deployToolbox();
  }, 12 * minutes);

  afterAll(async () => {
    await reader.leave();
    await testCluster.down();
  });

  test(
    "raises no health check, other than for keys that the kernels need",
    () => expectHealthyAtRest(4),
    6 * minutes,
  );

  test(
    "has crash collectors whose key posts a report, and changes nothing else in the mgr",
    async () => {
      const [pod] = await listObjects<Stored<Pod>>(
        namespace,
        "pods",
        "app=rook-ceph-crashcollector",
      );
      const inCollector = (script: string) =>
        kubectl(["exec", "-n", namespace, String(pod?.metadata.name), "--", "bash", "-ec", script]);
      const timestamp = new Date().toISOString().replace("Z", "000Z");
      const id = `${timestamp}_00000000-0000-4000-8000-000000000001`;
      const meta = JSON.stringify({ crash_id: id, timestamp, entity_name: "osd.0" });
      await inCollector(
        `cd /var/lib/ceph/crash; mkdir ${id}; echo '${meta}' >${id}/meta; touch ${id}/done
         chown -R ceph:ceph ${id}; ceph-crash --name client.crash --delay 0`,
      );

      expect(await ceph("crash", "info", id)).toMatchObject({ entity_name: "osd.0" });
      for (const command of [`crash rm ${id}`, "balancer off", "fs subvolumegroup create myfs a"])
        await expect(inCollector(`ceph --name client.crash ${command}`)).rejects.toThrow("EACCES");
    },
    3 * minutes,
  );
});
