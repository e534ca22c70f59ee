// The node with the active MDS, the active mgr, an RGW, a mon and an OSD loses its power, and gets
// it back as soon as all clients write again.

import { eventually } from "../e2e/support/eventually.ts";
import { kernelNode } from "../e2e/support/kernel-node.ts";
import { testCluster } from "../e2e/support/test-cluster.ts";
import { adminAccess, type CephClient, cephClient } from "./ceph-client.ts";
import { withObserver } from "./ceph-observer.ts";
import { daemonPods, nodeOfActiveMds, numberOf, sparedNode } from "./daemon-pods.ts";
import type { Figures } from "./figures.ts";
import { clusterLog, stamped, writeJournal } from "./journal.ts";
import { startKernelClient } from "./kernel-client.ts";
import { moveOperator } from "./move-operator.ts";
import { type Scene, settingUp } from "./scenes.ts";
import {
  allHaveWritten,
  pauseFigures,
  pauseRow,
  type Starters,
  s3Arguments,
  type Write,
  type Writers,
  withWriters,
} from "./steady-clients.ts";
import { allDaemonsRun, arrange, cephfsSessions, whole } from "./whole-cluster.ts";

/** Whom a client talks to when the power is lost. */
type Side = "the lost mon" | "another mon";

/**
 * Clients of RBD do not wait for each other, so each loss has them on both sides. The next MDS waits
 * for all clients of CephFS, so each loss has them on one side.
 */
interface Loss {
  readonly cephfsOn: Side;
  /**
   * Adds a client of S3 that goes through the Service. It waits 30 s for the dead RGW, so only
   * losses that last so long anyway have one.
   */
  readonly hasS3Service?: boolean;
  /** What else the lost node has. */
  readonly alsoLost?: "a client of CephFS" | "the operator";
}

/** Where a loss happens. */
interface Stage {
  readonly node: string;
  readonly mons: Readonly<Record<Side, string>>;
  readonly losesLeader: boolean;
  /** The address of the other RGW's Pod. */
  readonly livingRgw: string;
}

/** What the rows begin with that gather the figures of all losses. */
export const everyLoss = "every loss of power";

const powerIsBack = "the power is back";
const sides: readonly Side[] = ["another mon", "the lost mon"];
const rbdClients = sides.flatMap((side) => [`librbd on ${side}`, `kernel RBD on ${side}`]);
const livingS3 = "S3 through the living RGW";

/**
 * One write does not show that a client has recovered, because the PGs of the lost OSD can take
 * longer than the others. So many writes of each thread almost surely reach some of them.
 */
const writesAfterRecovery = 12;

const sceneOf = (title: string, loss: Loss): Scene => ({
  title,
  measure: () => losePower(title, loss),
});

/** Those that the operator survives. They need `addKernelNode`. */
export const powerLosses: readonly Scene[] = [
  sceneOf("loss of power", { cephfsOn: "another mon" }),
  sceneOf("loss with CephFS's mon", { cephfsOn: "the lost mon", hasS3Service: true }),
  sceneOf("loss with a CephFS client", {
    cephfsOn: "another mon",
    hasS3Service: true,
    alsoLost: "a client of CephFS",
  }),
];

/** It leaves the operator on a node that other disturbances hit. */
export const lossOfOperator: Scene = sceneOf("loss with the operator", {
  cephfsOn: "another mon",
  alsoLost: "the operator",
});

/** Boots the node on which the kernel's clients run. */
export async function addKernelNode(): Promise<Figures> {
  await kernelNode.up();
  return {};
}

async function losePower(title: string, loss: Loss): Promise<Figures> {
  const client = await cephClient(numberOf(sparedNode));
  const stage = await settingUp(() => setStage(client, loss));
  const starters = await settingUp(() => clientsOf(loss, stage));
  const journal: string[] = [];
  const note = (what: string) => void journal.push(stamped(what));
  const { figures, began, recovered } = await withWriters(starters, async (writers) => {
    await settingUp(async () => {
      await makeMgrAClient(client);
      await checkMons(client, writers, stage);
      if (loss.alsoLost === "a client of CephFS") await mountOn(stage);
    });
    const leader = stage.losesLeader ? "the leader" : "not the leader";
    const what = `${stage.node} loses its power; its mon ${stage.mons["the lost mon"]} is ${leader}`;
    process.stdout.write(`\n${title}: ${what}\n`);
    note(what);
    // from now on, the libraries may choose any mon
    for (const { signal } of writers.values()) signal?.("SIGUSR1");
    const lostAt = Date.now();
    const { pauses, writingAt } = await withoutPower(stage.node, async () => {
      await allHaveWritten(writers, writesAfterRecovery);
      return { pauses: pauseFigures(title, writers, lostAt), writingAt: Date.now() };
    });
    note(powerIsBack);
    const afterwards = await measureReturn(client, writers, writingAt, note);
    return { figures: { ...pauses, ...afterwards }, began: lostAt, recovered: writingAt };
  });
  // the clients have ended, because on two cores they would prolong the recovery by minutes
  const isWholeAt = await withObserver(client, (ceph) => whole(ceph, note));
  await writeJournal(title, [...journal, ...(await clusterLog(client, began))]);
  const gathered = [...rbdClients, livingS3].map((name): [string, number] => [
    pauseRow(everyLoss, name),
    figures[pauseRow(title, name)] ?? Number.NaN,
  ]);
  return {
    ...figures,
    [`${powerIsBack}: until all is whole, s`]: (isWholeAt - recovered) / 1000,
    ...Object.fromEntries(gathered),
    [`${everyLoss}: the lost mon was the leader (1) or not (0)`]: Number(stage.losesLeader),
  };
}

