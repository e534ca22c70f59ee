import { msgr1Port, msgr2Port, parseMonHost } from "../../operator/ceph/mon-host.ts";
import { type DaemonPod, daemonPods, type SimDaemonType } from "../pods/daemon-pods.ts";
import { type DaemonView, lacksPeers } from "../pods/daemon-view.ts";
import { type CrushPlace, keepBuckets, placeOf, updatesCrushOnStart } from "./crush-place.ts";
import { advanceMoves, catchUp, markOsd } from "./data-moves.ts";
import { assignRanks, observeMdss } from "./mds.ts";
import { forgetDeletedPods, isTurn, listedProcesses } from "./one-name.ts";
import { advanceReports, changeMgr, delayReports } from "./pg-reports.ts";
import { finishPools } from "./placement-groups.ts";
import { observeClients } from "./sim-clients.ts";
import { smallestSize } from "./sim-pools.ts";
import {
  globalSetting,
  majority,
  releaseMajor,
  type SimMgr,
  type SimMon,
  type SimOsd,
  type SimPool,
  type SimState,
  stamp,
} from "./sim-state.ts";

export interface Observation {
  readonly view: DaemonView;
  readonly namespace: string;
  readonly version: string;
  readonly now: number;
}

/**
 * Updates a cluster from its Pods: the mons in quorum, the active mgr, and the OSDs that are up.
 */
export function observe(state: SimState, from: Observation): void {
  const { view, namespace, version, now } = from;
  finishPools(state, now);
  advanceMoves(state, now);
  advanceReports(state, now);
  markOut(state, now);
  observeClients(state, view, now);
  // other state that determines which daemons are up: keys, flags and the OSD map
  const noup = [state.osdFlags, ...state.crushNodeFlags.values()].filter((flags) =>
    flags.has("noup"),
  ).length;
  const seen = `${view.version?.() ?? Number.NaN} ${state.entities.size} ${state.osds.size} ${state.monEpoch} ${noup}`;
  if (state.seen === seen) {
    if (hasQuorum(state)) assignRanks(state, now);
    return;
  }
  state.seen = view.version === undefined ? "" : seen;
  const pods = (type: SimDaemonType) =>
    daemonPods(view, namespace, type, version).filter(
      ({ fsid }) => fsid === undefined || fsid === state.fsid,
    );
  if (state.keysOfPods !== undefined) forgetDeletedPods(state, [...pods("mgr"), ...pods("mds")]);
  observeMons(
    state,
    pods("mon").filter(({ version: its }) => major(its) >= state.minMonRelease),
    now,
  );
  if (!hasQuorum(state)) {
    if (state.pace !== undefined) noteEnded(state, [...pods("mgr"), ...pods("osd")]);
    return;
  }
  observeMgrs(state, listedProcesses(state, "mgr", pods("mgr"), now), now);
  observeOsds(state, pods("osd"), now);
  const mdss = listedProcesses(state, "mds", pods("mds"), now);
  observeMdss(state, mdss, (node) => lacksPeers(view, node), now);
  const pool = mgrPool(state, now);
  if (pool !== undefined) {
    state.poolMax = pool.pool;
    state.pools.push(pool);
    changeOsdMap(state, now);
  }
}

/**
 * Without a quorum the maps stay as they are. A daemon that ends meanwhile will start anew, even in
 * the same Pod.
 */
function noteEnded(state: SimState, pods: readonly DaemonPod[]): void {
  const running = new Set(pods.flatMap(({ uid, ready }) => (ready ? uid : [])));
  state.mgrs = state.mgrs.map((mgr) => (running.has(mgr.pod) ? mgr : { ...mgr, pod: "ended" }));
  for (const osd of state.osds.values()) if (osd.up && !running.has(osd.pod)) osd.pod = "ended";
}

const major = (version: string) => Number.parseInt(version, 10);

/** Whether a majority of the mons in the monmap is in quorum. */
export function hasQuorum(state: SimState): boolean {
  return state.quorum.length >= majority(state.mons.length);
}

/** Creates a new epoch of the OSD map. */
export function changeOsdMap(state: SimState, now: number): void {
  state.osdEpoch++;
  state.osdsChangedAt = now;
  state.osdEpochs.set(state.osdEpoch, now);
}

/** Creates a new epoch of the monmap, with a new election. */
export function changeMonMap(state: SimState, now: number): void {
  state.monEpoch++;
  state.monsChangedAt = now;
  elect(state, now);
}

/** Holds an election, in which the mons connect to each other anew. */
export function elect(state: SimState, now: number): void {
  state.quorumSince = now;
  state.electionEpoch += 2;
  for (const mon of state.mons.filter(({ isRefused }) => isRefused === true)) {
    mon.isRefused = false;
    state.seen = "";
  }
}

/**
 * Whether a mon with its store on this node was removed from the monmap. Such a mon exits on every
 * start.
 */
export function wasRemoved(
  state: SimState,
  mon: { readonly id: string; readonly nodeName: string },
): boolean {
  return state.monStores.has(storeOf(mon)) && !state.mons.some(({ name }) => name === mon.id);
}

