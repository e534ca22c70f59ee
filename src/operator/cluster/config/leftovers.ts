import { isUnusableModule } from "../../api/ceph-cluster/is-unusable-module.ts";
import { fieldOfOption } from "../../api/ceph-cluster/option-fields.ts";
import { type ConfigSetting, settingOwner } from "../../ceph/commands/config.ts";
import { sameValue } from "../../ceph/config-value.ts";
import type { SpecLeftover } from "../for-steps/say-leftovers.ts";
import {
  countersOfMgrs,
  isFittingMonMode,
  isOfConnections,
  type WantedOption,
} from "./wanted-options.ts";

/**
 * Ceph's defaults of options that the operator resets once no field requests a value. Rook does
 * this too.
 */
const resetTo: ReadonlyMap<string, string> = new Map([
  ["mgr/prometheus/server_port", "9283"],
  ["mgr/dashboard/url_prefix", ""],
  ["mgr/dashboard/PROMETHEUS_API_HOST", ""],
  ["mgr/dashboard/PROMETHEUS_API_SSL_VERIFY", "true"],
]);

const orchestratorOption = "mgr/orchestrator/orchestrator";

/**
 * Options that get an empty value first; `leftOver` removes them in the next pass. A running mgr
 * notices a new value of a module's option, but not its removal. The mons take an empty value only
 * by force.
 *
 * Rook names its module as the orchestrator, and the operator disables that module. Until the mgr
 * forgets the name, every command of the module nfs fails.
 */
export function toEmpty(
  wanted: readonly WantedOption[],
  current: readonly ConfigSetting[],
): WantedOption[] {
  return notIn(wanted, current)
    .filter((option) => settingOwner(option) === "mgr" && option.name === orchestratorOption)
    .filter(({ value }) => isUnusableModule(value))
    .map(({ name }) => ({ section: "mgr", name, value: "", isForced: true }));
}

/**
 * Options that nothing requests any more and that the operator removes: those of
 * `network.connections`, those in `resetTo`, values for single daemons that would override a field,
 * and the mgrs' export of performance counters once the cluster has exporters. With both,
 * Prometheus would get each counter twice. Also those of `metricsTlsOfRook`.
 */
export function leftOver(
  wanted: readonly WantedOption[],
  current: readonly ConfigSetting[],
  { hasExporters }: { readonly hasExporters: boolean },
): ConfigSetting[] {
  const isNeedless = (option: ConfigSetting): boolean => {
    const { name, value } = option;
    const owner = settingOwner(option);
    if (owner === "global" && isOfConnections(option)) return !isFittingMonMode(option, wanted);
    if (owner !== "mgr") return fieldOfOption(name) !== undefined;
    if (name === orchestratorOption) return value === "";
    const usual = resetTo.get(name);
    return (
      (usual !== undefined && !sameValue(value, usual)) ||
      (hasExporters && isSame(option, countersOfMgrs))
    );
  };
  const unwanted = notIn(wanted, current);
  return [...unwanted.filter(isNeedless), ...metricsTlsOfRook(unwanted)];
}

/** Rook mounts the certificate of `monitoring.metricsTLS` here, and the operator does not. */
const metricsTlsFolder = "/etc/ceph/metrics-tls/";

/**
 * The options with which Rook serves the mgrs' metrics over HTTPS. Only the paths show that Rook
 * has set them, so these go last, in a later pass.
 */
function metricsTlsOfRook(options: readonly ConfigSetting[]): ConfigSetting[] {
  const named = (...names: string[]) =>
    options.filter(({ name }) => names.some((each) => name === `mgr/prometheus/${each}`));
  const paths = named("crt_file", "key_file").filter(({ value }) =>
    value.startsWith(metricsTlsFolder),
  );
  const switches = named("ssl", "ssl_server_port");
  return paths.length > 0 && switches.length > 0 ? switches : paths;
}

/**
 * Options that the operator sets only for a field, and that users also set by hand. It reports
 * them, because the next value is a choice.
 */
const reported: Readonly<
  Record<
    string,
    { readonly field: string; readonly usual: string; readonly say: (value: string) => string }
  >
> = {
  "mgr/balancer/mode": {
    field: "mgr.modules[balancer].settings.balancerMode",
    usual: "upmap",
    say: (mode) => mode,
  },
  "mgr/crash/retain_interval": {
    field: "crashCollector.daysToRetain",
    usual: "31536000",
    say: (time) => String(Number(time) / 86_400),
  },
  "mgr/prometheus/scrape_interval": {
    field: "monitoring.interval",
    usual: "15",
    say: (time) => `${Number(time)}s`,
  },
};

/** Options of fields that are not in the spec, and that differ from Ceph's defaults. */
export function keptOptions(
  wanted: readonly WantedOption[],
  current: readonly ConfigSetting[],
): SpecLeftover[] {
  return notIn(wanted, current).flatMap((option) => {
    const known = settingOwner(option) === "mgr" ? reported[option.name] : undefined;
    if (known === undefined || sameValue(option.value, known.usual)) return [];
    return [{ field: known.field, is: known.say(option.value), clearedBy: known.say(known.usual) }];
  });
}

const isSame = (
  one: Pick<WantedOption, "name" | "value">,
  other: Pick<WantedOption, "name" | "value">,
) => one.name === other.name && one.value === other.value;

/** The options that nothing requests. */
function notIn(
  wanted: readonly WantedOption[],
  current: readonly ConfigSetting[],
): ConfigSetting[] {
  return current.filter(
    (option) =>
      !wanted.some(({ section, name }) => section === settingOwner(option) && name === option.name),
  );
}
