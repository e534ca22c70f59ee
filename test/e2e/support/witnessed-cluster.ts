// A cluster of three nodes for the tests of the mons' witnesses, and what they have done in it.
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "@jest/globals";
import type { Pod } from "../../../src/library/kube/index.ts";
import type { FsMap } from "../../../src/operator/ceph/commands/fs.ts";
import type { MgrStat } from "../../../src/operator/ceph/commands/mgr.ts";
import { isReady } from "../../../src/operator/daemons/pod/pods.ts";
import {
  type CephStatus,
  ceph,
  cephCluster,
  deployToolbox,
  toolbox,
  waitForReady,
} from "./ceph-cluster.ts";
import { applyCeph, whenReady } from "./child-objects.ts";
import { endClientLoad, startClientLoad } from "./client-load.ts";
import { eventually } from "./eventually.ts";
import { endFileLoad, startFileLoad } from "./file-load.ts";
import { fuseClient } from "./fuse-client.ts";
import { enforcePolicies } from "./kube-router.ts";
import { applyObjects, applyText, execInPod, kubectl, listObjects } from "./kubectl.ts";
import { namespace, operator } from "./operator.ts";
import { run } from "./run.ts";
import { testCluster, top } from "./test-cluster.ts";

export const nodes = [1, 2, 3];
export const slowly = { seconds: 600, everyMs: 2000 };

/** With the folder `KUBE_ROUTER`, the mons behind Services also get the example's NetworkPolicies. */
const hasPolicies = process.env["KUBE_ROUTER"] !== undefined;

export const networks = [
  { title: `behind Services${hasPolicies ? ", with NetworkPolicies" : ""}`, isHost: false },
  { title: "on the host network", isHost: true },
];

const pool = { replicated: { size: 3 }, parameters: { pg_num: "8", pg_autoscale_mode: "off" } };

/** Three mons, two mgrs, an SSD on each node, the pool `blocks`, and `myfs` with a standby MDS. */
export async function createWitnessedCluster(isHost: boolean, suite: "sid" | "trixie") {
  await testCluster.up(3, { syncFrequency: "5s" });
  const devices = {
    node1: [await testCluster.addDisk(1)],
    node2: [await testCluster.addDisk(2)],
    node3: [await testCluster.addDisk(3)],
  };
  await operator.deploy();
  if (hasPolicies && !isHost) {
    for (const node of nodes) await enforcePolicies(node);
    const policies = await readFile(join(top, "manifests/examples/network-policies.yaml"), "utf8");
    await applyText(policies.replaceAll("NODE_NETWORK", "198.18.0.0/24"));
  }
  const cluster = await cephCluster({ mons: 3, mgrs: 2, devices });
  Object.assign(cluster.spec, {
    cephVersion: { image: await testCluster.cephImage(suite) },
    cephConfig: { global: { mon_data_avail_warn: "1", osd_memory_target: "1073741824" } },
    dashboard: { enabled: false },
    crashCollector: { disable: true },
    continueUpgradeAfterChecksEvenIfNotHealthy: true,
    storage: { ...(cluster.spec["storage"] as object), config: { deviceClass: "ssd" } },
    ...(isHost && { network: { provider: "host" } }),
  });
  await applyObjects(cluster);
  await waitForReady(600);
  await applyCeph(namespace, "CephBlockPool", "blocks", pool);
  await applyCeph(namespace, "CephFilesystem", "myfs", {
    metadataPool: pool,
    dataPools: [pool],
    metadataServer: { activeCount: 1, activeStandby: true },
  });
  await whenReady(namespace, "cephblockpool", "blocks", 300);
  await whenReady(namespace, "cephfilesystem", "myfs", 300);
  // last, because both MDSs would start on node1 while the other nodes are cordoned
  await onlyOn(1, () => Promise.all([deployToolbox(), fuseClient.start()]));
}

export async function powerOn(node: number, isHost: boolean): Promise<void> {
  await testCluster.setPower(node, "on");
  if (hasPolicies && !isHost) await enforcePolicies(node);
}

export const podsOf = (app: string) => listObjects<Pod>(namespace, "pods", `app=${app}`);
export const nodeOf = (pod: Pod | undefined) => Number(pod?.spec?.nodeName?.replace("node", ""));
export const idOf = (pod: Pod | undefined) => pod?.metadata.labels?.["ceph_daemon_id"] ?? "";

/** The name of the daemon of a type on a node, such as `osd.1`. */
export async function daemonOn(node: number, type: string): Promise<string> {
  const pods = await podsOf(`rook-ceph-${type}`);
  return `${type}.${idOf(pods.find((pod) => nodeOf(pod) === node))}`;
}

/** New Pods can only start on this node until `work` has ended. */
async function onlyOn(node: number, work: () => Promise<unknown>): Promise<void> {
  const others = nodes.filter((each) => each !== node).map((each) => `node${each}`);
  await kubectl(["cordon", ...others]);
  await work();
  await kubectl(["uncordon", ...others]);
}

/** Puts exactly one Pod of an app on a node. */
export async function moveTo(node: number, app: string): Promise<void> {
  const pods = await podsOf(app);
  if (pods.some((pod) => nodeOf(pod) === node)) return;
  await onlyOn(node, async () => {
    await kubectl(["delete", "pod", "-n", namespace, pods[0]?.metadata.name ?? ""]);
    const isThere = async () =>
      expect((await podsOf(app)).filter(isReady).map(nodeOf)).toContain(node);
    await eventually(`${app} runs on node${node}`, isThere, slowly);
  });
}

async function mdss() {
  const { filesystems } = await ceph<FsMap>("fs", "dump");
  return filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info));
}

