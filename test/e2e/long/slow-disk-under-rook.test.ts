// `make e2e-group GROUP=rook ROOK=folder T=slow-disk`: a throttled disk in a cluster that the real
// operator of Rook runs.

import { afterAll, beforeAll, expect, test } from "@jest/globals";
import { deployToolbox } from "../support/ceph-cluster.ts";
import { startClientLoad } from "../support/client-load.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, kubectl } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { clusterForRook, givenRook, installOperator } from "../support/other-operator.ts";
import {
  createLoadPool,
  expectThrottledDiskNamed,
  loadPool,
  readDisks,
} from "../support/slow-disks.ts";
import { testCluster } from "../support/test-cluster.ts";

const rook = givenRook();

beforeAll(async () => {
  await testCluster.up(3);
  const devices: Record<string, string[]> = {};
  for (const node of [1, 2, 3]) devices[`node${node}`] = [await testCluster.addDisk(node)];
  await installOperator(rook);
  // no driver runs here
  await kubectl(["delete", "-n", namespace, "drivers.csi.ceph.io", "--all"]);
  const config = { osd_mclock_skip_benchmark: "true" };
  await applyObjects(await clusterForRook({ mons: 1, mgrs: 1, devices, config }));
  const hasOsds = async () =>
    expect((await readDisks()).flatMap(({ state }) => state)).toEqual(["up", "up", "up"]);
  await eventually("Rook has started the OSDs", hasOsds, { seconds: 600, everyMs: 8000 });
  await deployToolbox();
  await createLoadPool();
  await startClientLoad(loadPool, undefined, 0.05);
}, 900_000);

afterAll(() => testCluster.down());

test(
  "status names a throttled disk within a minute",
  () => expectThrottledDiskNamed("Rook"),
  300_000,
);