export const storeOf = ({ id, nodeName }: { readonly id: string; readonly nodeName: string }) =>
  `${nodeName} ${id}`;

function observeMons(state: SimState, pods: readonly DaemonPod[], now: number): void {
  const ready = pods.filter((pod) => pod.ready);
  // a mon whose own addresses differ from those in the monmap runs, but does not join others
  const joins = (mon: SimMon, pod: DaemonPod) =>
    pod.host === mon.host &&
    mon.isRefused !== true &&
    (state.mons.length === 1 || pod.isMsgr2Only === (mon.port === msgr2Port));
  const inQuorum = () =>
    state.mons.filter((mon) => mon.runsElsewhere === true || ready.some((pod) => joins(mon, pod)));
  for (const mon of state.mons) {
    const pod = ready.find(({ host }) => host === mon.host);
    if (pod === undefined) continue;
    mon.name = pod.id;
    mon.version = pod.version;
    if (pod.monLocation !== undefined) mon.location = pod.monLocation;
  }
  if (inQuorum().length >= majority(state.mons.length)) {
    for (const pod of ready.filter(
      (each) => !state.mons.some((mon) => mon.host === each.host) && !wasRemoved(state, each),
    )) {
      if (state.stretch !== undefined && pod.monLocation === undefined) continue;
      // a mon comes back with a different address: remove the old entry
      state.mons = [...state.mons.filter(({ name }) => name !== pod.id), monOf(pod)];
      changeMonMap(state, now);
    }
  }
  const quorum = inQuorum().map(({ name }) => name);
  if (quorum.length === state.mons.length)
    state.minMonRelease = Math.max(
      state.minMonRelease,
      Math.min(...state.mons.map((mon) => major(mon.version))),
    );
  if (quorum.length >= majority(state.mons.length))
    for (const pod of ready) if (quorum.includes(pod.id)) state.monStores.add(storeOf(pod));
  if (quorum.join() === state.quorum.join()) return;
  state.quorum = quorum;
  elect(state, now);
}

/** A mon joins with the addresses that the other daemons have for it. */
function monOf(pod: DaemonPod): SimMon {
  const address = parseMonHost(pod.env("ROOK_CEPH_MON_HOST") ?? "").find(
    ({ host }) => host === pod.host,
  );
  const isNew = address !== undefined && address.v1 === undefined;
  return {
    name: pod.id,
    host: pod.host,
    port: isNew ? msgr2Port : msgr1Port,
    version: pod.version,
    ...(pod.monLocation ? { location: pod.monLocation } : {}),
  };
}

function observeMgrs(state: SimState, pods: readonly DaemonPod[], now: number): void {
  const running = pods
    .filter((pod) => pod.ready && state.entities.has(`mgr.${pod.id}`))
    .map(({ id, uid, name, version }): SimMgr => ({ name: id, pod: uid, podName: name, version }));
  // an mgr in a new Pod was down in between, even if unobserved, and queues behind the other
  // standbys. One that displaces a running process takes its place
  const hasStayed = (mgr: SimMgr, now: SimMgr) =>
    mgr.name === now.name && (mgr.pod === now.pod || isTurn(mgr.pod) || isTurn(now.pod));
  const stayed = state.mgrs.flatMap((mgr) => running.find((each) => hasStayed(mgr, each)) ?? []);
  const mgrs = [...stayed, ...running.filter((mgr) => !stayed.includes(mgr))];
  if (JSON.stringify(mgrs) === JSON.stringify(state.mgrs)) return;
  if (mgrs[0]?.pod !== state.mgrs[0]?.pod) changeMgr(state, mgrs.length > 0, now);
  state.mgrs = mgrs;
  state.mgrEpoch++;
}

/**
 * Whether Ceph lets an OSD of this version start with this `require_osd_release`: never an older
 * one, and a newer one by at most two releases.
 */
function suitsRelease(version: string, required: string): boolean {
  const ahead = major(version) - (releaseMajor(required) ?? major(version));
  return ahead >= 0 && ahead <= 2;
}

/** In stretch mode, a mon drops the session of an OSD whose bucket is not its own location. */
function hasMonInZone({ stretch, mons }: SimState, { location }: SimOsd): boolean {
  const zone = stretch && location.find(([type]) => type === stretch.domain);
  return zone === undefined || mons.some((mon) => mon.location === zone.join("="));
}