/** Gives a node the active MDS and the active mgr. */
export async function activateOn(node: number): Promise<void> {
  await moveTo(node, "rook-ceph-mds");
  await moveTo(node, "rook-ceph-mgr");
  await whenWhole();
  // a witness rightly leaves an MDS to Ceph if its standby is on the same node
  expect((await podsOf("rook-ceph-mds")).filter((pod) => nodeOf(pod) === node)).toHaveLength(1);
  const mds = (await mdss()).find(({ state }) => state === "up:active")?.name;
  if (`mds.${mds}` !== (await daemonOn(node, "mds")))
    await toolbox(["ceph", "mds", "fail", "myfs:0"]);
  const mgr = (await ceph<MgrStat>("mgr", "stat")).active_name;
  if (`mgr.${mgr}` !== (await daemonOn(node, "mgr"))) await toolbox(["ceph", "mgr", "fail"]);
}

/** Runs a script of bash in the container of each mon. */
export async function inEachMon(script: string): Promise<string[]> {
  const pods = await podsOf("rook-ceph-mon");
  return Promise.all(
    pods.map(({ metadata }) => execInPod(namespace, metadata.name ?? "", ["bash", "-c", script])),
  );
}

/** For each mon, the connections of its witness: Ceph itself sends no TCP keepalives. */
export async function watchedCounts(): Promise<number[]> {
  const established = `awk -v ceph=$(id -u ceph) '$4 == "01" && $6 ~ /^02/ && $8 == ceph' /proc/net/tcp | wc -l`;
  return (await inEachMon(established)).map(Number);
}

async function whenWhole(): Promise<void> {
  const attempt = async () => {
    const { quorum_names, osdmap, mgrmap, pgmap } = await ceph<CephStatus>("status");
    expect({
      daemons: [quorum_names.length, osdmap.num_up_osds, mgrmap.available, mgrmap.num_standbys],
      pgs: pgmap.pgs_by_state.map(({ state_name }) => state_name),
      mdss: (await mdss()).map(({ state }) => state).sort(),
    }).toEqual({
      daemons: [3, 3, true, 1],
      pgs: ["active+clean"],
      mdss: ["up:active", "up:standby-replay"],
    });
  };
  await eventually("the cluster is whole", attempt, slowly);
}

export async function whenWatched(): Promise<void> {
  await whenWhole();
  await whenWitnessesWatch();
}

/** Waits until each witness watches two mons, three OSDs, an MDS and a mgr. */
export async function whenWitnessesWatch(): Promise<void> {
  const attempt = async () => expect(await watchedCounts()).toEqual([7, 7, 7]);
  await eventually("each witness watches all daemons", attempt, slowly);
}

interface LogEntry {
  readonly stamp: string;
  readonly message: string;
}

/**
 * Resolves to a function that gives the messages that a channel has got since this call. The mons
 * drop their oldest entries, so a count would not tell which ones are new.
 */
async function followLog(channel: "cluster" | "audit"): Promise<() => Promise<string[]>> {
  const read = () => ceph<LogEntry[]>("log", "last", "10000", "info", channel);
  const keyOf = ({ stamp, message }: LogEntry) => `${stamp} ${message}`;
  const earlier = new Set((await read()).map(keyOf));
  return async () =>
    (await read()).filter((entry) => !earlier.has(keyOf(entry))).map(({ message }) => message);
}

/** The acts of witnesses among messages of the cluster log, such as `marked down osd.1`. */
const actsAmong = (messages: readonly string[]) =>
  messages.flatMap((message) => /^witness of mon\.\w+: ([^:]+):/.exec(message)?.[1] ?? []);

/** A command with which a witness can act, in Ceph's own record of it. */
const auditedAct = /entity='(?:mon\.|admin socket)'.*(?:osd down|mds fail|mgr fail|quorum enter)/;

/**
 * Runs a fault while clients write to the pool and to the file system, and checks that no write has
 * failed or is lost. Returns what the witnesses did, and the longest pauses in seconds.
 */
export async function endure(title: string, fault: () => Promise<unknown>) {
  await whenWatched();
  const logged = await followLog("cluster");
  const audited = await followLog("audit");
  await startClientLoad("blocks", undefined, 0.5);
  await startFileLoad("myfs");

  const began = Date.now();
  await fault();
  // the clients read back all that they wrote, so a long fault needs more time for that
  const readingSeconds = Math.max(120, (Date.now() - began) / 1000 / 6);

  await whenWatched();
  const acts = actsAmong(await logged());
  process.stdout.write(`${title}: the acts are ${JSON.stringify(acts)}\n`);
  const objects = await endClientLoad(readingSeconds);
  const files = await endFileLoad(readingSeconds);
  const pauses = { objects: objects.longestWrite[0], files: files.longestPause };
  process.stdout.write(`${title}: the pauses are ${JSON.stringify(pauses)}\n`);
  // the clients have run on, so an act may have come later
  expect(actsAmong(await logged())).toEqual(acts);
  expect([objects.bad, files.bad, files.errors]).toEqual([[], [], []]);
  expect(Math.min(objects.written, files.written)).toBeGreaterThan(0);
  // each act is in the cluster log
  expect((await audited()).some((message) => auditedAct.test(message))).toBe(acts.length > 0);
  return { acts, pauses };
}

/** Pulls the cables of nodes for some seconds. */
export async function cutOff(cutNodes: readonly number[], seconds: number): Promise<void> {
  const set = (state: string) =>
    cutNodes.map((node) => `ip link set tcp${node} ${state}`).join(";");
  // one shell, because starting a program can take a second on a busy machine
  const script = `${set("down")}; sleep ${seconds}; ${set("up")}`;
  await run("ip", ["netns", "exec", "tc-control", "bash", "-c", script]);
}
