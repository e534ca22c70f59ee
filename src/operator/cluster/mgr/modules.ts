import { createOnce, Secret, secretText } from "../../../library/kube/index.ts";
import type { NormalizedClusterSpec } from "../../api/ceph-cluster/defaults.ts";
import { isUnusableModule } from "../../api/ceph-cluster/is-unusable-module.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import {
  createDashboardAdmin,
  dashboardUserState,
  setDashboardPassword,
} from "../../ceph/commands/dashboard.ts";
import {
  disableMgrModule,
  enableMgrModule,
  mgrModules as listMgrModules,
  type MgrModule,
  mgrDump,
} from "../../ceph/commands/mgr.ts";
import { failureOf } from "../../ceph/or-undefined.ts";
import { asRemark, asWarning } from "../../reconciler/pass/findings.ts";
import { recheck } from "../../reconciler/pass/outcome.ts";
import { type DifferingSetting, warnOfSetBack } from "../../reconciler/status/undone-change.ts";
import type { Act } from "../for-steps/act.ts";
import { names } from "../for-steps/names.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { done, notYet, unsure, waiting } from "../for-steps/outcome.ts";
import type { World } from "../for-steps/world.ts";
import { passwordSecret } from "./build.ts";
import { ensureCertificate, type WantedCertificate, wantedCertificate } from "./certificate.ts";
import {
  adminIsDisabled,
  explainDashboard,
  type RefusedModule,
  sayAlwaysOn,
  sayRefusedModule,
} from "./explain.ts";
import { adminName, followPassword, recordPassword } from "./password.ts";

const letters = "ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz23456789";

/**
 * Ensures the mgr modules: Prometheus, the dashboard with its certificate and admin user, and the
 * modules in the spec. A module that the image cannot run is a remark: it delays neither the others
 * nor Ready, because no data depends on it.
 */
export async function ensureModules(
  world: World,
  act: Act,
  { mgrsAreDone }: { readonly mgrsAreDone: boolean },
): Promise<StepResult<never>> {
  // the step of the mgrs says whether this is more than a failover
  if (world.ceph?.status.mgrmap.available !== true) return { outcome: unsure(notYet) };
  const { services } = world.ceph.status.mgrmap;
  const connection = act.ceph;
  const { spec } = world.context;
  const modules = await listMgrModules(connection);
  const enabled = new Set([...modules.enabled_modules, ...modules.always_on_modules]);
  const wanted = new Map<string, boolean>(
    spec.mgr.modules.map(({ name, enabled }) => [name, enabled]),
  );
  wanted.set("prometheus", !spec.monitoring.metricsDisabled);
  wanted.set("dashboard", spec.dashboard.enabled);
  // in a cluster that Rook created: the module fails here, and Ceph's health becomes HEALTH_ERR
  for (const name of modules.enabled_modules.filter(isUnusableModule)) wanted.set(name, false);

  const lasting = [...wanted].flatMap(([name, on]) =>
    !on && modules.always_on_modules.includes(name) ? [sayAlwaysOn(name)] : [],
  );
  const refused: RefusedModule[] = [];
  for (const [name, on] of wanted) {
    if (on && !enabled.has(name)) {
      const lacking = await enable(connection, modules.disabled_modules, name);
      refused.push(...lacking);
      if (lacking.length === 0) warnOfSetBack(world.object, act, differingModule(name, true));
    } else if (!on && modules.enabled_modules.includes(name)) {
      await disableMgrModule(connection, name);
      if (!isUnusableModule(name)) warnOfSetBack(world.object, act, differingModule(name, false));
    }
  }
  // a module with a service URL exists; the dashboard has its own check
  const doubtful = [...wanted].flatMap(([name, on]) =>
    on &&
    name !== "dashboard" &&
    modules.enabled_modules.includes(name) &&
    services[name] === undefined
      ? [name]
      : [],
  );
  if (doubtful.length > 0) refused.push(...(await lackingAmong(connection, doubtful)));

  let ofDashboard: StepResult<never> = { outcome: done };
  const certificate = await wantedCertificate(world, act);
  if (spec.dashboard.enabled && !refused.some(({ name }) => name === "dashboard")) {
    const found = await dashboard(world, act, connection, {
      isEnabled: enabled.has("dashboard"),
      mgrsAreDone,
      certificate,
    });
    if ("name" in found) refused.push(found);
    else ofDashboard = found;
  }
  return {
    outcome: ofDashboard.outcome,
    findings: [
      ...[...refused.map(sayRefusedModule), ...lasting, ...certificate.remarks].map(asRemark),
      ...(ofDashboard.findings ?? []),
      ...(certificate.warnings ?? []).map(asWarning),
    ],
  };
}

const moduleFields: ReadonlyMap<string, string> = new Map([
  ["prometheus", "monitoring.metricsDisabled"],
  ["dashboard", "dashboard.enabled"],
]);

function differingModule(name: string, isWanted: boolean): DifferingSetting {
  return {
    setting: `the mgr module ${name}`,
    values: isWanted ? { found: "off", wanted: "on" } : { found: "on", wanted: "off" },
    field: moduleFields.get(name) ?? "mgr.modules",
  };
}

/** Enables a module; returns it if it is not available. */
async function enable(
  connection: Ceph,
  available: readonly MgrModule[],
  name: string,
): Promise<RefusedModule[]> {
  const lacking = whyLacking(available, name);
  if (lacking !== undefined) return [lacking];
  // a standby lacks a module that the active mgr has, for example during an update
  const error = await failureOf(enableMgrModule(connection, name), "ENOENT");
  if (error === undefined) return [];
  return [{ name, why: error.message }];
}

