import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { withHelmBench } from "./support/helm-bench.ts";
import { run } from "./support/run.ts";
import { top } from "./support/test-cluster.ts";

const manifests = (...args: string[]) => run(process.execPath, [join(top, "dist/main.mjs"), "manifests", ...args]);

test("a real API server accepts what `jackdaw manifests` prints, twice, and the StorageClasses without the kinds of snapshots", () =>
  withHelmBench(3, async ({ kubectl, list }) => {
    const apply = (text: string) => kubectl(["apply", "--server-side", "-f", "-"], text);
    const installed = () => list("deployments,drivers.csi.ceph.io");

    await apply(await manifests("--crds"));
    await apply(await manifests("--image", "example.com/jackdaw:1"));
    const first = await installed();
    await apply(await manifests("--image", "example.com/jackdaw:1"));
    await kubectl(["apply", "-f", join(top, "manifests/volumes")]);

    expect(Object.keys(first).sort()).toEqual([
      "ceph-csi-controller-manager",
      "rook-ceph-operator",
      "rook-ceph.cephfs.csi.ceph.com",
      "rook-ceph.rbd.csi.ceph.com",
    ]);
    expect(await installed()).toEqual(first);
    expect(Object.keys(await list("storageclasses"))).toEqual(["rook-ceph-block", "rook-cephfs"]);
  }));
