// `make e2e-group GROUP=flux FLUX=folder ROOK=folder`: the charts under the real Flux, with an API
// server that has no nodes. These tests also show what happens without the documented settings.

import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import { eventually } from "../support/eventually.ts";
import { Flux, patiently } from "../support/flux.ts";
import {
  addRook,
  checkOf,
  printImages,
  publishCharts,
  pushStep,
  versionOfRooks,
} from "../support/flux-move.ts";
import {
  addDocumentedObjects,
  blockPool,
  bootstrap,
  clusterRelease,
  leaveClusterOutOfPatch,
  operatorRelease,
} from "../support/flux-repository.ts";
import { type HelmBench, withHelmBench } from "../support/helm-bench.ts";

const noWait = { disableWait: true };
/** No Deployment becomes available without nodes. */
const withoutWaits = { spec: { install: noWait, upgrade: noWait, rollback: noWait } };
const hasGivenUp = /^Stalled=True RetriesExceeded/m;

let flux: Flux;
let bench: HelmBench;

/** Gives the tests of a `describe`, which follow each other, one API server and one Flux. */
function shareFlux(): void {
  const end = Promise.withResolvers<undefined>();
  let running: Promise<void>;
  beforeAll(async () => {
    const start = Promise.withResolvers<HelmBench>();
    running = withHelmBench(4, (started) => {
      start.resolve(started);
      return end.promise;
    }).catch(start.reject);
    bench = await start.promise;
    flux = await Flux.start(bench.kubeconfig);
  });
  afterAll(async () => {
    end.resolve(undefined);
    await running;
    await flux.stop();
  });
}

/** Writes the status of a CephCluster that lacks a node, since no operator runs. */
async function reportDeadNode(): Promise<void> {
  const status = {
    observedGeneration: null,
    conditions: [{ type: "Ready", status: "False", reason: "StartingMons" }],
    ceph: {
      health: "HEALTH_WARN",
      details: { MON_DOWN: { severity: "HEALTH_WARN", message: "1/3 mons down" } },
      capacity: { bytesTotal: 1000 },
    },
  };
  const patch = ["--subresource=status", "--type=merge", "-p", JSON.stringify({ status })];
  await bench.kubectl(["patch", "cephcluster", "rook-ceph", ...patch]);
}

async function pushPools(...cephBlockPools: object[]): Promise<string> {
  await flux.editValues(clusterRelease, { cephBlockPools });
  return flux.push();
}

const objectsOfPool = (name: string) => ({
  [`CephBlockPool ${name}`]: expect.any(String),
  [`StorageClass ${name}`]: expect.any(String),
});