/** Why the active mgr, which has these modules, cannot run a module; undefined if it can. */
function whyLacking(available: readonly MgrModule[], name: string): RefusedModule | undefined {
  const found = available.find((module) => module.name === name);
  return found?.can_run === true ? undefined : { name, why: found?.error_string };
}

/**
 * Finds enabled modules that the active mgr lacks. Ceph lists a module as enabled although the
 * image lacks it if the initial modules named it or an earlier image contained it. Only the full
 * mgr map lists the modules that exist.
 */
async function lackingAmong(connection: Ceph, names: readonly string[]): Promise<RefusedModule[]> {
  const { available_modules: available } = await mgrDump(connection);
  return names.flatMap((name) => whyLacking(available, name) ?? []);
}

async function dashboard(
  world: World,
  act: Act,
  connection: Ceph,
  {
    isEnabled,
    mgrsAreDone,
    certificate,
  }: {
    readonly isEnabled: boolean;
    readonly mgrsAreDone: boolean;
    readonly certificate: WantedCertificate;
  },
): Promise<StepResult<never> | RefusedModule> {
  const { dashboard: wanted } = world.context.spec;
  const loading = {
    outcome: waiting("StartingMgrs", explainDashboard({ type: "loading" }), recheck.change),
  };
  if (!isEnabled) return loading;
  try {
    if (wanted.ssl && !(await ensureCertificate(world, act, certificate))) return loading;
    const state = await dashboardUserState(connection, adminName);
    if (!(await admin(world, act, connection, state !== "missing"))) {
      const message = explainDashboard({ type: "passwordMadeByOthers" });
      return { outcome: waiting("StartingMgrs", message, recheck.conflict) };
    }
    const url = world.ceph?.status.mgrmap.services["dashboard"];
    if (mgrsAreDone && url !== undefined && !servesAt(url, wanted)) {
      // the module reads these settings only when it starts, which it does with every mgr that the
      // operator still has to restart
      await disableMgrModule(connection, "dashboard");
      return loading;
    }
    // from here the module starts by itself: it checks for its certificate every 5 s
    return { outcome: done, findings: state === "disabled" ? [asRemark(adminIsDisabled)] : [] };
  } catch (error) {
    // the mgr accepts a module's commands only after it has loaded the module
    if (
      isCephError(
        error,
        "EINVAL",
        "ENOTSUP",
        "EOPNOTSUPP",
        "EAGAIN",
        "EACCES",
        "EIO",
        "EEXIST",
        "ENOENT",
        "timedOut",
      )
    )
      return (
        (await lackingAmong(connection, ["dashboard"]))[0] ?? {
          outcome: unsure(
            waiting(
              "StartingMgrs",
              explainDashboard({ type: "silent", words: error.message }),
              recheck.change,
            ),
          ),
        }
      );
    throw error;
  }
}

/** Whether a dashboard with this URL has started with the wanted port, TLS setting and prefix. */
function servesAt(
  url: string,
  { ssl, mgrPort, urlPrefix }: NormalizedClusterSpec["dashboard"],
): boolean {
  const [, origin = "", path = ""] = /^(\w+:\/\/[^/]*)(.*)$/.exec(url) ?? [];
  if (!origin.startsWith(ssl ? "https://" : "http://") || !origin.endsWith(`:${mgrPort}`))
    return false;
  const prefix = urlPrefix.replace(/^\/|\/$/g, "");
  if (prefix === "") return path === "/";
  // Ceph rewrites prefixes with dots or special characters: these wait for the next start, or the
  // module would never stop restarting
  const isKept = prefix.split("/").every((part) => /^[\w~-][\w.~-]*$/.test(part));
  return !isKept || path === `/${prefix}/`;
}

/**
 * Ensures the dashboard's admin user and the Secret with its password; false if another client is
 * creating the Secret.
 */
async function admin(world: World, act: Act, connection: Ceph, exists: boolean): Promise<boolean> {
  const key = { namespace: world.context.namespace, name: names.dashboardPassword };
  const cached = exists ? await act.kube.get(Secret, key) : undefined;
  if (cached !== undefined) {
    await followPassword(world, act, secretText(cached, "password") ?? "");
    return true;
  }
  // set a new password only if the API server itself confirms that the Secret is missing
  const secret = await act.live.get(Secret, key);
  const kept = secretText(secret, "password") ?? "";
  if (exists && kept !== "") return true;
  const password = kept || makePassword(act.random);
  const { signal } = act;
  const wanted = passwordSecret(world.context, password);
  const save = async () =>
    secret === undefined
      ? createOnce(() => act.kube.create(Secret, wanted))
      : (await act.apply(Secret, wanted)) !== undefined;
  if (exists) {
    // the old password stays valid until the new one is saved: the Secret always contains the
    // current password
    await setDashboardPassword(connection, adminName, password, { signal });
    await recordPassword(world, act, password);
    if (await save()) return true;
    const theirs = secretText(await act.live.get(Secret, key), "password") ?? "";
    await setDashboardPassword(connection, adminName, theirs, { signal });
    await recordPassword(world, act, theirs);
    return true;
  }
  // save the password before creating the user, so that an interrupted operator continues with the
  // same one
  if (kept === "" && !(await save())) return false;
  // the digest comes first too: without one, a later change of the Secret would only be recorded
  await recordPassword(world, act, password);
  await createDashboardAdmin(connection, adminName, password, { signal });
  return true;
}

/** 20 characters that are hard to confuse. */
function makePassword(random: (bytes: number) => Uint8Array): string {
  return [...random(20)].map((byte) => letters[byte % letters.length]).join("");
}
