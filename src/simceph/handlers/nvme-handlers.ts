import { monVersion, refuse, type SimCall, type SimHandlers, text } from "./sim-command.ts";

/** How the names of the group's gateways begin in the state. */
function groupOf(call: SimCall): string {
  if (Number.parseInt(monVersion(call), 10) < 20) throw refuse(call, "EINVAL", "command not known");
  return `${text(call, "pool")} ${text(call, "group")} `;
}

function without(call: SimCall): string[] {
  const gateway = groupOf(call) + text(call, "id");
  return (call.state.nvmeGateways ?? []).filter((each) => each !== gateway);
}

/** The mons' map of NVMe-oF gateways. No gateway reports to them. */
export const nvmeHandlers: Readonly<SimHandlers> = {
  "nvme-gw show": (call) => {
    const group = groupOf(call);
    const known = (call.state.nvmeGateways ?? []).filter((each) => each.startsWith(group));
    const gateways = known.map((each) => ({
      "gw-id": each.slice(group.length),
      Availability: "CREATED",
    }));
    return {
      "num gws": known.length,
      ...(known.length === 0 ? {} : { "Created Gateways:": gateways }),
    };
  },
  // the default comes with the module cephadm, which Debian's mgr lacks too
  "config get": (call) => {
    const setting = call.state.config.get(`${text(call, "who")}//${text(call, "key")}`);
    if (setting === undefined)
      throw refuse(call, "ENOENT", `unrecognized key '${text(call, "key")}'`);
    return setting.value;
  },
  "nvme-gw create": (call) => {
    call.state.nvmeGateways = [...without(call), groupOf(call) + text(call, "id")].sort();
    return "";
  },
  "nvme-gw delete": (call) => {
    call.state.nvmeGateways = without(call);
    return "";
  },
};
