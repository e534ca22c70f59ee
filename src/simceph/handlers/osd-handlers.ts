import { CephError } from "../../operator/ceph/ceph-error.ts";
import { allPlaces, keepBuckets } from "../state/crush-place.ts";
import { markOsd } from "../state/data-moves.ts";
import { changeOsdMap } from "../state/observe.ts";
import { isMgrNew, pgsOfMgr } from "../state/pg-reports.ts";
import { osdsOfPg, pgState, poolsBelowMinSize, samplePgs } from "../state/placement-groups.ts";
import { epochOfOsds } from "../state/sim-clients.ts";
import { osdsOfPool } from "../state/sim-pools.ts";
import { releaseMajor, releaseName, type SimOsd, stamp } from "../state/sim-state.ts";
import { newKey } from "./auth-handlers.ts";
import {
  blocklistAt,
  deviceList,
  isNew,
  newOsd,
  osdMap,
  osdMetadata,
  osdPerf,
  osdTree,
  osdUsage,
  pgsOn,
  poolAt,
} from "./osd-answers.ts";
import { list, monVersion, refuse, type SimCall, type SimHandlers, text } from "./sim-command.ts";

/** Releases that Ceph knows but the simulation does not support. */
const formerReleases: readonly string[] = ["luminous", "mimic", "nautilus", "octopus", "pacific"];

