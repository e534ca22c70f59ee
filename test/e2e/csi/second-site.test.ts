import { afterAll, beforeAll, expect, test } from "@jest/globals";
import type { StatefulSet } from "../../../src/kube/index.ts";
import { commandBlocks } from "../../support/command-blocks.ts";
import { startApplications } from "../database/applications.ts";
import { readStatus } from "../database/status.ts";
import witnessClient from "../database/witness_client.py";
import { acknowledged, client, type Write } from "../database/witnesses.ts";
import { whenReady } from "../support/child-objects.ts";
import { eventually } from "../support/eventually.ts";
import { applyObjects, execInPod, getObject, kubectl } from "../support/kubectl.ts";
import { commandsOf, filledIn, Reader } from "../support/reader.ts";
import { testCluster } from "../support/test-cluster.ts";
import {
  inOneKubernetes,
  type Site,
  setPower,
  siteA,
  siteB,
  startTwoSites,
} from "../support/two-sites.ts";

const page = "docs/sites/fail-over.md";
const slowly = { seconds: 300, everyMs: 3000 };
const report = (line: string) => process.stdout.write(`${new Date().toISOString()} ${line}\n`);
const seconds = (ms: number) => `${Math.round(ms / 1000)} s`;

let reader: Reader;
/** What the reader has defined in the shell so far. */
let definitions = "";
/** The spec of the database's StatefulSet. */
let postgres: StatefulSet["spec"];
/** When site-a took the last snapshot that site-b has copied. */
let snapshotAt: number;
let lostInFailover: Write[];

const inShell = (commands: string) => reader.do(filledIn(definitions + commands, inOneKubernetes));

/** Runs the blocks of these sections, and compares what they print with the page. */
async function follow(...sections: string[]): Promise<void> {
  for (const section of sections) {
    report(section);
    const blocks = commandBlocks(page).filter((block) => block.section === section);
    expect(blocks).not.toEqual([]);
    for (const { commands, printed = "" } of blocks) {
      const output = await inShell(commands);
      for (const part of printed.split(/…|\n/)) expect(output).toContain(part);
    }
  }
}

/** Applies the application's manifests, which have the same PVC in both sites. */
async function deploy({ name, guest }: Site, replicas: number): Promise<void> {
  const metadata = { namespace: name, name: "postgres" };
  const claim = {
    storageClassName: "rook-ceph-mirrored",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  const service = { selector: { app: "postgres" }, ports: [{ port: 5432 }] };
  const template = {
    ...postgres?.template,
    spec: { ...postgres?.template.spec, ...guest.scheduling },
  };
  await applyObjects(
    { apiVersion: "v1", kind: "Namespace", metadata: { name } },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: claim },
    { apiVersion: "v1", kind: "Service", metadata, spec: service },
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata,
      spec: { ...postgres, replicas, template },
    },
  );
}

/** Points the database's name in the DNS to a site, and waits for a commit. */
async function sendClientTo({ name }: Site): Promise<void> {
  const since = Date.now();
  await applyObjects({
    apiVersion: "v1",
    kind: "Service",
    metadata: { namespace: "default", name: "postgres" },
    spec: { type: "ExternalName", externalName: `postgres.${name}.svc.cluster.local` },
  });
  const commits = async () => expect(await acknowledged(since)).not.toEqual([]);
  await eventually(`the database commits in ${name}`, commits, slowly);
}

/** The write that has waited longest since a time. */
async function slowestWrite(since: number): Promise<Write> {
  const pause = ({ began, ended }: Write) => ended - began;
  return (await acknowledged(since)).reduce((one, other) =>
    pause(other) > pause(one) ? other : one,
  );
}

/** Gives the acknowledged writes that the database lacks. Rejects if the database is corrupt. */
async function checkDatabase({ name }: Site): Promise<Write[]> {
  await execInPod(
    name,
    "postgres-0",
    ["pg_amcheck", "--install-missing", "--heapallindexed"],
    slowly,
  );
  const writes = await acknowledged();
  const printed = await execInPod("default", client, [
    "python3",
    "-c",
    witnessClient,
    "intact",
    "database",
  ]);
  const intact = new Set(JSON.parse(printed) as number[]);
  return writes.filter(({ number }) => !intact.has(number));
}

/** Waits until the pool in site-b warns of its mirroring, or does not; gives its message. */
function whenPoolWarns(warns: boolean): Promise<string> {
  const attempt = async () => {
    const { status } = await whenReady(siteB.ceph, "cephblockpool", "mirrored");
    const message = status?.conditions?.find(({ type }) => type === "Ready")?.message ?? "";
    if (message.includes("warning: RBD mirroring") !== warns) throw new Error(message);
    return message;
  };
  return eventually(warns ? "the pool warns" : "the pool has no warning", attempt, slowly);
}