describe("the documented releases, while the CephCluster is not Ready", () => {
  const first = blockPool("first");
  // Kubernetes refuses to change the parameters of a class
  const rejected = blockPool("first", "deep-flatten");
  shareFlux();

  beforeAll(async () => {
    await addDocumentedObjects(flux);
    await flux.edit("HelmRelease", operatorRelease, withoutWaits);
    await bootstrap(flux);
    await flux.whenReleased(clusterRelease);
    await reportDeadNode();
  });

  test("add a pool, keep one that the values lack, and let applications go on", async () => {
    const before = await flux.storage();
    const commit = await pushPools(first);

    await flux.whenReleased(clusterRelease);
    await flux.whenApplied("application", commit);
    expect(await flux.storage()).toEqual({ ...before, ...objectsOfPool("first") });
  });

  test("without disableWait, lose a new pool to the timeout", async () => {
    const before = await flux.storage();
    await flux.edit("HelmRelease", clusterRelease, { spec: { upgrade: { disableWait: null } } });
    const commit = await pushPools(first, blockPool("second"));

    await flux.releaseShows(clusterRelease, hasGivenUp, /timeout waiting for.*CephCluster/);
    expect(await flux.storage()).toEqual(before);
    await flux.revert(commit);
    await flux.whenReleased(clusterRelease);
  });

  test("under the patch, lose only the new pool of a rejected upgrade", async () => {
    const before = await flux.storage();
    await pushPools(rejected, blockPool("second"));

    await flux.releaseShows(clusterRelease, hasGivenUp, /is invalid: parameters/);
    expect(await flux.storage()).toEqual(before);
  });

  test("outside the patch, keep that pool, and go on after the correction", async () => {
    const before = await flux.storage();
    await leaveClusterOutOfPatch(flux);
    await flux.push();
    await flux.releaseShows(clusterRelease, /retrying after/, /is invalid: parameters/);
    const after = await flux.storage();
    expect(after).toEqual({ ...before, ...objectsOfPool("second") });

    await pushPools(first, blockPool("second"));
    await flux.whenReleased(clusterRelease);
    expect(await flux.storage()).toEqual(after);
  });

  test("keep all storage when a new name makes Flux uninstall the release", async () => {
    const before = await flux.storage();
    await flux.edit("HelmRelease", clusterRelease, { spec: { releaseName: "renamed" } });
    await flux.push();

    await flux.releaseShows(clusterRelease, /^Ready=True InstallSucceeded.*renamed/m);
    expect(await bench.helm(["list", "--short"])).toBe("renamed\nrook-ceph\n");
    expect(await flux.storage()).toEqual(before);
  });

  test("delete the storage in the documented uninstall", async () => {
    await flux.editValues(clusterRelease, { keepStorage: false });
    await flux.push();
    await flux.releaseShows(clusterRelease, /^Ready=True UpgradeSucceeded.*renamed/m);

    await flux.remove("HelmRelease", clusterRelease);
    await flux.whenApplied("storage", await flux.push());
    await bench.kubectl(["delete", "helmrelease", clusterRelease]);

    // an earlier test has taken these two out of the values
    expect(Object.keys(await flux.storage())).toEqual([
      "CephBlockPool ceph-blockpool",
      "StorageClass ceph-block",
    ]);
  });
});

describe("the releases of Rook's charts, with their default storage", () => {
  const look = async () => ({ images: await bench.shell(printImages), ...(await flux.storage()) });
  shareFlux();

  beforeAll(async () => {
    await addRook(flux);
    await publishCharts(flux);
    await flux.edit("HelmRelease", operatorRelease, withoutWaits);
    // a release that Flux has installed with Helm 3 goes on applying on the client side
    for (const name of [operatorRelease, clusterRelease])
      await flux.edit("HelmRelease", name, { spec: { install: { serverSideApply: false } } });
    await bootstrap(flux);
    await flux.whenReleased(clusterRelease);
    await reportDeadNode();
  });

  test("keep their images and objects through the documented commits and reverts", async () => {
    const before = await look();
    for (const step of ["pin", "stop"] as const) {
      await pushStep(flux, step);
      await bench.shell(checkOf(step));
    }
    const change = await pushStep(flux, "change");
    await bench.shell(checkOf("change"));
    expect(await look()).toEqual(before);

    await flux.revert(change);
    await bench.shell(checkOf("change", await versionOfRooks(operatorRelease)));
    expect(await look()).toEqual(before);
  });

  test("get other versions of Ceph and Ceph-CSI without the pinned tags", async () => {
    const before = (await bench.shell(printImages)).split("\n");
    await flux.editValues(clusterRelease, { cephImage: null });
    await flux.editValues(operatorRelease, { csi: null });
    await pushStep(flux, "change");

    const haveChanged = async () => {
      const images = (await bench.shell(printImages)).split("\n");
      const added = images.filter((image) => !before.includes(image));
      expect(added.join()).toMatch(/\/ceph\/ceph:.*\/cephcsi:/);
    };
    await eventually("the images have changed", haveChanged, patiently);
  });

  test("do not start Rook's image with Jackdaw's chart", async () => {
    await flux.editValues(operatorRelease, { image: { repository: "ghcr.io/rook/ceph" } });
    await pushStep(flux, "start");

    await flux.releaseShows(operatorRelease, /^Ready=False .*is Rook's operator/m);
    const deployments = await bench.list("deployments");
    expect(deployments["rook-ceph-operator"]).toMatchObject({ spec: { replicas: 0 } });
  });
});
