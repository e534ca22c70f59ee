import { isTrue } from "../../../api/shared/is-true.ts";
import type { CephStatus } from "../../../ceph/commands/cluster.ts";
import type { ConfigSetting } from "../../../ceph/commands/config.ts";
import { sameValue } from "../../../ceph/config-value.ts";
import type { WantedOption } from "./wanted-options.ts";

/** The option that lets clients from before Ceph 14.2.20, 15.2.11 and 16.2.1 connect. */
export const insecureReclaim = "auth_allow_insecure_global_id_reclaim";

/** The health check that Ceph raises while such clients are connected. */
export const oldClientsCheck = "AUTH_INSECURE_GLOBAL_ID_RECLAIM";

/**
 * Clients wait for up to six new maps when an OSD or MDS stops or returns, and by default the mons
 * publish one a second. A large cluster keeps that default, which gathers the changes of many OSDs
 * in one map.
 */
const promptMaps = { section: "mon", name: "paxos_propose_interval", value: "0.125" } as const;
const mostOsdsForPromptMaps = 100;

/**
 * While a mon is down, the others wait 60 s for a silent MDS instead of 15 s, because an MDS that
 * talked to that mon takes over 30 s to choose another. With these options it has chosen one when
 * the election ends, so the usual 15 s, which the election restarts, are enough.
 */
const promptMdsFailover: readonly WantedOption[] = [
  { section: "mds", name: "mon_client_ping_interval", value: "3" },
  { section: "mds", name: "mon_client_ping_timeout", value: "12" },
  { section: "mon", name: "mds_beacon_mon_down_grace", value: "15" },
];

/** The defaults of a cluster in Kubernetes that the mons lack. */
export interface DefaultOptions {
  readonly options: readonly WantedOption[];
  /** The defaults that the mons have, and that no longer suit the cluster. */
  readonly outgrown: readonly ConfigSetting[];
  /** The operator would forbid the insecure reclaim, but clients depend on it. */
  readonly awaitsOldClients: boolean;
}

/**
 * A default never replaces a value that the mons have, or that the spec names for them (`named`).
 * The insecure reclaim is forbidden only where that locks out no client: in a cluster without OSDs,
 * or when Ceph warns that it is allowed and reports no client that uses it.
 */
export function defaultOptions(
  { health, osdmap }: Pick<CephStatus, "health" | "osdmap">,
  current: readonly ConfigSetting[],
  named: readonly WantedOption[],
): DefaultOptions {
  const all = [...current, ...named];
  const givenTo = (daemons: string) =>
    all.filter(({ section }) => new RegExp(`^(global|${daemons})\\b`).test(section));
  const given = givenTo("mon");
  const isOpen = (name: string, daemons = "mon") =>
    !givenTo(daemons).some((option) => option.name === name);
  const hasOldClients = health.checks[oldClientsCheck] !== undefined;
  // a user who has such clients may have switched off or muted the checks
  const isWarned = health.checks[`${oldClientsCheck}_ALLOWED`]?.muted === false;
  const isWatched = !given.some(
    ({ name, value }) => name === "mon_warn_on_insecure_global_id_reclaim" && !isTrue(value),
  );
  const mayForbid = !hasOldClients && (osdmap.num_osds === 0 || (isWarned && isWatched));
  const isLarge = osdmap.num_osds > mostOsdsForPromptMaps;
  // with a user's pings, our timeout may be shorter than the interval, and our grace too short for
  // an MDS that has lost its mon
  const hasOtherPings = givenTo("mds").some(
    (each) => each.name.startsWith("mon_client_ping_") && !isAmong(promptMdsFailover, each),
  );
  const unsuitable = [
    ...(isLarge ? [promptMaps] : []),
    ...(hasOtherPings ? promptMdsFailover : []),
  ];
  const options = [
    { section: "global", name: "mon_allow_pool_delete", value: "true" },
    { section: "global", name: "mon_allow_pool_size_one", value: "true" },
    promptMaps,
    ...promptMdsFailover,
    ...(mayForbid ? [{ section: "mon", name: insecureReclaim, value: "false" }] : []),
  ];
  const isNamed = (option: ConfigSetting) =>
    named.some(({ section, name }) => section === option.section && name === option.name);
  return {
    options: options.filter(
      (each) =>
        !unsuitable.includes(each) && isOpen(each.name, each.section === "mds" ? "mds" : "mon"),
    ),
    outgrown: current.filter(
      (each) => each.mask === "" && isAmong(unsuitable, each) && !isNamed(each),
    ),
    awaitsOldClients: hasOldClients && isOpen(insecureReclaim),
  };
}

const isAmong = (defaults: readonly WantedOption[], { section, name, value }: WantedOption) =>
  defaults.some(
    (each) => each.section === section && each.name === name && sameValue(each.value, value),
  );
