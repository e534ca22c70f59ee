import type { KubeObject } from "../../library/kube/index.ts";
import { sizeOf } from "../api/shared/pool-spec.ts";
import { leavesTypeOpen } from "../api/shared/zone-pools.ts";
import { isErasureCoded, lacksSite, type PoolDetail } from "../ceph/commands/pool.ts";
import { plural, sayObjects } from "../text.ts";
import type { HazardFacts, HazardFinding, HazardRules } from "./hazard.ts";
import { kindsWithPools, pathOfPool, poolsOf } from "./pool-rules.ts";

/** The hazards of pools that take writes without any redundancy. */
export const minSizeRules = {
  MinSizeTooLow: {
    kinds: ["CephCluster", ...kindsWithPools],
    under: "both",
    level: "warning",
    needs: "object",
    meaning:
      "The `min_size` of a pool is below Ceph's default, so the pool accepts writes when it has no redundancy left. If one more disk then fails, those writes are permanently lost.",
    remedy:
      "Increase `min_size`; for a pool with three replicas, the correct value is 2. If you have set `min_size` in the pool's `parameters`, change it there. If you have reduced `min_size` directly in Ceph during an outage, set it back as soon as the pool's OSDs are running again. A pool with only two replicas also accepts writes without redundancy by default, and the operator does not warn about it.",
    find: (object, facts) => (object.kind === "CephCluster" ? lowInCeph(facts) : lowInSpec(object)),
  },
  OneCodingChunk: {
    kinds: kindsWithPools,
    // Rook's chart creates such a pool by default, so `check --strict` would fail for most of its users
    under: "jackdaw",
    level: "warning",
    needs: "object",
    meaning:
      "An erasure coded pool has only one coding chunk, like the 2+1 pool of the default object store in Rook's chart. While a node reboots, the pool accepts writes that have no redundancy. If one disk fails during that time, those writes are permanently lost.",
    remedy: [
      "Ceph cannot change the chunks of an existing pool. Accept the risk, or choose one of these remedies:",
      "- Create a second pool or object store with three replicas, or with at least two coding chunks. Copy the data, and switch your applications to it. Three replicas need twice the space of 2+1 chunks, and a 2+2 pool needs four nodes.\n- Set the pool's `parameters.min_size` to the number of all its chunks, such as `\"3\"` for 2+1. The pool's spec must also contain `erasureCoded`. The pool then serves no reads or writes while one of its OSDs is down, including during reboots and upgrades.",
    ].join("\n\n"),
    find: singleCodingChunks,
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
  const message = `min_size is too low in ${plural(names.length, "pool")} ${sayObjects(names)}, ${harm}; once no OSD is missing, raise it by 1 (docs/reference/codes.md#minsizetoolow)`;
  return [{ field: "spec", cause: names.join("+").replaceAll(/[\s,]/g, "_"), message }];
}

function asksForLow(object: KubeObject, pool: string): boolean {
  return lowInSpec(object).some(
    ({ field }) => field === `${pathOfPool(object, pool)}.parameters.min_size`,
  );
}

/** Whether an erasure coded pool still takes writes when its only coding chunk is missing. */
export function lacksSpareChunk(pool: PoolDetail, dataChunks: number | undefined): boolean {
  return isErasureCoded(pool) && pool.min_size === dataChunks && pool.size === dataChunks + 1;
}

/** Only Ceph knows the chunks of a pool whose spec leaves its type open. */
function singleCodingChunks(object: KubeObject, facts: HazardFacts): HazardFinding[] {
  const { space, withoutSpareChunk } = facts;
  const inCeph = () =>
    withoutSpareChunk ??
    (space?.osdMap.pools ?? [])
      .filter((pool) => lacksSpareChunk(pool, space?.dataChunks.get(pool.erasure_code_profile)))
      .map(({ pool_name }) => pool_name);
  const risk =
    "so while a node reboots, Ceph takes writes that the loss of one disk destroys; move the data to a pool with three replicas or two coding chunks (docs/reference/codes.md#onecodingchunk)";
  return poolsOf(object).flatMap(({ path, pool }) => {
    if (leavesTypeOpen(pool)) {
      const name = inCeph().find((each) => pathOfPool(object, each) === path);
      if (name === undefined) return [];
      return { field: path, message: `pool ${name} has only one coding chunk, ${risk}` };
    }
    const pauses = Number(pool.parameters?.["min_size"]) === sizeOf(pool);
    if (pool.erasureCoded?.codingChunks !== 1 || pauses) return [];
    const field = `${path}.erasureCoded.codingChunks`;
    return { field, message: `${field} is 1, ${risk}` };
  });
}
