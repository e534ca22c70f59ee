// The quick start on one node, whose only mon shares a slow disk with the system.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import type { Pod } from "../../../src/library/kube/kinds.ts";
import { appOf } from "../../../src/operator/daemons/labels.ts";
import { jobAnswer } from "../../../src/operator/daemons/pod/job-container.ts";
import {
  type CephStatus,
  ceph,
  cephCluster,
  deployToolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { deriveImage } from "../support/derived-image.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { run } from "../support/run.ts";
import { testCluster, top } from "../support/test-cluster.ts";

const delayMs = 400;
const slowImage = "docker.io/jackdaw/slow-mon:test";

/** Builds the image whose mon waits before each `fsync`, and gives its tar. */
async function buildSlowImage(): Promise<string> {
  const source = join(top, "test/cluster/slow-fsync.c");
  const library = join(testCluster.state, "slow-fsync.so");
  await run("gcc", ["-shared", "-fPIC", "-s", `-DDELAY_MS=${delayMs}`, "-o", library, source]);
  const script = `base64 -d >/usr/lib/slow-fsync.so <<<${await readFile(library, "base64")}
    echo /usr/lib/slow-fsync.so >/etc/ld.so.preload`;
  return deriveImage("sid", slowImage, script);
}

/** The answer of the first prepare Job that has ended. */
function firstAnswerOfPrepareJob(): Promise<unknown> {
  const readAnswer = async () => {
    const pods = await listObjects<Pod>(namespace, "pods");
    const answer = jobAnswer(pods.filter((pod) => appOf(pod) === "rook-ceph-osd-prepare"));
    expect(answer?.message).toBeDefined();
    return JSON.parse(answer?.message ?? "") as unknown;
  };
  return eventually("the prepare Job has answered", readAnswer, { seconds: 300 });
}

beforeAll(async () => {
  await testCluster.up(1);
  await testCluster.loadImage(await buildSlowImage());
  await operator.deploy();
});

afterAll(() => testCluster.down());

test(`one mon whose fsync takes ${delayMs} ms gets its OSDs at the first attempt`, async () => {
  const disks = [await testCluster.addDisk(1), await testCluster.addDisk(1)];
  const config = { osd_pool_default_size: "1", mon_warn_on_pool_no_redundancy: "false" };
  const cluster = await cephCluster({ mons: 1, mgrs: 1, devices: { node1: disks }, config });
  cluster.spec["cephVersion"] = { image: slowImage };
  await applyObjects(cluster);

  const answer = await firstAnswerOfPrepareJob();
  expect(answer).toMatchObject({ osds: disks.map(() => expect.anything()), refused: [] });
  await waitForReady();

  await deployToolbox();
  expect((await ceph<CephStatus>("status")).osdmap).toMatchObject({ num_osds: 2, num_up_osds: 2 });
  type Counters = { rocksdb: { submit_sync_latency: { avgtime: number } } };
  const { rocksdb } = await ceph<Counters>("tell", "mon.a", "perf", "dump");
  expect(rocksdb.submit_sync_latency.avgtime * 1000).toBeGreaterThanOrEqual(delayMs);
}, 600_000);
