import { globalSetting, type SimState } from "../state/sim-state.ts";
import { describeOption, parseOwner, parseSetting } from "./config-rules.ts";
import { mostPgsOfOsd } from "./pool-limits.ts";
import { refuse, type SimCall, type SimHandlers, text } from "./sim-command.ts";

/** The mons' configuration database and key-value store. */
export const configHandlers: Readonly<SimHandlers> = {
  "config dump": ({ state }) =>
    [...state.config.values()].sort(
      (a, b) =>
        a.section.localeCompare(b.section) ||
        a.name.localeCompare(b.name) ||
        a.mask.localeCompare(b.mask),
    ),
  "config help": (call) => describeOption(call, text(call, "key")),
  "config show": (call) => {
    if (text(call, "key") === "mon_max_pg_per_osd") return mostPgsOfOsd(call.state);
    throw refuse(call, "EINVAL", "option not known to the simulated mgr");
  },
  "config set": (call) => {
    const { section, mask, name, key } = place(call);
    const value = parseSetting(call, name, text(call, "value"));
    if (isOverridden(call.state, section, name)) return "";
    call.state.config.set(key, {
      section,
      name,
      value,
      level: "advanced",
      can_update_at_runtime: true,
      mask,
    });
    return "";
  },
  "config rm": (call) => {
    call.state.config.delete(place(call).key);
    return "";
  },
  "config-key get": (call) => {
    const value = call.state.configKeys.get(text(call, "key"));
    if (value === undefined) throw refuse(call, "ENOENT", "");
    return value;
  },
  "config-key ls": ({ state }) => [...state.configKeys.keys()].sort(),
  "config-key dump": ({ state }) =>
    Object.fromEntries(
      [...state.configKeys].map(([key, value]) => [
        key,
        /[^\t\n -~]/.test(value)
          ? `<<< binary blob of length ${Buffer.byteLength(value)} >>>`
          : value,
      ]),
    ),
  "config-key exists": (call) => {
    const key = text(call, "key");
    if (!call.state.configKeys.has(key)) throw refuse(call, "ENOENT", `key '${key}' doesn't exist`);
    return "";
  },
  "config-key set": (call) => {
    const value = call.command["val"] === undefined ? call.input : text(call, "val");
    call.state.configKeys.set(text(call, "key"), value);
    return "";
  },
  "config-key rm": (call) => {
    call.state.configKeys.delete(text(call, "key"));
    return "";
  },
};

function place(call: SimCall): { section: string; mask: string; name: string; key: string } {
  const { section, mask } = parseOwner(call, text(call, "who"));
  // Ceph treats blanks in names as underscores, but not dashes
  const name = text(call, "name").trim().replaceAll(/\s+/g, "_");
  return { section, mask, name, key: `${section}/${mask}/${name}` };
}

/**
 * Running OSDs remove these options at once: their scheduler mClock chooses the values, unless it
 * may be overridden.
 */
function isOverridden(state: SimState, section: string, name: string): boolean {
  if (
    !/^osd_(max_backfills|recovery_max_active(_hdd|_ssd)?)$/.test(name) ||
    !/^osd(\.\d+)?$/.test(section)
  )
    return false;
  const runs = [...state.osds.values()].some(({ up }) => up);
  return runs && globalSetting(state, "osd_mclock_override_recovery_settings", ["osd"]) !== "true";
}
