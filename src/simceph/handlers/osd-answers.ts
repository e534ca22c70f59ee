import { pgState } from "../state/placement-groups.ts";
import { flaggedPools, levelOf } from "../state/sim-space.ts";
import type { PoolChange } from "../state/sim-state.ts";
import {
  fullVersion,
  releaseName,
  type SimOsd,
  type SimPool,
  type SimState,
  stamp,
} from "../state/sim-state.ts";

/** Ids of the CRUSH bucket types. */
export const bucketTypes: Readonly<Record<string, number>> = {
  host: 1,
  chassis: 2,
  rack: 3,
  row: 4,
  pdu: 5,
  pod: 6,
  room: 7,
  datacenter: 8,
  zone: 9,
  region: 10,
  root: 11,
};

/** Assigns the lowest free id to an OSD, like `osd new`; the same uuid gets the same id. */
export function newOsd(
  state: SimState,
  uuid: string,
  as: { id: number; deviceClass: string; version: string },
): SimOsd {
  const osd: SimOsd = {
    uuid,
    up: false,
    in: false,
    upFrom: 0,
    downAt: 0,
    downStamp: 0,
    autoOut: false,
    location: [],
    pod: "",
    hostname: "",
    crushWeight: 0.0078,
    sizeKib: 8 * 2 ** 20,
    ...as,
  };
  state.osds.set(osd.id, osd);
  state.maxOsd = Math.max(state.maxOsd, osd.id + 1);
  return osd;
}

/** `osd dump`. */
export function osdMap(state: SimState): unknown {
  return {
    epoch: state.osdEpoch,
    fsid: state.fsid,
    created: stamp(state.createdAt),
    modified: stamp(state.osdsChangedAt),
    flags: [...state.osdFlags].sort().join(","),
    flags_set: [...state.osdFlags].sort(),
    full_ratio: state.osdRatios.full,
    backfillfull_ratio: state.osdRatios.backfillfull,
    nearfull_ratio: state.osdRatios.nearfull,
    pool_max: state.poolMax,
    max_osd: state.maxOsd,
    require_min_compat_client: "luminous",
    min_compat_client: "jewel",
    require_osd_release: state.requireOsdRelease,
    pools: shownPools(state),
    osds: byId(state).map((osd) => osdEntry(state, osd)),
    crush_node_flags: Object.fromEntries(
      [...state.crushNodeFlags]
        // the flags of a single OSD are in its state
        .filter(([name]) => !name.startsWith("osd."))
        .map(([name, flags]) => [name, [...flags].sort()]),
    ),
    ...blocklistAt(state, state.osdEpoch),
  };
}

/** The blocklist in an epoch, without the entries that have gone since. */
export function blocklistAt({ blocklist }: SimState, epoch: number): object {
  const entries = (areRanges: boolean) =>
    [...(blocklist ?? [])].flatMap(([key, each]) =>
      each.isRange === areRanges && each.epoch <= epoch ? [[key, stamp(each.until)]] : [],
    );
  return {
    blocklist: Object.fromEntries(entries(false)),
    range_blocklist: Object.fromEntries(entries(true)),
  };
}

/** Whether an OSD has never been up on its disk. */
export const isNew = (osd: SimOsd): boolean => osd.upFrom === 0 || osd.isRecreated === true;

function osdEntry(state: SimState, osd: SimOsd): unknown {
  const states = [
    "exists",
    ...[levelOf(state, osd) ?? []].flat(),
    ...(osd.up ? ["up"] : []),
    ...(isNew(osd) ? ["new"] : []),
    ...(osd.autoOut ? ["autoout"] : []),
    ...(osd.isDestroyed ? ["destroyed"] : []),
    ...(state.crushNodeFlags.get(`osd.${osd.id}`) ?? []),
  ];
  return {
    osd: osd.id,
    uuid: osd.uuid,
    up: osd.up ? 1 : 0,
    in: osd.in ? 1 : 0,
    weight: osd.in ? 1 : 0,
    primary_affinity: osd.primaryAffinity ?? 1,
    up_from: osd.upFrom,
    up_thru: osd.upFrom,
    down_at: osd.downAt,
    lost_at: 0,
    public_addrs: { addrvec: [] },
    state: states,
  };
}

/** `osd tree`: every bucket once, followed by its children. */
export function osdTree(state: SimState): unknown {
  interface Node {
    id: number;
    name: string;
    type: string;
    type_id: number;
    children: number[];
  }
  const buckets = new Map<string, Node>();
  const bucket = (type: string, name: string): Node => {
    const node = buckets.get(name) ?? {
      id: -1 - buckets.size,
      name,
      type,
      type_id: bucketTypes[type] ?? 1,
      children: [],
    };
    buckets.set(name, node);
    return node;
  };
  bucket("root", "default");
  const emptied = (state.emptiedPlaces ?? []).map((location) => ({ id: undefined, location }));
  for (const item of [...byId(state), ...emptied]) {
    let child = item.id;
    for (const [type, name] of [...item.location].sort(
      ([a], [b]) => (bucketTypes[a] ?? 1) - (bucketTypes[b] ?? 1),
    )) {
      const node = bucket(type, name);
      if (child !== undefined && !node.children.includes(child)) node.children.push(child);
      child = node.id;
    }
  }
  const nodes = [...buckets.values()].sort((a, b) => b.type_id - a.type_id || b.id - a.id);
  const leaves = byId(state).map((osd) => ({ placed: osd.location.length > 0, node: leaf(osd) }));
  return {
    nodes: [...nodes, ...leaves.filter(({ placed }) => placed).map(({ node }) => node)],
    stray: leaves.filter(({ placed }) => !placed).map(({ node }) => node),
  };
}

