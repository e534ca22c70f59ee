// What is true in the simulation, for the judge of `jackdaw status`. It uses no code of the
// diagnosis, the hazards or `src/operator/capacity`, so that it cannot share their mistakes.

import { isDeepStrictEqual } from "node:util";
import {
  Deployment,
  Job,
  Node,
  PersistentVolumeClaim,
  Pod,
} from "../../../src/library/kube/kinds.ts";
import { hasPower, isSound } from "../../../src/library/simkube/controllers/nodes.ts";
import { hangsAnnotation } from "../../../src/simceph/pods/daemon-pods.ts";
import { hasQuorum } from "../../../src/simceph/state/observe.ts";
import { reportedPgs } from "../../../src/simceph/state/pg-reports.ts";
import { pgStates } from "../../../src/simceph/state/placement-groups.ts";
import { isReady } from "../live-daemons.ts";
import { poolsThatNeed } from "../pgs-that-need.ts";
import type { Life } from "./months-life.ts";
import { lacksOf } from "./months-needs.ts";
import { isUnderPressure } from "./months-neighbours.ts";
import { namespace } from "./months-site.ts";

const pgStatesOf = ({ ceph }: Life) => pgStates(ceph).map(({ state_name }) => state_name);

/** Whether the clients of every pool can write. */
export const canWrite = (life: Life): boolean =>
  hasQuorum(life.ceph) && pgStatesOf(life).every((state) => state.startsWith("active"));

/** Whether Ceph itself reports other states than its PGs have. */
export const isReportOutdated = ({ ceph }: Life): boolean =>
  !isDeepStrictEqual(reportedPgs(ceph), pgStates(ceph));

export const movesData = (life: Life): boolean =>
  pgStatesOf(life).some((state) => /recover|backfill/.test(state));

/** Whether Ceph copies data now, and not only has PGs that wait for their turn. */
export const copiesData = (life: Life): boolean =>
  pgStatesOf(life).some((state) => /recovering|backfilling/.test(state));

/** Whether a node is off with an application's volume, which no other node can then mount. */
export const holdsVolume = ({ user }: Life): boolean =>
  user
    .list(Node)
    .some((node) => !hasPower(node) && (node.status?.volumesAttached ?? []).length > 0);

/** Whether the Pod of an application does not run, as on a node without the CSI driver. */
export const hasStuckApplication = ({ user }: Life): boolean =>
  user.list(Pod).some((pod) => pod.metadata.namespace !== namespace && !isReady(pod));

/** The nodes whose loss would stop a pool or the quorum; none with OSDs on fewer than three. */
export function indispensableNodes(life: Life): string[] {
  const { ceph } = life;
  const idsOn = (node: string, type: string) =>
    life
      .pods(type)
      .filter(({ spec }) => spec?.nodeName === node)
      .flatMap(({ metadata }) => metadata.labels?.["ceph_daemon_id"] ?? []);
  if (life.nodes.filter((node) => idsOn(node, "osd").length > 0).length < 3) return [];
  return life.nodes.filter((node) => {
    const voters = ceph.quorum.filter((id) => !idsOn(node, "mon").includes(id));
    const stopped = poolsThatNeed(ceph, idsOn(node, "osd").map(Number));
    return voters.length * 2 <= ceph.mons.length || stopped.length > 0;
  });
}

/** The nodes that have failed, wholly or in part, and to which a daemon is bound. */
export function missedNodes(life: Life): string[] {
  const homes = life.user
    .list(Deployment, namespace)
    .filter(({ spec }) => spec?.replicas !== 0)
    // a mon that has left the monmap keeps its Deployment until the next pass
    .filter(
      ({ metadata: { labels: { mon } = {} } }) =>
        mon === undefined || life.ceph.mons.some(({ name }) => name === mon),
    )
    .map(({ spec }) => spec?.template.spec?.nodeSelector?.["kubernetes.io/hostname"]);
  return life.nodes.filter((name) => homes.includes(name) && !isSound(life.node(name)));
}

/** The names of the nodes and daemons that are broken now. */
export function brokenParts(life: Life): string[] {
  const dead = [...life.ceph.osds.values()].filter(({ uuid }) => life.deadDisks.has(uuid));
  return [
    ...missedNodes(life),
    ...dead.map(({ id }) => `osd.${id}`),
    ...(life.now < life.mgrsStartAt ? ["mgr"] : []),
  ];
}

/**
 * What the other judges accept as a reason for a drain, an update or a removal to wait: failed
 * nodes, dead disks, the victims of a bad edit, and an obstacle that keeps a daemon without a Pod.
 */
export function findCausesOfWaits(life: Life): string[] {
  const deployments = life.user.list(Deployment, namespace);
  const isRefused = ({ status }: Deployment) =>
    status?.conditions?.some(({ type }) => type === "ReplicaFailure") === true;
  const obstacles = life.unkindness && deployments.some(isRefused) ? [life.unkindness.named] : [];
  const missed = missedNodes(life);
  // the problem of a node stands for those of its daemons
  if (missed.length > 0) return missed;
  const dead = [...life.ceph.osds.values()].filter(({ uuid }) => life.deadDisks.has(uuid));
  const victims = deployments
    // the operator stops a mon that it replaces
    .filter(({ spec }) => spec?.replicas !== 0)
    .filter(({ spec }) => spec?.template.metadata?.annotations?.[hangsAnnotation] !== undefined)
    .map(({ metadata: { labels = {} } }) => [labels["ceph_daemon_type"], labels["ceph_daemon_id"]])
    .map(([type, id]) => (type === "osd" ? `osd.${id}` : `${type} ${id}`));
  return [...obstacles, ...dead.map(({ id }) => `osd.${id}`), ...victims];
}

/** Whether nothing lacks or is broken, all nodes are on, and daemons have their Pods and claims. */
export function isRunningWhole(life: Life): boolean {
  const haveTheirPods = life.user
    .list(Deployment, namespace)
    .every(({ spec, status }) => (status?.readyReplicas ?? 0) === (spec?.replicas ?? 1));
  const keepTheirClaims = life.user
    .list(PersistentVolumeClaim, namespace)
    .every(({ metadata }) => metadata.deletionTimestamp === undefined);
  return (
    haveTheirPods &&
    keepTheirClaims &&
    !life.isShutDown &&
    life.user.list(Node).every(isSound) &&
    brokenParts(life).length === 0 &&
    lacksOf(life).length === 0
  );
}

/** A text that changes whenever work gets on. A new Pod alone does not change it. */
export function stageOf(life: Life): string {
  const { ceph, user, cluster } = life;
  return JSON.stringify([
    cluster.metadata.generation,
    life.mgrsStartAt,
    life.kindAgainAt,
    life.failedAt,
    // a pass may now reach its time limit, and the next one gets more time
    life.slowness,
    user.list(Job, namespace).map(({ metadata, status }) => [metadata.uid, status?.succeeded]),
    ceph.quorum,
    ceph.pools.map(({ pool }) => pool),
    ceph.mgrs.map(({ name }) => name),
    [...ceph.osds.values()].map((osd) => [osd.up, osd.in]),
    pgStatesOf(life),
    user.list(Node).map((node) => [isSound(node), node.spec?.unschedulable, isUnderPressure(node)]),
    user
      .list(Deployment, namespace)
      .map(({ metadata }) => [metadata.generation, metadata.annotations]),
  ]);
}
