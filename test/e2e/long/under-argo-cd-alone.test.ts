// `make e2e-group GROUP=argo ARGO_CD=folder`: the charts under the real Argo CD, with an API server
// that has no nodes.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { parse } from "yaml";
import { ArgoCd } from "../support/argo-cd.ts";
import type { ChartName } from "../support/helm.ts";
import { type HelmBench, withHelmBench } from "../support/helm-bench.ts";
import { top } from "../support/test-cluster.ts";

const both = ["rook-ceph", "rook-ceph-cluster"] as const;
const synced = { sync: "Synced", differences: [], operation: expect.stringMatching(/^Succeeded/) };

/** Every value of a chart, except those that need the kinds of other projects. */
function allValuesOf(name: ChartName): object {
  const needsKinds = /^(route|monitoring|serviceMonitor|\w+SnapshotClass)$/;
  const text = readFileSync(join(top, `test/charts/all-values/${name}.yaml`), "utf8");
  return parse(text, (key, value) => (needsKinds.test(String(key)) ? undefined : value)) as object;
}

const withArgoCd = (use: (argo: ArgoCd, bench: HelmBench) => Promise<void>) =>
  withHelmBench(4, async (bench) => {
    const argo = await ArgoCd.start(bench.kubeconfig);
    try {
      await use(argo, bench);
    } finally {
      await argo.stop();
    }
  });

test("the documented Applications install in any order, have no differences, and lose nothing to wrong values", () =>
  withArgoCd(async (argo) => {
    await argo.apply("rook-ceph-cluster");
    await argo.shows("rook-ceph-cluster", {
      operation: expect.stringMatching(/^Running: .*Retrying/),
    });
    await argo.apply("rook-ceph");
    for (const name of both) await argo.shows(name, synced, 600);
    const before = await argo.writtenBy(...both);
    expect(before.map((line) => line.split(" ")[0])).toEqual(
      expect.arrayContaining(["Driver", "CephObjectStore", "CustomResourceDefinition"]),
    );

    for (const name of both) await argo.syncAndPrune(name);
    expect(await argo.writtenBy(...both)).toEqual(before);

    await argo.apply("rook-ceph-cluster", { cephBlockPools: [] });
    await argo.syncAndPrune("rook-ceph-cluster");
    await argo.shows("rook-ceph-cluster", {
      differences: ["CephBlockPool ceph-blockpool", "StorageClass ceph-block"],
    });
    await argo.apply("rook-ceph", { crds: { enabled: false } });
    await argo.syncAndPrune("rook-ceph");
    for (const name of both) await argo.apply(name);
    for (const name of both) await argo.shows(name, synced);
    expect(await argo.writtenBy(...both)).toEqual(before);

    // Kubernetes refuses to change the parameters of a class
    const storageClass = {
      enabled: true,
      name: "ceph-block",
      parameters: { imageFeatures: "deep-flatten" },
    };
    await argo.apply("rook-ceph-cluster", {
      cephBlockPools: [{ name: "ceph-blockpool", spec: { replicated: { size: 3 } }, storageClass }],
    });
    await argo.shows("rook-ceph-cluster", {
      operation: expect.stringMatching(/^Running: .*parameters.*Retrying/),
    });
    await argo.apply("rook-ceph-cluster", { toolbox: { enabled: true } });
    await argo.shows("rook-ceph-cluster", {
      operation: expect.stringMatching(/^Running: .*parameters.*attempt #3/),
    });
    await argo.terminateSync("rook-ceph-cluster");
    await argo.shows("rook-ceph-cluster", synced);
  }));

test("one sync is enough for all other values, also for drivers whose kinds it installs", () =>
  withArgoCd(async (argo, { list }) => {
    const once = { automated: { selfHeal: false } };
    await argo.apply("rook-ceph", allValuesOf("rook-ceph"), once);
    await argo.shows("rook-ceph", synced, 600);
    expect(Object.keys(await list("drivers.csi.ceph.io"))).toEqual([
      "rook-ceph.cephfs.csi.ceph.com",
      "rook-ceph.rbd.csi.ceph.com",
    ]);

    await argo.apply("rook-ceph-cluster", allValuesOf("rook-ceph-cluster"), once);
    await argo.shows("rook-ceph-cluster", synced);
  }));
