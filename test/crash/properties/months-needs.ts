import {
  ConfigMap,
  Deployment,
  Node,
  type Pod,
  PodDisruptionBudget,
} from "../../../src/library/kube/kinds.ts";
import { budgetsOf } from "../../../src/library/simkube/api/evict.ts";
import type { SimObject } from "../../../src/library/simkube/api/sim-object.ts";
import {
  isOutOfService,
  isSound,
  outOfService,
} from "../../../src/library/simkube/controllers/nodes.ts";
import { ReplicaSet } from "../../../src/library/simkube/controllers/sim-kinds.ts";
import { hangsAnnotation } from "../../../src/simceph/pods/daemon-pods.ts";
import { hasQuorum } from "../../../src/simceph/state/observe.ts";
import { isTurn } from "../../../src/simceph/state/one-name.ts";
import { pgStates } from "../../../src/simceph/state/placement-groups.ts";
import type { SimOsd } from "../../../src/simceph/state/sim-state.ts";
import { dangerousBudgets } from "../budget-invariants.ts";
import { secondWriters, watchFences } from "../fence-invariants.ts";
import { isReady, liveDaemons } from "../live-daemons.ts";
import { poolsThatNeed } from "../pgs-that-need.ts";
import { hour, type Life, minute, type Watcher } from "./months-life.ts";
import { isUnderPressure } from "./months-neighbours.ts";
import { namespace } from "./months-site.ts";

/** Kubernetes needs 40 s to miss a node. Until it has, no budget can follow. */
const noticedAfterMs = minute;

/** Throws as soon as the operator fails its users. The times are those that the manual promises. */
export function watchNeeds(life: Life): Watcher {
  const broken: string[] = [];
  const lasted = new Map<string, number>();
  /** The OSDs that were up when they got a bad update, and still have it. */
  const victims = new Set<number>();
  let osds = new Map(life.ceph.osds);
  /** The pass that is under way when a shutdown begins cannot know of it. */
  let wasShutDown = false;
  /** A lost mon leaves the monmap first if its successor needs its address. */
  let wasMonLost = false;
  const needsNewMon = () =>
    hasLostMon(life, (id) => lasted.get(outOfQuorum(id)) ?? 0) ||
    (wasMonLost && life.ceph.mons.length < 3);
  const watcher: Watcher = {
    enter: () => {
      watchFences(life.world.sim, life.world.clock, (violation) => broken.push(violation));
      life.world.sim.store.subscribe(({ kind }, { type, object, before }) => {
        if (
          kind === "Deployment" &&
          wasShutDown &&
          life.isShutDown &&
          (type !== "modified" || object.metadata.generation !== before?.metadata.generation)
        )
          broken.push(`Deployment ${object.metadata.name} was ${type} during a shutdown`);
        if (
          kind === "Pod" &&
          type === "modified" &&
          before?.metadata.deletionTimestamp === undefined
        )
          broken.push(...judgeStop(life, object));
        if (kind === "Deployment" && type === "modified" && hangs(object) !== hangs(before)) {
          const id = idOf(object);
          if (hangs(object) && life.ceph.osds.get(id)?.up === true) victims.add(id);
          else victims.delete(id);
          // an update stops after two OSDs that do not come back
          if (victims.size > 2)
            broken.push(
              `an update has stopped osd.${[...victims].join(", osd.")}, and none has come back`,
            );
        }
        if (
          kind === "Deployment" &&
          type === "added" &&
          !life.movesMons &&
          object.metadata.labels?.["app"] === "rook-ceph-mon" &&
          !needsNewMon()
        )
          broken.push("a mon was created, although none is lost");
      });
    },
    check: (ms) => {
      wasShutDown = life.isShutDown;
      const purged = [...osds.values()].filter(
        ({ id, uuid, hostname, isDestroyed }) =>
          isDestroyed !== true &&
          life.ceph.osds.get(id)?.uuid !== uuid &&
          !life.deadDisks.has(uuid) &&
          !life.migrating.includes(uuid) &&
          hostname !== life.leaving,
      );
      osds = new Map(life.ceph.osds);
      broken.push(
        ...purged.map(({ id }) => `osd.${id} was purged, but its disk works`),
        ...openDomains(life),
        ...secondWriters(life.world.sim),
      );
      const all = [
        ...unsafeBudgets(life),
        ...blockedDrains(life),
        ...deadOsds(life),
        ...fights(life),
        ...absentMons(life, lasted),
      ];
      // the operator owes nothing during a shutdown but to keep still
      const states = new Map(
        all.filter(([, limitMs]) => !life.isShutDown || limitMs === Number.POSITIVE_INFINITY),
      );
      for (const what of lasted.keys()) if (!states.has(what)) lasted.delete(what);
      for (const [what, limitMs] of states) {
        const sofar = lasted.has(what) ? (lasted.get(what) ?? 0) + ms : 0;
        lasted.set(what, sofar);
        if (sofar > limitMs) broken.push(`${what}, for ${Math.round(sofar / 1000)} s`);
      }
      wasMonLost = needsNewMon();
      if (broken.length > 0) throw new Error(broken[0]);
    },
  };
  watcher.enter();
  return watcher;
}