/** Commands for the OSD map and OSDs. */
export const osdHandlers: Readonly<SimHandlers> = {
  "osd dump": (call) => {
    const { state, command } = call;
    if (command["epoch"] === undefined) return osdMap(state);
    const at = state.osdEpochs.get(Number(command["epoch"]));
    if (at === undefined)
      throw refuse(call, "ENOENT", `there is no map for epoch ${text(call, "epoch")}`);
    // for old epochs only the time, the blocklist and the pools are known
    return {
      epoch: Number(command["epoch"]),
      fsid: state.fsid,
      modified: stamp(at),
      pools: state.pools.map((pool) =>
        poolAt(Number(command["epoch"]), pool, state.poolChanges?.get(pool.pool)),
      ),
      ...blocklistAt(state, Number(command["epoch"])),
    };
  },
  "osd tree": ({ state }) => osdTree(state),
  "osd df": ({ state }) => osdUsage(state),
  "osd perf": ({ state }) => osdPerf(state),
  "device get-health-metrics": (call) =>
    [...call.state.osds.values()].find(({ disk }) => disk?.id === text(call, "devid"))
      ?.smartSamples ?? {},
  "device ls": ({ state }) => deviceList(state),
  "pg repair": (call) => {
    call.state.damagedPgs = new Map(
      [...(call.state.damagedPgs ?? [])].filter(([pg]) => pg !== text(call, "pgid")),
    );
    return "";
  },
  "osd ls": ({ state }) => [...state.osds.keys()],
  "osd crush class ls": ({ state }) => [
    ...new Set(
      [...state.osds.values()].filter((osd) => osd.upFrom > 0).map((osd) => osd.deviceClass),
    ),
  ],
  "osd metadata": (call) => {
    if (call.command["id"] === undefined) return [...call.state.osds.values()].map(osdMetadata);
    return osdMetadata(known(call, text(call, "id")));
  },
  "osd new": (call) => {
    if (!isUuid(text(call, "uuid")))
      throw refuse(call, "EINVAL", `invalid UUID value '${text(call, "uuid")}'.`);
    return makeOsd(call);
  },
  "osd purge": (call) => remove(call, (osd) => osd.up),
  "osd purge-actual": (call) => remove(call, (osd) => osd.up),
  "osd purge-new": (call) => remove(call, (osd) => !isNew(osd)),
  "osd destroy-actual": (call) => destroy(call),
  "osd primary-affinity": (call) => {
    known(call, text(call, "id")).primaryAffinity =
      Math.floor(Number(text(call, "weight")) * 0x10000) / 0x10000;
    changeOsdMap(call.state, call.now);
    return "";
  },
  "osd out": (call) => mark(call, false),
  "osd in": (call) => mark(call, true),
  "osd ok-to-stop": (call) => {
    needMgr(call);
    const ids = osdIds(call);
    if (ids.length === 0) throw refuse(call, "EINVAL", "must specify one or more OSDs");
    const pools = isMgrNew(call.state) ? call.state.pools : poolsBelowMinSize(call.state, ids);
    const all = call.state.pools.reduce((sum, pool) => sum + pool.pg_num, 0);
    const count = pools.reduce((sum, pool) => sum + pool.pg_num, 0);
    const report = {
      ok_to_stop: count === 0,
      osds: ids,
      num_ok_pgs: all - count,
      num_not_ok_pgs: count,
    };
    if (count === 0) return report;
    const pgs = pools.flatMap((pool) =>
      Array.from({ length: pool.pg_num }, (_, n) => `${pool.pool}.${n.toString(16)}`),
    );
    throw new CephError(
      "EBUSY",
      call.command.prefix,
      `unsafe to stop osd(s) at this time (${count} PGs are or would become offline)`,
      {
        answer: { ...report, bad_become_inactive: pgs },
      },
    );
  },
  "osd safe-to-destroy": (call) => {
    needMgr(call);
    if (isMgrNew(call.state)) throw refuse(call, "EAGAIN", "the PGs have an unknown state");
    return safeToDestroy(call);
  },
  "pg stat": (call) => {
    needMgr(call);
    const num_pg_by_state = pgsOfMgr(call.state).map(({ state_name, count }) => ({
      name: state_name,
      num: count,
    }));
    return { pg_ready: !isMgrNew(call.state), pg_summary: { num_pg_by_state } };
  },
  // The simulation chooses no OSDs for single PGs, so each looks like one that has not reported.
  "pg dump": (call) => {
    needMgr(call);
    const pg_stats = call.state.pools.flatMap((pool) => {
      const report = { state: pgState(call.state, pool), up: [], acting: [] };
      return Array.from({ length: pool.pg_num }, (_, pg) => ({
        pgid: `${pool.pool}.${pg.toString(16)}`,
        ...report,
      }));
    });
    return { pg_ready: !isMgrNew(call.state), pg_stats };
  },
  "pg ls-by-pool": (call) => {
    needMgr(call);
    const { state } = call;
    const name = text(call, "poolstr");
    const pool = state.pools.find(({ pool_name }) => pool_name === name);
    if (pool === undefined) throw refuse(call, "ENOENT", `pool ${name} does not exist`);
    const { acting, complete } = osdsOfPg(state, pool);
    const report = {
      state: isMgrNew(state) ? "unknown" : pgState(state, pool),
      acting,
      avail_no_missing: complete.map(String),
      last_epoch_clean: state.growingPools?.has(pool.pool) ? 1 : state.osdEpoch,
    };
    const pg_stats = Array.from({ length: pool.pg_num }, (_, pg) => ({
      pgid: `${pool.pool}.${pg.toString(16)}`,
      ...report,
    }));
    return { pg_ready: !isMgrNew(state), pg_stats };
  },
  "pg ls-by-osd": (call) => {
    needMgr(call);
    const { state } = call;
    const osd = known(call, text(call, "osd"));
    if (!osd.up) throw refuse(call, "EAGAIN", `osd ${osd.id} is not up`);
    const pg_stats = state.pools.flatMap((pool) => {
      const is = pgState(state, pool);
      const isAsked =
        call.command["states"] === undefined ||
        list(call, "states").some((word) => is.includes(word));
      if (osdsOfPool(state, pool, [osd]).length === 0 || !isAsked) return [];
      return samplePgs(state, pool, osd).map((peers, pg) => ({
        pgid: `${pool.pool}.${pg.toString(16)}`,
        state: is,
        acting: [...new Set([osd.id, ...peers])],
        avail_no_missing: peers.map(String),
      }));
    });
    return { pg_ready: !isMgrNew(state), ...(pg_stats.length > 0 && { pg_stats }) };
  },
  "osd set": (call) => flag(call, true),
  "osd unset": (call) => flag(call, false),
  "osd set-group": (call) => bucketFlags(call, true),
  "osd unset-group": (call) => bucketFlags(call, false),
  "osd set-full-ratio": (call) => ratio(call, "full"),
  "osd set-backfillfull-ratio": (call) => ratio(call, "backfillfull"),
  "osd set-nearfull-ratio": (call) => ratio(call, "nearfull"),
  "osd require-osd-release": (call) => {
    const release = text(call, "release");
    checkRelease(call, release);
    const behind = [...call.state.osds.values()].some(
      (osd) => osd.up && releaseName(osd.version) < release,
    );
    if (behind)
      throw refuse(
        call,
        "EPERM",
        `not all up OSDs have CEPH_FEATURE_SERVER_${release.toUpperCase()} feature`,
      );
    if (call.state.requireOsdRelease !== release) changeOsdMap(call.state, call.now);
    call.state.requireOsdRelease = release;
    return "";
  },
};

