import { isTrue } from "../../api/shared/is-true.ts";
import { type CephVersion, knowsClusterLogLevel } from "../../ceph/ceph-version.ts";
import type { CephStatus } from "../../ceph/commands/cluster.ts";
import { type ConfigSetting, settingOwner } from "../../ceph/commands/config.ts";
import {
  allTimers,
  appliesTo,
  isAmong,
  isInSamePlace,
  mostOsdsOfSmallCluster,
  reliesOn,
  timerGroups,
  type Witnessed,
} from "./default-timers.ts";
import type { WantedOption } from "./wanted-options.ts";

/** The option that lets clients from before Ceph 14.2.20, 15.2.11 and 16.2.1 connect. */
export const insecureReclaim = "auth_allow_insecure_global_id_reclaim";

/** The health check that Ceph raises while such clients are connected. */
export const oldClientsCheck = "AUTH_INSECURE_GLOBAL_ID_RECLAIM";

/**
 * Keeps the debug entries of the cluster log out of the mons' output; `ceph log last` still has them.
 * In `global`, it hides no value that a user sets later.
 */
const quietLog: Readonly<WantedOption> = {
  section: "global",
  name: "mon_cluster_log_level",
  value: "info",
  isDispensable: true,
};

/** The defaults of a cluster in Kubernetes that the mons lack. */
export interface DefaultOptions {
  readonly options: readonly WantedOption[];
  /** The defaults that the mons have, and that no longer suit the cluster. */
  readonly outgrown: readonly ConfigSetting[];
  /** The operator would forbid the insecure reclaim, but clients depend on it. */
  readonly awaitsOldClients: boolean;
}

interface ClusterState extends Pick<CephStatus, "health" | "osdmap"> {
  /** Absent if the cluster has no witnesses. */
  readonly witnessed?: Witnessed | undefined;
}

/**
 * Decides on the defaults, from the options that the mons have (`current`), that the spec names
 * (`named`), and that the user's ceph.conf sets (`inConf`).
 *
 * 1. A default is not set if the same daemons have a value for that option.
 * 2. A timer that does not suit the cluster is not set, and is removed if the mons have it. Ceph
 *    does not record who set a value, so our value in our section is ours unless the spec names it.
 * 3. A default is not set if one of the daemons' `versions` lacks the option.
 */
export function defaultOptions(
  status: ClusterState,
  current: readonly ConfigSetting[],
  named: readonly WantedOption[],
  inConf: readonly WantedOption[] = [],
  versions: readonly CephVersion[] = [],
): DefaultOptions {
  const given = [...current.map(withMaskInSection), ...named];
  const givenToMons = given.filter((option) => appliesTo("mon", option));
  const monsLack = (name: string) => !givenToMons.some((option) => option.name === name);
  const ofMons = [
    { section: "global", name: "mon_allow_pool_delete", value: "true" },
    { section: "global", name: "mon_allow_pool_size_one", value: "true" },
    ...(mayForbidReclaim(status, givenToMons)
      ? [{ section: "mon", name: insecureReclaim, value: "false" }]
      : []),
    ...(versions.every(knowsClusterLogLevel) ? [quietLog] : []),
  ];
  const timers = decideTimers(status, current.map(withMaskInSection), [...named, ...inConf]);
  const isOutgrown = (option: WantedOption) =>
    timers.isUnsuitable(option) &&
    ![...named, ...timers.missing].some((each) => isInSamePlace(each, option));
  return {
    options: [...ofMons.filter(({ name }) => monsLack(name)), ...timers.missing],
    outgrown: current.filter((setting) => isOutgrown(withMaskInSection(setting))),
    awaitsOldClients: hasOldClients(status) && monsLack(insecureReclaim),
  };
}

/**
 * A timer is unsuitable if it would hide the user's value in `global`. Unless a user's value relies
 * on it, it is also unsuitable in too large a cluster, and if such a value conflicts with its group.
 */
function decideTimers(
  { osdmap, witnessed }: ClusterState,
  stored: readonly WantedOption[],
  written: readonly WantedOption[],
): { readonly missing: WantedOption[]; readonly isUnsuitable: (option: WantedOption) => boolean } {
  const isLarge = osdmap.num_osds > mostOsdsOfSmallCluster;
  const storedByUsers = stored.filter((option) => !isAmong(allTimers, option));
  const groups = timerGroups(isLarge ? undefined : witnessed, [...storedByUsers, ...written]);
  const timers = groups.flatMap(({ options }) => options);
  const ofUsers = [...storedByUsers, ...written.filter((option) => !isAmong(timers, option))];
  const hidesGlobalValue = ({ name }: WantedOption) =>
    ofUsers.some((option) => option.name === name && appliesTo("global", option));
  // what a user has written in the spec or a ceph.conf stays, even if it equals our value
  const isNeeded = (timer: WantedOption) =>
    [...ofUsers, ...written].some((option) => reliesOn(timer, option));
  const suitable = groups.flatMap((group) => {
    const { options, suitsLargeClusters, conflictsWith, isOnlyKeptIfNeeded = false } = group;
    const hasConflict = conflictsWith !== undefined && ofUsers.some(conflictsWith);
    const isTooLarge = isLarge && !suitsLargeClusters;
    const givesWay = hasConflict || isTooLarge || isOnlyKeptIfNeeded;
    return options.filter((timer) => !hidesGlobalValue(timer) && (!givesWay || isNeeded(timer)));
  });
  const isUnsuitable = (option: WantedOption) =>
    isAmong(allTimers, option) && !isAmong(suitable, option);
  const staying = [...stored.filter((option) => !isUnsuitable(option)), ...written];
  const hasValue = ({ section, name }: WantedOption) =>
    staying.some((option) => option.name === name && appliesTo(section, option));
  return { missing: suitable.filter((timer) => !hasValue(timer)), isUnsuitable };
}

/**
 * Whether forbidding the insecure reclaim locks out no client: in a cluster without OSDs, or when
 * Ceph warns that it is allowed and reports no client that uses it.
 */
function mayForbidReclaim(status: ClusterState, givenToMons: readonly WantedOption[]): boolean {
  // a user who has such clients may have switched off or muted the checks
  const isWarned = status.health.checks[`${oldClientsCheck}_ALLOWED`]?.muted === false;
  const isWatched = !givenToMons.some(
    ({ name, value }) => name === "mon_warn_on_insecure_global_id_reclaim" && !isTrue(value),
  );
  return !hasOldClients(status) && (status.osdmap.num_osds === 0 || (isWarned && isWatched));
}

function hasOldClients({ health }: ClusterState): boolean {
  return health.checks[oldClientsCheck] !== undefined;
}

function withMaskInSection(setting: ConfigSetting): WantedOption {
  return { section: settingOwner(setting), name: setting.name, value: setting.value };
}
