// `make e2e-group GROUP=argo ARGO_CD=folder`: the Applications of docs/install/gitops.md under the
// real Argo CD, while a Pod writes to its volumes.

import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { ArgoCd } from "../support/argo-cd.ts";
import { namesOf } from "../support/chart-release.ts";
import {
  smallClusterValues,
  upWithCsiImages,
  whenSmallClusterIsReady,
} from "../support/csi-cluster.ts";
import { eventually } from "../support/eventually.ts";
import { kubectl, listObjects } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { plugin } from "../support/plugin.ts";
import { commandsOf, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";
import { volumeWriter } from "../support/volume-writer.ts";

const cluster = "rook-ceph-cluster";
const both = ["rook-ceph", cluster] as const;
const well = { sync: "Synced", health: "Healthy", differences: [], problems: [] };
const withoutPools = { cephBlockPools: [], cephFileSystems: [] };
const pools = [
  ["cephblockpools", "ceph-blockpool"],
  ["cephfilesystems", "ceph-filesystem"],
  ["cephfilesystemsubvolumegroups", "ceph-filesystem-csi"],
] as const;

const daemons = async (selector = "ceph_daemon_type") =>
  (await listObjects(namespace, "pods", selector)).map(({ metadata }) => metadata.uid);

// The tests follow each other on one cluster, and the Pod never mounts its volumes again.
describe("the documented Applications under Argo CD", () => {
  let argo: ArgoCd;
  let reader: Reader;
  let values: Awaited<ReturnType<typeof smallClusterValues>>;

  beforeAll(async () => {
    const storage = await upWithCsiImages(1);
    values = await smallClusterValues({ ...storage, deviceFilter: null });
    reader = await Reader.create();
    argo = await ArgoCd.start(testCluster.kubeconfig);
  });

  afterAll(async () => {
    await argo.stop();
    await reader.leave();
    await testCluster.down();
  });

  async function applyBoth(): Promise<void> {
    await argo.apply("rook-ceph", { image: { repository: "jackdaw/operator", tag: "dev" } });
    await argo.apply(cluster, values);
  }

  async function whenAllIsWell(): Promise<void> {
    for (const name of both) await argo.shows(name, well, 600);
    await whenSmallClusterIsReady();
  }

  test("install a cluster that serves volumes", async () => {
    await applyBoth();
    await whenAllIsWell();

    await volumeWriter.claim({ block: "ceph-block", shared: "ceph-filesystem" });
    await volumeWriter.start();
    await volumeWriter.verify();
  });

  test("bring a change of the values to Ceph, without a restart", async () => {
    const before = await daemons();
    const cephConfig = { ...values.cephClusterSpec.cephConfig, osd: { osd_max_scrubs: "2" } };
    values = { ...values, cephClusterSpec: { ...values.cephClusterSpec, cephConfig } };
    await applyBoth();

    const isSet = async () =>
      expect(await plugin.tool("ceph", "config", "get", "osd", "osd_max_scrubs")).toBe("2\n");
    await eventually("Ceph has the option", isSet, { seconds: 200, everyMs: 5000 });
    await whenAllIsWell();
    expect(await daemons()).toEqual(before);
  });

  test("change nothing in a second sync", async () => {
    const before = await argo.writtenBy(...both);
    await Promise.all(both.map((name) => argo.syncAndPrune(name)));

    await whenAllIsWell();
    expect(before).toContainEqual(expect.stringMatching(/^CephCluster /));
    expect(await argo.writtenBy(...both)).toEqual(before);
  });

  test("prune no pool that is missing in the values", async () => {
    const before = await argo.writtenBy(cluster);
    await argo.apply(cluster, { ...values, ...withoutPools });
    await argo.syncAndPrune(cluster);

    await argo.shows(cluster, {
      sync: "OutOfSync",
      differences: expect.arrayContaining(["CephBlockPool ceph-blockpool"]),
    });
    expect(await argo.writtenBy(cluster)).toEqual(before);
  });

  test("without deletionProtection, leave the pruned pools in service until a user cancels their deletion", async () => {
    const others = await daemons("ceph_daemon_type in (mon,mgr,osd,rgw)");
    const mdss = await daemons("ceph_daemon_type=mds");
    const unprotected = { ...values, deletionProtection: false };
    const policy = expect.stringMatching(/^ValidatingAdmissionPolicy/);
    await argo.apply(cluster, unprotected);
    await argo.shows(cluster, { differences: [policy, policy] });
    await argo.apply(cluster, { ...unprotected, ...withoutPools });
    await argo.syncAndPrune(cluster);
    expect(await namesOf("storageclasses")).toEqual(["ceph-bucket"]);
    const areReplaced = async () =>
      expect((await daemons("ceph_daemon_type=mds")).map((uid) => mdss.includes(uid))).toEqual(
        mdss.map(() => false),
      );
    await eventually(
      "Kubernetes has deleted the MDSs, and the operator has started new ones",
      areReplaced,
      {
        seconds: 200,
        everyMs: 3000,
      },
    );
    await volumeWriter.verify();

    await applyBoth();
    await argo.shows(cluster, {
      sync: "Synced",
      problems: expect.arrayContaining(["CephBlockPool ceph-blockpool: Pending deletion"]),
    });
    const [suspend = "", resume = ""] = commandsOf("docs/install/gitops.md", "Suspend Argo CD");
    await reader.do(suspend);
    for (const [kind, name] of pools) await plugin.restoreDeleted(kind, name);
    await reader.do(resume);

    await whenAllIsWell();
    await volumeWriter.verify();
    expect(await daemons("ceph_daemon_type in (mon,mgr,osd,rgw)")).toEqual(others);
  });

  test("delete nothing with an Application, until a user confirms that", async () => {
    const before = await argo.writtenBy(...both);
    for (const name of both) await argo.delete(name);

    for (const name of both) await argo.whenItAsksToConfirm(name);
    await volumeWriter.verify();
    expect(await argo.writtenBy(...both)).toEqual(before);
  });

  test("are removed in the documented order, after their volumes", async () => {
    await volumeWriter.stop();
    await kubectl(["delete", "persistentvolumeclaims", "--all"]);
    await kubectl(["wait", "--for=delete", "persistentvolumes", "--all", "--timeout=200s"], {
      seconds: 210,
    });

    const storage = "cephclusters,cephblockpools,cephfilesystems,cephobjectstores,storageclasses";
    const before = await namesOf(storage);
    await argo.confirmDeletion(cluster);
    expect(await namesOf(storage)).toEqual(before);
    const page = "docs/operate/uninstall.md";
    const [classes = "", drivers = ""] = commandsOf(page, "If you installed the charts");
    await reader.follow(page, "Delete the Ceph cluster");
    await reader.do(classes);
    expect(await namesOf(storage)).toEqual([]);
    await reader.do(drivers);
    await argo.confirmDeletion("rook-ceph");

    await eventually("no daemon or driver is left", async () =>
      expect(await namesOf("deployments,daemonsets")).toEqual([]),
    );
    expect(
      (await namesOf("clusterroles,clusterrolebindings")).filter((name) => name.includes("ceph")),
    ).toEqual([]);
    expect(await namesOf("customresourcedefinitions")).toContain("cephclusters.ceph.rook.io");
  });
});
