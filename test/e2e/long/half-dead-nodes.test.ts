// Each test can run alone: npm run e2e-all -- long/half-dead-nodes -t "frozen kubelet"
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Status } from "../../../src/cli/diagnosis/decide.ts";
import type { EndpointSlice, Node, Pod } from "../../../src/library/kube/index.ts";
import type { FsMap } from "../../../src/operator/ceph/commands/fs.ts";
import type { MgrStat } from "../../../src/operator/ceph/commands/mgr.ts";
import { isReady } from "../../../src/operator/daemons/pod/pods.ts";
import { isNodeReady } from "../../../src/operator/daemons/pod/schedulable-nodes.ts";
import {
  type CephStatus,
  ceph,
  cephCluster,
  deployToolbox,
  promptScrubs,
  toolbox,
  waitForReady,
} from "../support/ceph-cluster.ts";
import { applyCeph, whenReady } from "../support/child-objects.ts";
import { endClientLoad, startClientLoad } from "../support/client-load.ts";
import { eventually, rest } from "../support/eventually.ts";
import { endFileLoad, startFileLoad } from "../support/file-load.ts";
import { fuseClient } from "../support/fuse-client.ts";
import { applyObjects, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { namespace, operator } from "../support/operator.ts";
import { run } from "../support/run.ts";
import { createS3User, withS3 } from "../support/s3-client.ts";
import { type NodePart, testCluster, top } from "../support/test-cluster.ts";

const pool = { replicated: { size: 3 }, parameters: { pg_num: "4", pg_autoscale_mode: "off" } };
const victim = "node3";
const faultSeconds = 240;
/** After a loss of power, the only MDS is back in about 70 s. */
const longestPauseSeconds = 120;
/** The same on a node that stays Ready, where the operator has to move the MDS and the RGW. */
const returnSeconds = 180;

const podsOf = (type: string) => listObjects<Pod>(namespace, "pods", `app=rook-ceph-${type}`);
const isOnVictim = (pod: Pod) => pod.spec?.nodeName === victim;
const isVictimReady = async () => isNodeReady(await getObject<Node>(namespace, "node", victim));

/** New Pods can only start on this node until `work` has ended. */
async function onlyOn(node: string, work: () => Promise<unknown>): Promise<void> {
  const others = ["node1", "node2", "node3"].filter((each) => each !== node);
  await kubectl(["cordon", ...others]);
  await work();
  await kubectl(["uncordon", ...others]);
}

async function moveToVictim(type: string): Promise<void> {
  const pods = await podsOf(type);
  if (pods.some(isOnVictim)) return;
  await onlyOn(victim, async () => {
    await kubectl(["delete", "pod", "-n", namespace, pods[0]?.metadata.name ?? ""]);
    await eventually(`a ${type} runs on ${victim}`, async () =>
      expect((await podsOf(type)).filter(isOnVictim).filter(isReady)).toHaveLength(1),
    );
  });
}

/** Gives the victim the only MDS, and the active mgr or the standby. */
async function prepareVictim(role: "active" | "standby"): Promise<void> {
  await moveToVictim("mds");
  await moveToVictim("mgr");
  await expectWhole();
  const name = (await podsOf("mgr")).find(isOnVictim)?.metadata.labels?.["mgr"];
  const hasRole = async () =>
    ((await ceph<MgrStat>("mgr", "stat")).active_name === name) === (role === "active");
  if (!(await hasRole())) await toolbox(["ceph", "mgr", "fail"]);
  await expectWhole();
  expect(await hasRole()).toBe(true);
}

/** Everything that a fight of two daemons changes. */
async function readMaps() {
  const mgr = await ceph<MgrStat>("mgr", "stat");
  const { epoch, filesystems } = await ceph<FsMap>("fs", "dump");
  const { blocklist } = await ceph<{ blocklist: object }>("osd", "dump");
  return {
    hasMgr: mgr.available,
    mdss: filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info).map(({ state }) => state)),
    mgrEpoch: mgr.epoch,
    mdsEpoch: epoch,
    blocked: Object.keys(blocklist).length,
  };
}

/** The first problem of `jackdaw status`, which exits with an error if there is one. */
async function firstProblem(): Promise<string> {
  const program = [process.execPath, join(top, "dist/main.mjs"), "status", "-o", "json"];
  const json = await run("bash", ["-c", '"$@" || true', "bash", ...program], {
    env: { KUBECONFIG: testCluster.kubeconfig },
  });
  const { problems } = JSON.parse(json) as Status;
  for (const { summary, detail = "", evidence, effects } of problems)
    process.stdout.write(`status: ${[summary, detail, ...evidence, ...effects].join(" | ")}\n`);
  return problems[0]?.summary ?? "";
}

