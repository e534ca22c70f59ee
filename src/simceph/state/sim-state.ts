import type { ConfigSetting } from "../../operator/ceph/commands/config.ts";
import type { CrushRule } from "../../operator/ceph/commands/crush.ts";
import type { HealthStatus } from "../../operator/ceph/commands/health.ts";
import type { InconsistentObject } from "../../operator/ceph/commands/pg.ts";
import type { PoolDetail } from "../../operator/ceph/commands/pool.ts";
import type { MonPort } from "../../operator/ceph/mon-host.ts";
import { type PgCount } from "../../operator/ceph/pg-state.ts";
import type { SimFsMap } from "./sim-filesystem.ts";
import type { SimRealmData } from "./sim-realm-data.ts";
import type { SimRgw } from "./sim-rgw.ts";

/** The complete state of a simulated Ceph cluster. Times are milliseconds since 1970. */
export interface SimState {
  readonly fsid: string;
  /** The namespace of its Pods. */
  readonly namespace: string;
  /** The basis of the last observation of the daemons; see `observe`. */
  seen: string;
  readonly createdAt: number;
  monEpoch: number;
  monsChangedAt: number;
  /** The monmap, by rank. */
  mons: SimMon[];
  /** Names of the mons in quorum; with less than a majority the cluster does not respond. */
  quorum: string[];
  quorumSince: number;
  /** Stores of mons that have been in quorum: `node1 a`. */
  readonly monStores: Set<string>;
  electionEpoch: number;
  /** The lowest major version that a mon must have to join: all mons in quorum once had it. */
  minMonRelease: number;
  readonly monCiphers: Map<string, string>;
  /**
   * When the last key of the type aes for tickets expires, in milliseconds since 1970; absent once
   * it has.
   */
  aesTicketsUntil?: number;
  /** 1 if absent. */
  electionStrategy?: number;
  /** Set in stretch mode. */
  stretch?: { readonly tiebreaker: string; readonly domain: string; readonly rule: number };
  readonly entities: Map<string, SimEntity>;
  readonly config: Map<string, ConfigSetting>;
  readonly configKeys: Map<string, string>;
  mgrEpoch: number;
  /** The active mgr, followed by the standbys. */
  mgrs: SimMgr[];
  mgrActiveSince: number;
  /** By UID: the key of each Pod that has had no kubelet or a rival; absent until there is one. */
  keysOfPods?: Map<string, string>;
  /**
   * The PGs in the last report of a former mgr, until the first report of the next; without `until`
   * while no mgr is active.
   */
  lastMgrReport?: { readonly pgs: readonly PgCount[]; readonly until?: number };
  /** What the mgr believes of the PGs instead of the truth, in this order. */
  lateReports?: readonly { readonly pgs: readonly PgCount[]; readonly until: number }[];
  /** Absent: the cluster has no data, and nothing takes time. */
  pace?: CephPace;
  /** By pool id, after a rise of `size`: the copies that exist, and when the others will. */
  growingPools?: Map<number, { readonly copies: number; readonly until: number }>;
  /** By pool id: its last change. */
  poolChanges?: Map<number, PoolChange>;
  readonly mgrModules: Set<string>;
  /**
   * Modules that are missing in the mgrs' image (empty reason) or cannot run, each with the reason.
   */
  readonly brokenModules: Map<string, string>;
  /** Undefined while it is off. */
  dashboard: SimDashboard | undefined;
  /** Passwords by user. */
  readonly dashboardUsers: Map<string, string>;
  osdEpoch: number;
  /** One more than the highest id of any OSD so far. */
  maxOsd: number;
  osdsChangedAt: number;
  /** The creation time of each epoch of the OSD map. */
  readonly osdEpochs: Map<number, number>;
  readonly osds: Map<number, SimOsd>;
  readonly osdFlags: Set<string>;
  /** Flags of CRUSH buckets and single OSDs, by name. */
  readonly crushNodeFlags: Map<string, ReadonlySet<string>>;
  /** The places that their last OSD has left. Ceph keeps a bucket until somebody removes it. */
  emptiedPlaces?: SimOsd["location"][];
  readonly osdRatios: { full: number; backfillfull: number; nearfull: number };
  requireOsdRelease: string;
  /** A changed pool is replaced, not modified. */
  readonly pools: SimPool[];
  /** The highest pool id so far. */
  poolMax: number;
  readonly crushRules: CrushRule[];
  /** Erasure code profiles by name. */
  readonly erasureCodeProfiles: Map<string, Readonly<Record<string, string>>>;
  /**
   * By pool id: the omap keys of each object by name, prefixed with its RADOS namespace and a
   * slash.
   */
  readonly objects: Map<number, Map<string, readonly string[]>>;
  /** By pool id: the bytes that count against its quota; absent until a test stores some. */
  storedBytes?: ReadonlyMap<number, number>;
  readonly fsMap: SimFsMap;
  /**
   * Users, buckets and accounts of object stores, by realm; missing until `realmData` is first
   * called.
   */
  realmData?: Map<string, SimRealmData>;
  /** Realms, zonegroups and zones; missing until `rgwOf` is first called. */
  rgw?: SimRgw | undefined;
  /** `pool group name` of each; absent if there never was one. */
  nvmeGateways?: readonly string[];
  readonly mutes: Map<string, { sticky: boolean; ttl?: string }>;
  /** Kernel clients of the older protocol: `client.csi-rbd-node at 10.0.0.7`. */
  readonly oldClients: Set<string>;
  /** Absent until a test mounts a volume. */
  clients?: readonly SimClient[];
  /** By the names in the OSD map; absent until there is an entry. */
  blocklist?: Map<string, SimBlock>;
  /** What scrubs have found, by PG; absent until a test damages one. */
  damagedPgs?: ReadonlyMap<string, readonly InconsistentObject[]>;
  /**
   * The share of their disks that the mons have left, in percent; absent until a test fills them.
   */
  monFreePercent?: number;
  /** Health checks that a test has set. */
  readonly extraChecks: Map<string, SimHealthCheck>;
}