const mirroringProblems = async () =>
  (await readStatus(reader)).problems.filter(({ code }) => code === "MirroringUnwell");

beforeAll(async () => {
  reader = await Reader.create();
  await startTwoSites(reader);
  await reader.do(
    `sed -i 's/: rook-ceph$/: ${siteA.ceph}/' manifests/optional-classes/mirrored.yaml`,
  );
  // without their PVCs, the applications of the other tests only serve as a pattern
  await startApplications();
  postgres = (await getObject<StatefulSet>("default", "statefulset", "postgres")).spec;
  await kubectl(["delete", "statefulset,service", "postgres", "files"]);
  const program = filledIn(witnessClient, { "for name in STORES": 'for name in ["database"]' });
  const pod = [client, "--image=jackdaw/witness:test", "--restart=Never"];
  await kubectl(["run", ...pod, "--command", "--", "python3", "-c", program, "write"]);
});

afterAll(async () => {
  await reader.leave();
  await testCluster.down();
});

test("the PVC of a running database is mirrored, and nothing warns", async () => {
  await follow("Create the StorageClass");
  await deploy(siteA, 1);
  await sendClientTo(siteA);

  await follow("Mirror the PVC");
  await deploy(siteB, 0);
  definitions = commandsOf(page, "Set up your shell").join("");
  await follow("Check the copy");

  await whenPoolWarns(false);
  expect(await mirroringProblems()).toEqual([]);
});

test("the pool and `jackdaw status` warn once the first site has lost its power", async () => {
  const [first] = await acknowledged();
  // Ceph takes a snapshot at each full minute. long/mirroring-alone cuts a transfer off.
  const isBetweenTransfers = async () => {
    snapshotAt = Number(/\d+/.exec(await inShell("wait_for_copy rbd_b"))) * 1000;
    const minute = Math.floor(Date.now() / 60_000) * 60_000;
    expect(snapshotAt).toBeGreaterThanOrEqual(minute);
    expect(snapshotAt).toBeGreaterThan(Number(first?.ended) + 15_000);
    expect(Date.now() - minute).toBeLessThan(55_000);
  };
  await eventually("this minute's snapshot is copied", isBetweenTransfers, slowly);

  await setPower(siteA, "off");
  const lostAt = Date.now();
  report(`site-a is off, ${seconds(lostAt - snapshotAt)} after its last snapshot`);

  const message = await whenPoolWarns(true);
  report(`after ${seconds(Date.now() - lostAt)}, the pool says: ${message}`);
  const problems = await mirroringProblems();
  report(`the status says: ${JSON.stringify(problems)}`);
  expect(problems).toMatchObject([{ severity: "warning" }]);
  expect(JSON.stringify(problems)).toContain("check that the other cluster runs");
});

test("the database starts in the second site, with all writes before the last snapshot", async () => {
  const decidedAt = Date.now();

  await follow(
    "Stop the mirror daemon",
    "Save a copy whose transfer was cut off",
    "Promote the copy",
    "Start the application",
  );
  await sendClientTo(siteB);

  const { began, ended } = await slowestWrite(decidedAt);
  lostInFailover = await checkDatabase(siteB);
  const before = (await acknowledged()).filter((write) => write.ended < decidedAt);
  report(
    `pause: ${seconds(ended - began)}, of which ${seconds(ended - decidedAt)} after the decision`,
  );
  report(`lost: ${lostInFailover.length} of ${before.length} writes`);
  const mayBeLost = before.filter((write) => write.ended >= snapshotAt);
  expect(mayBeLost.length).toBeLessThan(before.length);
  expect(mayBeLost).toEqual(expect.arrayContaining(lostInFailover));
});

test("the first site returns, and the move back loses nothing", async () => {
  await follow("Stop the old application");
  await setPower(siteA, "on");
  await follow("Replace the old image");
  const movedAt = Date.now();

  await follow("Move back");
  await sendClientTo(siteA);

  const { began, ended } = await slowestWrite(movedAt);
  report(`pause: ${seconds(ended - began)}`);
  expect(await checkDatabase(siteA)).toEqual(lostInFailover);
});

test("the second site follows again, and the warning ends", async () => {
  await follow("Check the copy");

  await whenPoolWarns(false);
  expect(await mirroringProblems()).toEqual([]);
});
