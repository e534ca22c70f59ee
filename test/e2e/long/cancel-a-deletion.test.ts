import { afterAll, beforeAll, expect, test } from "@jest/globals";
import type { KubeObject, Pod, Secret } from "../../../src/library/kube/index.ts";
import {
  type CephStatus,
  ceph,
  clusterName,
  createCephCluster,
  patchCephCluster,
  readCephCluster,
} from "../support/ceph-cluster.ts";
import {
  applyStorage,
  checksums,
  jackdaw,
  nodes,
  recover,
  waitForStorage,
  whenAllIsReady,
  writeData,
} from "../support/disasters.ts";
import { eventually } from "../support/eventually.ts";
import { getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { commandsOf, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";

const page = "docs/recover/cancel-a-deletion.md";
const timeoutMs = 600_000;
const kinds = "cephclusters,cephblockpools,cephfilesystems,cephobjectstores";

/** The node of each disk. */
const disks = [1, 1, 2, 2, 3];

async function daemons(): Promise<string[]> {
  const apps = ["mon", "mgr", "osd", "mds", "rgw"].map((type) => `rook-ceph-${type}`);
  const pods = await listObjects<Pod>(namespace, "pods", `app in (${apps.join(",")})`);
  return pods
    .map(({ metadata: { name, deletionTimestamp }, status }) =>
      [name, deletionTimestamp, status?.containerStatuses?.[0]?.restartCount].join(" "),
    )
    .sort();
}

async function expectSameCluster(): Promise<void> {
  await waitForStorage();
  const objects = await listObjects<KubeObject>(namespace, `${kinds},secrets,configmaps`);
  const isLeft = ({ metadata }: KubeObject) =>
    metadata.deletionTimestamp !== undefined || metadata.name === "jackdaw-recovery";
  expect(objects.filter(isLeft).map(({ metadata }) => metadata.name)).toEqual([]);
  expect((await getObject<Secret>(namespace, "secret", "rook-ceph-mon")).data).toEqual(identity);
  expect(await checksums()).toEqual(written);
  expect(await ceph<CephStatus>("status")).toMatchObject({
    osdmap: { num_osds: 5, num_up_osds: 5 },
  });
}

const deleteAll = (...flags: string[]) =>
  kubectl(["delete", "-n", namespace, kinds, "--all", "--wait=false", ...flags]);

let reader: Reader;
let written: string[];
let identity: Secret["data"];

beforeAll(async () => {
  reader = await Reader.create();
  await testCluster.up(nodes.length);
  const devices: Record<string, string[]> = {};
  for (const node of disks) (devices[`node${node}`] ??= []).push(await testCluster.addDisk(node));
  await operator.deploy();
  await createCephCluster({ mons: 3, mgrs: 1, devices });
  await applyStorage();
  await whenAllIsReady();
  await writeData();
  written = await checksums();
  identity = (await getObject<Secret>(namespace, "secret", "rook-ceph-mon")).data;
}, timeoutMs);

afterAll(async () => {
  await reader.leave();
  await testCluster.down();
});

test(
  "a cancelled deletion restarts no daemon, also if the command is killed",
  async () => {
    const before = await daemons();
    const applyAsHelm = (parameters: object) =>
      kubectl(["apply", "--server-side", "--field-manager=helm", "-f", "-"], {
        input: JSON.stringify({
          apiVersion: "ceph.rook.io/v1",
          kind: "CephBlockPool",
          metadata: { namespace, name: "blockpool" },
          spec: { parameters },
        }),
      });
    await applyAsHelm({ compression_mode: "none" });
    await deleteAll();
    await kubectl(["delete", "-n", namespace, "secret", "rook-ceph-mon", "--wait=false"]);
    await eventually("the status recommends the command", async () =>
      expect((await jackdaw(["status"])).output).toContain("jackdaw recover"),
    );

    expect(await recover(["--yes"], "Creating Secret")).toMatchObject({ code: null });
    // while the operator is paused, it does not act on this permission
    await patchCephCluster({ cleanupPolicy: { confirmation: "yes-really-destroy-data" } });
    const [command = ""] = commandsOf(page, "Cancel a pending deletion");
    const output = await reader.do(`${command.trim()} --yes`);

    expect(output).toContain("The deletion is cancelled.");
    await expectSameCluster();
    expect(await daemons()).toEqual(before);
    const { metadata, spec } = await readCephCluster();
    expect(spec).not.toHaveProperty("cleanupPolicy.confirmation");
    const osd = await getObject<KubeObject>(namespace, "deployment", "rook-ceph-osd-4");
    expect(osd.metadata.ownerReferences).toMatchObject([{ uid: metadata.uid }]);
    // without its previous manager, the field would cause a conflict
    await applyAsHelm({ compression_mode: "passive" });
  },
  timeoutMs,
);

test(
  "after a deletion in the foreground, the daemons start again with their data",
  async () => {
    // a running operator would start the daemons again at once
    await operator.scale(0);
    await deleteAll("--cascade=foreground");
    await eventually(
      "the deletion has stopped the daemons",
      async () =>
        expect(await listObjects<Pod>(namespace, "pods", "app=rook-ceph-osd")).toEqual([]),
      { seconds: 120 },
    );
    await operator.scale(1);

    const { code, output } = await recover(["--yes"]);

    expect([code, output]).toEqual([0, expect.stringContaining("Secret rook-ceph/rook-ceph-mon")]);
    await expectSameCluster();
  },
  timeoutMs,
);

test(
  "the command refuses while a CRD is being deleted, and the page's steps restart no daemon",
  async () => {
    const before = await daemons();
    const unprotected = "ceph.rook.io/unprotected=true";
    await kubectl(["annotate", "-n", namespace, "cephcluster", clusterName, unprotected]);
    await eventually("Kubernetes deletes the CephCluster with its CRD", async () => {
      await kubectl(["delete", "crd", "cephclusters.ceph.rook.io", "--wait=false"]);
      expect((await readCephCluster()).metadata.deletionTimestamp).toBeDefined();
    });

    const { code, output } = await recover(["--yes"]);
    expect([code === 0, output]).toEqual([false, expect.stringContaining(`${page}#a-deleted-crd`)]);
    await reader.do(commandsOf(page, "A deleted CRD").join(""));

    await expectSameCluster();
    expect(await daemons()).toEqual(before);
  },
  timeoutMs,
);
