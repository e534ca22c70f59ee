import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { ConfigMap, Deployment, Pod, Secret } from "../../../src/library/kube/kinds.ts";
import type { CephBlockPool } from "../../../src/operator/api/ceph-block-pool/ceph-block-pool.ts";
import type { CephBlockPoolRadosNamespace } from "../../../src/operator/api/ceph-block-pool-rados-namespace/rados-namespace.ts";
import type { CephFilesystem } from "../../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import {
  type CephStatus,
  ceph,
  clusterName,
  createCephCluster,
  deployToolbox,
  readCephCluster,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { eventually, rest } from "../support/eventually.ts";
import { applyObjects, applyText, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { plugin } from "../support/plugin.ts";
import { Reader } from "../support/reader.ts";
import { testCluster, top } from "../support/test-cluster.ts";

const apiVersion = "ceph.rook.io/v1";
const oneCopy = { osd_pool_default_size: "1", mon_warn_on_pool_no_redundancy: "false" };
const copy = { replicated: { size: 1, requireSafeReplicaSize: false } };
const osd = "rook-ceph-osd-0";
const osds = async () => (await ceph<CephStatus>("status")).osdmap;

/**
 * Every subcommand of Rook's kubectl plugin but `multus` and `flatten-rbd-pvc`;
 * `mons restore-quorum` is in mons.test.ts.
 */
describe("kubectl rook-ceph", () => {
  beforeAll(async () => {
    await testCluster.up(1);
    const devices = {
      node1: [
        await testCluster.addDisk(1),
        await testCluster.addDisk(1),
        await testCluster.addDisk(1),
      ],
    };
    await operator.deploy();
    await createCephCluster({ mons: 1, mgrs: 1, devices, config: oneCopy });
    await waitForReady();
    await deployToolbox();
    const filesystem: CephFilesystem = {
      apiVersion,
      kind: "CephFilesystem",
      metadata: { namespace, name: "myfs" },
      spec: {
        metadataPool: copy,
        dataPools: [{ name: "data", ...copy }],
        metadataServer: { activeCount: 1, activeStandby: false },
      },
    };
    await applyObjects(filesystem);
    await kubectl(
      ["wait", "-n", namespace, "--for=condition=Ready", "--timeout=120s", "cephfilesystem/myfs"],
      { seconds: 130 },
    );
  });

  afterAll(() => testCluster.down());

  test("rook version, rook status", async () => {
    expect(await plugin.version()).toMatch(/^rook: v\d/m);
    expect((await readCephCluster()).status).toMatchObject({ phase: "Ready", state: "Created" });
  });

  test("ceph, rbd, rados, radosgw-admin; ceph daemon", async () => {
    expect(JSON.parse(await plugin.tool("ceph", "-s", "--format", "json"))).toMatchObject({
      quorum_names: ["a"],
    });
    expect(await plugin.tool("rados", "lspools")).toContain(".mgr");
    expect(await plugin.tool("rbd", "ls", "-p", "myfs-data")).toBe("");
    expect(await plugin.tool("radosgw-admin", "--version")).toMatch(/^ceph version/);
    expect(JSON.parse(await plugin.daemon("osd", "0", "status"))).toMatchObject({ whoami: 0 });
  });

  test("mons, health, subvolume ls", async () => {
    const { data } = await getObject<ConfigMap>(namespace, "configmap", "rook-ceph-mon-endpoints");
    expect(data?.["data"]).toMatch(/^a=\d+\.\d+\.\d+\.\d+:6789$/);
    for (const app of ["mon", "osd", "mgr"]) {
      const pods = await listObjects<Pod>(namespace, "pods", `app=rook-ceph-${app}`);
      expect([...new Set(pods.map(({ status }) => status?.phase))]).toEqual(["Running"]);
    }
    const usage = JSON.parse(await plugin.tool("ceph", "df", "--format", "json")) as {
      stats: object;
      pools: { name: string }[];
    };
    expect(usage.stats).toMatchObject({ total_used_raw_ratio: expect.any(Number) });
    expect(usage.pools.map(({ name }) => name)).toContain("myfs-data");
    const groups = JSON.parse(
      await plugin.tool("ceph", "fs", "subvolumegroup", "ls", "myfs", "--format", "json"),
    ) as { name: string }[];
    expect(groups.map(({ name }) => name)).toEqual(["csi"]);
    expect(
      JSON.parse(
        await plugin.tool("ceph", "fs", "subvolume", "ls", "myfs", "csi", "--format", "json"),
      ),
    ).toEqual([]);
  });

  test("rbd ls, with and without a RADOS namespace; dr health", async () => {
    const pool: CephBlockPool = {
      apiVersion,
      kind: "CephBlockPool",
      metadata: { namespace, name: "images" },
      spec: { ...copy, mirroring: { enabled: true, mode: "image" } },
    };
    const tenant: CephBlockPoolRadosNamespace = {
      apiVersion,
      kind: "CephBlockPoolRadosNamespace",
      metadata: { namespace, name: "tenant" },
      spec: { blockPoolName: "images" },
    };
    const objects = ["cephblockpool/images", "cephblockpoolradosnamespace/tenant"];
    await applyObjects(pool, tenant);
    await kubectl(["wait", "-n", namespace, "--for=condition=Ready", "--timeout=60s", ...objects], {
      seconds: 70,
    });
    await toolbox(["rbd", "create", "--size", "8M", "images/one"]);
    await toolbox(["rbd", "create", "--size", "8M", "images/tenant/two"]);

    expect(await plugin.tool("rbd", "ls", "--pool=images")).toBe("one\n");
    expect(await plugin.tool("rbd", "ls", "--pool=images", "--namespace=tenant")).toBe("two\n");

    // the cluster is its own peer here: the operator refuses that, but the plugin only reads the
    // token
    const token = (
      await toolbox([
        "rbd",
        "mirror",
        "pool",
        "peer",
        "bootstrap",
        "create",
        "--site-name",
        "here",
        "images",
      ])
    ).trim();
    const secret: Secret = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { namespace, name: "peer" },
      data: { token: btoa(token) },
    };
    await applyObjects(secret);
    const mirror = (mirroring: object) =>
      kubectl([
        "patch",
        "-n",
        namespace,
        "cephblockpool/images",
        "--type=merge",
        "-p",
        JSON.stringify({ spec: { mirroring } }),
      ]);
    await mirror({ peers: { secretNames: ["peer"] } });
    const health = await plugin.drHealth();
    expect(health.peer).toContain((await ceph<CephStatus>("status")).fsid);
    expect(health.mirroring).toMatch(/^health: /m);

    await mirror({ enabled: false, peers: null });
    for (const image of ["images/one", "images/tenant/two"])
      await toolbox(["rbd", "rm", "--no-progress", image]);
    await kubectl(["delete", "-n", namespace, "--timeout=110s", ...objects]);
  });

  test("cephfs-snap ls and delete, subvolume delete", async () => {
    // as a CSI driver does for a claim and a snapshot
    const rados = "rados -p myfs-metadata --namespace csi";
    const made = `
      ceph fs subvolume create myfs csi-vol-1 csi
      ceph fs subvolume snapshot create myfs csi-vol-1 csi-snap-1 csi
      ${rados} setomapval csi.volume.1 csi.volname pvc-1
      ${rados} setomapval csi.volumes.default csi.volume.pvc-1 1
      ${rados} setomapval csi.snap.1 csi.snapname snapcontent-1
      ${rados} setomapval csi.snaps.default csi.snap.snapcontent-1 1`;
    await toolbox(["bash", "-ec", made]);

    expect(await plugin.snapshots("myfs", "csi")).toEqual(["csi-vol-1 csi-snap-1"]);
    await plugin.deleteSnapshot("myfs", "csi-vol-1", "csi-snap-1", "csi");
    expect(await plugin.snapshots("myfs", "csi")).toEqual([]);
    await plugin.deleteSubvolume("myfs", "csi-vol-1", "csi");
    expect(
      JSON.parse(
        await plugin.tool("ceph", "fs", "subvolume", "ls", "myfs", "csi", "--format", "json"),
      ),
    ).toEqual([]);

    // nothing is left of what the driver kept
    expect((await toolbox(["bash", "-ec", `${rados} ls`])).trim().split("\n").sort()).toEqual([
      "csi.snaps.default",
      "csi.volumes.default",
    ]);
    for (const list of ["csi.snaps.default", "csi.volumes.default"])
      expect(await toolbox(["bash", "-ec", `${rados} listomapkeys ${list}`])).toBe("");
  });

  test("operator set: the operator logs more without a restart", async () => {
    const before = (await operator.pod()).metadata.name;
    await plugin.set("ROOK_LOG_LEVEL", "DEBUG");
    const logs = () => kubectl(["logs", "-n", namespace, "deploy/rook-ceph-operator"]);

    await eventually("a line of level debug is in the log", async () =>
      expect(await logs()).toContain('"level":"debug"'),
    );
    expect((await operator.pod()).metadata.name).toBe(before);

    const reader = await Reader.create();
    await reader.follow("docs/reference/settings.md", "Settings in a ConfigMap", { DEBUG: "INFO" });
    await reader.leave();
    expect(
      (await getObject<ConfigMap>(namespace, "configmap", "rook-ceph-operator-config")).data?.[
        "ROOK_LOG_LEVEL"
      ],
    ).toBe("INFO");
  });

  test("maintenance start and stop: the OSD never runs beside its maintenance Pod", async () => {
    await plugin.startMaintenance(osd);
    await kubectl(["annotate", "-n", namespace, "cephcluster", clusterName, "test/touched=1"]);
    await rest(15_000);

    expect((await getObject<Deployment>(namespace, "deployment", osd)).spec?.replicas).toBe(0);
    const pods = await listObjects<Pod>(namespace, "pods", "osd=0");
    expect(pods.map(({ spec }) => spec?.containers[0]?.command)).toEqual([["sleep", "infinity"]]);

    await plugin.stopMaintenance(osd);
    await eventually("the OSD is up again", async () =>
      expect(await osds()).toMatchObject({ num_up_osds: 3 }),
    );
    await waitForReady();
  });

  test("restore-deleted: the CephCluster has its data and its fsid", async () => {
    const before = await ceph<CephStatus>("status");
    await kubectl(["delete", "-n", namespace, "cephcluster", clusterName, "--wait=false"]);
    await eventually("its deletion waits", async () =>
      expect((await readCephCluster()).status?.phase).toBe("Deleting"),
    );

    await plugin.restoreDeleted("cephcluster", clusterName);

    await waitForReady();
    expect((await ceph<CephStatus>("status")).fsid).toBe(before.fsid);
    expect((await readCephCluster()).metadata.deletionTimestamp).toBeUndefined();
  });

  test("rook purge-osd: refuses an OSD that is up, and removes one that is down", async () => {
    await expect(plugin.purgeOsd(0, true)).rejects.toThrow(
      /osd\.0 is up and is kept; stop it first/,
    );

    await kubectl(["scale", "-n", namespace, "deployment", osd, "--replicas=0"]);
    await eventually("the OSD is down", async () =>
      expect(await osds()).toMatchObject({ num_up_osds: 2 }),
    );
    expect(await plugin.purgeOsd(0, true)).toContain(`deleted Deployment ${osd}`);

    expect(await osds()).toMatchObject({ num_osds: 2 });
    await expect(getObject(namespace, "deployment", osd)).rejects.toThrow(/not found/);
  });

  test("osd-purge.yaml: the Job removes an OSD that is down", async () => {
    await kubectl(["scale", "-n", namespace, "deployment", "rook-ceph-osd-1", "--replicas=0"]);
    await eventually("the OSD is down", async () =>
      expect(await osds()).toMatchObject({ num_up_osds: 1 }),
    );
    const job = await readFile(join(top, "manifests/osd-purge.yaml"), "utf8");
    // every pool has one copy, so Ceph cannot copy what the OSD had
    await applyText(job.replace("IDS]", '"1"]').replace(', "false"', ', "true"'));

    await kubectl(
      [
        "wait",
        "-n",
        namespace,
        "--for=condition=Complete",
        "--timeout=60s",
        "job/rook-ceph-purge-osd",
      ],
      { seconds: 70 },
    );
    expect(await osds()).toMatchObject({ num_osds: 1 });
  });

  test("operator restart", async () => {
    await plugin.restartOperator();

    await eventually("the new operator can run ceph", async () =>
      expect(await plugin.tool("ceph", "fsid")).toMatch(/^[0-9a-f-]{36}\n$/),
    );
  });

  test("destroy-cluster: no Pod of the cluster stays", async () => {
    await plugin.destroyCluster(["cephclusters", "cephfilesystems"]);

    await eventually(
      "no Pod is left",
      async () =>
        expect(await listObjects<Pod>(namespace, "pods", `rook_cluster=${namespace}`)).toEqual([]),
      { seconds: 120 },
    );
  });
});