function observeOsds(state: SimState, pods: readonly DaemonPod[], now: number): void {
  // a volume is attached to one node, so the newest Pod of a portable OSD has taken it from the others
  const running = new Map(
    pods
      .filter(({ ready, hangs }) => ready && !hangs)
      .sort((a, b) => a.createdAt - b.createdAt)
      .map((pod) => [Number(pod.id), pod]),
  );
  for (const osd of state.osds.values()) {
    const pod = running.get(osd.id);
    const flags = [`osd.${osd.id}`, ...osd.location.map(([, name]) => name)].map((name) =>
      state.crushNodeFlags.get(name),
    );
    const isKeptDown =
      [state.osdFlags, ...flags].some((each) => each?.has("noup")) &&
      !(osd.up && osd.pod === pod?.uid);
    const mayJoin =
      pod !== undefined && suitsRelease(pod.version, state.requireOsdRelease) && !isKeptDown;
    const up =
      mayJoin &&
      state.entities.has(`osd.${osd.id}`) &&
      hasMonInZone(state, osd) &&
      hasBooted(state, osd, pod, now);
    // the mons ignore the reports of its failure, as if no other OSD were left to send any
    if (osd.up && pod === undefined && state.osdFlags.has("nodown")) continue;
    // a new Pod: the OSD was down in between, even if unobserved
    if (osd.up && (!up || pod?.uid !== osd.pod)) goDown(state, osd, now);
    if (pod !== undefined && up) {
      osd.version = pod.version;
      osd.hostname = pod.nodeName;
      osd.pod = pod.uid;
    }
    if (up === osd.up) continue;
    delayReports(state, now);
    osd.up = true;
    changeOsdMap(state, now);
    catchUp(state, osd, now);
    if (osd.autoOut) markOsd(state, osd, true, now);
    osd.autoOut = false;
    const isFirst = osd.upFrom === 0 || osd.isRecreated === true;
    delete osd.isRecreated;
    osd.upFrom = state.osdEpoch;
    if (pod !== undefined && updatesCrushOnStart(state)) takePlace(state, osd, pod);
    if (isFirst && !state.osdFlags.has("noin")) markOsd(state, osd, true, now);
  }
}

function takePlace(state: SimState, osd: SimOsd, pod: DaemonPod): void {
  const before = osd.location;
  osd.location = placeOf(state, osd, askedPlace(pod));
  if (osd.location !== before) keepBuckets(state, before);
}

/** An OSD answers its probe before it is up. */
function hasBooted(state: SimState, osd: SimOsd, pod: DaemonPod, now: number): boolean {
  const upAt = pod.readySince + (state.pace?.osdBootMs ?? 0);
  delete osd.upAt;
  if (state.pace === undefined || upAt <= now || (osd.up && osd.pod === pod.uid)) return true;
  osd.upAt = upAt;
  // no Pod will change when it comes up
  state.seen = "";
  return false;
}

function goDown(state: SimState, osd: SimOsd, now: number): void {
  delayReports(state, now);
  osd.up = false;
  changeOsdMap(state, now);
  osd.downAt = state.osdEpoch;
  osd.downStamp = now;
}

/** Ceph's defaults for `mon_osd_down_out_interval`, in milliseconds, and `mon_osd_min_in_ratio`. */
const downOutMs = 600_000;
const minInRatio = 0.75;

/**
 * Marks OSDs out that have been down for long, so that their data is copied to others; unless
 * `noout` is set or too many are already out.
 */
function markOut(state: SimState, now: number): void {
  const osds = [...state.osds.values()];
  for (const osd of osds) {
    if (!osd.in || osd.up || osd.upFrom === 0 || now - osd.downStamp < downOutMs) continue;
    const names = [`osd.${osd.id}`, ...osd.location.map(([, name]) => name)];
    const stays =
      state.osdFlags.has("noout") ||
      names.some((name) => state.crushNodeFlags.get(name)?.has("noout") === true);
    if (stays) continue;
    if (osds.filter((each) => each.in).length / osds.length < minInRatio) return;
    markOsd(state, osd, false, now);
    osd.autoOut = true;
    changeOsdMap(state, now);
  }
}

/** The place that an OSD names, or Ceph's default. */
const askedPlace = ({ location, nodeName }: DaemonPod): CrushPlace =>
  location.length > 0
    ? location
    : [
        ["root", "default"],
        ["host", nodeName],
      ];

/**
 * The pool that the first active mgr creates for itself once an OSD is up; undefined if it is not
 * due yet or already exists.
 */
export function mgrPool(state: SimState, now: number): SimPool | undefined {
  const isDue = state.mgrs.length > 0 && [...state.osds.values()].some((osd) => osd.up && osd.in);
  if (!isDue || state.pools.some(({ pool_name }) => pool_name === ".mgr")) return undefined;
  const size = Number(globalSetting(state, "osd_pool_default_size", ["mon"]) ?? 3);
  return {
    pool: state.poolMax + 1,
    pool_name: ".mgr",
    create_time: stamp(now),
    flags_names: "hashpspool",
    type: 1,
    size,
    min_size: smallestSize(state, size),
    crush_rule: 0,
    pg_num: 1,
    pg_num_target: 1,
    pg_placement_num_target: 1,
    pg_autoscale_mode: "on",
    quota_max_bytes: 0,
    quota_max_objects: 0,
    fast_read: false,
    erasure_code_profile: "",
    options: { pg_num_max: 32, pg_num_min: 1 },
    application_metadata: { mgr: {} },
  };
}