async function expectWhole(): Promise<void> {
  const attempt = async () => {
    const { health, quorum_names, osdmap, mgrmap, pgmap } = await ceph<CephStatus>("status");
    expect({
      checks: Object.keys(health.checks),
      daemons: [quorum_names.length, osdmap.num_up_osds, mgrmap.available, mgrmap.num_standbys],
      pgs: pgmap.pgs_by_state.map(({ state_name }) => state_name),
    }).toEqual({ checks: [], daemons: [3, 3, true, 1], pgs: ["active+clean"] });
    expect((await readMaps()).mdss).toEqual(["up:active"]);
    const pods = await listObjects<Pod>(namespace, "pods", "ceph_daemon_id");
    expect(pods.filter((pod) => !isReady(pod)).map(({ metadata }) => metadata.name)).toEqual([]);
  };
  // after minutes without a route, connections need minutes to recover
  await eventually("the cluster is whole", attempt, { seconds: 600, everyMs: 3000 });
  await waitForReady();
  // a spare MDS remains for five minutes
  await whenReady(namespace, "cephfilesystem", "myfs", 330);
}

/** Checks what must hold within three minutes of a fault's start. */
type EarlyCheck = () => Promise<unknown>;

async function watchFault(part: NodePart, check?: EarlyCheck) {
  await testCluster.setPart(3, part, "break");
  try {
    const end = rest(faultSeconds * 1000);
    // Kubernetes needs up to a minute to notice, and two more are allowed
    await Promise.all([rest(170_000), check?.()]);
    const early = await eventually("Ceph answers", readMaps);
    const problem = await firstProblem();
    await end;
    const late = await eventually("Ceph answers", readMaps);
    return { early, late, problem, isNodeReady: await isVictimReady() };
  } finally {
    await testCluster.setPart(3, part, "repair");
  }
}

/** Lets a part of the victim fail while clients write, and returns what was to be seen. */
async function endure(part: NodePart, check?: EarlyCheck) {
  await startClientLoad("blocks", undefined, 0.5);
  await startFileLoad("myfs");

  const during = await watchFault(part, check);
  process.stdout.write(`${part}: ${JSON.stringify(during)}\n`);

  await expectWhole();
  const objects = await endClientLoad();
  const files = await endFileLoad();
  process.stdout.write(`${part}: ${JSON.stringify({ objects, files })}\n`);
  expect([objects.bad, files.bad]).toEqual([[], []]);
  expect(Math.min(objects.written, files.written)).toBeGreaterThan(0);
  return { ...during, objectPause: objects.longestWrite[0], files };
}

/** An object store with an object in the bucket `photos`. */
async function createStoreOnVictim(): Promise<void> {
  const spec = { metadataPool: pool, dataPool: pool, gateway: { port: 80 } };
  await onlyOn(victim, async () => {
    await applyCeph(namespace, "CephObjectStore", "store", spec);
    await whenReady(namespace, "cephobjectstore", "store", 300);
  });
  await createS3User("store");
  await withS3("store", "echo before >before; s3 mb s3://photos; s3 put before s3://photos/");
}

async function expectS3Elsewhere(): Promise<void> {
  const began = Date.now();
  const isServed = async () => {
    const slices = await listObjects<EndpointSlice>(
      namespace,
      "endpointslices",
      "kubernetes.io/service-name=rook-ceph-rgw-store",
    );
    const ready = slices
      .flatMap(({ endpoints }) => endpoints ?? [])
      .filter(({ conditions }) => conditions?.ready);
    expect(ready.map(({ nodeName }) => nodeName === victim)).toEqual([false]);
    const script = "s3 put before s3://photos/during >&2; s3 get s3://photos/before -";
    expect(await withS3("store", script)).toContain("before");
  };
  await eventually("another node serves S3", isServed, { seconds: returnSeconds, everyMs: 3000 });
  process.stdout.write(`S3 is served ${(Date.now() - began) / 1000} s after the cut\n`);
}

async function expectSpare(): Promise<void> {
  const isServed = async () => {
    const { filesystems } = await ceph<FsMap>("fs", "dump");
    expect(filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info))).toMatchObject([
      { name: "myfs-b", state: "up:active" },
    ]);
  };
  await eventually("a spare MDS serves", isServed, { seconds: returnSeconds, everyMs: 3000 });
}

