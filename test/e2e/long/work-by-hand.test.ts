import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "@jest/globals";
import type { Deployment, KubeObject, Pod } from "../../../src/kube/index.ts";
import {
  ceph,
  clusterFindings,
  clusterName,
  patchCephCluster,
  readCephCluster,
  toolbox,
} from "../support/ceph-cluster.ts";
import { applyCeph, whenReady } from "../support/child-objects.ts";
import type { OsdDump } from "../support/drains.ts";
import { eventually, rest } from "../support/eventually.ts";
import { kubectl, listObjects } from "../support/kubectl.ts";
import { LocalOperator } from "../support/local-operator.ts";
import { namespace } from "../support/operator.ts";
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
  return events.filter(({ reason }) => reason === "ChangeReverted").map(({ message }) => message);
}

const untilClusterIsReady = () => whenReady(namespace, "cephcluster", clusterName, 400);

beforeAll(async () => {
  await createOldCluster(await testCluster.cephImage("trixie"), "things", undefined, { mgrs: 1 });
}, 600_000);

afterAll(async () => {
  await writeFile(join(top, "build/work-by-hand.log"), await readLog());
  await testCluster.down();
});

test("the log names each daemon that an upgrade restarts, and the upgrade undoes nobody's change", async () => {
  const began = Date.now();

  await setImage(await testCluster.cephImage("sid"));
  await waitForVersion(await testCluster.cephVersion("sid"), 800);

  const log = JSON.stringify(await logSince(began));
  for (const daemon of ["mon-a", "mon-b", "mon-c", "mgr-a", "osd-0", "osd-1", "osd-2"])
    expect(log).toContain(`Deployment rook-ceph-${daemon}`);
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
  expect(await ceph("osd", "pool", "get", "images", "size")).toMatchObject({ size: 3 });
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

test("an OSD that a user has put to sleep keeps its Pod, until the user ends that", async () => {
  const container = "/spec/template/spec/containers/0";
  const sleep = [
    { op: "add", path: `${container}/command`, value: ["sleep", "infinity"] },
    { op: "add", path: `${container}/args`, value: [] },
    { op: "remove", path: `${container}/livenessProbe` },
    { op: "remove", path: `${container}/startupProbe` },
  ];
  const deployment = ["-n", namespace, "deployment/rook-ceph-osd-1"];
  const pods = () => listObjects<Pod>(namespace, "pods", "ceph-osd-id=1");

  await kubectl(["patch", ...deployment, "--type=json", "-p", JSON.stringify(sleep)]);
  await kubectl(["rollout", "status", ...deployment, "--timeout=100s"]);
  const asleep = await pods();
  await rest(130_000);

  expect(asleep.map(({ spec }) => spec?.containers[0]?.command)).toEqual([["sleep", "infinity"]]);
  expect(await pods()).toMatchObject([{ metadata: { uid: asleep[0]?.metadata.uid } }]);
  const findings = await clusterFindings();
  const [, wake = ""] = /was put to sleep.*?kubectl ([^;]+?)(?:;|\. |\.?$)/m.exec(findings) ?? [];
  expect(wake).toContain("rook-ceph-osd-1");
  await kubectl(wake.split(" "));
  await untilClusterIsReady();
}, 800_000);

test("the log gives the evidence for an OSD's destruction before the command", async () => {
  const deployments = await listObjects<Deployment>(namespace, "deployments", "ceph-osd-id=1");
  const node = deployments[0]?.metadata.labels?.["failure-domain"] ?? "";
  const addDisk = async () => {
    const name = await testCluster.addDisk(Number(node.slice("node".length)));
    const { storage } = (await readCephCluster()).spec as { storage: Storage };
    const nodes = storage.nodes.map((each) =>
      each.name === node ? { ...each, devices: [...each.devices, { name }] } : each,
    );
    await patchCephCluster({ storage: { nodes } });
  };
  const osd = async (id: number) =>
    (await ceph<OsdDump>("osd", "dump")).osds.find((each) => each.osd === id);
  const slowly = { seconds: 500, everyMs: 3000 };
  const old = await osd(1);
  // with three replicas on three nodes, only a second disk of that node can take the data
  await addDisk();
  await eventually(
    "osd.3 is up",
    async () => expect(await osd(3)).toMatchObject({ up: 1 }),
    slowly,
  );
  const began = Date.now();

  const request = "osd.rook.io/replace=yes-really-replace-osd-1";
  await kubectl(["annotate", "-n", namespace, "deployment", "rook-ceph-osd-1", request]);
  await eventually(
    "the disk can be swapped",
    async () => expect(await clusterFindings()).toContain("is the wiped disk of OSD 1"),
    slowly,
  );
  await addDisk();
  await eventually(
    "osd.1 is up on the new disk",
    async () =>
      expect(await osd(1)).toMatchObject({
        up: 1,
        uuid: expect.not.stringMatching(old?.uuid ?? ""),
      }),
    slowly,
  );

  const lines = (await logSince(began)).map((line) => JSON.stringify(line));
  const evidence = lines.findIndex((line) =>
    /"Destroying".*osd\.1|osd\.1.*"Destroying"/.test(line),
  );
  const destruction = lines.findIndex((line) => line.includes('"command":"osd destroy'));
  expect(evidence).toBeGreaterThanOrEqual(0);
  expect(destruction).toBeGreaterThan(evidence);
}, 1_600_000);

test("the log has no key of Ceph", async () => {
  const { auth_dump } = await ceph<{ auth_dump: { key: string }[] }>("auth", "ls");
  const log = await readLog();

  expect(auth_dump.length).toBeGreaterThan(5);
  expect(auth_dump.filter(({ key }) => log.includes(key))).toEqual([]);
});