/** Something that is so now, and for how many milliseconds it may stay so. */
type Lasting = readonly [what: string, limitMs: number];

const templateOf = (object?: SimObject) => (object as Deployment | undefined)?.spec?.template;
const hangs = (object?: SimObject) =>
  templateOf(object)?.metadata?.annotations?.[hangsAnnotation] !== undefined;
const idOf = ({ metadata }: Pick<Pod, "metadata">) => Number(metadata.labels?.["ceph-osd-id"]);
const hasJustFailed = (life: Life) => life.now - life.failedAt < noticedAfterMs;
const domainOf = ({ site }: Life, { location }: SimOsd) =>
  location.find(([type]) => type === (site.on === "disks" ? "host" : "zone"))?.[1];
export const isInService = (node: Node) =>
  isSound(node) &&
  node.spec?.unschedulable !== true &&
  !isOutOfService(node) &&
  !isUnderPressure(node);

/** A portable OSD may have left a Pod behind on a lost node. */
function runsOsd({ ceph }: Life, pod: Pod): boolean {
  const osd = ceph.osds.get(idOf(pod));
  return osd?.up === true && osd.pod === pod.metadata.uid;
}

/**
 * Whether Kubernetes deletes this Pod because it no longer tolerates a taint of its node. No budget
 * prevents that. An eviction comes before that time, and an update scales the Pod's ReplicaSet to 0.
 */
function isDeletedByTaint({ user, now }: Life, { metadata, spec }: Pod): boolean {
  const node = user.get(Node, { name: spec?.nodeName ?? "" });
  const set = user.get(ReplicaSet, { namespace, name: metadata.ownerReferences?.[0]?.name ?? "" });
  if (node === undefined || set?.spec.replicas !== 1) return false;
  const ready = node.status?.conditions?.find(({ type }) => type === "Ready");
  const taintedForMs = now - Date.parse(ready?.lastTransitionTime ?? "");
  return (node.spec?.taints ?? []).some(({ key, effect }) => {
    if (effect !== "NoExecute") return false;
    if (key === outOfService) return true;
    const toleration = spec?.tolerations?.find(
      (each) => each.key === undefined || each.key === key,
    );
    // Kubernetes gives each Pod a toleration of five minutes, unless it has its own
    const seconds = toleration === undefined ? 300 : toleration.tolerationSeconds;
    return seconds !== undefined && taintedForMs >= seconds * 1000;
  });
}

/** No eviction and no update may make a PG inactive. */
function judgeStop(life: Life, pod: Pod): string[] {
  const isStopped =
    pod.metadata.deletionTimestamp !== undefined &&
    pod.metadata.labels?.["app"] === "rook-ceph-osd";
  if (!isStopped || !isReady(pod) || !runsOsd(life, pod) || hasJustFailed(life) || life.isShutDown)
    return [];
  if (isDeletedByTaint(life, pod)) return [];
  const stopping = life
    .pods("osd")
    .filter((each) => each.metadata.deletionTimestamp !== undefined && runsOsd(life, each));
  const needing = poolsThatNeed(life.ceph, [idOf(pod), ...stopping.map(idOf)]);
  return needing.length === 0 ? [] : [`osd.${idOf(pod)} was stopped, although PGs need it`];
}

