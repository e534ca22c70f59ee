import { hostPort } from "../../operator/ceph/mon-host.ts";
import { assignFirstRank, failRanks, followersOf, isDegraded, preferenceOf } from "../state/mds.ts";
import type { SimFilesystem, SimMds } from "../state/sim-filesystem.ts";
import { fullVersion, type SimPool, type SimState, stamp } from "../state/sim-state.ts";
import {
  flagValue,
  list,
  refuse,
  type SimCall,
  type SimHandlers,
  text,
  wholeNumber,
} from "./sim-command.ts";

/** Commands for file systems and MDSs. */
export const fsHandlers: Readonly<SimHandlers> = {
  "fs dump": ({ state }) => ({
    epoch: state.fsMap.epoch,
    default_fscid: [...state.fsMap.filesystems.values()][0]?.id ?? -1,
    feature_flags: { enable_multiple: state.fsMap.severalAllowed, ever_enabled_multiple: true },
    standbys: state.fsMap.mdss
      .filter((mds) => mds.state === "standby")
      .map((mds) => infoOf(state, mds)),
    filesystems: [...state.fsMap.filesystems.values()].map((filesystem) =>
      mapOf(state, filesystem),
    ),
  }),
  "fs get": (call) => mapOf(call.state, known(call)),
  "fs ls": ({ state }) =>
    [...state.fsMap.filesystems.values()].map(({ name, metadataPool, dataPools }) => ({
      name,
      metadata_pool: poolById(state, metadataPool)?.pool_name ?? "",
      metadata_pool_id: metadataPool,
      data_pool_ids: dataPools,
      data_pools: dataPools.map((id) => poolById(state, id)?.pool_name ?? ""),
    })),
  "fs flag set": (call) => {
    const flag = text(call, "flag_name");
    if (flag !== "enable_multiple") throw refuse(call, "EINVAL", `Unknown flag '${flag}'`);
    call.state.fsMap.severalAllowed = flagValue(call, "val");
    return "";
  },
  "fs new": (call) => {
    const { state, now } = call;
    const { fsMap } = state;
    const name = text(call, "fs_name");
    if (name === "") throw refuse(call, "EINVAL", "Filesystem name may not be empty");
    const metadata = poolNamed(call, text(call, "metadata"));
    const data = poolNamed(call, text(call, "data"));
    const there = fsMap.filesystems.get(name);
    if (there !== undefined) {
      if (there.metadataPool === metadata.pool && there.dataPools[0] === data.pool) return "";
      throw refuse(call, "EINVAL", `filesystem already exists with name '${name}'`);
    }
    if (fsMap.filesystems.size > 0 && !fsMap.severalAllowed)
      throw refuse(call, "EINVAL", "Creation of multiple filesystems is disabled.");
    checkNewPools(call, metadata, data);
    const id = newId(call);
    // the first MDS then reads the rank's metadata, and does not create it
    const recovers = call.command["recover"] === true;
    fsMap.lastId = Math.max(fsMap.lastId, id);
    fsMap.epoch += 1;
    fsMap.filesystems.set(name, {
      id,
      name,
      createdAt: now,
      changedAt: now,
      metadataPool: metadata.pool,
      dataPools: [data.pool],
      maxMds: 1,
      oldMaxMds: 0,
      standbyCountWanted: undefined,
      allowStandbyReplay: false,
      joinable: !recovers,
      ranks: new Map(recovers ? [[0, undefined]] : []),
      stopped: new Set(),
      groups: new Map(),
      subvolumes: new Set(),
      snapshots: new Map(),
    });
    tag(
      state,
      { ...metadata, options: { ...metadata.options, ...ofMetadata } },
      { metadata: name },
    );
    tag(state, data, { data: name });
    assignFirstRank(state, known(call), now);
    return "";
  },
  "fs add_data_pool": (call) => {
    const filesystem = known(call);
    const pool = poolNamed(call, text(call, "pool"));
    const owner = ownerOf(call.state, pool.pool);
    if (isOfOthers(pool))
      throw refuse(
        call,
        "EINVAL",
        `RADOS pool '${pool.pool_name}' has another non-CephFS application enabled.`,
      );
    if (owner === undefined && pool.type === 3 && !pool.flags_names.includes("ec_overwrites"))
      throw refuse(
        call,
        "EINVAL",
        `pool '${pool.pool_name}' (id '${pool.pool}') is an erasure-coded pool, with no overwrite support`,
      );
    checkUntagged(call, pool);
    filesystem.dataPools.push(pool.pool);
    call.state.fsMap.epoch += 1;
    tag(call.state, pool, { data: filesystem.name });
    return "";
  },
  "fs set": (call) => {
    const filesystem = known(call);
    set(call, filesystem, text(call, "var"), text(call, "val"));
    filesystem.changedAt = call.now;
    call.state.fsMap.epoch += 1;
    return "";
  },
  "fs fail": (call) => {
    const filesystem = known(call);
    filesystem.joinable = false;
    filesystem.changedAt = call.now;
    failRanks(call.state, filesystem);
    call.state.fsMap.epoch += 1;
    return "";
  },
  "fs rm": (call) => {
    const { state, command } = call;
    const filesystem = state.fsMap.filesystems.get(text(call, "fs_name"));
    if (command["yes_i_really_mean_it"] !== true)
      throw refuse(call, "EPERM", "this is a DESTRUCTIVE operation");
    if (filesystem === undefined) return "";
    if (state.fsMap.mdss.some((mds) => mds.filesystem === filesystem.name))
      throw refuse(
        call,
        "EINVAL",
        "all MDS daemons must be inactive/failed before removing filesystem. See `ceph fs fail`.",
      );
    state.fsMap.filesystems.delete(filesystem.name);
    state.fsMap.epoch += 1;
    return "";
  },
  "mds metadata": ({ state }) =>
    state.fsMap.mdss.map(({ name, version, podName }) => ({
      name,
      ceph_version: fullVersion(version),
      pod_name: podName,
    })),
  "mds ok-to-stop": (call) => {
    const { state } = call;
    const ids = list(call, "ids");
    const filesystems = [...state.fsMap.filesystems.values()];
    if (filesystems.some((filesystem) => isDegraded(state, filesystem)))
      throw refuse(call, "EBUSY", "one or more filesystems is currently degraded");
    const stays = ({ name }: SimMds) => !ids.includes(name);
    const unfollowed = filesystems.flatMap((filesystem) => {
      const followers = followersOf(state, filesystem).filter(stays);
      return state.fsMap.mdss
        .filter((mds) => !stays(mds) && filesystem.ranks.get(mds.rank) === mds.gid)
        .filter((mds) => !followers.some(({ rank }) => rank === mds.rank));
    });
    const free = state.fsMap.mdss.filter((mds) => mds.state === "standby" && stays(mds));
    if (unfollowed.length > free.length)
      throw refuse(
        call,
        "EBUSY",
        `insufficent standby MDS daemons to stop active gids ${unfollowed.map(({ gid }) => gid).join(",")} and/or standby gids `,
      );
    return "";
  },
};

