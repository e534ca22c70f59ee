// If a node with MDSs loses its peers, and no standby takes over, the operator adds spare MDSs on
// other nodes. A spare has a name of its own, because two MDSs with one name displace each other.
// Once Ceph hears it, it is a surplus MDS: nothing changes it, and surplus.ts removes it.

import { Node } from "../../../library/kube/index.ts";
import {
  type CephFilesystem,
  mdsNameOf,
  mdsNamesOf,
} from "../../api/ceph-filesystem/ceph-filesystem.ts";
import { type MdsMap, takenAway, timeInMap } from "../../ceph/commands/fs.ts";
import { osdDump } from "../../ceph/commands/osd.ts";
import { labelled } from "../../daemons/lookups.ts";
import {
  findSilentNodes,
  missesSeveral,
  type SilentNodes,
  shouldHaveJoined,
} from "../../daemons/silent-nodes.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import { type MdsView, mdssOf, roleOf, viewMds } from "./mds-view.ts";
import type { View, World } from "./observe.ts";
import { avoidedBy, type NewSpares } from "./spare-placement.ts";

/**
 * Milliseconds for which a rank lacks its MDS before it gets a spare. The mons have waited 15 s
 * before that. So Kubernetes notices a node without power first, and moves the MDS itself.
 */
const patienceMs = 45_000;

/** Asks for the OSD map only while a rank lacks its MDS. */
export async function findNewSpares(
  world: World,
  { ceph, kube }: Pick<Act, "ceph" | "kube">,
  view: View,
): Promise<NewSpares> {
  const { object, now } = world;
  const lostRanks = view.filesystem === undefined ? 0 : countLostRanks(view.filesystem.mdsmap, now);
  if (lostRanks === 0) return { names: [], avoided: [] };
  const [{ osds }, nodes] = await Promise.all([osdDump(ceph), kube.list(Node)]);
  const silent = findSilentNodes({ status: world.ceph.status, osds, pods: view.pods, nodes, now });

  const unheard = view.own
    .flatMap(({ metadata }) => metadata.labels?.["mds"] ?? [])
    .filter((name) => !view.unmanaged.has(name))
    .map((name) => viewMds(name, view.own, view.pods, view.map))
    .filter(({ role }) => role === "none");
  const cutOff = unheard.filter((mds) => isCutOff(mds, view, silent, now));
  const wanted = mdsNamesOf(object);
  const starting = unheard.filter((mds) => !wanted.includes(mds.name) && !cutOff.includes(mds));
  const unfinished = starting.filter(({ found }) => avoidedBy(found).length > 0);
  const avoided = new Set([
    ...unfinished.flatMap(({ found }) => avoidedBy(found)),
    ...cutOff.map(nodeOf),
    ...silent.keys().filter((node) => missesSeveral(silent, node)),
  ]);
  return {
    names: [
      ...unfinished.map(({ name }) => name),
      ...freeNames(object, view, Math.min(lostRanks, cutOff.length) - starting.length),
    ],
    avoided: [...avoided].sort(),
  };
}

/** The ranks that have lacked an MDS for long; none while a user may be repairing the file system. */
function countLostRanks(mdsmap: MdsMap, now: number): number {
  if (takenAway(mdsmap) !== undefined) return 0;
  const lostAt = [
    ...mdsmap.failed.map(() => mdsmap.modified),
    ...Object.values(mdsmap.info).flatMap(({ state, laggy_since }) =>
      state === "up:standby-replay" ? [] : (laggy_since ?? []),
    ),
  ];
  return lostAt.filter((stamp) => now - (timeInMap(stamp) ?? now) >= patienceMs).length;
}

const nodeOf = ({ pod }: MdsView): string => pod?.spec?.nodeName ?? "";

/**
 * Whether its node explains why the mons do not hear an MDS. An MDS that starts on such a node
 * never becomes ready, and neither does one that crashes. Only other daemons tell the two apart.
 * So they do for an MDS that recovers its rank: it may be too busy for its beacons, and a spare would
 * have to begin that recovery again.
 */
function isCutOff(mds: MdsView, { map }: View, silent: SilentNodes, now: number): boolean {
  const hasRun = mds.pod !== undefined && shouldHaveJoined(mds.pod, now);
  const isRecovering = mdssOf(map).some(
    (each) => each.name === mds.name && roleOf(each) === "moving",
  );
  return hasRun && !isRecovering ? silent.has(nodeOf(mds)) : missesSeveral(silent, nodeOf(mds));
}

/** The first names after those of the spec that have neither a Deployment nor a Pod. */
function freeNames(object: CephFilesystem, { own, pods }: View, count: number): string[] {
  const isFree = (name: string) =>
    labelled(own, "mds", name).length === 0 && labelled(pods, "mds", name).length === 0;
  const free: string[] = [];
  for (let index = mdsNamesOf(object).length; free.length < count; index += 1)
    if (isFree(mdsNameOf(object, index))) free.push(mdsNameOf(object, index));
  return free;
}
