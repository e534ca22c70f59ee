import { changeMonMap } from "../state/observe.ts";
import { globalSetting, type SimMon } from "../state/sim-state.ts";
import { monVersion, refuse, type SimCall, type SimHandlers, text } from "./sim-command.ts";

const strategies: readonly string[] = ["classic", "disallow", "connectivity"];

/** Commands for stretch mode. In degraded stretch mode, the simulated maps do not change. */
export const stretchHandlers: Readonly<SimHandlers> = {
  "mon set election_strategy": (call) => {
    const { state, now } = call;
    const strategy = strategies.indexOf(text(call, "strategy")) + 1;
    if (strategy === 0) throw refuse(call, "EINVAL", "(22) Invalid argument");
    if (state.stretch !== undefined)
      throw refuse(
        call,
        "EINVAL",
        "Stretch mode is enabled, so you cannot change the election strategy",
      );
    state.electionStrategy = strategy;
    changeMonMap(state, now);
    return "";
  },
  "mon enable_stretch_mode": (call) => {
    const { state, now } = call;
    const domain = text(call, "dividing_bucket");
    const name = text(call, "new_crush_rule");
    if (state.stretch !== undefined)
      throw refuse(call, "EINVAL", "stretch mode is already engaged");
    const rule = state.crushRules.find(({ rule_name }) => rule_name === name)?.rule_id;
    if (rule === undefined) throw refuse(call, "ENOENT", `unrecognized crush rule ${name}`);
    const usualSize = Number(globalSetting(state, "osd_pool_default_size", ["mon"]) ?? 3);
    const odd = state.pools.find(
      (pool) => pool.type !== 1 || (pool.size !== usualSize && pool.crush_rule !== rule),
    );
    if (odd !== undefined)
      throw refuse(
        call,
        "EINVAL",
        `stretched pools must be replicated with the default size, which '${odd.pool_name}' is not`,
      );
    if (state.electionStrategy !== 3)
      throw refuse(
        call,
        "EINVAL",
        "Monitors must use the connectivity strategy to enable stretch mode",
      );
    const tiebreaker = tiebreakerOf(call, text(call, "tiebreaker_mon"), domain);
    const weights = Map.groupBy(
      state.osds.values(),
      ({ location }) => location.find(([type]) => type === domain)?.[1],
    );
    const sums = [...weights.values()].map((osds) =>
      osds.reduce((sum, { crushWeight }) => sum + crushWeight, 0),
    );
    if (sums.length !== 2)
      throw refuse(
        call,
        "EINVAL",
        `there are ${sums.length} ${domain}'s in the cluster but stretch mode only works with 2`,
      );
    const tolerance = Number.parseInt(monVersion(call), 10) >= 20 ? 0.1 : 0;
    if (Math.max(...sums) > Math.min(...sums) * (1 + tolerance))
      throw refuse(
        call,
        "EINVAL",
        `the 2 ${domain} instances in the cluster have differing weights`,
      );
    for (const [index, pool] of state.pools.entries())
      state.pools[index] = { ...pool, size: 4, min_size: 2, crush_rule: rule };
    state.stretch = { tiebreaker, domain, rule };
    changeMonMap(state, now);
    return "";
  },
  "mon set_new_tiebreaker": (call) => {
    const { state, now } = call;
    if (state.stretch === undefined)
      throw refuse(call, "EINVAL", "Stretch mode is not enabled, so there is no tiebreaker");
    state.stretch = {
      ...state.stretch,
      tiebreaker: tiebreakerOf(call, text(call, "name"), state.stretch.domain),
    };
    changeMonMap(state, now);
    return "";
  },
};

/**
 * The name of a mon, if it may be the tie-breaker: all mons have a location, and only the present
 * tie-breaker shares its own.
 */
function tiebreakerOf(call: SimCall, name: string, domain: string): string {
  const { mons, stretch } = call.state;
  const mon = mons.find((each) => each.name === name);
  if (mon === undefined) throw refuse(call, "ENOENT", `mon.${name} does not exist`);
  const lost = mons.find(({ location }) => location?.startsWith(`${domain}=`) !== true);
  if (lost !== undefined)
    throw refuse(
      call,
      "EINVAL",
      `Could not find location entry for ${domain} on monitor ${lost.name}`,
    );
  const shares = (other: SimMon) =>
    other !== mon && other.name !== stretch?.tiebreaker && other.location === mon.location;
  if (mons.some(shares))
    throw refuse(
      call,
      "EINVAL",
      `the tiebreaker mon.${name} shares its location with a mon of a data zone`,
    );
  return name;
}