/** Whether another application uses the pool. */
function isOfOthers({ application_metadata }: SimPool): boolean {
  return Object.keys(application_metadata).some((app) => app !== "cephfs");
}

/**
 * Rejects the pools for a new file system. `force` accepts those that are not empty, or have the
 * tags of a former one.
 */
function checkNewPools(call: SimCall, metadata: SimPool, data: SimPool): void {
  const isForced = call.command["force"] === true;
  for (const pool of [metadata, data]) {
    if (ownerOf(call.state, pool.pool) !== undefined)
      throw refuse(
        call,
        "EINVAL",
        `Filesystem '${text(call, "fs_name")}' is already using one of the specified RADOS pools.`,
      );
    if (isOfOthers(pool) && !isForced)
      throw refuse(
        call,
        "EINVAL",
        `RADOS pool '${pool.pool_name}' has another non-CephFS application enabled.`,
      );
  }
  const isCoded = ({ pool_name, pool }: SimPool) =>
    `pool '${pool_name}' (id '${pool}') is an erasure-coded pool`;
  if (metadata.type === 3) throw refuse(call, "EINVAL", isCoded(metadata));
  if (isForced) return;
  for (const pool of [metadata, data])
    if (call.state.fsMap.usedPools.has(pool.pool))
      throw refuse(
        call,
        "EINVAL",
        `pool '${pool.pool_name}' already contains some objects. Use an empty pool instead.`,
      );
  for (const pool of [data, metadata]) checkUntagged(call, pool);
  if (data.type === 3)
    throw refuse(
      call,
      "EINVAL",
      `${isCoded(data)}. Use of an EC pool for the default data pool is discouraged`,
    );
}