/**
 * Ceph has no statistics of an OSD that is down: it then requires that all PGs are clean. In JSON,
 * a no is not an error.
 */
function safeToDestroy(call: SimCall): unknown {
  const { state } = call;
  const ids = osdIds(call);
  const isClean = state.pools.every((pool) => pgState(state, pool) === "active+clean");
  const osds = ids.flatMap((id) => state.osds.get(id) ?? []);
  const idsOf = (holds: (osd: SimOsd) => boolean) => osds.filter(holds).map(({ id }) => id);
  const active = idsOf(
    (osd) => (osd.in && state.pools.length > 0) || (osd.up && pgsOn(state, osd) > 0),
  );
  const missing = idsOf((osd) => !osd.up && !isClean && !active.includes(osd.id));
  const safe = ids.filter((id) => !active.includes(id) && !missing.includes(id));
  return { safe_to_destroy: safe, active, missing_stats: missing, stored_pgs: [] };
}

/** Creates an OSD with its key, or finds the one with this uuid, which may be any string here. */
export function makeOsd(call: SimCall): { osdid: number } {
  const { state, input } = call;
  const secrets = (input.trim() === "" ? {} : JSON.parse(input)) as {
    cephx_secret?: string;
    crush_device_class?: string;
    dmcrypt_key?: string;
  };
  const uuid = text(call, "uuid");
  const known = [...state.osds.values()].find((each) => each.uuid === uuid);
  const as = { deviceClass: secrets.crush_device_class ?? "hdd", version: call.version };
  const osd =
    known ?? recreated(call, uuid) ?? newOsd(state, uuid, { id: freeId(call, uuid), ...as });
  if (known === undefined) osd.createdAt = call.now;
  if (secrets.dmcrypt_key !== undefined && known === undefined) {
    state.configKeys.set(passphraseKeyOf(osd), secrets.dmcrypt_key);
    state.entities.set(lockboxOf(osd), {
      key: newKey(call),
      caps: { mon: `allow command "config-key get" with key="${passphraseKeyOf(osd)}"` },
    });
  }
  if (!state.entities.has(`osd.${osd.id}`)) {
    const caps = { mgr: "allow profile osd", mon: "allow profile osd", osd: "allow *" };
    state.entities.set(`osd.${osd.id}`, { key: secrets.cephx_secret ?? newKey(call), caps });
    changeOsdMap(state, call.now);
  }
  return { osdid: osd.id };
}

export const passphraseKeyOf = ({ uuid }: Pick<SimOsd, "uuid">): string =>
  `dm-crypt/osd/${uuid}/luks`;

const lockboxOf = ({ uuid }: SimOsd) => `client.osd-lockbox.${uuid}`;

/** The OSD that takes the requested id of a destroyed one, with its place, weight and class. */
function recreated({ state, command }: SimCall, uuid: string): SimOsd | undefined {
  const { isDestroyed, ...before } = state.osds.get(Number(command["id"])) ?? {
    isDestroyed: undefined,
  };
  if (!isDestroyed || !("id" in before)) return undefined;
  const osd: SimOsd = { ...before, uuid, isRecreated: true };
  state.osds.set(osd.id, osd);
  return osd;
}

function destroy(call: SimCall): string {
  const { state } = call;
  const osd = state.osds.get(Number(text(call, "id").replace(/^osd\./, "")));
  if (call.command["yes_i_really_mean_it"] !== true)
    throw refuse(call, "EPERM", "Are you SURE? Did you verify with 'ceph osd safe-to-destroy'?");
  if (osd === undefined || osd.isDestroyed) return "";
  if (osd.up) throw refuse(call, "EBUSY", `osd.${osd.id} is not \`down\`.`);
  for (const entity of [`osd.${osd.id}`, lockboxOf(osd)]) state.entities.delete(entity);
  state.configKeys.delete(passphraseKeyOf(osd));
  state.osds.set(osd.id, {
    ...osd,
    uuid: "00000000-0000-0000-0000-000000000000",
    isDestroyed: true,
  });
  changeOsdMap(state, call.now);
  return "";
}

