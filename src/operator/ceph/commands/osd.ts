import type { Ceph, CephCommandOptions } from "../ceph.ts";
import { CephError } from "../ceph-error.ts";
import { unlessAbsent } from "../or-undefined.ts";
import type { Permit } from "../permit.ts";
import { parseStamp } from "../stamp.ts";
import type { AddressVector } from "./mon.ts";
import type { PoolDetail } from "./pool.ts";
import { saysOkToStop, stopVerdict } from "./stop-verdict.ts";

/** `ceph osd dump`, only the fields in use. */
export interface OsdMap {
  readonly epoch: number;
  readonly fsid: string;
  readonly modified: string;
  /** The flags that are set, such as `noout`. */
  readonly flags_set: readonly string[];
  readonly full_ratio: number;
  readonly backfillfull_ratio: number;
  readonly nearfull_ratio: number;
  /** A release's name, such as `tentacle`. */
  readonly require_osd_release: string;
  readonly require_min_compat_client: string;
  readonly pools: readonly PoolDetail[];
  readonly osds: readonly OsdMapEntry[];
  /** One more than the highest id that an OSD has ever had. */
  readonly max_osd: number;
  /** The PGs that other OSDs serve than CRUSH has chosen. */
  readonly pg_temp?: readonly { readonly pgid: string }[];
  /** The PGs whose primary OSD the read balancer or a user has chosen. Linux ignores this list. */
  readonly pg_upmap_primaries?: readonly { readonly pgid: string }[];
  /** Flags of buckets and single OSDs, by name: `{"node2": ["noout"]}`. */
  readonly crush_node_flags: Readonly<Record<string, readonly string[]>>;
  /**
   * Until when Ceph refuses one client, `10.0.0.1:0/1234`, or all with an address, `10.0.0.1:0/0`.
   */
  readonly blocklist?: Readonly<Record<string, string>>;
  /** The same for networks: `cidr:10.0.0.0:0/24`. */
  readonly range_blocklist?: Readonly<Record<string, string>>;
}

export interface OsdMapEntry {
  readonly osd: number;
  readonly uuid: string;
  readonly up: 0 | 1;
  readonly in: 0 | 1;
  readonly weight: number;
  /** From 0 to 1: how readily it becomes the primary OSD of a PG. */
  readonly primary_affinity: number;
  /** The epoch in which it last came up; 0: never. */
  readonly up_from: number;
  /** The epoch in which it last went down; 0: never. `osdMapTime` returns the time of an epoch. */
  readonly down_at: number;
  readonly public_addrs: AddressVector;
  /** States such as `exists`, `up`, `new`, `destroyed`, `autoout`. */
  readonly state: readonly string[];
}

/** A node of `ceph osd tree`: a bucket (negative id) or an OSD. */
export interface OsdTreeNode {
  readonly id: number;
  readonly name: string;
  readonly type: string;
  readonly type_id: number;
  /** Only for buckets. */
  readonly children?: readonly number[];
  /** This and the following fields only for OSDs. */
  readonly device_class?: string;
  readonly crush_weight?: number;
  readonly status?: "up" | "down" | "destroyed";
  readonly reweight?: number;
}

export interface OsdTree {
  readonly nodes: readonly OsdTreeNode[];
  /** OSDs that are not in the CRUSH map. */
  readonly stray: readonly OsdTreeNode[];
}

export function osdDump(ceph: Ceph, options?: CephCommandOptions): Promise<OsdMap> {
  return ceph.command({ prefix: "osd dump" }, options);
}

/** An earlier epoch; undefined if the mons no longer have it. */
export function osdMapAt(
  ceph: Ceph,
  epoch: number,
  options?: CephCommandOptions,
): Promise<OsdMap | undefined> {
  return unlessAbsent(ceph.command<OsdMap>({ prefix: "osd dump", epoch }, options));
}

/**
 * Whether any OSD has had this id. If not, a disk with such an OSD is from before the mons lost
 * their store, and no one has removed it.
 */
