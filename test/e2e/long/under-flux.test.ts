// `make e2e-group GROUP=flux FLUX=folder ROOK=folder`: the objects of docs/install/gitops.md under
// the real Flux, on three nodes. A patch gives both releases rollbacks, retries and the correction
// of drift.

import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "@jest/globals";
import { withCheckout } from "../../releases/check-out.ts";
import { releases } from "../../releases/releases.ts";
import { passesNodeGate } from "../../support/node-gate.ts";
import { readCephCluster, waitForReady } from "../support/ceph-cluster.ts";
import { eventually, rest } from "../support/eventually.ts";
import { Flux, fluxSystem, patiently } from "../support/flux.ts";
import { upForFlux } from "../support/flux-cluster.ts";
import {
  addDocumentedObjects,
  blockPool,
  bootstrap,
  clusterRelease,
  operatorRelease,
  releaseTimeoutSeconds,
} from "../support/flux-repository.ts";
import { helm } from "../support/helm.ts";
import { getObject, kubectl } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { plugin } from "../support/plugin.ts";
import { run } from "../support/run.ts";
import { testCluster } from "../support/test-cluster.ts";
import { waitForVersion } from "../support/upgrade.ts";

const both = [operatorRelease, clusterRelease];
const lastRelease = releases.at(-1)?.commit ?? "no release";

/** node3 loses its power, and the test does not wait for Pods to leave it. */
const nodeSelector = { "kubernetes.io/hostname": "node1" };
const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: ["node1"] }];
const nodeAffinity = {
  requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
};

const tagOf = async (suite: "trixie" | "sid") =>
  (await testCluster.cephImage(suite)).split(":")[1] ?? "";

const inNamespace = (...args: string[]) => kubectl(["-n", namespace, ...args], { seconds: 310 });

