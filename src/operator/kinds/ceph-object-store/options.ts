import { optionsIn } from "../../api/ceph-cluster/ceph-options.ts";
import { gatewayOf, nameOf, names } from "../../api/ceph-object-store/ceph-object-store.ts";
import type { Ceph } from "../../ceph/ceph.ts";
import {
  type ConfigSetting,
  configDump,
  configRemove,
  configSet,
  settingOwner,
} from "../../ceph/commands/config.ts";
import { optionType } from "../../ceph/commands/config-help.ts";
import { failureOf } from "../../ceph/or-undefined.ts";
import { withoutValue } from "../../ceph/quote.ts";
import { isStoredAs } from "../../ceph/stored-value.ts";
import { asRemark } from "../../reconciler/pass/findings.ts";
import { blocked, done, recheck } from "../../reconciler/pass/outcome.ts";
import type { Act } from "../../reconciler/pass/pass.ts";
import type { StepResult } from "../../reconciler/pass/steps.ts";
import { wasReady } from "../../reconciler/status/report.ts";
import { differingOption, warnOfSetBack } from "../../reconciler/status/undone-change.ts";
import { explainStore } from "./explain.ts";
import { defaultOptionsOf, normalized, protocolOptionsOf } from "./flags.ts";
import type { SecretInputs } from "./inputs.ts";
import type { World } from "./observe.ts";
import type { StoreReason } from "./reasons.ts";

/**
 * Rook always sets this option from `disableMultisiteSyncTraffic`, and its value would override
 * that field. The operator removes no other option: Ceph does not record who set one, and users may
 * depend on those for Keystone or Swift that an administrator has set.
 */
const syncOption = "rgw_run_sync_thread";

/** Options that Rook sets, and that change nothing here. */
const ofRook = /^rgw_(zone|zonegroup|keystone_api_version)$/;

/**
 * The options of the store's RGWs in Ceph's configuration, except those that the CephCluster sets.
 */
export async function ownOptions({ cluster, object }: World, ceph: Ceph): Promise<ConfigSetting[]> {
  const section = names.entity(nameOf(object));
  const ofCluster = optionsIn(cluster.spec, section);
  return (await configDump(ceph)).filter(
    (each) => settingOwner(each) === section && !ofCluster.has(each.name),
  );
}

/**
 * Whether an option's value in Ceph may come from a Secret, or from a former spec of the
 * CephCluster. Both can change while the store stays Ready.
 */
function hadOtherSource({ object, cluster }: World, secrets: SecretInputs, name: string): boolean {
  const { rgwConfigFromSecret } = gatewayOf(object);
  const isFromSecret = name in secrets.options || name in normalized(rgwConfigFromSecret);
  return isFromSecret || !wasReady(cluster);
}

/**
 * Sets the RGWs' options in Ceph's configuration; running RGWs get most of them at once. `major` is
 * their version of Ceph. The CephCluster's cephConfig takes precedence for the same section.
 */
export async function ensureOptions(
  world: World,
  { ceph, record }: Act,
  secrets: SecretInputs,
  major: number,
): Promise<StepResult<never, StoreReason>> {
  const { object, cluster } = world;
  const section = names.entity(nameOf(object));
  const fromSecrets = normalized(secrets.options);
  const ofCluster = optionsIn(cluster.spec, section);
  const inSpec = normalized(gatewayOf(object).rgwConfig);
  const wanted = { ...protocolOptionsOf(object, major), ...inSpec, ...fromSecrets };
  const current = await ownOptions(world, ceph);
  const set = async ([name, value]: readonly [string, string]): Promise<string[]> => {
    const stored = current.find((each) => each.name === name)?.value;
    if (
      ofCluster.has(name) ||
      (stored !== undefined &&
        (await isStoredAs({ name, value }, stored, () => optionType(ceph, name))))
    )
      return [];
    const error = await failureOf(
      configSet(ceph, section, name, value, { isSecret: name in fromSecrets }),
      "EINVAL",
      "ENOENT",
      "EPERM",
    );
    const isSetBack =
      stored !== undefined && name in inSpec && !hadOtherSource(world, secrets, name);
    if (error === undefined && isSetBack) {
      const option = differingOption({ section, name, value }, stored, "gateway.rgwConfig");
      warnOfSetBack(object, { record }, option);
    }
    if (error === undefined) return [];
    // Ceph's error may repeat the value
    return [
      explainStore(object, {
        type: "optionRefused",
        option: name,
        words: name in fromSecrets ? error.code : withoutValue(error.words, { name, value }),
      }),
    ];
  };
  // in parallel, because all of them wait for the same Paxos round of the mons
  const refused = (await Promise.all(Object.entries(wanted).map(set))).flat();
  const defaults = defaultOptionsOf(object);
  const others = current
    .filter(
      ({ name, value }) => !(name in wanted) && defaults[name] !== value && !ofRook.test(name),
    )
    .map(({ name }) => name);
  if (others.includes(syncOption)) await configRemove(ceph, section, syncOption);
  const options = others.filter((name) => name !== syncOption);
  return {
    outcome:
      refused.length === 0 ? done : blocked("OptionRefused", refused.join("; "), recheck.refusal),
    findings:
      options.length === 0
        ? []
        : [asRemark(explainStore(object, { type: "optionsLeft", options }))],
  };
}
