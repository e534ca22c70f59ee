// `make e2e-group GROUP=rook ROOK=folder`: `jackdaw recover` under the real operator of Rook, which
// then has to carry on.

import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Deployment } from "../../../src/library/kube/kinds.ts";
import { type CephStatus, ceph, readCephCluster } from "../support/ceph-cluster.ts";
import {
  applyStorage,
  breakMons,
  checksums,
  nodes,
  recover,
  recoverToTheEnd,
  renewToolbox,
  writeData,
} from "../support/disasters.ts";
import { eventually } from "../support/eventually.ts";
import { fuseClient } from "../support/fuse-client.ts";
import { applyObjects, getObject, listObjects } from "../support/kubectl.ts";
import { namespace } from "../support/operator.ts";
import { clusterForRook, givenRook, installOperator } from "../support/other-operator.ts";
import { testCluster } from "../support/test-cluster.ts";

const timeoutMs = 1_200_000;
const rook = givenRook();

/**
 * Waits until Rook has written the Deployments of all daemons, they run, and it calls the cluster
 * Ready.
 */
async function whenRookIsDone(): Promise<void> {
  const apps = { mon: 3, mgr: 1, osd: 3, mds: 1, rgw: 1 };
  const isRooks = ({ metadata, status }: Deployment) =>
    metadata.labels?.["rook-version"] !== undefined && status?.readyReplicas === 1;
  const check = async () => {
    for (const [app, count] of Object.entries(apps)) {
      const deployments = await listObjects<Deployment>(
        namespace,
        "deployments",
        `app=rook-ceph-${app},!mon_canary`,
      );
      expect({ app, ready: deployments.map(isRooks) }).toEqual({
        app,
        ready: Array(count).fill(true),
      });
    }
    expect((await readCephCluster()).status).toMatchObject({ phase: "Ready" });
  };
  await eventually("Rook has started all daemons", check, { seconds: 900, everyMs: 3000 });
  await renewToolbox();
  await fuseClient.start();
}

describe("jackdaw recover under Rook's operator", () => {
  let fsid: string;
  let written: string[];

  beforeAll(async () => {
    await testCluster.up(nodes.length);
    const devices: Record<string, string[]> = {};
    for (const node of nodes) devices[`node${node}`] = [await testCluster.addDisk(node)];
    await installOperator(rook);
    // the Pod that mounts the file system needs it
    await testCluster.loadImage(testCluster.operatorImage);
    await applyObjects(await clusterForRook({ mons: 3, mgrs: 1, devices }));
    await applyStorage();
    await whenRookIsDone();
    await writeData();
    written = await checksums();
    ({ fsid } = await ceph<CephStatus>("status"));
  }, timeoutMs);

  afterAll(() => testCluster.down());

  async function expectRecovery(plan: string): Promise<void> {
    expect(await recoverToTheEnd(fsid)).toContain(plan);
    await whenRookIsDone();
    expect(await checksums()).toEqual(written);
    const status = await ceph<CephStatus>("status");
    expect(status).toMatchObject({
      fsid,
      osdmap: { num_osds: 3, num_up_osds: 3 },
      quorum_names: { length: 3 },
    });
  }

  test(
    "restores a lost quorum, although it is killed",
    async () => {
      await breakMons(
        [1, 2],
        "cd /var/lib/rook/mon-[a-c]/data; mv store.db lost; mkdir store.db; touch store.db/CURRENT",
      );
      expect(await recover(["--yes"], "Preparing mon")).toEqual({
        code: null,
        output: expect.stringContaining("Preparing mon"),
      });
      expect(
        (await getObject<Deployment>(namespace, "deployment", "rook-ceph-operator")).spec?.replicas,
      ).toBe(0);

      await expectRecovery("Starting Rook's operator");
    },
    timeoutMs,
  );

  test(
    "rebuilds the store after Rook's mons have started empty",
    async () => {
      await breakMons(nodes, "rm -rf /var/lib/rook/mon-*");
      const hasFormed = async () =>
        expect(await ceph<CephStatus>("status")).toMatchObject({ fsid, osdmap: { num_osds: 0 } });
      await eventually("the mons have formed an empty cluster", hasFormed, { seconds: 180 });

      await expectRecovery("rebuild a store from 3 OSDs");
    },
    timeoutMs,
  );
});