/** Nor may a budget allow one that would, for longer than a pass takes. */
function unsafeBudgets(life: Life): Lasting[] {
  const { sim } = life.world;
  return hasJustFailed(life)
    ? []
    : dangerousBudgets(sim, namespace, liveDaemons(sim, namespace)).what.map((what) => [
        what,
        15_000,
      ]);
}

function openDomains(life: Life): string[] {
  const free = life
    .pods("osd")
    .filter((pod) => budgetsOf(life.world.sim.store, pod as unknown as SimObject).length === 0);
  const holding = free
    .flatMap((pod) => life.ceph.osds.get(idOf(pod)) ?? [])
    .filter((osd) => osd.up && osd.in);
  const domains = new Set(holding.map((osd) => domainOf(life, osd)));
  return domains.size > 1
    ? [`the failure domains ${[...domains].join(" and ")} are open together`]
    : [];
}

/**
 * No operator can start a new mon whose Pod Kubernetes refuses, or whose spec makes it crash. What
 * needs that mon may wait, if the status names the cause.
 */
function saysWhyNoMonStarts({ unkindness, cluster }: Life): boolean {
  const message = cluster.status?.message ?? "";
  const crashes = cluster.spec.annotations?.["all"]?.[hangsAnnotation] !== undefined;
  if (crashes && /mon.* is crash-looping/.test(message)) return true;
  return unkindness !== undefined && message.includes(unkindness.named);
}

/** A drain ends while no copy is missing but those of its own node, and all other daemons run. */
function blockedDrains(life: Life): Lasting[] {
  const { ceph, site } = life;
  return [...life.drains].flatMap(([name, { daemons }]): Lasting[] => {
    const holders = [...ceph.osds.values()].filter((osd) => osd.in || osd.move !== undefined);
    const haveCopies = holders.every(
      (osd) => osd.move?.type !== "recovery" && (osd.up || daemons.has(`osd.${osd.id}`)),
    );
    const filled = holders.filter((osd) => osd.in && osd.move === undefined);
    const hasDomains = new Set(filled.map((osd) => domainOf(life, osd))).size >= 3;
    const haveMons = ceph.mons.every(
      (mon) => ceph.quorum.includes(mon.name) || daemons.has(`mon.${mon.name}`),
    );
    const haveNodes = life.user
      .list(Node)
      .every((node) => (node.metadata.name === name ? isSound(node) : isInService(node)));
    const lacksThirdMon = ceph.mons.length < 3 && saysWhyNoMonStarts(life);
    const isFree =
      !lacksThirdMon &&
      haveCopies &&
      hasDomains &&
      haveMons &&
      haveNodes &&
      hasQuorum(ceph) &&
      ceph.mgrs.length === site.mgrs;
    return isFree
      ? [[`the drain of ${name} does not end, although no copy is missing`, 5 * minute]]
      : [];
  });
}

function deadOsds(life: Life): Lasting[] {
  const { ceph } = life;
  const isClean =
    hasQuorum(ceph) &&
    ceph.mgrs.length > 0 &&
    pgStates(ceph).every(({ state_name }) => state_name === "active+clean");
  if (!isClean || !life.user.list(Node).every(isInService)) return [];
  // An OSD may fail because of its change, and its removal would let that change continue. So none
  // is removed while an update is stuck, which the status must say.
  const mayBeStuck = life.isUpdateBad || life.unkindness !== undefined;
  if (mayBeStuck && life.cluster.status?.message?.includes("Updating ")) return [];
  const dead = [...ceph.osds.values()].filter((osd) => life.deadDisks.has(osd.uuid) && !osd.in);
  return dead.map(({ id }) => [
    `osd.${id} is dead and stays, although Ceph has copied its data`,
    4 * hour,
  ]);
}

function fights({ ceph }: Life): Lasting[] {
  const names = [
    ...ceph.mgrs.flatMap(({ name, pod }) => (isTurn(pod) ? `mgr.${name}` : [])),
    ...ceph.fsMap.mdss.flatMap(({ name, uid }) => (isTurn(uid) ? `mds.${name}` : [])),
  ];
  // without a quorum, the maps stay as they were
  return hasQuorum(ceph) ? names.map((name) => [`${name} runs twice`, 2 * minute]) : [];
}

const outOfQuorum = (id: string) => `mon.${id} is out of quorum`;

