// Ceph reuses names, so only its times of creation say which thing of a name an object means.

import type { KubeObject } from "../../../library/kube/index.ts";
import type { PoolDetail } from "../../ceph/commands/pool.ts";
import { parseStamp } from "../../ceph/stamp.ts";

/** Tolerated clock difference between Ceph and Kubernetes in milliseconds. */
const clocksDifferMs = 60_000;

/** A pass that began before a deletion may still create something for this many milliseconds. */
const passUnderWayMs = 60_000;

/** Something in Ceph, with the time that Ceph gives for its creation. */
export interface Created {
  /** `pool images` */
  readonly what: string;
  readonly stamp: string;
}

/** Each of these pools with the time of its creation. */
export const createdPools = (pools: readonly PoolDetail[]): Created[] =>
  pools.map(({ pool_name, create_time }) => ({ what: `pool ${pool_name}`, stamp: create_time }));

/** A stamp without a zone is in UTC. */
function timeOf(stamp: string): number {
  const hasZone = /([+-]\d{4}|Z)$/.test(stamp);
  return parseStamp(`${stamp.replace(" ", "T")}${hasZone ? "" : "Z"}`) ?? Number.NaN;
}

/**
 * Whether something that Ceph created at `stamp` is not older than the object. False if
 * either time is unknown.
 */
export function isCreatedSince({ metadata }: KubeObject, stamp: string): boolean {
  return timeOf(stamp) >= Date.parse(metadata.creationTimestamp ?? "") - clocksDifferMs;
}

/**
 * Whether something that Ceph created at `stamp` did not exist yet when the object was created.
 * False if either time is unknown.
 */
export function isNewerThanObject({ metadata }: KubeObject, stamp: string): boolean {
  return timeOf(stamp) > Date.parse(metadata.creationTimestamp ?? "") + clocksDifferMs;
}

/**
 * Whether something that Ceph created at `stamp` did not exist yet when a user deleted the
 * object. A restore of etcd brings such old deletions back. False if either time is unknown.
 */
export function isNewerThanDeletion({ metadata }: KubeObject, stamp: string): boolean {
  const deletedAt = Date.parse(metadata.deletionTimestamp ?? "");
  return timeOf(stamp) > deletedAt + passUnderWayMs + clocksDifferMs;
}
