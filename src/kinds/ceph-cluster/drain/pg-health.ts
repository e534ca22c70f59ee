import { goRegex } from "../../../api/shared/go-regex.ts";
import type { CephStatus } from "../../../ceph/commands/cluster.ts";

/**
 * What the PGs allow. `clean`: every copy is in its place. `settling`: PGs are only changing their state, for example after an OSD came up;
 * within seconds they show whether copies are missing. `unclean`: copies are missing, or their state is unknown.
 */
export type PgHealth = "clean" | "settling" | "unclean";

/**
 * PG states that count as clean if `disruptionManagement.pgHealthyRegex` is not set: all copies are complete, whatever else is in progress.
 */
const completeCopies = /^active\+clean(\+(scrubbing|deep|snaptrim|snaptrim_wait))*$/;

/** Temporary states that do not show whether copies are missing. */
const passing: ReadonlySet<string> = new Set(["creating", "peering", "activating", "active", "clean", "wait", "laggy", "unknown"]);

/** Evaluates the PG states in `ceph status`. If `healthyRegex` is empty, the operator's default applies. */
export function pgHealthOf(states: CephStatus["pgmap"]["pgs_by_state"], healthyRegex: string): PgHealth {
  const isHealthy = healthyRegex === "" ? (state: string) => completeCopies.test(state) : goRegex(healthyRegex);
  const others = states.filter(({ state_name }) => !isHealthy(state_name));
  if (others.length === 0) return "clean";
  return others.every(({ state_name }) => state_name.split("+").every((word) => passing.has(word))) ? "settling" : "unclean";
}
