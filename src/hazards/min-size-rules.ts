import { sizeOf } from "../api/shared/pool-spec.ts";
import { isErasureCoded, lacksSite } from "../ceph/commands/pool.ts";
import type { KubeObject } from "../kube/index.ts";
import { plural, sayObjects } from "../text.ts";
import type { HazardFacts, HazardFinding, HazardRules } from "./hazard.ts";
import { kindsWithPools, pathOfPool, poolsOf } from "./pool-rules.ts";

/** The hazard of pools that take writes without any redundancy. */
export const minSizeRules = {
  MinSizeTooLow: {
    kinds: ["CephCluster", ...kindsWithPools],
    under: "both",
    level: "warning",
    needs: "object",
    meaning:
      "The `min_size` of a pool is below Ceph's default, and lets it take writes that the loss of one more disk destroys.",
    remedy: "[Raise it](../hazards.md#a-low-min_size) as soon as the pool has its OSDs again.",
    find: (object, facts) => (object.kind === "CephCluster" ? lowInCeph(facts) : lowInSpec(object)),
  },
} as const satisfies HazardRules;

const harm = "so after failures Ceph takes writes that the loss of one more disk destroys";

/**
 * `needed` copies or chunks restore an object. For a pool that has only one more, that number is
 * Ceph's own default.
 */
const isTooLow = (minSize: number, size: number, needed: number) =>
  minSize === needed && size >= needed + 2;

function lowInSpec(object: KubeObject): HazardFinding[] {
  return poolsOf(object).flatMap(({ path, pool }) => {
    const needed = pool.erasureCoded?.dataChunks || 1;
    if (!isTooLow(Number(pool.parameters?.["min_size"]), sizeOf(pool), needed)) return [];
    const field = `${path}.parameters.min_size`;
    return { field, message: `${field} is ${needed}, ${harm}; set it to "${needed + 1}"` };
  });
}

/** A value that a spec asks for is the hazard of that object, and not of the cluster. */
function lowInCeph({ space, children = [] }: HazardFacts): HazardFinding[] {
  if (space === undefined) return [];
  const names = space.osdMap.pools
    .filter((pool) => {
      const needed = isErasureCoded(pool) ? space.dataChunks.get(pool.erasure_code_profile) : 1;
      return needed !== undefined && isTooLow(pool.min_size, pool.size, needed) && !lacksSite(pool);
    })
    .map(({ pool_name }) => pool_name)
    .filter((name) => !children.some((child) => asksForLow(child, name)))
    .sort();
  if (names.length === 0) return [];
  const message = `min_size is too low in ${plural(names.length, "pool")} ${sayObjects(names)}, ${harm}; once no OSD is missing, raise it by 1 (docs/hazards.md)`;
  return [{ field: "spec", cause: names.join("+").replaceAll(/[\s,]/g, "_"), message }];
}

function asksForLow(object: KubeObject, pool: string): boolean {
  return lowInSpec(object).some(
    ({ field }) => field === `${pathOfPool(object, pool)}.parameters.min_size`,
  );
}
