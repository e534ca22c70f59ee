import type { FsPeer } from "../../operator/ceph/commands/fs-mirror.ts";
import type { GroupPins } from "../../operator/ceph/commands/subvolume-groups.ts";

/** The file systems of a simulated cluster, and the MDSs. Times are milliseconds since 1970. */
export interface SimFsMap {
  epoch: number;
  lastId: number;
  lastGid: number;
  severalAllowed: boolean;
  /** By name. */
  readonly filesystems: Map<string, SimFilesystem>;
  /** The running ones. */
  mdss: SimMds[];
  /** Ids of pools that an MDS has written to. */
  readonly usedPools: Set<number>;
}

export interface SimFilesystem {
  readonly id: number;
  readonly name: string;
  readonly createdAt: number;
  changedAt: number;
  readonly metadataPool: number;
  readonly dataPools: number[];
  /** 0: it is down. */
  maxMds: number;
  /** Before it went down. */
  oldMaxMds: number;
  /** Undefined if never set; it then becomes 1 once a rank is active. */
  standbyCountWanted: number | undefined;
  allowStandbyReplay: boolean;
  joinable: boolean;
  /** `refuse_standby_for_another_fs`; absent if it was never set. */
  refusesOthersStandbys?: boolean;
  /** `refuse_client_session`; absent if it was never set. */
  refusesClients?: boolean;
  /** The existing ranks with the gid of their MDS; undefined for a failed rank. */
  readonly ranks: Map<number, number | undefined>;
  /** Stopped ranks. */
  readonly stopped: Set<number>;
  readonly groups: Map<string, SimGroup>;
  /** Subvolumes outside all groups. */
  readonly subvolumes: Set<string>;
  /** Snapshot names by `group/subvolume`. */
  readonly snapshots: Map<string, Set<string>>;
  /** The deleted subvolumes that stay listed for their snapshots, as `group/subvolume`. */
  retained?: Set<string>;
  /** By uuid; absent unless it is mirrored. */
  peers?: Record<string, FsPeer>;
  /** By directory; absent if it never had a schedule. */
  scheduled?: Readonly<Record<string, SimSnapshots>>;
}

/** The schedules of a directory's snapshots, and how many of them it keeps. */
export interface SimSnapshots {
  readonly schedules: readonly { readonly schedule: string; readonly start: string }[];
  readonly retention: Readonly<Record<string, number>>;
}

export interface SimGroup {
  readonly createdAt: number;
  /** In bytes; undefined: no limit. */
  quota: number | undefined;
  dataPool: string;
  pins: GroupPins;
  readonly subvolumes: Set<string>;
}

export interface SimMds {
  /** Changes with each start, and when the MDS becomes a standby again. */
  gid: number;
  readonly name: string;
  /** Of its Pod. */
  readonly uid: string;
  /** Absent in the clusters that earlier releases have recorded. */
  readonly podName?: string;
  /** Absent in the same clusters. */
  readonly nodeName?: string;
  readonly host: string;
  readonly version: string;
  state: "standby" | "standby-replay" | "creating" | "replay" | "active" | "stopping";
  /** The file system that it serves or follows. */
  filesystem: string | undefined;
  /** -1: none. */
  rank: number;
  /** When it next changes its state by itself. */
  until: number | undefined;
  /** Its next beacon, if the mons learn only from that which file system it prefers. */
  beaconAt?: number | undefined;
  /** Since when the mons have missed it, while it keeps its rank. */
  laggySince?: number | undefined;
}

export function newFsMap(): SimFsMap {
  return {
    epoch: 1,
    lastId: 0,
    lastGid: 4200,
    severalAllowed: true,
    filesystems: new Map(),
    mdss: [],
    usedPools: new Set(),
  };
}

/** Whether an MDS serves the first rank of the file system: clients can mount it. */
export function isServed({ mdss }: SimFsMap, filesystem: string): boolean {
  return mdss
    .filter(({ laggySince }) => laggySince === undefined)
    .some((mds) => mds.filesystem === filesystem && mds.rank === 0 && mds.state === "active");
}