/** A kernel client that has mounted a volume. */
export interface Mount {
  readonly node: string;
  /** As its first mon has seen it. */
  readonly ip: string;
  /** `pool/namespace/name`, for RBD. */
  readonly image?: string;
  /** For CephFS. */
  readonly filesystem?: string;
  /** The mon with which it has its session. */
  readonly mon: string;
  /** The driver has written its address into the image, as with `enableFencing`. */
  readonly isRecorded?: boolean;
}

export interface SimClient extends Mount {
  readonly nonce: number;
  /** It ends when its node has another one. */
  readonly bootID: string;
  /** When Ceph first missed it. */
  silentSince?: number;
  /** It was in the blocklist, and has lost its watch or its session with the MDS. */
  isEvicted?: true;
  /** Its mon has left the quorum while it was silent, and has forgotten its session. */
  lacksSession?: true;
}

/** An entry of the blocklist, and the epoch that brought it. */
export interface SimBlock {
  readonly ip: string;
  /** The nonce of a client, 0 for all clients at the address, or the length of a range's prefix. */
  readonly nonce: number;
  readonly isRange: boolean;
  readonly until: number;
  readonly epoch: number;
}

/** How long real hardware takes, in milliseconds; 0 if absent. */
export interface CephPace {
  /** Until an OSD that was down has the writes that it has missed. */
  readonly recoveryMs?: number;
  /** Until data has moved to an OSD that was marked in, or away from one that was marked out. */
  readonly backfillMs?: number;
  /** From an OSD's first answer to its probe until it is up. */
  readonly osdBootMs?: number;
  /** Until the mgr hears of a change, and until a new mgr has heard of all PGs. */
  readonly reportMs?: number;
  /** Until the OSDs have a new epoch of their map. */
  readonly mapMs?: number;
}

/**
 * Data on its way: the writes that an OSD has missed, its share of all data, or its data to others.
 */
export interface DataMove {
  readonly type: "recovery" | "fill" | "leave";
  /** Absent once it is under way. */
  readonly waitsUntil?: number;
  readonly until: number;
}

/** A pool, including the settings of `osd pool set` that have no separate field. */
export interface SimPool extends PoolDetail {
  readonly pool: number;
  readonly options: Readonly<Record<string, string | number>>;
}

export interface SimMon {
  name: string;
  readonly host: string;
  /** See `MonPort`. */
  port: MonPort;
  /** The version of the daemon that last ran at this address. */
  version: string;
  /** Its CRUSH location, such as `zone=a`. */
  location?: string;
  /** It runs outside Kubernetes, and so needs no Pod. */
  runsElsewhere?: boolean;
  /** Its addresses have changed, and the other mons refuse its connections until an election. */
  isRefused?: boolean;
}