async function withoutPower<T>(node: string, work: () => Promise<T>): Promise<T> {
  try {
    await testCluster.setPower(numberOf(node), "off");
    return await work();
  } finally {
    await testCluster.setPower(numberOf(node), "on");
  }
}

/** What the clients feel of the node's return, until all daemons run. */
async function measureReturn(
  client: CephClient,
  writers: Writers,
  began: number,
  note: (what: string) => void,
): Promise<Figures> {
  // an observer from before the loss may still wait for the lost mon, and know of no damage
  const allRunAt = await withObserver(client, (ceph) => allDaemonsRun(ceph, note));
  await allHaveWritten(writers);
  const figures = pauseFigures(powerIsBack, writers, began);
  const longest = Math.max(
    ...[...writers.keys()].map((name) => figures[pauseRow(powerIsBack, name)] ?? 0),
  );
  return {
    [pauseRow(powerIsBack, "any client")]: longest,
    [`${powerIsBack}: until all daemons run, s`]: (allRunAt - began) / 1000,
  };
}

function setStage(client: CephClient, { alsoLost }: Loss): Promise<Stage> {
  return withObserver(client, async (ceph) => {
    await arrange(client, ceph);
    const node = await nodeOfActiveMds(ceph);
    if (alsoLost === "the operator") await moveOperator(node);
    const pods = await daemonPods(["mon", "rgw"]);
    const podOn = (type: string, isThere: (node?: string) => boolean) =>
      pods.find(
        ({ metadata, spec }) =>
          metadata.labels?.["app"] === `rook-ceph-${type}` && isThere(spec?.nodeName),
      );
    const monOn = (name: string) =>
      podOn("mon", (each) => each === name)?.metadata.labels?.["ceph_daemon_id"] ?? "";
    const mons = { "the lost mon": monOn(node), "another mon": monOn(sparedNode) };
    await awaitUsualElections(client);
    return {
      node,
      mons,
      losesLeader: ceph.now()?.leader === mons["the lost mon"],
      livingRgw: podOn("rgw", (each) => each !== node)?.status?.podIP ?? "",
    };
  });
}

/** In their first minute, Jackdaw's mons end an election after a fraction of a second. */
async function awaitUsualElections(client: CephClient): Promise<void> {
  const option = "mon_election_timeout";
  const check = async (mon: string) => {
    const said = await client.run("ceph", "tell", `mon.${mon}`, "config", "get", option);
    const seconds = Number((JSON.parse(said) as Record<string, string>)[option]);
    if (seconds < 1) throw new Error(`${option} of mon ${mon} is ${seconds}`);
  };
  const mons = [...(await adminAccess()).mons.keys()];
  await eventually("the mons have their usual timeouts", () => Promise.all(mons.map(check)), {
    seconds: 90,
    everyMs: 3000,
  });
}

async function clientsOf({ cephfsOn, hasS3Service }: Loss, stage: Stage): Promise<Starters> {
  const access = await adminAccess();
  const starters: Record<string, Starters[string]> = {};
  for (const side of sides) {
    const mon = stage.mons[side];
    const onMon = await cephClient(numberOf(sparedNode), mon);
    starters[`librbd on ${side}`] = () => onMon.start("steady_client.py", "RBD", mon);
    starters[`kernel RBD on ${side}`] = () => startKernelClient("kernel-RBD", access, mon);
    if (side !== cephfsOn) continue;
    starters[`libcephfs on ${side}`] = () => onMon.start("steady_client.py", "CephFS", mon);
    starters[`kernel CephFS on ${side}`] = () => startKernelClient("kernel-CephFS", access, mon);
  }
  const client = await cephClient(numberOf(sparedNode));
  const direct = await s3Arguments(stage.livingRgw);
  const service = await s3Arguments();
  starters[livingS3] = () => client.start("steady_client.py", "S3", ...direct);
  if (hasS3Service)
    starters["S3 through the Service"] = () => client.start("steady_client.py", "S3", ...service);
  return starters;
}

/** Starts a client of CephFS on the node, which the loss of power ends. */
async function mountOn({ node }: Stage): Promise<void> {
  const mount = (await cephClient(numberOf(node))).start<Write>("steady_client.py", "CephFS");
  await allHaveWritten(new Map([["the lost node's own client", mount]]));
}

/**
 * The mgr is a client of CephFS for more than a minute after it has become active, and after each
 * question about subvolumes. The next MDS waits for it, so every loss gets this harder case.
 */
async function makeMgrAClient(client: CephClient): Promise<void> {
  await client.run("ceph", "fs", "subvolumegroup", "ls", "myfs");
  const sessions = await cephfsSessions(client);
  if (sessions.every(({ user }) => user === "admin"))
    throw new Error("the mgr is no client of CephFS");
}

/** Throws unless each client has its session with the mon that its name says. */
async function checkMons(client: CephClient, writers: Writers, { mons }: Stage): Promise<void> {
  const clientsOfMon = async (side: Side) => {
    const listed = await client.run("ceph", "tell", `mon.${mons[side]}`, "sessions");
    const sessions = JSON.parse(listed) as { global_id: number }[];
    return { side, ids: sessions.map(({ global_id }) => global_id) };
  };
  for (const { side, ids } of await Promise.all(sides.map(clientsOfMon))) {
    for (const [name, { lines }] of writers) {
      const isExpected = name.endsWith(side);
      const stray = lines().find(
        ({ client: id }) => id !== null && ids.includes(id) !== isExpected,
      );
      if (stray !== undefined)
        throw new Error(
          `client.${stray.client} (${name}) has ${isExpected ? "no" : "a"} session with mon ${mons[side]}`,
        );
    }
  }
}
