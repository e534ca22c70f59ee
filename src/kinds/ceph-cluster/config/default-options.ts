import { isTrue } from "../../../api/shared/is-true.ts";
import type { CephStatus } from "../../../ceph/commands/cluster.ts";
import type { ConfigSetting } from "../../../ceph/commands/config.ts";
import type { WantedOption } from "./wanted-options.ts";

/** The option that lets clients from before Ceph 14.2.20, 15.2.11 and 16.2.1 connect. */
export const insecureReclaim = "auth_allow_insecure_global_id_reclaim";

/** The health check that Ceph raises while such clients are connected. */
export const oldClientsCheck = "AUTH_INSECURE_GLOBAL_ID_RECLAIM";

/** The defaults of a cluster in Kubernetes that the mons lack. */
export interface DefaultOptions {
  readonly options: readonly WantedOption[];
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
  const options = [
    { section: "global", name: "mon_allow_pool_delete", value: "true" },
    { section: "global", name: "mon_allow_pool_size_one", value: "true" },
    ...(mayForbid ? [{ section: "mon", name: insecureReclaim, value: "false" }] : []),
  ];
  return { options: options.filter(({ name }) => isOpen(name)), awaitsOldClients: hasOldClients && isOpen(insecureReclaim) };
}
