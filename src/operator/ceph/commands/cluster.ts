import type { Ceph, CephCommandOptions } from "../ceph.ts";
import { type PgCount } from "../pg-state.ts";
import type { HealthReport } from "./health.ts";

/** `ceph status`, only the fields in use. */
export interface CephStatus {
  readonly fsid: string;
  readonly health: HealthReport;
  /** Ranks of the mons in quorum. */
  readonly quorum: readonly number[];
  readonly quorum_names: readonly string[];
  /** Seconds since the last election. */
  readonly quorum_age: number;
  readonly monmap: {
    readonly epoch: number;
    readonly min_mon_release_name: string;
    readonly num_mons: number;
  };
  readonly osdmap: {
    readonly epoch: number;
    readonly num_osds: number;
    readonly num_up_osds: number;
    readonly num_in_osds: number;
    readonly num_remapped_pgs: number;
  };
  readonly pgmap: {
    readonly pgs_by_state: readonly PgCount[];
    readonly num_pgs: number;
    readonly num_pools: number;
    readonly num_objects: number;
    readonly data_bytes: number;
    readonly bytes_used: number;
    readonly bytes_avail: number;
    readonly bytes_total: number;
  };
  readonly mgrmap: {
    /** Whether there is an active mgr and it has loaded its modules. */
    readonly available: boolean;
    readonly num_standbys: number;
    readonly modules: readonly string[];
    readonly services: Readonly<Record<string, string>>;
  };
  readonly fsmap?: {
    /** The MDSs that have a rank, or follow one as its standby-replay. */
    readonly by_rank?: readonly unknown[];
    readonly "up:standby"?: number;
  };
  /** The mgr drops a daemon from this map a minute after its last report. */
  readonly servicemap?: {
    readonly services?: {
      /** By the daemon's global id. The key `summary` has a text. */
      readonly rgw?: { readonly daemons?: Readonly<Record<string, ListedService | string>> };
    };
  };
}

interface ListedService {
  readonly metadata?: {
    /** The name of an RGW's user without `client.rgw.`. */
    readonly id?: string;
    /** The variable POD_NAME of the process; absent outside Kubernetes. */
    readonly pod_name?: string;
  };
}

type WithServices = Pick<CephStatus, "servicemap">;

/** The RGWs that Ceph lists, one for each process; undefined if it does not say. */
export function listedGateways({ servicemap }: WithServices): ListedService[] | undefined {
  if (servicemap?.services === undefined) return undefined;
  const entries = Object.values(servicemap.services.rgw?.daemons ?? {});
  return entries.filter((entry) => typeof entry !== "string");
}

/** Whether Ceph lists an RGW of this user, such as `client.rgw.store.a`; true if it does not say. */
export function mayListGateway(status: WithServices, user: string): boolean {
  const mayBeOfUser = ({ metadata }: ListedService) =>
    metadata?.id === undefined || `client.rgw.${metadata.id}` === user;
  return listedGateways(status)?.some(mayBeOfUser) ?? true;
}

/**
 * `ceph versions`: the number of daemons by type and version; `parseCephVersion` parses the keys. A
 * type without daemons is absent.
 */
export interface CephVersions {
  readonly [type: string]: Readonly<Record<string, number>> | undefined;
  readonly overall: Readonly<Record<string, number>>;
}

export function clusterStatus(ceph: Ceph, options?: CephCommandOptions): Promise<CephStatus> {
  return ceph.command({ prefix: "status" }, options);
}

export function daemonVersions(ceph: Ceph, options?: CephCommandOptions): Promise<CephVersions> {
  return ceph.command({ prefix: "versions" }, options);
}
