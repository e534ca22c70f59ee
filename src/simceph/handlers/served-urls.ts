import { globalSetting, type SimDashboard, type SimState } from "../state/sim-state.ts";

/**
 * The real module looks at its configuration every 5 s until it can serve, and never afterwards.
 */
const waitsMs = 5000;

/** The URLs at which modules of the active mgr serve, as in `ceph status`. */
export function servedUrls(state: SimState, now: number): Record<string, string> {
  observeDashboard(state, now);
  const url = state.dashboard?.url;
  // this module follows its options while it runs
  const port = optionOf(state, "prometheus/server_port") ?? "9283";
  return {
    ...(url === undefined ? {} : { dashboard: url }),
    ...(runs(state, "prometheus")
      ? { prometheus: `http://mgr-${state.mgrs[0]?.name}:${port}/` }
      : {}),
  };
}

/** The active mgr restarts with its new modules. */
export function restartModules(state: SimState, now: number): void {
  state.mgrEpoch++;
  state.dashboard = undefined;
  observeDashboard(state, now);
}

function observeDashboard(state: SimState, now: number): void {
  const [active] = state.mgrs;
  if (active === undefined || !runs(state, "dashboard")) {
    state.dashboard = undefined;
    return;
  }
  if (state.dashboard?.pod !== active.pod) state.dashboard = { pod: active.pod, startedAt: now };
  if (state.dashboard.url === undefined && now - state.dashboard.startedAt >= waitsMs)
    state.dashboard = { ...state.dashboard, ...urlOf(state, active.name) };
}

const runs = ({ mgrs, mgrModules, brokenModules }: SimState, module: string) =>
  mgrs.length > 0 && mgrModules.has(module) && !brokenModules.has(module);

const optionOf = (state: SimState, name: string) => globalSetting(state, `mgr/${name}`, ["mgr"]);

/** The dashboard's URL with its current options; nothing if it lacks its certificate. */
function urlOf(state: SimState, mgr: string): Pick<SimDashboard, "url"> {
  const ssl = optionOf(state, "dashboard/ssl") !== "false";
  if (ssl && !state.configKeys.get("mgr/dashboard/crt")) return {};
  const port =
    optionOf(state, `dashboard/${ssl ? "ssl_server_port" : "server_port"}`) ??
    (ssl ? "8443" : "8080");
  const prefix = (optionOf(state, "dashboard/url_prefix") ?? "")
    .replace(/^\/*(?=.)/, "/")
    .replace(/\/+$/, "");
  return { url: `${ssl ? "https" : "http"}://mgr-${mgr}:${port}${prefix}/` };
}