describe("a node with a mgr, the only MDS, a mon and an OSD", () => {
  beforeAll(async () => {
    await testCluster.up(3);
    const devices = {
      node1: [await testCluster.addDisk(1)],
      node2: [await testCluster.addDisk(2)],
      node3: [await testCluster.addDisk(3)],
    };
    await onlyOn("node1", () => operator.deploy());
    const cluster = await cephCluster({ mons: 3, mgrs: 2, devices, config: promptScrubs });
    Object.assign(cluster.spec, {
      dashboard: { enabled: false },
      crashCollector: { disable: true },
    });
    await applyObjects(cluster);
    await waitForReady(500);
    await onlyOn("node1", () => Promise.all([deployToolbox(), fuseClient.start()]));
    await applyCeph(namespace, "CephBlockPool", "blocks", pool);
    await applyCeph(namespace, "CephFilesystem", "myfs", {
      metadataPool: pool,
      dataPools: [pool],
      metadataServer: { activeCount: 1 },
    });
    await whenReady(namespace, "cephblockpool", "blocks");
    await whenReady(namespace, "cephfilesystem", "myfs", 300);
  }, 900_000);
  afterAll(() => testCluster.down());

  // it is a matter of chance whether the signal comes while the MDS starts itself again
  test.each([1, 2, 3])(
    "has a kubelet that is late: the displaced MDS ends at its signal (%i)",
    async () => {
      await moveToVictim("mds");
      await expectWhole();
      const pod = `pod/${(await podsOf("mds"))[0]?.metadata.name}`;
      const { mdsEpoch } = await readMaps();

      await testCluster.setPart(3, "kubelet", "break");
      try {
        await onlyOn("node2", async () => {
          await kubectl(["delete", "-n", namespace, pod, "--wait=false"]);
          await eventually("two MDSs displace each other", async () =>
            expect((await readMaps()).mdsEpoch).toBeGreaterThan(mdsEpoch + 10),
          );
        });
      } finally {
        await testCluster.setPart(3, "kubelet", "repair");
      }

      // the kubelet would kill it after 30 s
      await kubectl(["wait", "-n", namespace, pod, "--for=delete", "--timeout=20s"]);
      await expectWhole();
    },
    300_000,
  );

  test("has a silent kubelet, and its MDS's Pod is deleted by force: CephFS is served again", async () => {
    await moveToVictim("mds");
    await expectWhole();
    const pod = `pod/${(await podsOf("mds"))[0]?.metadata.name}`;
    const readKey = () => ceph<{ key: string }>("auth", "get-key", "mds.myfs-a");
    const before = { ...(await readMaps()), ...(await readKey()) };

    await testCluster.setPart(3, "kubelet", "break");
    try {
      const began = Date.now();
      await kubectl(["cordon", victim]);
      await kubectl(["delete", "-n", namespace, pod, "--force", "--grace-period=0"]);
      await eventually("two MDSs displace each other", async () =>
        expect((await readMaps()).mdsEpoch).toBeGreaterThan(before.mdsEpoch + 10),
      );
      const isServedAgain = async () => {
        expect((await readKey()).key).not.toBe(before.key);
        expect((await readMaps()).mdss).toEqual(["up:active"]);
      };
      await eventually("the successor serves with a new key", isServedAgain, { seconds: 180 });
      process.stdout.write(
        `CephFS is served ${(Date.now() - began) / 1000} s after the deletion\n`,
      );

      await rest(10_000);
      const { mdsEpoch } = await readMaps();
      await rest(30_000);
      expect(await readMaps()).toMatchObject({ mdsEpoch, mdss: ["up:active"] });
    } finally {
      await testCluster.setPart(3, "kubelet", "repair");
      await kubectl(["uncordon", victim]);
    }
  }, 900_000);

  test.each([
    ["a stopped containerd", "containerd", "active"],
    ["a frozen kubelet", "kubelet", "active"],
    ["no route to the API server", "api", "active"],
    ["only the standby mgr, and a silent kubelet", "kubelet", "standby"],
  ] as const)(
    "has %s: its services move, and stay up",
    async (_fault, part, role) => {
      await prepareVictim(role);

      const seen = await endure(part);

      expect(seen.isNodeReady).toBe(false);
      expect(seen.early).toMatchObject({ hasMgr: true, mdss: ["up:active"] });
      expect(seen.late).toEqual({ ...seen.early, mgrEpoch: expect.any(Number) });
      // a mgr's modules change its map now and then; two mgrs of one name do so every second
      expect(seen.late.mgrEpoch - seen.early.mgrEpoch).toBeLessThan(5);
      expect(seen.files.errors).toEqual([]);
      expect(Math.max(seen.objectPause, seen.files.longestPause)).toBeLessThan(longestPauseSeconds);
      expect(seen.problem).toContain(victim);
    },
    1_200_000,
  );

  test("has no route to its peers: it stays Ready, and CephFS and S3 return on other nodes", async () => {
    await createStoreOnVictim();
    await prepareVictim("active");

    const seen = await endure("peers", () => Promise.all([expectS3Elsewhere(), expectSpare()]));

    expect(seen).toMatchObject({ isNodeReady: true, late: { hasMgr: true, mdss: ["up:active"] } });
    expect(seen.late.mdsEpoch).toBe(seen.early.mdsEpoch);
    expect(seen.files.errors).toEqual([]);
    expect(seen.files.longestPause).toBeLessThan(returnSeconds);
    expect(seen.objectPause).toBeLessThan(longestPauseSeconds);
    expect(seen.problem).toContain(victim);
    // the cluster is whole again, so the spare has gone, with its key
    expect((await podsOf("mds")).map(({ metadata }) => metadata.labels?.["mds"])).toEqual([
      "myfs-a",
    ]);
    expect(await toolbox(["ceph", "auth", "ls"])).not.toContain("mds.myfs-b");
    await whenReady(namespace, "cephobjectstore", "store");
  }, 1_200_000);
});