export const hasHadOsd = ({ max_osd }: OsdMap, id: number): boolean => id < max_osd;

/**
 * When an epoch of the OSD map was created, in milliseconds since 1970; undefined if the mons no
 * longer have it. They keep at least 500 epochs, and all since the PGs were last clean. (The map's
 * `down_stamp` does not say when an OSD went down: an OSD that shuts down cleanly keeps its old
 * stamp.)
 */
export async function osdMapTime(
  ceph: Ceph,
  epoch: number,
  options?: CephCommandOptions,
): Promise<number | undefined> {
  const map = await osdMapAt(ceph, epoch, options);
  return map === undefined ? undefined : parseStamp(map.modified);
}

export function osdTree(ceph: Ceph, options?: CephCommandOptions): Promise<OsdTree> {
  return ceph.command({ prefix: "osd tree" }, options);
}

/** The size of an OSD, and its share of the data. */
export interface OsdUse {
  readonly id: number;
  readonly device_class?: string;
  /** In TiB, unless a user has changed it. */
  readonly crush_weight: number;
  /** In KiB. This and the other amounts are 0 while it is down or out. */
  readonly kb: number;
  /** In KiB, with the OSD's own data. */
  readonly kb_used?: number;
  /** The data of objects in KiB, and the number of PGs that it stores; 0 while it is down. */
  readonly kb_used_data: number;
  readonly pgs: number;
  /** The keys and values of objects, in KiB. */
  readonly kb_used_omap?: number;
}

/** `osd df`. Requires an active mgr. */
export async function osdUse(ceph: Ceph): Promise<readonly OsdUse[]> {
  return (
    await ceph.command<{ readonly nodes: readonly OsdUse[] }>(
      { prefix: "osd df" },
      { target: "mgr" },
    )
  ).nodes;
}

/** What an OSD has reported at its last start; only its id if it never ran. */
export interface OsdMetadata {
  readonly id: number;
  readonly hostname?: string;
  /** When its store was created, by its node's clock; empty if an old release created it. */
  readonly created_at?: string;
  /** The kernel's names of the disks below its data, its database and its log, with commas. */
  readonly bluestore_bdev_devices?: string;
  readonly bluefs_db_devices?: string;
  readonly bluefs_wal_devices?: string;
  /** In bytes. */
  readonly bluestore_bdev_size?: string;
  /** `sdb=VENDOR_MODEL_SERIAL`, with commas, for those disks that tell it. */
  readonly device_ids?: string;
}

/**
 * The `VENDOR_MODEL_SERIAL` of some of an OSD's disks, given by the kernel's names with commas. Ceph
 * lists each path of a multipath device as a disk, so each id is returned only once.
 */
export function deviceIdsOf(report: OsdMetadata | undefined, names = ""): string[] {
  const ids = new Map(
    (report?.device_ids ?? "")
      .split(",")
      .map((pair) => [pair.slice(0, pair.indexOf("=")), pair.slice(pair.indexOf("=") + 1)]),
  );
  return [...new Set(names.split(",").flatMap((name) => ids.get(name) || []))];
}

export function osdMetadata(ceph: Ceph): Promise<readonly OsdMetadata[]> {
  return ceph.command({ prefix: "osd metadata" });
}

/** The same for one OSD; `ENOENT` if it does not exist. */
export function metadataOfOsd(ceph: Ceph, id: number): Promise<OsdMetadata> {
  return ceph.command({ prefix: "osd metadata", id });
}

/**
 * The details of Ceph's verdict on stopping OSDs: the affected PGs (`2.1a`, pool id first) by
 * reason. Absent: no PGs.
 */
export interface OsdStopReport {
  readonly unknown_pgs?: readonly string[];
  readonly bad_no_pool_pgs?: readonly string[];
  readonly bad_already_inactive?: readonly string[];
  readonly bad_become_inactive?: readonly string[];
}

