import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "@jest/globals";
import type { Deployment, KubeObject, Pod } from "../../../src/library/kube/index.ts";
import {
  type CephStatus,
  ceph,
  clusterFindings,
  clusterName,
  patchCephCluster,
  readCephCluster,
  toolbox,
} from "../support/ceph-cluster.ts";
import { applyCeph, whenReady } from "../support/child-objects.ts";
import { downOsds, type OsdDump } from "../support/drains.ts";
import { eventually, rest } from "../support/eventually.ts";
import { execInPod, getObject, kubectl, listObjects } from "../support/kubectl.ts";
import { LocalOperator } from "../support/local-operator.ts";
import { namespace } from "../support/operator.ts";
import { commandsOf, filledIn, Reader } from "../support/reader.ts";
import { testCluster, top } from "../support/test-cluster.ts";
import { createOldCluster, setImage, waitForVersion } from "../support/upgrade.ts";

interface LogLine {
  readonly time: string;
  readonly level: string;
  readonly message: string;
  readonly [field: string]: unknown;
}

interface Event extends KubeObject {
  readonly type: string;
  readonly reason: string;
  readonly message: string;
}

interface Storage {
  readonly nodes: readonly { readonly name: string; readonly devices: readonly object[] }[];
}

const readLog = () => kubectl(["logs", "-n", namespace, "deploy/rook-ceph-operator", "--tail=-1"]);

async function logSince(ms: number): Promise<LogLine[]> {
  const lines = (await readLog()).split("\n").filter((line) => line.startsWith("{"));
  return lines
    .map((line) => JSON.parse(line) as LogLine)
    .filter(({ time }) => Date.parse(time) >= ms);
}

const commandsSince = async (ms: number) =>
  (await logSince(ms)).flatMap(({ command }) => (typeof command === "string" ? command : []));

/** The messages of the Warnings that the operator has set somebody's change back. */
async function reversals(): Promise<string[]> {
  const events = await listObjects<Event>(namespace, "events");
  return events.filter(({ reason }) => reason === "ChangeUndone").map(({ message }) => message);
}

const untilClusterIsReady = () => whenReady(namespace, "cephcluster", clusterName, 400);

let reader: Reader;

beforeAll(async () => {
  reader = await Reader.create();
  await createOldCluster(await testCluster.cephImage("trixie"), "things", undefined, { mgrs: 1 });
}, 600_000);

afterAll(async () => {
  await writeFile(join(top, "build/work-by-hand.log"), await readLog());
  await reader.leave();
  await testCluster.down();
});

test("the log names each daemon that an upgrade restarts, and the upgrade undoes nobody's change", async () => {
  const began = Date.now();

  await setImage(await testCluster.cephImage("sid"));
  await waitForVersion(await testCluster.cephVersion("sid"), 800);

  const log = JSON.stringify(await logSince(began));
  for (const daemon of ["mon-a", "mon-b", "mon-c", "mgr-a", "osd-0", "osd-1", "osd-2"])
    expect(log).toContain(`Deployment ${namespace}/rook-ceph-${daemon}`);
  expect(await commandsSince(began)).toContainEqual(expect.stringMatching(/require-osd-release/));
  expect(await reversals()).toEqual([]);
}, 900_000);

test("a pool's size that a user has changed returns, with a line in the log and a Warning", async () => {
  const spec = { replicated: { size: 3 }, parameters: { pg_num: "4", pg_autoscale_mode: "off" } };
  await applyCeph(namespace, "CephBlockPool", "images", spec);
  await whenReady(namespace, "cephblockpool", "images");
  await rest(35_000);
  const began = Date.now();

  await toolbox(["ceph", "osd", "pool", "set", "images", "size", "2"]);

  await eventually(
    "the operator has said that it sets the size back",
    async () => {
      expect(await reversals()).toEqual([expect.stringMatching(/2.*3.*replicated\.size/)]);
      expect(await commandsSince(began)).toContain("osd pool set pool=images var=size val=3");
    },
    { seconds: 180, everyMs: 3000 },
  );
  const listed = await reader.follow("docs/operate/log.md", "List the operator's changes");
  expect(listed).toContain("CephBlockPool/images  Changed Ceph  osd pool set pool=images var=size");
  expect(await ceph("osd", "pool", "get", "images", "size")).toMatchObject({ size: 3 });
  // the operator has closed the budget while min_size rose, and logs its opening in a later pass
  await eventually("the OSDs' budget allows an eviction again", async () =>
    expect(await getObject(namespace, "pdb", "rook-ceph-osd")).toMatchObject({
      spec: { maxUnavailable: 1 },
    }),
  );
}, 500_000);

test("an operator of another namespace changes nothing, and the cluster at rest logs nothing", async () => {
  await untilClusterIsReady();
  const generations = async () =>
    (await listObjects<Deployment>(namespace, "deployments")).map(
      ({ metadata }) => `${metadata.name} ${metadata.generation}`,
    );
  const before = await generations();
  const second = LocalOperator.start({ env: { POD_NAMESPACE: "default" } });
  try {
    await eventually(
      "the second operator says why it yields",
      async () => expect(second.log).toContain("The operator in namespace rook-ceph runs this"),
      { seconds: 180 },
    );
    const began = Date.now();

    await rest(70_000);

    expect(await generations()).toEqual(before);
    expect(await logSince(began)).toEqual([]);
  } finally {
    await second.stop();
  }
}, 700_000);

