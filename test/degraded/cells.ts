// The matrix of lasting faults and ordinary changes. A cell makes its change, runs the operator for
// up to two hours, and judges. Then it does the same with the revert.

import type { Kind } from "../../src/library/kube/index.ts";
import { CephFilesystem } from "../../src/operator/api/ceph-filesystem/ceph-filesystem.ts";
import { CephNFS } from "../../src/operator/api/ceph-nfs/ceph-nfs.ts";
import { CephObjectStore } from "../../src/operator/api/ceph-object-store/ceph-object-store.ts";
import { clusterStatus } from "../../src/operator/ceph/commands/cluster.ts";
import { isServed } from "../../src/simceph/state/sim-filesystem.ts";
import { runFor } from "../support/go-back.ts";
import { keyOf } from "../support/store-objects.ts";
import type { TestWorld } from "../support/test-world.ts";
import { findAllowedWait, updates, wordsOfCluster } from "./allowed-waits.ts";
import { type Change, type ChangeName, changes, type Step } from "./changes.ts";
import { degradedWorld, type Fault, faults, readyPods, statusOf, updatingWorld } from "./scene.ts";

export interface Cell {
  readonly fault: Fault;
  /** An update that came between the fault and the change, and rightly waits. */
  readonly update?: ChangeName;
  readonly change: ChangeName;
}

function cellsWith(fault: Fault): Cell[] {
  return (Object.entries(changes) as [ChangeName, Change][])
    .filter(
      ([, { only = [fault], except = [] }]) => only.includes(fault) && !except.includes(fault),
    )
    .map(([change]) => ({ fault, change }));
}

const cellsBehindUpdates = (fault: Fault): Cell[] =>
  updates.flatMap((update) =>
    cellsWith(fault)
      .filter((cell) => findAllowedWait(cell, "change") === undefined)
      .map((cell) => ({ ...cell, update })),
  );

export const allCells: readonly Cell[] = [
  ...(Object.keys(faults) as Fault[]).flatMap(cellsWith),
  ...(["nodeOutOfService", "deadDisk", "crashingMon"] as const).flatMap(cellsBehindUpdates),
];

/** `deadDisk newPool`, or `deadDisk after keyRotation newPool`. */
export const titleOf = ({ fault, update, change }: Cell): string =>
  update === undefined ? `${fault} ${change}` : `${fault} after ${update} ${change}`;

/** Runs a cell, and returns what a user would complain of. */
export async function complaintsOf(cell: Cell): Promise<string[]> {
  const { fault, update } = cell;
  const world = await (update === undefined
    ? degradedWorld(fault)
    : updatingWorld(fault, update, changes[update].act));
  const change: Change = changes[cell.change];
  // after the repair, the update that has waited must end, too
  const awaited = cell.change === "repair" && update !== undefined ? changes[update] : change;
  const isDone = async () => (await change.isDone(world)) && awaited.isDone(world);
  const ofChange = await judge(world, cell, { ...change, isDone }, "change");
  if (change.revert === undefined) return ofChange;
  const ofRevert = await judge(world, cell, change.revert, "revert");
  return [...ofChange, ...ofRevert.map((text) => `revert: ${text}`)];
}

async function judge(
  world: TestWorld,
  cell: Cell,
  step: Step,
  part: "change" | "revert",
): Promise<string[]> {
  await step.act(world, cell.fault);
  const isDone = await runUntilDone(world, step);
  const found = (await lastingOutages(world)).map((service) => `outage of ${service}`);
  if (isDone) return found;

  const { objects, problems } = await statusOf(world);
  const said = objects.notReady.map(({ kind, message }) => `${kind}: ${message}`).join("\n");
  const ofCluster = JSON.stringify((await world.cluster()).status?.conditions);
  const first = /the (\w+) daemons restart first/.exec(said)?.[1];
  const allowed = findAllowedWait(cell, part);
  const words = `${said}\n${ofCluster}`;
  if (allowed === undefined) found.push(`does not happen: ${said}`);
  else if (wordsOfCluster[cell.change]?.test(ofCluster) === false)
    found.push(`waits without a word: ${said}`);
  else if (!allowed.says.every((each) => each.test(words)))
    found.push(`waits without its cause or its remedy: ${said}`);
  else if (first !== undefined && !new RegExp(`Updating ${first}s`, "i").test(ofCluster))
    found.push(`waits for a restart of the ${first}s, of which the CephCluster says nothing`);
  const remedies = problems.flatMap(({ remedy }) => remedy);
  if (remedies.some(({ text }) => text.startsWith("wait")))
    found.push("jackdaw status still advises to wait");
  return found;
}

/** Runs passes for up to two hours. They follow each other quickly while something changes. */
async function runUntilDone(world: TestWorld, { isDone }: Step): Promise<boolean> {
  let quietPasses = 0;
  for (let passes = 0, seconds = 0; passes < 70 && seconds < 7200; passes += 1) {
    const version = world.sim.store.version();
    const isBusy = passes < 25 && quietPasses < 3;
    const idlePause = seconds < 900 ? 120 : 900;
    const pause = isBusy ? 20 : idlePause;
    await runFor(world, pause, pause);
    seconds += pause;
    quietPasses = version === world.sim.store.version() ? quietPasses + 1 : 0;
    if (await isDone(world)) return true;
  }
  return false;
}

/** The services that clients cannot use in four samples. The failover of an MDS is shorter. */
async function lastingOutages(world: TestWorld): Promise<string[]> {
  let lasting: string[] | undefined;
  for (let samples = 0; samples < 4; samples += 1) {
    await runFor(world, 40, 40);
    const present = await outages(world);
    lasting = (lasting ?? present).filter((service) => present.includes(service));
  }
  return lasting ?? [];
}

/** The services that clients cannot use now. */
async function outages(world: TestWorld): Promise<string[]> {
  const admin = world.ceph.admin();
  const status = await clusterStatus(admin).catch(() => undefined);
  if (status === undefined) return ["the mons"];
  const isWanted = async (kind: Kind, name: string) => {
    const found = await world.kube.get(kind, keyOf(name));
    return found !== undefined && found.metadata.deletionTimestamp === undefined;
  };
  const fsMap = world.ceph.state()?.fsMap;
  const hasMds = fsMap !== undefined && isServed(fsMap, "myfs");
  const rgws = await readyPods(world, "rgw");
  const hasRgw = rgws.some(({ metadata }) => metadata.labels?.["rgw"] === "my-store");
  const hasNfsServer = (await readyPods(world, "nfs")).length > 0;
  return Object.entries({
    "the mgr": !status.mgrmap.available,
    PGs: status.pgmap.pgs_by_state.some(({ state_name }) => !state_name.includes("active")),
    CephFS: !hasMds && (await isWanted(CephFilesystem, "myfs")),
    S3: !hasRgw && (await isWanted(CephObjectStore, "my-store")),
    NFS: !hasNfsServer && (await isWanted(CephNFS, "nfs")),
  }).flatMap(([service, isOut]) => (isOut ? [service] : []));
}