/**
 * The id of a new OSD: the requested one, or the lowest free one. The remaining user of a removed
 * OSD blocks its id.
 */
function freeId(call: SimCall, uuid: string): number {
  const { osds, entities } = call.state;
  let id = call.command["id"] === undefined ? 0 : Number(text(call, "id"));
  if (call.command["id"] === undefined) while (osds.has(id)) id++;
  if (osds.has(id))
    throw refuse(call, "EINVAL", `id ${id} already in use and does not match uuid ${uuid}`);
  if (entities.has(`osd.${id}`))
    throw refuse(call, "EEXIST", `entity osd.${id} exists but key does not match`);
  return id;
}

/** An OSD's answer to `tell`. */
export const osdTellHandlers: Readonly<SimHandlers> = {
  getomap: (call) => {
    const pool = call.state.pools.find(({ pool_name }) => pool_name === text(call, "pool"));
    if (pool === undefined) throw refuse(call, "ENOENT", "invalid pool");
    const keys = call.state.objects.get(pool.pool)?.get(text(call, "objname"));
    return keys === undefined
      ? "error=-2"
      : `header=${keys.map((key) => ` key=${key} val=\u0004`).join("")}`;
  },
  version: ({ version }) => ({ version, release: releaseName(version), release_type: "stable" }),
  status: (call) => {
    const osd = known(call, String(call.command["osd"]));
    const { fsid, pools } = call.state;
    const newest = String(epochOfOsds(call.state, call.now));
    return {
      cluster_fsid: fsid,
      osd_fsid: osd.uuid,
      whoami: osd.id,
      state: "active",
      newest_map: newest,
      num_pgs: pools.length,
    };
  },
};

/** The OSD ids in a command; the OSDs may not exist. */
function osdIds(call: SimCall): number[] {
  return list(call, "ids").map((word) => {
    const id = word.replace(/^osd\./, "");
    if (!/^\d+$/.test(id))
      throw refuse(
        call,
        "EINVAL",
        `Expected option value to be integer, got '${id}'invalid osd id '${id}'`,
      );
    return Number(id);
  });
}

/**
 * Rejects a release that the mons do not know, one that is more than a release behind them, and a
 * downgrade.
 */
function checkRelease(call: SimCall, release: string): void {
  const wanted = releaseMajor(release);
  const required = releaseMajor(call.state.requireOsdRelease);
  const mons = Number.parseInt(monVersion(call), 10);
  if (wanted === undefined && !formerReleases.includes(release))
    throw refuse(call, "EINVAL", `unrecognized release ${release}`);
  if (wanted !== undefined && wanted > mons)
    throw refuse(call, "EINVAL", `unrecognized release ${release}`);
  if (wanted === undefined || wanted < mons - 2)
    throw refuse(call, "EPERM", "not supported for this release");
  if (required !== undefined && wanted < required)
    throw refuse(call, "EPERM", "require_osd_release cannot be lowered once it has been set");
}

function known(call: SimCall, id: string): SimOsd {
  const number = Number(id.replace(/^osd\./, ""));
  const osd = call.state.osds.get(number);
  if (osd === undefined) throw refuse(call, "ENOENT", `osd.${number} does not exist`);
  return osd;
}

function remove(call: SimCall, isInUse: (osd: SimOsd) => boolean): string {
  const id = Number(text(call, "id").replace(/^osd\./, ""));
  const osd = call.state.osds.get(id);
  if (
    osd?.in === true &&
    call.state.pools.length > 0 &&
    call.command["yes_i_really_mean_it"] !== true
  )
    throw refuse(call, "EBUSY", `OSD(s) ${id} have PGs currently mapped to them.`);
  if (call.command["yes_i_really_mean_it"] !== true)
    throw refuse(call, "EPERM", "Are you SURE? Did you verify with 'ceph osd safe-to-destroy'?");
  if (osd === undefined) return "";
  if (isInUse(osd)) throw refuse(call, "EBUSY", `osd.${id} is not \`down\`.`);
  call.state.osds.delete(id);
  keepBuckets(call.state, osd.location);
  call.state.configKeys.delete(passphraseKeyOf(osd));
  for (const entity of [`osd.${id}`, lockboxOf(osd)]) call.state.entities.delete(entity);
  changeOsdMap(call.state, call.now);
  return "";
}