/** Whether every PG would stay available without these OSDs. Requires an active mgr. */
export async function osdOkToStop(
  ceph: Ceph,
  ids: readonly number[],
  options?: Omit<CephCommandOptions, "target">,
): Promise<
  | { readonly ok: true }
  | { readonly ok: false; readonly why: string; readonly report: OsdStopReport }
> {
  const verdict = await stopVerdict(
    ceph,
    { prefix: "osd ok-to-stop", ids: ids.map(String) },
    { ...options, target: "mgr" },
    (answer) => {
      const osds = saysOkToStop(answer) ? answer.osds : undefined;
      return Array.isArray(osds) && ids.every((id) => osds.includes(id));
    },
  );
  return verdict.ok ? verdict : { ok: false, why: verdict.why, report: verdict.answer ?? {} };
}

/** The OSDs of a question, by whether and why they still matter. */
export interface DestroyReport {
  readonly safe_to_destroy: readonly number[];
  readonly active: readonly number[];
  readonly missing_stats: readonly number[];
  readonly stored_pgs: readonly number[];
}

/**
 * Which of these OSDs can be destroyed without data loss. Requires an active mgr. `EBUSY` or
 * `EAGAIN` if Ceph cannot confirm it for one of them; `EIO` if the answer is not such a report.
 */
export async function osdSafeToDestroy(ceph: Ceph, ids: readonly number[]): Promise<DestroyReport> {
  const command = { prefix: "osd safe-to-destroy", ids: ids.map(String) };
  const report = await ceph.command<DestroyReport>(command, { target: "mgr" });
  if (!Array.isArray(report.safe_to_destroy))
    throw new CephError("EIO", command.prefix, "the answer is not a verdict");
  return report;
}

export async function markOsdsOut(ceph: Ceph, ids: readonly number[]): Promise<void> {
  await ceph.command({ prefix: "osd out", ids: ids.map(String) });
}

/** Sets or removes a flag of the whole cluster. */
export async function setOsdFlag(ceph: Ceph, key: "noout", isSet: boolean): Promise<void> {
  await ceph.command(isSet ? { prefix: "osd set", key } : { prefix: "osd unset", key });
}

export async function markOsdsIn(ceph: Ceph, ids: readonly number[]): Promise<void> {
  await ceph.command({ prefix: "osd in", ids: ids.map(String) });
}

/**
 * Removes an OSD's keys and its passphrase permanently, and keeps its id and its place in CRUSH for
 * a new disk. Requires that the OSD is down.
 */
export async function destroyOsd(permit: Permit, id: number): Promise<void> {
  await permit.command({ prefix: "osd destroy-actual", id, yes_i_really_mean_it: true });
}

/** `affinity` is from 0 to 1. */
export async function setPrimaryAffinity(ceph: Ceph, id: number, affinity: number): Promise<void> {
  // Ceph does not accept an integer as a fraction, and cuts the value to 16 bits
  await ceph.command({
    prefix: "osd primary-affinity",
    id,
    weight: Number.isInteger(affinity) ? affinity + 1e-6 : affinity,
  });
}

/** Removes an OSD's id, key and CRUSH entry permanently. Requires that the OSD is down. */
export async function purgeOsd(permit: Permit, id: number): Promise<void> {
  // what the mgr sends for `osd purge`: the mons take that name for the beginning of their own
  // command, and do not pass it on
  await permit.command({ prefix: "osd purge-actual", id, yes_i_really_mean_it: true });
}

/**
 * Sets the ratio at which OSDs count as nearfull, backfillfull or full: more than 0 and less
 * than 1. `EINVAL` for 0 and 1, because Ceph does not accept an integer as a fraction.
 */
export async function setOsdRatio(
  ceph: Ceph,
  name: "full" | "backfillfull" | "nearfull",
  ratio: number,
): Promise<void> {
  await ceph.command({ prefix: `osd set-${name}-ratio`, ratio });
}

/** Requires all OSDs to run at least `release`, such as `tentacle`. This cannot be undone. */
export async function requireOsdRelease(ceph: Ceph, release: string): Promise<void> {
  await ceph.command({ prefix: "osd require-osd-release", release });
}