test("an OSD that a user has put to sleep keeps its Pod while an offline tool runs there", async () => {
  const blocks = commandsOf("docs/operate/manual-work.md", "Run an offline tool on an OSD");
  const opensShell = blocks.findIndex((block) => block.includes(" exec -it "));
  const wakes = blocks.findIndex((block) => block.includes(" rollout undo "));
  const pods = () => listObjects<Pod>(namespace, "pods", "ceph-osd-id=1");

  await reader.do(blocks.slice(0, opensShell).join(""));
  const asleep = await pods();
  const inShell = blocks.slice(opensShell + 1, wakes).join("");
  const printed = await execInPod(namespace, "deploy/rook-ceph-osd-1", ["bash", "-ec", inShell]);
  await rest(130_000);

  expect(printed).toMatch(/"whoami": "1"[^]*^\d+\.[\da-f]+$/m);
  expect(await pods()).toMatchObject([{ metadata: { uid: asleep[0]?.metadata.uid } }]);
  expect(await clusterFindings()).toMatch(/put to sleep.*rollout undo deployment rook-ceph-osd-1/);
  await reader.do(blocks.slice(wakes).join(""));
  await untilClusterIsReady();
  await reader.follow("docs/operate/manual-work.md", "Verify that the OSD is back");
  expect(await downOsds()).toEqual([]);
}, 800_000);

describe("the page on replacing a disk", () => {
  const page = "docs/disks/replace.md";
  const slowly = { seconds: 500, everyMs: 3000 };
  /** The node of osd.1, which the page calls node2. */
  let node: string;

  beforeAll(async () => {
    const [deployment] = await listObjects<Deployment>(namespace, "deployments", "ceph-osd-id=1");
    node = deployment?.metadata.labels?.["failure-domain"] ?? "";
    // the keys of Ceph 18 are a fault in Ceph 20, and `status` would wait for their rotation
    const { health } = await ceph<CephStatus>("status");
    for (const code of Object.keys(health.checks).filter((each) => each.startsWith("AUTH_")))
      await toolbox(["ceph", "health", "mute", code, "--sticky"]);
  });

  const blocksOf = (section: string) =>
    commandsOf(page, section).map((block) => filledIn(block, { node2: node }));
  const osd = async (id: number) =>
    (await ceph<OsdDump>("osd", "dump")).osds.find((each) => each.osd === id);
  const untilMessageSays = (words: string) =>
    eventually(words, async () => expect(await clusterFindings()).toContain(words), slowly);

  /** Gives the node a new disk, and lists it in the spec. */
  async function addDisk(where: "instead of the old one" | "beside the others"): Promise<void> {
    const name = await testCluster.addDisk(Number(node.slice("node".length)));
    const { storage } = (await readCephCluster()).spec as { storage: Storage };
    const nodes = storage.nodes.map((each) => {
      const kept = where === "beside the others" ? each.devices : [];
      return each.name === node ? { ...each, devices: [...kept, { name }] } : each;
    });
    await patchCephCluster({ storage: { nodes } });
  }

  test("replaces a disk whose data no other host can take", async () => {
    const old = await osd(1);
    const [disks = "", wide = "", capacity = ""] = blocksOf("Before you begin");
    const [annotate = "", waitForSwap = "", scan = ""] = blocksOf("Replace a disk");
    const [stop = "", destroy = ""] = blocksOf("If no other host can take the data");
    expect(await reader.do(disks + wide)).toContain(node);
    expect(await reader.do(`${capacity.trim()} || true`)).toContain("The data has nowhere to go");

    await reader.do(annotate);
    await untilMessageSays("cannot take all replicas of pool");
    await untilMessageSays("accept fewer replicas");
    await reader.do(stop);
    await untilMessageSays("it is down");
    await reader.do(destroy);
    await reader.do(waitForSwap);
    await untilMessageSays("is the wiped disk of OSD 1");
    await addDisk("instead of the old one");
    await reader.do(scan);

    await eventually("osd.1 is up", async () => expect((await osd(1))?.up).toBe(1), slowly);
    expect((await osd(1))?.uuid).not.toBe(old?.uuid);
    expect(await reader.do(blocksOf("Verify the replacement").join(""))).toMatch(/ 1 .* up /);
  }, 1_600_000);

  test("removes an OSD, and the log gives the evidence before the purge", async () => {
    await addDisk("beside the others");
    await eventually("osd.3 is up", async () => expect((await osd(3))?.up).toBe(1), slowly);
    const began = Date.now();

    await reader.do(blocksOf("Remove an OSD permanently").join(""));

    expect(await osd(1)).toBeUndefined();
    const lines = await logSince(began);
    const evidence = lines.findIndex(({ event }) => event === "Destroying");
    const destruction = lines.findIndex(({ command }) =>
      /^osd (destroy|purge)/.test(String(command)),
    );
    expect(lines[evidence]?.message).toContain("osd.1");
    expect(destruction).toBeGreaterThan(evidence);
  }, 1_600_000);
});

test("the log has no key of Ceph", async () => {
  const { auth_dump } = await ceph<{ auth_dump: { key: string }[] }>("auth", "ls");
  const log = await readLog();

  expect(auth_dump.length).toBeGreaterThan(5);
  expect(auth_dump.filter(({ key }) => log.includes(key))).toEqual([]);
});