/** The id of a new file system: the one that the command asks for, or the next one. */
function newId(call: SimCall): number {
  const { fsMap } = call.state;
  if (call.command["fscid"] === undefined) return fsMap.lastId + 1;
  const id = wholeNumber(call, text(call, "fscid"));
  if (call.command["force"] !== true)
    throw refuse(call, "EINVAL", "Pass --force to create a file system with a specific ID");
  if ([...fsMap.filesystems.values()].some((each) => each.id === id))
    throw refuse(call, "EINVAL", `filesystem already exists with id '${id}'`);
  return id;
}

/**
 * Rejects a pool with the tag of a file system. The tag outlasts that file system, and counts
 * against one of the same name too.
 */
function checkUntagged(call: SimCall, { pool_name, application_metadata }: SimPool): void {
  for (const [role, name] of Object.entries(application_metadata["cephfs"] ?? {}))
    if (role === "data" || role === "metadata")
      throw refuse(
        call,
        "EINVAL",
        `RADOS pool '${pool_name}' is already used by filesystem '${name}' as a '${role}' pool for application 'cephfs'`,
      );
}

/** The file system to which a pool belongs, if any. */
export function ownerOf(state: SimState, pool: number): string | undefined {
  return [...state.fsMap.filesystems.values()].find(
    ({ metadataPool, dataPools }) => metadataPool === pool || dataPools.includes(pool),
  )?.name;
}

function set(call: SimCall, filesystem: SimFilesystem, setting: string, value: string): void {
  switch (setting) {
    case "max_mds":
      if (wholeNumber(call, value) > 256)
        throw refuse(call, "EINVAL", "may not have more than 256 MDS ranks");
      if (Number(value) < 1) throw refuse(call, "EINVAL", "You must specify at least one MDS");
      if (asksTwice(call.state) && call.command["yes_i_really_mean_it"] !== true)
        throw refuse(
          call,
          "EPERM",
          "an MDS has a health warning, which max_mds may make worse; to go on, pass --yes-i-really-mean-it",
        );
      filesystem.maxMds = Number(value);
      // as in Ceph, setting the number of ranks puts a failed file system back into service
      filesystem.joinable = true;
      return;
    case "down":
      if (!flagValue(call, "val")) filesystem.maxMds = Math.max(filesystem.oldMaxMds, 1);
      else if (filesystem.maxMds > 0)
        Object.assign(filesystem, { oldMaxMds: filesystem.maxMds, maxMds: 0 });
      return;
    case "standby_count_wanted":
      if (wholeNumber(call, value) < 0)
        throw refuse(call, "ERANGE", "standby_count_wanted must be non-negative");
      filesystem.standbyCountWanted = Number(value);
      return;
    case "allow_standby_replay":
      filesystem.allowStandbyReplay = flagValue(call, "val");
      return;
    case "refuse_standby_for_another_fs":
      filesystem.refusesOthersStandbys = flagValue(call, "val");
      return;
    case "refuse_client_session":
      filesystem.refusesClients = flagValue(call, "val");
      return;
    case "joinable":
      filesystem.joinable = flagValue(call, "val");
      return;
    default:
      throw refuse(call, "EINVAL", `unknown variable ${setting}`);
  }
}

