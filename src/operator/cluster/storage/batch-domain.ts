import type { CrushRule } from "../../ceph/commands/crush.ts";
import type { PoolDetail } from "../../ceph/commands/pool.ts";
import { isStretchedOverOsds } from "../../ceph/sites.ts";

/** Bucket types above OSDs in Ceph's CRUSH maps, lowest first. */
export const bucketTypes = [
  "host",
  "chassis",
  "rack",
  "row",
  "pdu",
  "pod",
  "room",
  "datacenter",
  "zone",
  "region",
  "root",
] as const;

/**
 * The lowest bucket type above OSDs over which any pool spreads its copies: OSDs in the same bucket
 * of that type may be down together. `host` without such a pool. `osd` if any two OSDs may have
 * both copies of a site.
 */
export function batchDomain(rules: readonly CrushRule[], pools: readonly PoolDetail[]): string {
  if (pools.some((pool) => isStretchedOverOsds(pool, rules))) return "osd";
  const used = new Set(pools.map((pool) => pool.crush_rule));
  const types = rules
    .filter(({ rule_id }) => used.has(rule_id))
    .flatMap(({ steps }) => steps.flatMap(({ type }) => type ?? []));
  return bucketTypes.find((type) => types.includes(type)) ?? "host";
}

/**
 * The bucket of this type in a location such as `root=default host=node1 rack=r1`; the host if it
 * has none.
 */
export function bucketOf(crushLocation: string, type: string): string {
  const places = crushLocation.split(/\s+/);
  return (
    places.find((place) => place.startsWith(`${type}=`)) ??
    places.find((place) => place.startsWith("host=")) ??
    ""
  );
}

/**
 * What OSDs must share to be updated together: their bucket of `poolType`, and that of `askedType`
 * if the user names one. An OSD without a bucket of `askedType` shares nothing.
 */
export function batchOf(
  osd: { readonly id: number; readonly crushLocation: string },
  poolType: string,
  askedType: string | undefined,
): string {
  const ofPools = bucketOf(osd.crushLocation, poolType);
  if (askedType === undefined) return ofPools;
  const asked = osd.crushLocation.split(/\s+/).find((place) => place.startsWith(`${askedType}=`));
  return `${ofPools} ${asked ?? `osd=${osd.id}`}`;
}