export interface SimEntity {
  key: string;
  /** A second valid key, which replaces `key` when it is first used. */
  pendingKey?: string;
  caps: Record<string, string>;
}

export interface SimMgr {
  readonly name: string;
  /** UID of the Pod that runs it. */
  readonly pod: string;
  /** Absent in the clusters that earlier releases have recorded. */
  readonly podName?: string;
  readonly version: string;
}

/** The dashboard of an active mgr. */
export interface SimDashboard {
  /** UID of that mgr's Pod. */
  readonly pod: string;
  /** In milliseconds since 1970. */
  readonly startedAt: number;
  /** Contains the options with which it serves; undefined while it waits for its configuration. */
  readonly url?: string;
}

export interface SimOsd {
  readonly id: number;
  readonly uuid: string;
  up: boolean;
  in: boolean;
  /** When `osd new` created it, in milliseconds since 1970; absent for an OSD of an old release. */
  createdAt?: number;
  /** 0 if it was never up. */
  upFrom: number;
  downAt: number;
  /** When it last went down, in milliseconds since 1970; 0: never. */
  downStamp: number;
  /** Ceph marked it out automatically, and marks it in when it comes up. */
  autoOut: boolean;
  /**
   * Places in CRUSH, highest first: `["root", "default"], ["host", "node1"]`; empty if it was never
   * up.
   */
  location: [type: string, name: string][];
  deviceClass: string;
  /** UID of the Pod that last ran it; empty if it was never up. */
  pod: string;
  /** From that Pod. */
  hostname: string;
  version: string;
  /** In TiB; changed by users and `osd crush reweight`. */
  crushWeight: number;
  /** In KiB. */
  sizeKib: number;
  /** The share of it that is used, from 0 to 1; 0 if absent. */
  used?: number;
  /** The mean time of its latest commits in milliseconds; 0 if absent. */
  latencyMs?: number;
  /** The kernel's name of its disk, its model and serial number, and its wear from 0 on. */
  disk?: { readonly name: string; readonly id: string; readonly wear?: number };
  /** The SMART samples that the mgr has stored of its disk, by their times. */
  smartSamples?: Readonly<Record<string, object>>;
  /** It has lost its uuid and keys, and keeps its id and place for a new disk. */
  readonly isDestroyed?: true;
  /** It has taken the id of a destroyed OSD, and was not up since. */
  isRecreated?: true;
  /** 1 if absent. */
  primaryAffinity?: number;
  move?: DataMove;
  /** When it will be up, while its Pod is ready and it is still starting. */
  upAt?: number;
}

export interface SimHealthCheck {
  readonly severity: Exclude<HealthStatus, "HEALTH_OK">;
  readonly message: string;
  readonly count?: number;
  readonly detail?: readonly string[];
}

/** The number of mons that form a quorum of `count`. */
export function majority(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** Formats a timestamp as in Ceph's maps. */
export function stamp(ms: number): string {
  return new Date(ms).toISOString().replace("Z", "000+0000");
}

const releases: Readonly<Record<string, string>> = {
  "17": "quincy",
  "18": "reef",
  "19": "squid",
  "20": "tentacle",
  "21": "umbrella",
};

/** The release name of a version such as 20.2.4. */
export function releaseName(version: string): string {
  return releases[version.split(".")[0] ?? ""] ?? "unknown";
}

/** 20 for `tentacle`; undefined for an unknown release. */
export function releaseMajor(release: string): number | undefined {
  const major = Object.keys(releases).find((each) => releases[each] === release);
  return major === undefined ? undefined : Number(major);
}

/** The version string of a daemon. */
export function fullVersion(version: string): string {
  return `ceph version ${version} (0000000000000000000000000000000000000000) ${releaseName(version)} (stable)`;
}

/** The value of a global option, as the daemons see it. */
export function globalSetting(
  state: SimState,
  name: string,
  sections: readonly string[],
): string | undefined {
  for (const section of [...sections, "global"]) {
    const setting = state.config.get(`${section}//${name}`);
    if (setting !== undefined) return setting.value;
  }
  return undefined;
}

/** A change of a pool: its epoch, what the pool was before, and the change that had made it so. */
export interface PoolChange {
  readonly epoch: number;
  readonly before: SimPool;
  readonly earlier?: PoolChange | undefined;
}
