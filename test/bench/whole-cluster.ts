// The state in which each disturbance begins and ends.

import type { Pod } from "../../src/library/kube/kinds.ts";
import { eventually, rest } from "../e2e/support/eventually.ts";
import { kubectl } from "../e2e/support/kubectl.ts";
import { namespace } from "../e2e/support/operator.ts";
import type { CephClient } from "./ceph-client.ts";
import { type CephMoment, type CephObserver, isClean } from "./ceph-observer.ts";
import { activeMds, daemonCounts, daemonPods, podOf } from "./daemon-pods.ts";

/**
 * Makes sure that the cluster is whole, that one node has the active MDS, the active mgr and one of
 * the two RGWs, and that CephFS waits for no client of an earlier scene.
 */
export async function arrange(client: CephClient, ceph: CephObserver): Promise<void> {
  await ceph.first("Ceph answers", () => true);
  if (missingIn(ceph.since(Date.now()), await daemonPods(), isWhole).length > 0) await whole(ceph);
  // the benchmark's own clients are Ceph's admin, and only a scene that failed leaves one behind
  for (const { id, user } of await cephfsSessions(client))
    if (user === "admin")
      await client.run("ceph", "tell", "mds.myfs:0", "client", "evict", `id=${id}`);
  await spreadRgws(ceph);
  await moveMdsToActiveMgr(client, ceph);
}

/** The clients of the file system, each with its global ID and its user in Ceph. */
export async function cephfsSessions(client: CephClient): Promise<{ id: number; user: string }[]> {
  const listed = await client.run("ceph", "tell", "mds.myfs:0", "client", "ls");
  const sessions = JSON.parse(listed) as { id: number; client_metadata: { entity_id: string } }[];
  return sessions.map(({ id, client_metadata }) => ({ id, user: client_metadata.entity_id }));
}

/**
 * Waits until all daemons have run, and all PGs have been clean, for 6 s: the mgr's figures may be
 * 5 s old. Resolves to when that began. `note` hears what is missing at each look.
 */
export function whole(ceph: CephObserver, note: Note = () => {}): Promise<number> {
  return steadily("the cluster is whole", isWhole, ceph, note);
}

/** The same, but the PGs may still recover. */
export function allDaemonsRun(ceph: CephObserver, note: Note): Promise<number> {
  return steadily("all daemons run", hasAllDaemons, ceph, note);
}

type Note = (missing: string) => void;
type Goal = (moment: CephMoment) => boolean;

async function steadily(what: string, goal: Goal, ceph: CephObserver, note: Note): Promise<number> {
  const check = async (since: number) => {
    const missing = missingIn(ceph.since(since), await daemonPods(), goal).join("; ");
    if (missing === "") return;
    note(missing);
    throw new Error(missing);
  };
  const attempt = async () => {
    const since = Date.now();
    await check(since);
    await rest(6000);
    await check(since);
    return since;
  };
  return eventually(what, attempt, { seconds: 600, everyMs: 2000 });
}

/** What keeps the cluster from its goal. */
function missingIn(moments: readonly CephMoment[], pods: readonly Pod[], goal: Goal): string[] {
  const cephServes = moments.length > 0 && moments.every(goal);
  const missing = cephServes ? [] : [`Ceph had ${JSON.stringify(moments)}`];
  for (const [type, count] of Object.entries(daemonCounts)) {
    const own = pods.filter(({ metadata }) => metadata.labels?.["app"] === `rook-ceph-${type}`);
    if (own.length !== count || !own.every(stays))
      missing.push(`${own.filter(stays).length} of ${own.length} ${type} Pods are ready`);
  }
  return missing;
}

const hasAllDaemons: Goal = (moment) =>
  moment.quorum === 3 &&
  moment.mgr &&
  moment.osds === 3 &&
  moment.activeMdss.length === 1 &&
  moment.replayingMdss === 1;

const isWhole: Goal = (moment) => hasAllDaemons(moment) && isClean(moment);

const stays = ({ metadata, status }: Pod) =>
  metadata.deletionTimestamp === undefined &&
  status?.conditions?.some((each) => each.type === "Ready" && each.status === "True") === true;

/** An earlier disturbance may have left both RGWs on one node. */
async function spreadRgws(ceph: CephObserver): Promise<void> {
  const attempt = async () => {
    const [one, other] = await daemonPods(["rgw"]);
    if (one?.spec?.nodeName !== other?.spec?.nodeName) return;
    await kubectl(["delete", "pod", "-n", namespace, one?.metadata.name ?? ""]);
    await whole(ceph);
    throw new Error(`both were on ${one?.spec?.nodeName}`);
  };
  await eventually("the RGWs are on two nodes", attempt, { seconds: 300 });
}

/**
 * The mgr can be a client of CephFS, for which the next MDS waits. Chance would spare some runs that
 * wait, so the MDS on the node of the active mgr becomes the active one.
 */
async function moveMdsToActiveMgr(client: CephClient, ceph: CephObserver): Promise<void> {
  const stat = await client.run("ceph", "mgr", "stat", "--format=json");
  const mgr = await podOf("mgr", (JSON.parse(stat) as { active_name: string }).active_name);
  const mds = await activeMds(ceph);
  if (mds.spec?.nodeName === mgr.spec?.nodeName) return;
  await client.run("ceph", "mds", "fail", "myfs:0");
  await whole(ceph);
}