// The tests follow each other on one cluster.
describe("the documented releases under Flux", () => {
  let flux: Flux;
  /** The objects that earlier tests have seen. */
  let storage = {};
  const pools: string[] = [];

  beforeAll(async () => {
    const values = await upForFlux(3);
    flux = await Flux.start(testCluster.kubeconfig);
    await addDocumentedObjects(flux);
    await flux.editValues(operatorRelease, {
      nodeSelector,
      "ceph-csi-operator": { controllerManager: { nodeSelector } },
    });
    await flux.editValues(clusterRelease, values);
    await flux.editValues(clusterRelease, {
      cephImage: { tag: await tagOf("trixie") },
      cephBlockPools: [blockPool("first")],
      // the operator also creates the ConfigMap of this value
      configOverride: "[client]\nrbd_cache = true\n",
      cephClusterSpec: {
        placement: { mgr: { nodeAffinity } },
        // Debian's build of the mgr reports a crash of each of its modules as it loads them
        healthCheck: { muteHealthWarning: { RECENT_MGR_MODULE_CRASH: { policy: "mute" } } },
      },
    });
  });

  // no test may lose or replace an object, or the contents of a pool
  afterEach(async () => {
    const now = await flux.storage();
    expect(now).toMatchObject(storage);
    storage = now;
    for (const pool of pools) expect(await plugin.tool("rbd", "ls", pool)).toBe("volume\n");
  });

  afterAll(async () => {
    await flux.stop();
    await testCluster.down();
  });

  async function createVolumeIn(pool: string): Promise<void> {
    await inNamespace("wait", `cephblockpool/${pool}`, "--for=condition=Ready", "--timeout=5m");
    await plugin.tool("rbd", "create", "--size=8", `${pool}/volume`);
    pools.push(pool);
  }

  /** Waits until a release is Ready, and gives Helm's revision, which a rollback also raises. */
  async function revisionOf(name: string): Promise<number> {
    return (await flux.whenReleased(name)).status?.history?.[0]?.version ?? 0;
  }

  test("install a cluster at the first attempt, and then the application", async () => {
    const commit = await bootstrap(flux);
    await flux.whenReleased(clusterRelease);
    await flux.kustomizationShows("application", /^Ready=False DependencyNotReady/m);

    await flux.whenApplied("application", commit);
    await waitForReady(300);
    await createVolumeIn("first");
    expect(await Promise.all(both.map(revisionOf))).toEqual([1, 1]);
  });

  test("update Ceph for longer than Flux waits", async () => {
    const before = await revisionOf(clusterRelease);
    const tag = await tagOf("sid");
    // the new Ceph reports HEALTH_ERR until its daemons have new keys, and then warns for 3 hours
    const daemon = { keyRotationPolicy: "KeyGeneration", keyGeneration: 2 };
    const muteHealthWarning = { AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE: { policy: "mute" } };
    await flux.editValues(clusterRelease, {
      cephImage: { tag },
      cephClusterSpec: { security: { cephx: { daemon } }, healthCheck: { muteHealthWarning } },
    });
    const commit = await flux.push();
    await flux.whenReleased(clusterRelease);
    await rest(releaseTimeoutSeconds * 1000);
    expect((await readCephCluster()).status?.phase).toBe("Progressing");

    await waitForVersion(tag.slice(1), 600);
    await flux.whenApplied("application", commit);
    expect(await revisionOf(clusterRelease)).toBe(before + 1);
  });

  test("add a pool while a node is down, and give the application its changes", async () => {
    const before = await revisionOf(clusterRelease);
    await testCluster.setPower(3, "off");
    try {
      const isDown = async () =>
        expect(await readCephCluster()).toHaveProperty("status.ceph.details.OSD_DOWN");
      await eventually("the status has the dead OSD", isDown, patiently);
      await flux.editValues(clusterRelease, {
        cephBlockPools: [blockPool("first"), blockPool("second")],
      });
      await flux.edit("ConfigMap", "application", { data: { class: "second" } });
      const commit = await flux.push();

      await flux.whenReleased(clusterRelease);
      await createVolumeIn("second");
      await flux.whenApplied("application", commit);
      const cluster = await readCephCluster();
      expect(cluster.status?.conditions).toContainEqual(
        expect.objectContaining({ type: "Ready", status: "False" }),
      );
      expect(passesNodeGate(cluster)).toBe(false);
    } finally {
      await testCluster.setPower(3, "on");
    }
    expect(await revisionOf(clusterRelease)).toBe(before + 1);
  });

  test("go on after an upgrade that Kubernetes rejects", async () => {
    // Kubernetes refuses to change the parameters of a class
    await flux.editValues(clusterRelease, {
      cephBlockPools: [blockPool("first", "deep-flatten"), blockPool("second")],
    });
    const mistake = await flux.push();
    await flux.releaseShows(clusterRelease, /^Stalled=True/m, /is invalid: parameters/);

    await flux.revert(mistake);
    await flux.whenReleased(clusterRelease);
  });

  test("outlive their Kustomization, and the storage also outlives its release", async () => {
    await flux.remove("Kustomization", "storage");
    const mistake = await flux.push();
    const isDeleted = ["kustomization/storage", "--for=delete", "--timeout=100s"];
    await kubectl(["wait", "-n", fluxSystem, ...isDeleted]);
    expect(await inNamespace("get", "helmreleases", "-o=yaml")).not.toContain("deletionTimestamp");
    expect(await helm(["list", "--short"])).toBe("rook-ceph\nrook-ceph-cluster\n");

    await inNamespace("delete", "helmrelease", clusterRelease);
    expect(await helm(["list", "--short"])).toBe("rook-ceph\n");

    const commit = await flux.revert(mistake);
    for (const name of both) await flux.whenReleased(name);
    await flux.whenApplied("application", commit);
  });

  test("have an open gate for node updaters, except while the cluster is paused", async () => {
    const label = (change: string) => inNamespace("label", "cephcluster", "rook-ceph", change);
    const isOpen = async () => expect(passesNodeGate(await readCephCluster())).toBe(true);
    await eventually("the gate is open", isOpen, patiently);
    expect(passesNodeGate(await getObject(namespace, "deploy", "rook-ceph-operator"))).toBe(true);

    await label("ceph.rook.io/do-not-reconcile=true");
    await eventually("the status has no health", async () =>
      expect(await readCephCluster()).not.toHaveProperty("status.ceph.health"),
    );
    expect(passesNodeGate(await readCephCluster())).toBe(false);

    await label("ceph.rook.io/do-not-reconcile-");
    await eventually("the gate is open again", isOpen, patiently);
  });

  test("have no drift from the operator's writes, while Flux corrects a user's", async () => {
    await Promise.all(both.map((name) => flux.reconcile(name)));
    expect(await flux.drifts()).toEqual([]);

    const patch = JSON.stringify({ spec: { waitTimeoutForHealthyOSDInMinutes: 11 } });
    await inNamespace("patch", "cephcluster", "rook-ceph", "--type=merge", "-p", patch);
    await flux.reconcile(clusterRelease);
    expect((await readCephCluster()).spec["waitTimeoutForHealthyOSDInMinutes"]).toBe(10);
    await waitForReady(300);
    await flux.reconcile(clusterRelease);
    expect(await flux.drifts()).toHaveLength(1);
  });

  test("go back to the last release of the operator and the charts, and update again", async () => {
    const commit = await withCheckout(lastRelease, async (tree) => {
      const tar = join(tree, "operator.tar");
      await run("npm", ["run", "--silent", "--prefix", tree, "build"]);
      await run(join(tree, "test/cluster/operator-image"), [
        tar,
        `jackdaw/operator:${lastRelease}`,
      ]);
      await testCluster.loadImage(tar);
      return flux.pushCharts(tree);
    });
    const [present] = (await flux.whenReleased(operatorRelease)).status?.history ?? [];
    await flux.edit("GitRepository", "jackdaw", { spec: { ref: { commit } } });
    await flux.editValues(operatorRelease, { image: { tag: lastRelease } });
    const back = await flux.push();
    await whenOperatorWorks(lastRelease, commit.slice(0, 12), "301");

    await flux.revert(back);
    await whenOperatorWorks("dev", present?.chartVersion.split("+")[1] ?? "no commit", "302");
  });

  /**
   * Waits for both releases of a commit of the charts. The former operator has left the cluster
   * Ready, so only a new value of an option shows that the operator with this tag works.
   */
  async function whenOperatorWorks(tag: string, commit: string, limit: string): Promise<void> {
    for (const name of both)
      await flux.releaseShows(name, new RegExp(`^Ready=True .*${commit}`, "m"));
    const hasImage = async () =>
      expect((await operator.pod()).spec?.containers[0]?.image).toBe(`jackdaw/operator:${tag}`);
    await eventually("only the new operator runs", hasImage, patiently);
    const cephConfig = { global: { mon_max_pg_per_osd: limit } };
    await flux.editValues(clusterRelease, { cephClusterSpec: { cephConfig } });
    await flux.push();
    await flux.whenReleased(clusterRelease);
    await waitForReady(400);
    const option = await plugin.tool("ceph", "config", "get", "mon", "mon_max_pg_per_osd");
    expect(option.trim()).toBe(limit);
  }
});