function leaf(osd: SimOsd): unknown {
  return {
    id: osd.id,
    device_class: osd.deviceClass,
    name: `osd.${osd.id}`,
    type: "osd",
    type_id: 0,
    crush_weight: osd.crushWeight,
    depth: osd.location.length,
    pool_weights: {},
    exists: 1,
    status: osd.up ? "up" : osd.isDestroyed ? "destroyed" : "down",
    reweight: osd.in ? 1 : 0,
    primary_affinity: osd.primaryAffinity ?? 1,
  };
}

/** An OSD that is out keeps the PGs that lack a copy elsewhere. */
export function pgsOn(state: SimState, osd: SimOsd): number {
  return state.pools
    .filter((pool) => osd.in || pgState(state, pool) !== "active+clean")
    .reduce((sum, { pg_num }) => sum + pg_num, 0);
}

/** `osd df`. */
export function osdUsage(state: SimState): unknown {
  const nodes = byId(state).map((osd) => {
    // an OSD that is out reports its PGs, but no bytes
    const kb = osd.up && osd.in ? osd.sizeKib : 0;
    const used = Math.round(kb * (osd.used ?? 0));
    return {
      id: osd.id,
      name: `osd.${osd.id}`,
      device_class: osd.deviceClass,
      crush_weight: osd.location.length > 0 ? osd.crushWeight : 0,
      kb,
      kb_used: used,
      kb_used_data: used,
      pgs: osd.up ? pgsOn(state, osd) : 0,
    };
  });
  return { nodes, stray: [] };
}

/** `osd perf`. */
export function osdPerf(state: SimState): unknown {
  const osd_perf_infos = byId(state).map(({ id, latencyMs = 0 }) => ({
    id,
    perf_stats: { commit_latency_ms: latencyMs, apply_latency_ms: latencyMs },
  }));
  return { pg_ready: true, osdstats: { osd_perf_infos } };
}

/** `device ls`. */
export function deviceList(state: SimState): unknown {
  const byDisk = Map.groupBy(byId(state), ({ disk }) => disk?.id);
  return [...byDisk.values()].flatMap((osds) => {
    const { disk, hostname } = osds[0] ?? {};
    if (disk === undefined) return [];
    return {
      devid: disk.id,
      location: [{ host: hostname, dev: disk.name, path: "" }],
      daemons: osds.map(({ id }) => `osd.${id}`),
      ...(disk.wear !== undefined && { wear_level: Math.fround(disk.wear) }),
    };
  });
}

/** `osd metadata` of one OSD; only its id if it never ran. */
export function osdMetadata(osd: SimOsd): unknown {
  if (osd.upFrom === 0) return { id: osd.id };
  return {
    id: osd.id,
    hostname: osd.hostname,
    ceph_release: releaseName(osd.version),
    ceph_version: fullVersion(osd.version),
    ceph_version_short: osd.version,
    created_at: osd.createdAt === undefined ? "" : stamp(osd.createdAt).replace("+0000", "Z"),
    default_device_class: osd.deviceClass,
    bluestore_bdev_size: String(osd.sizeKib * 1024),
    osd_objectstore: "bluestore",
    ...(osd.disk && {
      bluestore_bdev_devices: osd.disk.name,
      device_ids: `${osd.disk.name}=${osd.disk.id}`,
    }),
  };
}

function byId(state: SimState): SimOsd[] {
  return [...state.osds.values()].sort((a, b) => a.id - b.id);
}

/** The pools of the OSD map. In stretch mode, each says in how many sites a PG needs a copy. */
export function shownPools(state: SimState): SimPool[] {
  const peering = state.stretch && {
    peering_crush_bucket_count: 2,
    peering_crush_bucket_target: 2,
    peering_crush_bucket_barrier: bucketTypes[state.stretch.domain] ?? 0,
  };
  return flaggedPools(state).map((pool) => ({
    ...peering,
    ...poolAt(state.osdEpoch, pool, state.poolChanges?.get(pool.pool)),
  }));
}

/** A pool as the map of an epoch has it; `change` is the pool's last one. */
export function poolAt(epoch: number, pool: SimPool, change: PoolChange | undefined): SimPool {
  if (change !== undefined && epoch < change.epoch)
    return poolAt(epoch, change.before, change.earlier);
  return { ...pool, last_change: String(change?.epoch ?? 1) };
}
