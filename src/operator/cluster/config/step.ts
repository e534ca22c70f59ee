import { ConfigMap, Secret } from "../../../library/kube/index.ts";
import { optionsIn } from "../../api/ceph-cluster/ceph-options.ts";
import { overriddenByMclock } from "../../api/ceph-cluster/overridden-by-mclock.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import { isCephError } from "../../ceph/ceph-error.ts";
import type { CephStatus } from "../../ceph/commands/cluster.ts";
import {
  type ConfigSetting,
  configDump,
  configRemove,
  configSet,
  settingOwner,
} from "../../ceph/commands/config.ts";
import { crushClasses } from "../../ceph/commands/crush.ts";
import { muteHealth, unmuteHealth } from "../../ceph/commands/health.ts";
import { optionsInConf } from "../../ceph/conf-options.ts";
import { missingOptions } from "../../ceph/missing-options.ts";
import { specForClients } from "../../daemons/msgr2-only.ts";
import { names } from "../../daemons/names.ts";
import type { BuildContext } from "../../daemons/pod/context.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { differingOption, warnOfSetBack } from "../../reconciler/status/undone-change.ts";
import type { Act } from "../for-steps/act.ts";
import type { StepResult } from "../for-steps/outcome.ts";
import { blocked, done, notYet } from "../for-steps/outcome.ts";
import { sayLeftovers } from "../for-steps/say-leftovers.ts";
import type { Versions } from "../for-steps/versions.ts";
import { hasWitnesses } from "../for-steps/witnesses.ts";
import type { World } from "../for-steps/world.ts";
import { hasExporters } from "../metrics/wants-exporters.ts";
import { defaultOptions } from "./default-options.ts";
import { type ConfigProblem, explainConfig, sayOldClients, sayOutgrown } from "./explain.ts";
import { keptOptions, leftOver, toEmpty } from "./leftovers.ts";
import { pgTargetChanges } from "./pg-target.ts";
import { secretOptions } from "./secret-options.ts";
import { silenceChanges } from "./silenced-mons.ts";
import { type WantedOption, wantedOptions } from "./wanted-options.ts";

interface ConfigFindings {
  readonly isSetForOsds: boolean;
  /** The mons' configuration before this step changed it. */
  readonly settings: readonly ConfigSetting[];
}

/**
 * Ensures the mons' configuration and the muted health warnings. Settings in the spec override
 * those that a cluster in Kubernetes needs.
 */
