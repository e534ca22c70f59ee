import type { Ceph } from "../ceph/ceph.ts";
import { configDump, settingFor } from "../ceph/commands/config.ts";
import { type CrushMap, crushDump } from "../ceph/commands/crush.ts";
import { hasFlag, type PoolDetail, poolDetails } from "../ceph/commands/pool.ts";
import { countDomains } from "./crush-places.ts";

/** Ceph's default for `mon_max_pg_per_osd`. */
const mostPgsOfOsd = 250;
/** Ceph calculates with at least so many OSDs. */
const fewestOsds = 3;

/**
 * Whether Ceph will refuse to give the pool this `size`, or another `min_size`. Ceph has no dry run,
 * so this follows its checks: the flag `nosizechange`, and the PGs of all pools with the same rule.
 */
export async function willRefuseSize(ceph: Ceph, pool: PoolDetail, size: number): Promise<boolean> {
  if (hasFlag(pool, "nosizechange")) return true;
  if (size <= pool.size) return false;
  const option = settingFor(await configDump(ceph), "mon", "mon_max_pg_per_osd");
  const copies = (await poolDetails(ceph))
    .filter((each) => each.crush_rule === pool.crush_rule && each.pool_name !== pool.pool_name)
    .reduce((sum, each) => sum + each.pg_num_target * each.size, pool.pg_num * size);
  const osds = Math.max(fewestOsds, osdsOfRule(await crushDump(ceph), pool.crush_rule));
  return Math.floor(copies / osds) > Number(option?.value ?? mostPgsOfOsd);
}

/** The number of OSDs below the roots that a rule takes, such as `default` or `default~ssd`. */
function osdsOfRule(crush: CrushMap, id: number): number {
  const steps = crush.rules.find(({ rule_id }) => rule_id === id)?.steps ?? [];
  const taken = new Set(
    steps.flatMap(({ op, item_name }) => (op === "take" ? (item_name ?? []) : [])),
  );
  return [...taken].reduce((sum, name) => {
    const [root = "", deviceClass] = name.split("~");
    return sum + countDomains(crush, { root, deviceClass, failureDomain: "osd" });
  }, 0);
}
