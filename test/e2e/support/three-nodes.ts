import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll } from "@jest/globals";
import { createCephCluster, deployToolbox, promptScrubs, waitForReady } from "./ceph-cluster.ts";
import { operator } from "./operator.ts";
import { unaskedExits } from "./operator-exits.ts";
import { testCluster } from "./test-cluster.ts";

/** Exists while no file uses the cluster; it is removed with the cluster. */
const free = join(testCluster.state, "log/three-nodes-free");

/**
 * Gives the tests of a `describe` a Ready CephCluster with 3 mons, 2 mgrs, an OSD on each of three
 * nodes, and the toolbox. The cluster stays for the next file if it is still Ready; `sequencer.cjs`
 * runs such files in a row.
 */
export function shareThreeNodes(): void {
  beforeAll(async () => {
    if (existsSync(free)) return rm(free);
    await testCluster.up(3);
    const devices = {
      node1: [await testCluster.addDisk(1)],
      node2: [await testCluster.addDisk(2)],
      node3: [await testCluster.addDisk(3)],
    };
    await operator.deploy();
    await createCephCluster({ mons: 3, mgrs: 2, devices, config: promptScrubs });
    await waitForReady();
    await deployToolbox();
  });

  afterAll(async () => {
    const isReady = await waitForReady(20).then(
      () => true,
      () => false,
    );
    // `down` reports the exits
    await (isReady && (await unaskedExits(testCluster.state)).length === 0
      ? writeFile(free, "")
      : testCluster.down());
  });
}