/** The mons that are out of a quorum, by their ids, each with its node. */
function monsOut(life: Life): (readonly [id: string, node: Node])[] {
  if (!hasQuorum(life.ceph)) return [];
  return life.user.list(Deployment, namespace).flatMap(({ metadata, spec }) => {
    const id = metadata.labels?.["mon"];
    if (id === undefined || life.ceph.quorum.includes(id)) return [];
    const name = spec?.template.spec?.nodeSelector?.["kubernetes.io/hostname"] ?? "";
    return life.nodes.includes(name) ? [[id, life.node(name)] as const] : [];
  });
}

function absentMons(life: Life, lasted: ReadonlyMap<string, number>): Lasting[] {
  // a mon that was out before the others lost their quorum gets no new time
  if (!hasQuorum(life.ceph))
    return life.ceph.mons
      .map(({ name }) => outOfQuorum(name))
      .filter((what) => lasted.has(what))
      .map((what) => [what, Number.POSITIVE_INFINITY]);
  const taken = new Set(
    life
      .pods("mon")
      .map(({ spec }) => spec?.nodeName ?? spec?.nodeSelector?.["kubernetes.io/hostname"]),
  );
  const hasSpare = life.user
    .list(Node)
    .some((node) => isInService(node) && !taken.has(node.metadata.name));
  return monsOut(life).flatMap(([id, node]): Lasting[] => [
    [outOfQuorum(id), Number.POSITIVE_INFINITY],
    ...(hasSpare && !isSound(node) && !saysWhyNoMonStarts(life)
      ? [[`mon.${id} is not replaced, although a node is free`, hour] as const]
      : []),
  ]);
}

/**
 * A mon gets ten minutes beside a quorum, twenty after a drain, and stays once its node has its Pod
 * again.
 */
function hasLostMon(life: Life, outForMs: (id: string) => number): boolean {
  return monsOut(life).some(([id, node]) => {
    const isDrained = !life
      .pods("mon")
      .some(
        ({ metadata, spec }) => metadata.labels?.["mon"] === id && spec?.nodeName !== undefined,
      );
    const deployment = life.user.get(Deployment, { namespace, name: `rook-ceph-mon-${id}` });
    // a mon that crashes with a bad edit looks like one with a broken store
    if (hangs(deployment as SimObject | undefined))
      return outForMs(id) >= 10 * minute - noticedAfterMs;
    const isRefused = deployment?.status?.conditions?.some(({ type }) => type === "ReplicaFailure");
    const mayBeDrain = node.spec?.unschedulable === true || (isInService(node) && !isRefused);
    const promisedMs = (mayBeDrain ? 20 : 10) * minute;
    return (isDrained || !isInService(node)) && outForMs(id) >= promisedMs - noticedAfterMs;
  });
}

/** What keeps the cluster from being whole. The node that is leaving may be cordoned. */
export function lacksOf(life: Life): string[] {
  const { ceph, cluster } = life;
  const budget = life.user.get(PodDisruptionBudget, { namespace, name: "rook-ceph-osd" });
  const lacks = {
    "the cluster is not Ready":
      cluster.status?.conditions?.find(({ type }) => type === "Ready")?.status !== "True",
    "an OSD is down": [...ceph.osds.values()].some(({ up }) => !up),
    "PGs are not clean": pgStates(ceph).some(({ state_name }) => state_name !== "active+clean"),
    "there are not three mons": ceph.quorum.length !== 3 || ceph.mons.length !== 3,
    "a node is still fenced":
      life.user.list(Node).some(isOutOfService) || (ceph.blocklist?.size ?? 0) > 0,
    "a fence is still recorded":
      Object.keys(life.user.get(ConfigMap, { namespace, name: "jackdaw-fences" })?.data ?? {})
        .length > 0,
    "noout is still set": ceph.crushNodeFlags.size > 0 || ceph.osdFlags.has("noout"),
    "a node is cordoned": life.nodes.some(
      (name) => name !== life.leaving && life.node(name).spec?.unschedulable === true,
    ),
    "no drain is possible": budget?.status?.disruptionsAllowed !== 1,
    "an OSD has another version": [...ceph.osds.values()].some(
      ({ version }) => cluster.spec.cephVersion?.image?.endsWith(version) !== true,
    ),
  };
  return Object.entries(lacks).flatMap(([what, isSo]) => (isSo ? what : []));
}