function mark(call: SimCall, isIn: boolean): string {
  for (const osd of osdIds(call).flatMap((id) => call.state.osds.get(id) ?? [])) {
    if (osd.in === isIn) continue;
    markOsd(call.state, osd, isIn, call.now);
    changeOsdMap(call.state, call.now);
  }
  return "";
}

function flag(call: SimCall, isSet: boolean): string {
  const name = text(call, "key");
  if (!flagsOfAll.includes(name)) throw refuse(call, "EINVAL", `unrecognized flag '${name}'`);
  const flags = name === "pause" ? ["pauserd", "pausewr"] : [name];
  if (flags.every((each) => call.state.osdFlags.has(each) === isSet)) return "";
  for (const each of flags)
    if (isSet) call.state.osdFlags.add(each);
    else call.state.osdFlags.delete(each);
  changeOsdMap(call.state, call.now);
  return "";
}

const flagsOfAll: readonly string[] = [
  "full",
  "pause",
  "noup",
  "nodown",
  "noout",
  "noin",
  "nobackfill",
  "norebalance",
  "norecover",
  "noscrub",
  "nodeep-scrub",
  "notieragent",
  "nosnaptrim",
  "noautoscale",
  "pglog_hardlimit",
];
const flagsOfBuckets: readonly string[] = ["noup", "nodown", "noin", "noout"];

/** Sets or clears flags on buckets or single OSDs. */
function bucketFlags(call: SimCall, isSet: boolean): string {
  const { state } = call;
  const flags = text(call, "flags").split(",");
  const unknown = flags.find((name) => !flagsOfBuckets.includes(name));
  if (unknown !== undefined) throw refuse(call, "EINVAL", `unrecognized flag '${unknown}'`);
  const buckets = new Set([
    ...[...state.osds.keys()].map((id) => `osd.${id}`),
    ...allPlaces(state).flatMap((place) => place.map(([, name]) => name)),
  ]);
  if (list(call, "who").length === 0)
    throw refuse(call, "EINVAL", "must specify at least one or more targets to set/unset");
  for (const name of list(call, "who").flatMap((word) => osdsNamedBy(state, word) ?? word)) {
    if (!buckets.has(name)) throw refuse(call, "EINVAL", `unable to parse item '${name}'`);
    const before = state.crushNodeFlags.get(name) ?? new Set<string>();
    const after = new Set([...before, ...flags].filter((each) => isSet || !flags.includes(each)));
    if (after.size === before.size) continue;
    if (after.size === 0) state.crushNodeFlags.delete(name);
    else state.crushNodeFlags.set(name, after);
    changeOsdMap(state, call.now);
  }
  return "";
}

/**
 * The existing OSDs that a word means; undefined if it means none. Ceph tries this before it looks
 * for a bucket, so `01` is osd.1 even if a rack has that name.
 */
function osdsNamedBy(state: SimCall["state"], word: string): string[] | undefined {
  const ids = [...state.osds.keys()];
  if (["any", "all", "*"].includes(word)) return ids.map((id) => `osd.${id}`);
  const number = Number(/^(?:osd\.)?(\d+)$/.exec(word)?.[1]);
  if (!(number <= 0xffff)) return undefined;
  return ids.includes(number) ? [`osd.${number}`] : [];
}

function ratio(call: SimCall, name: "full" | "backfillfull" | "nearfull"): string {
  call.state.osdRatios[name] = Number(text(call, "ratio"));
  changeOsdMap(call.state, call.now);
  return "";
}

/** The mons forward some commands to the mgr, and wait until one is active. */
function needMgr(call: SimCall): void {
  if (call.state.mgrs.length === 0)
    throw new CephError("timedOut", call.command.prefix, "no mgr is active");
}

/** Whether a string is a uuid in the format of `uuidgen`. */
export function isUuid(text: string): boolean {
  return /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(text);
}
