// What Flux destroys when a release of the cluster's chart fails. The defaults are those of
// helm-controller 1.6 without feature gates.
import { sayObjects } from "../../../operator/text.ts";
import { asApplied } from "./as-applied.ts";
import { buildsOf } from "./builds.ts";
import { type FieldFinding, type Operator, warning } from "./finding.ts";
import type { Repository, Unchecked } from "./repository.ts";
import type { Unit } from "./units.ts";
import { isUnknown, unknownPaths } from "./unknown-values.ts";
import type { Place, Written } from "./written.ts";

type Action = "install" | "upgrade";

/** What Flux does after a failed action. */
interface Reaction {
  readonly type: "uninstall" | "rollback" | "cleanup";
  /** The setting that asks for it. */
  readonly setting: Written;
}

/** A HelmRelease without and with its patches. */
interface PatchedRelease {
  readonly written: Written;
  readonly applied: Written;
}

type ReleaseFinding = FieldFinding & Place & { readonly object: string };

/** Judges each HelmRelease of the cluster's chart with the patches that it gets. */
export function checkRemediation(
  repository: Repository,
  units: readonly Unit[],
  operator: Operator,
): { readonly findings: ReleaseFinding[]; readonly gaps: Unchecked[] } {
  const documents = units
    .flatMap(({ form, release, source }) => (form !== "patch" && release && source ? [source] : []))
    .filter((source) => source.at("kind").text === "HelmRelease");
  if (documents.length === 0) return { findings: [], gaps: [] };
  const builds = buildsOf(repository);
  const releases = documents.flatMap((written) =>
    asApplied(written, repository, builds).map((applied) => ({ written, applied })),
  );
  // under Rook, only upgrades are known to outlast the wait
  const actions: Action[] = operator === "rook" ? ["upgrade"] : ["install", "upgrade"];
  return {
    findings: releases.flatMap((each) =>
      actions.flatMap((action) => judge(each, action, operator)),
    ),
    gaps: releases.flatMap(unknownSettings),
  };
}

/** `settings` are the release's `install` or `upgrade`. Undefined if Flux destroys nothing. */
function reactionTo(action: Action, settings: Written): Reaction | undefined {
  const setting = remediationSwitch(settings);
  if (action === "install") return setting && { type: "uninstall", setting };
  const strategy = settings.at("remediation", "strategy");
  if (setting && strategy.text === "uninstall") return { type: "uninstall", setting: strategy };
  if (setting) return { type: "rollback", setting };
  // Helm cleans up within the upgrade, whatever Flux does afterwards
  const cleanup = settings.at("cleanupOnFail");
  return cleanup.value === true ? { type: "cleanup", setting: cleanup } : undefined;
}

/** The setting that turns remediation on; undefined if it is off, or a variable decides. */
function remediationSwitch(settings: Written): Written | undefined {
  const strategy = settings.at("strategy", "name").text;
  if (strategy === "RetryOnFailure" || isUnknown(strategy)) return undefined;
  // Flux remediates before each retry, and a negative number means no limit
  const retries = settings.at("remediation", "retries");
  if (typeof retries.value === "number" && retries.value !== 0) return retries;
  const last = settings.at("remediation", "remediateLastFailure");
  return last.value === true ? last : undefined;
}

/** The legacy wait ignores custom resources. False if a variable decides. */
function waitsForCeph(action: Action, spec: Written): boolean {
  const disabled = spec.at(action, "disableWait").value;
  const strategy = spec.at("waitStrategy", "name").value;
  return disabled !== true && strategy !== "legacy" && ![disabled, strategy].some(isUnknown);
}

/** Each warning stands at the line that the user has to change. */
function judge(
  { written, applied }: PatchedRelease,
  action: Action,
  operator: Operator,
): ReleaseFinding[] {
  const spec = applied.at("spec");
  const reaction = reactionTo(action, spec.at(action));
  if (reaction === undefined) return [];
  const object = titleOf(written);
  if (action === "upgrade" && reaction.type === "uninstall")
    return [{ ...reaction.setting.place, object, ...uninstallWarning() }];
  if (!waitsForCeph(action, spec)) return [];
  const { place } = spec.at(action).children.get("disableWait") ?? written.at("spec", action);
  return [{ ...place, object, ...timeoutWarning(action, reaction, operator) }];
}

const titleOf = (release: Written) => `HelmRelease/${release.at("metadata", "name").text}`;

function uninstallWarning(): FieldFinding {
  const field = "spec.upgrade.remediation.strategy";
  const message = `${field} is uninstall: after any failed upgrade, even with disableWait, Flux uninstalls the Helm release of a cluster that has data; set it to rollback`;
  return warning("FluxUninstallsOnFailure", "danger", field, message);
}

/** Jackdaw's chart keeps the storage by default, except in Helm's clean-up of a failed upgrade. */
function sayHarm({ type }: Reaction, operator: Operator): string {
  if (type === "uninstall") return "uninstalls the new Helm release";
  if (type === "cleanup") return "deletes the pools and classes that the upgrade has added";
  const deletion = operator === "rook" ? "deletes new pools and classes and " : "";
  return `rolls the Helm release back, which ${deletion}sets Ceph's image back`;
}

const slowUpgrades: Readonly<Record<Operator, string>> = {
  jackdaw: "while a node is down or Ceph is being updated",
  rook: "while Ceph is being updated",
};

function timeoutWarning(action: Action, reaction: Reaction, operator: Operator): FieldFinding {
  const field = `spec.${action}.disableWait`;
  const when = action === "install" ? "while Ceph starts" : slowUpgrades[operator];
  const { file, line } = reaction.setting.place;
  const message = `Flux waits for the CephCluster, and can time out ${when}. Because of ${file}:${line}, Flux then ${sayHarm(reaction, operator)}; set ${field}: true`;
  return { ...warning("FluxUndoesOnTimeout", "danger", field, message), cause: action };
}

const decidingFields =
  /^spec\.(waitStrategy|(install|upgrade)\.(disableWait|cleanupOnFail|remediation|strategy\.name))/;

function unknownSettings({ written, applied }: PatchedRelease): Unchecked[] {
  const paths = unknownPaths(applied).filter((path) => decidingFields.test(path));
  if (paths.length === 0) return [];
  return [{ ...written.place, message: `${titleOf(written)}: variables in ${sayObjects(paths)}` }];
}