export async function ensureConfig(
  world: World,
  act: Act,
  { versions }: { readonly versions: Versions | undefined },
): Promise<StepResult<ConfigFindings>> {
  if (world.ceph === undefined) return { outcome: notYet };
  const { status } = world.ceph;
  const [current, deviceClasses] = await Promise.all([
    configDump(act.ceph),
    hasWitnesses(world) ? crushClasses(act.ceph) : undefined,
  ]);
  const { namespace } = world.context;
  // the option only stays longer: an old view of the Deployments must not bring it back
  const hasMode = current.some(({ name }) => name === "rbd_default_map_options");
  const spec = hasMode ? specForClients(world.context.spec, world.deployments) : world.context.spec;
  const secrets =
    Object.keys(spec.cephConfigFromSecret).length === 0
      ? []
      : await act.kube.list(Secret, { namespace });
  const fromSecrets = secretOptions(spec, secrets);
  const requested = wantedOptions(spec, {
    fromSecrets: fromSecrets.options,
    hasExporter: versions?.image?.hasExporter,
  });
  const overridden = overriddenByMclock(requested);
  const wanted = requested.filter((option) => !overridden.includes(option));
  const override = await act.kube.get(ConfigMap, { namespace, name: names.override });
  const inConf = optionsInConf(override?.data?.["config"] ?? "");
  const running = versions?.plan.daemons.map(({ version }) => version);
  const state = { ...status, witnessed: deviceClasses && { deviceClasses } };
  const defaults = defaultOptions(state, current, requested, inConf, running);
  const pgTarget =
    versions &&
    (await pgTargetChanges(act.ceph, versions.plan, current, [...requested, ...inConf]));
  const silence = silenceChanges(world, current, requested);
  const missing = [
    ...silence.missing,
    ...defaults.options,
    ...(pgTarget?.missing ?? []),
    ...toEmpty(wanted, current),
    ...(await missingOptions(act.ceph, wanted, current)),
  ];
  // the mons get the options of mgr modules from the active mgr
  const now = missing.filter(({ name }) => status.mgrmap.available || !name.startsWith("mgr/"));
  // in parallel, because all of them wait for the same Paxos round of the mons
  const answers = await Promise.all(now.map((option) => refusal(act.ceph, option)));
  const refused = answers.filter((answer) => answer !== undefined);
  const accepted = now.filter((_option, index) => answers[index] === undefined);
  warnOfOptionsSetBack(world, act, accepted, current);
  for (const timer of defaults.outgrown)
    act.record({ type: "Warning", reason: "SettingRemoved", message: sayOutgrown(timer) });
  const needless = [
    ...defaults.outgrown,
    ...silence.needless,
    ...(pgTarget?.needless ?? []),
    ...leftOver(wanted, current, { hasExporters: hasExporters(world) }),
  ];
  await Promise.all(
    needless.map((option) => configRemove(act.ceph, settingOwner(option), option.name)),
  );
  await mute(status, world.context, act.ceph);
  const problems = [...fromSecrets.missing, ...refused];
  const found = { isSetForOsds: !problems.some(concernsOsds), settings: current };
  if (problems.length > 0)
    return { outcome: blocked("ConfiguringCeph", explainConfig(problems)), found };
  return {
    found,
    outcome: now.length < missing.length ? notYet : done,
    findings: [
      ...(defaults.awaitsOldClients ? [sayOldClients()] : []),
      ...sayLeftovers(keptOptions(requested, current)),
    ].map(asRemark),
  };
}

/** Warns of those options of `cephConfig` among `set` that had another value in `before`. */
function warnOfOptionsSetBack(
  { object, context }: World,
  act: Act,
  set: readonly WantedOption[],
  before: readonly ConfigSetting[],
): void {
  for (const option of set) {
    const { section, name, value } = option;
    const found = before.find((each) => settingOwner(each) === section && each.name === name);
    const isInSpec = optionsIn(context.spec, section).get(name) === value;
    if (found !== undefined && isInSpec)
      warnOfSetBack(object, act, differingOption(option, found.value, "cephConfig"));
  }
}

/** Whether OSDs would read the option that could not be set. */
function concernsOsds(problem: ConfigProblem): boolean {
  return /^(?:cephConfigFromSecret\.)?(?:global|osd)\b/.test(
    problem.type === "refused" ? problem.option.section : problem.field,
  );
}

/** Sets an option; returns Ceph's error if Ceph refuses it. */
async function refusal(connection: Ceph, option: WantedOption): Promise<ConfigProblem | undefined> {
  const { section, name, value, secret } = option;
  const set = (force: boolean) =>
    configSet(connection, section, name, value, {
      isSecret: secret !== undefined,
      ...(force ? { force } : {}),
    });
  try {
    await set(option.isForced === true);
    return undefined;
  } catch (error) {
    if (!isCephError(error, "EINVAL", "ENOENT", "EPERM")) throw error;
    if (option.isDispensable === true) return undefined;
    if (option.mayLackModule === true) {
      await set(true);
      return undefined;
    }
    return { type: "refused", option, words: error.message };
  }
}

/** Mutes and unmutes health warnings as the spec requests. */
async function mute(status: CephStatus, { spec }: BuildContext, ceph: Ceph): Promise<void> {
  const muted = new Set(status.health.mutes.map((m) => m.code));
  for (const [code, { policy }] of Object.entries(spec.healthCheck.muteHealthWarning)) {
    if (policy === "mute" && !muted.has(code)) await muteHealth(ceph, code, { sticky: true });
    if (policy === "unmute" && muted.has(code)) await unmuteHealth(ceph, code);
  }
}
