import { isTrue } from "../../../api/shared/is-true.ts";
import type { CephStatus } from "../../../ceph/commands/cluster.ts";
import { type ConfigSetting, settingOwner } from "../../../ceph/commands/config.ts";
import { sameValue } from "../../../ceph/config-value.ts";
import type { WantedOption } from "./wanted-options.ts";

/** The option that lets clients from before Ceph 14.2.20, 15.2.11 and 16.2.1 connect. */
export const insecureReclaim = "auth_allow_insecure_global_id_reclaim";

/** The health check that Ceph raises while such clients are connected. */
export const oldClientsCheck = "AUTH_INSECURE_GLOBAL_ID_RECLAIM";

/**
 * Clients wait for up to six new maps when an OSD or MDS stops or returns, and by default the mons publish one a second. A large cluster
 * keeps that default, which gathers the changes of many OSDs in one map.
 */
const promptMaps = { section: "mon", name: "paxos_propose_interval", value: "0.125" } as const;
const mostOsdsForPromptMaps = 100;

/** The defaults of a cluster in Kubernetes that the mons lack. */
export interface DefaultOptions {
  readonly options: readonly WantedOption[];
  /** The defaults that the mons have, and that the cluster has outgrown. */
  readonly outgrown: readonly ConfigSetting[];
  /** The operator would forbid the insecure reclaim, but clients depend on it. */
  readonly awaitsOldClients: boolean;
}

/**
 * A default never replaces a value that the mons have, or that the spec names for them (`named`). The insecure reclaim is forbidden only where
 * that locks out no client: in a cluster without OSDs, or when Ceph warns that it is allowed and reports no client that uses it.
 */
export function defaultOptions(
  { health, osdmap }: Pick<CephStatus, "health" | "osdmap">,
  current: readonly ConfigSetting[],
  named: readonly WantedOption[],
): DefaultOptions {
  const given = [...current, ...named].filter(({ section }) => /^(global|mon)\b/.test(section));
  const isOpen = (name: string) => !given.some((option) => option.name === name);
  const hasOldClients = health.checks[oldClientsCheck] !== undefined;
  // a user who has such clients may have switched off or muted the checks
  const isWarned = health.checks[`${oldClientsCheck}_ALLOWED`]?.muted === false;
  const isWatched = !given.some(({ name, value }) => name === "mon_warn_on_insecure_global_id_reclaim" && !isTrue(value));
  const mayForbid = !hasOldClients && (osdmap.num_osds === 0 || (isWarned && isWatched));
  const isLarge = osdmap.num_osds > mostOsdsForPromptMaps;
  const isPrompt = (option: ConfigSetting) =>
    settingOwner(option) === promptMaps.section && option.name === promptMaps.name && sameValue(option.value, promptMaps.value);
  const options = [
    { section: "global", name: "mon_allow_pool_delete", value: "true" },
    { section: "global", name: "mon_allow_pool_size_one", value: "true" },
    ...(isLarge ? [] : [promptMaps]),
    ...(mayForbid ? [{ section: "mon", name: insecureReclaim, value: "false" }] : []),
  ];
  const outgrown = isLarge && !named.some(({ name }) => name === promptMaps.name) ? current.filter(isPrompt) : [];
  return { options: options.filter(({ name }) => isOpen(name)), outgrown, awaitsOldClients: hasOldClients && isOpen(insecureReclaim) };
}