/**
 * Since 20.2, changing the number of ranks requires a confirmation while an MDS has a health
 * warning.
 */
function asksTwice({ mons, extraChecks }: SimState): boolean {
  return (
    mons.every(({ version }) => Number(version.split(".")[0]) >= 20) &&
    [...extraChecks.keys()].some((code) => code.startsWith("MDS_"))
  );
}

/** The file system in a command; rejected if it does not exist. */
function known(call: SimCall): SimFilesystem {
  const name = text(call, "fs_name");
  const filesystem = call.state.fsMap.filesystems.get(name);
  if (filesystem === undefined)
    throw refuse(
      call,
      "ENOENT",
      call.command.prefix === "fs get"
        ? `filesystem '${name}' not found`
        : `Filesystem not found: '${name}'`,
    );
  return filesystem;
}

function poolNamed(call: SimCall, name: string): SimPool {
  const pool = call.state.pools.find(({ pool_name }) => pool_name === name);
  if (pool === undefined) throw refuse(call, "ENOENT", `pool '${name}' does not exist`);
  return pool;
}

const poolById = (state: SimState, id: number) => state.pools.find((pool) => pool.pool === id);

/** The options that Ceph sets for a metadata pool, which is small and has priority in recovery. */
const ofMetadata = { recovery_priority: 5, pg_num_min: 16, pg_autoscale_bias: 4 } as const;

/** Sets the application of the pool. */
function tag(state: SimState, pool: SimPool, what: Readonly<Record<string, string>>): void {
  const index = state.pools.findIndex((each) => each.pool === pool.pool);
  const { application_metadata } = pool;
  state.pools[index] = {
    ...pool,
    application_metadata: {
      ...application_metadata,
      cephfs: { ...application_metadata["cephfs"], ...what },
    },
  };
}

function mapOf(state: SimState, filesystem: SimFilesystem): unknown {
  const { ranks } = filesystem;
  const mdss = state.fsMap.mdss.filter((mds) => mds.filesystem === filesystem.name);
  return {
    mdsmap: {
      epoch: state.fsMap.epoch,
      flags_state: {
        joinable: filesystem.joinable,
        allow_snaps: true,
        allow_multimds_snaps: true,
        allow_standby_replay: filesystem.allowStandbyReplay,
        refuse_client_session: filesystem.refusesClients ?? false,
        refuse_standby_for_another_fs: filesystem.refusesOthersStandbys ?? false,
      },
      created: stamp(filesystem.createdAt),
      modified: stamp(filesystem.changedAt),
      max_mds: filesystem.maxMds,
      in: [...ranks.keys()].sort((a, b) => a - b),
      up: Object.fromEntries(
        [...ranks].flatMap(([rank, gid]) => (gid === undefined ? [] : [[`mds_${rank}`, gid]])),
      ),
      failed: [...ranks].flatMap(([rank, gid]) => (gid === undefined ? [rank] : [])),
      damaged: [],
      stopped: [...filesystem.stopped],
      info: Object.fromEntries(mdss.map((mds) => [`gid_${mds.gid}`, infoOf(state, mds)])),
      data_pools: filesystem.dataPools,
      metadata_pool: filesystem.metadataPool,
      enabled: true,
      fs_name: filesystem.name,
      standby_count_wanted: filesystem.standbyCountWanted ?? 0,
    },
    id: filesystem.id,
    ...(filesystem.peers && { mirror_info: { peers: filesystem.peers } }),
  };
}

function infoOf(state: SimState, mds: SimMds): unknown {
  return {
    gid: mds.gid,
    name: mds.name,
    rank: mds.rank,
    incarnation: 0,
    state: `up:${mds.state}`,
    addr: `${hostPort(mds.host, 6801)}/${mds.gid}`,
    join_fscid: preferenceOf(state, mds)?.id ?? -1,
    ...(mds.laggySince !== undefined && { laggy_since: stamp(mds.laggySince) }),
  };
}
