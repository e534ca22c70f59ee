import { expect } from "@jest/globals";
import type { Pod, Service } from "../../../src/library/kube/index.ts";
import { createCephCluster, deployToolbox, waitForReady } from "./ceph-cluster.ts";
import { applyCeph, whenReady } from "./child-objects.ts";
import { eventually } from "./eventually.ts";
import { getObject, kubectl, listObjects } from "./kubectl.ts";
import { namespace, operator } from "./operator.ts";
import { testCluster } from "./test-cluster.ts";

/** Starts one node with the operator, a CephCluster of one OSD, and the toolbox. */
export async function startSmallCluster(): Promise<void> {
  await testCluster.up(1);
  const devices = { node1: [await testCluster.addDisk(1)] };
  await operator.deploy();
  await createCephCluster({ mons: 1, mgrs: 1, devices, config: { osd_pool_default_size: "1" } });
  await waitForReady(300);
  await deployToolbox();
}

/** Creates the store `my-store` with one RGW, and gives the address of its Service. */
export async function createSmallStore(): Promise<string> {
  const pool = { replicated: { size: 1 } };
  const spec = { metadataPool: pool, dataPool: pool, gateway: { port: 80 } };
  await applyCeph(namespace, "CephObjectStore", "my-store", spec);
  await whenReady(namespace, "cephobjectstore", "my-store", 300);
  const service = await getObject<Service>(namespace, "service", "rook-ceph-rgw-my-store");
  return service.spec?.clusterIP ?? "";
}

/** Makes a change, and waits until only new Pods have this label, and all of them are ready. */
export async function replacingPods(label: string, change: () => Promise<unknown>): Promise<void> {
  const pods = () => listObjects<Pod>(namespace, "pods", label);
  const before = (await pods()).map(({ metadata }) => metadata.uid);
  await change();
  const areReplaced = async () => {
    const states = (await pods()).map(({ metadata, status }) =>
      before.includes(metadata.uid)
        ? "old"
        : status?.conditions?.find(({ type }) => type === "Ready")?.status,
    );
    expect(new Set(states)).toEqual(new Set(["True"]));
  };
  await eventually(`new Pods with ${label} are ready`, areReplaced, {
    seconds: 240,
    everyMs: 3000,
  });
}

/** As `replacingPods`, for the RGWs of `my-store`. */
export const replacingRgws = (change: () => Promise<unknown>): Promise<void> =>
  replacingPods("rgw=my-store", change);

/** Changes the spec of `my-store` with a merge patch. */
export async function patchStore(spec: object): Promise<void> {
  const patch = ["--type=merge", "-p", JSON.stringify({ spec })];
  await kubectl(["patch", "-n", namespace, "cephobjectstore", "my-store", ...patch]);
}
