import { sameValue } from "../../ceph/config-value.ts";
import type { WantedOption } from "./wanted-options.ts";

/** Defaults that shorten a pause of clients. They suit a cluster together, or not at all. */
export interface TimerGroup {
  /** Each stands in the section of the daemons that read it. These need no restart for it. */
  readonly options: readonly WantedOption[];
  /** A large cluster keeps Ceph's values, with which the mons have less work. */
  readonly suitsLargeClusters: boolean;
  /** Whether the cluster has no use for the group itself; false if absent. */
  readonly isOnlyKeptIfNeeded?: boolean;
  /** Whether the group does not work beside this value of a user. */
  readonly conflictsWith?: (option: WantedOption) => boolean;
}

/** A cluster with more OSDs is large. Its witnesses do nothing; see witness_maps.py. */
export const mostOsdsOfSmallCluster = 100;

/** Whether an option is for all or some daemons of a type: `global`, `osd.3`, `osd/class:ssd`. */
export function appliesTo(daemons: string, { section }: WantedOption): boolean {
  const [type] = section.split(/[./]/);
  return type === "global" || type === daemons;
}

export function isInSamePlace(one: WantedOption, other: WantedOption): boolean {
  return one.section === other.section && one.name === other.name;
}

export function isAmong(defaults: readonly WantedOption[], option: WantedOption): boolean {
  return defaults.some(
    (each) => isInSamePlace(each, option) && sameValue(each.value, option.value),
  );
}

/**
 * How soon a daemon or a client leaves a silent mon. By default it takes over 30 s.
 *
 * After a reconnection, Ceph sends no ping until its search for a mon would have ended: 3 s times
 * a multiple that grows with each search. If that is longer than the timeout, the daemon leaves the
 * new mon too, and so on for ever. So `maxMultiple` keeps the search shorter than the timeout.
 */
function pings(
  section: string,
  { maxMultiple, interval, timeout }: Record<"maxMultiple" | "interval" | "timeout", string>,
): WantedOption[] {
  return [
    { section, name: "mon_client_hunt_interval_max_multiple", value: maxMultiple },
    { section, name: "mon_client_ping_interval", value: interval },
    { section, name: "mon_client_ping_timeout", value: timeout },
  ];
}

/**
 * With these, a daemon has left a dead mon when Ceph's own election ends. The search also ends
 * before a shorter timeout among the `chosen` options.
 */
function promptPings(section: string, chosen: readonly WantedOption[]): WantedOption[] {
  const isShorter = chosen.some((each) => appliesTo(section, each) && isTimeoutBelow(12, each));
  return pings(section, { maxMultiple: isShorter ? "1" : "3", interval: "3", timeout: "12" });
}

/** With these, it has left when a witness's election ends. A false alarm costs one reconnection. */
const witnessPings = (section: string) =>
  pings(section, { maxMultiple: "1", interval: "1", timeout: "4" });

/**
 * Beside a user's pings, our timeout may be shorter than the interval or the search, and our grace
 * too short for a daemon that has lost its mon.
 */
function isPingOf(daemons: string, option: WantedOption): boolean {
  return appliesTo(daemons, option) && /^mon_client_(?:ping_|hunt_interval)/.test(option.name);
}

/** Ceph's default for `mon_client_ping_timeout`, in seconds: three of its usual intervals. */
const usualPingTimeout = 30;

function isTimeoutBelow(seconds: number, { name, value }: WantedOption): boolean {
  // 0 turns the timeout off
  return name === "mon_client_ping_timeout" && Number(value) > 0 && Number(value) < seconds;
}

/**
 * Whether a user's option relies on our `timer`. With Ceph's interval of 10 s, a short timeout can
 * end between two pings, and the daemon then leaves a healthy mon again and again. A short
 * timeout can also end during Ceph's search for a mon, which takes up to 30 s by default.
 */
export function reliesOn(timer: WantedOption, option: WantedOption): boolean {
  const isOtherPing = isPingOf(timer.section, timer) && timer.name !== option.name;
  return (
    isTimeoutBelow(usualPingTimeout, option) && isOtherPing && appliesTo(timer.section, option)
  );
}

/**
 * Ceph's defaults of the timers that a mgr's grace of 15 s relies on. With slower ticks, the mons
 * drop a healthy mgr, or never notice a dead one. With a longer lease, they drop a mgr that talked
 * to a dead mon before their election restarts its grace.
 */
const timersBehindMgrGrace: ReadonlyMap<string, number> = new Map([
  ["mgr_tick_period", 2],
  ["mon_tick_interval", 5],
  ["mon_lease", 5],
  ["mon_lease_ack_timeout_factor", 2],
]);

function isTooSlowForMgrGrace(option: WantedOption): boolean {
  const usual = timersBehindMgrGrace.get(option.name);
  if (usual === undefined || !(appliesTo("mon", option) || appliesTo("mgr", option))) return false;
  // a value with a unit, such as 1m, is no number, and so counts as slow
  const isFastEnough = Number(option.value) <= usual;
  return !isFastEnough;
}

/** A cluster whose witnesses act. */
export interface Witnessed {
  /** The device classes of its OSDs. */
  readonly deviceClasses: readonly string[];
}

const areAllSsds = ({ deviceClasses }: Witnessed): boolean =>
  deviceClasses.length > 0 && deviceClasses.every((name) => name === "ssd" || name === "nvme");

/**
 * The operator's defaults for Ceph's timers. OSDs and MDSs keep all of their usual grace.
 * `chosen` are the options that a user has set.
 */
export function timerGroups(
  witnessed: Witnessed | undefined,
  chosen: readonly WantedOption[],
): TimerGroup[] {
  // a witness's timeout of 4 s suits no other interval than its own
  const pingsOf = (section: string) => {
    const own = witnessPings(section);
    const hasOthers = chosen.some((option) => isPingOf(section, option) && !isAmong(own, option));
    return witnessed === undefined || hasOthers ? promptPings(section, chosen) : own;
  };
  return [
    // Clients wait for up to six new maps when an OSD or MDS stops or returns. By default the mons
    // publish one a second, which gathers the changes of many OSDs in one map.
    {
      options: [{ section: "mon", name: "paxos_propose_interval", value: "0.125" }],
      suitsLargeClusters: false,
    },
    // While a mon is down, the others wait 60 s for a silent MDS instead of 15 s, because the MDS may
    // have talked to that mon. With prompt pings it has chosen another when the election ends, so the
    // usual 15 s, which the election restarts, are enough.
    {
      options: [
        ...pingsOf("mds"),
        { section: "mon", name: "mds_beacon_mon_down_grace", value: "15" },
      ],
      suitsLargeClusters: true,
      conflictsWith: (option) => isPingOf("mds", option),
    },
    // An MDS in standby-replay sleeps this long between two readings of the journal, by default 1 s.
    // It takes over only when that sleep has ended.
    {
      options: [{ section: "mds", name: "mds_replay_interval", value: "0.25" }],
      suitsLargeClusters: true,
    },
    // The grace of a dead OSD begins with the first ping that it misses, by default after up to 6 s.
    // After the grace, its peers wait for up to 5 s before they report it.
    {
      options: [
        { section: "osd", name: "osd_heartbeat_interval", value: "2" },
        { section: "osd", name: "osd_mon_report_interval", value: "1" },
      ],
      suitsLargeClusters: false,
    },
    // A report to a mon that died with the OSD is lost until the reporter chooses another mon.
    {
      options: pingsOf("osd"),
      suitsLargeClusters: false,
      conflictsWith: (option) => isPingOf("osd", option),
    },
    // The active mgr is a client of CephFS. A new MDS waits for a dead mgr until the mons drop it,
    // by default after 30 s.
    {
      options: [...pingsOf("mgr"), { section: "mon", name: "mon_mgr_beacon_grace", value: "15" }],
      suitsLargeClusters: false,
      conflictsWith: (option) => isPingOf("mgr", option) || isTooSlowForMgrGrace(option),
    },
    // RGWs and other programs with librados get new maps from their mon. The kernel has its own
    // timer. Without witnesses, these options stay only if a user's timeout relies on them.
    {
      options: witnessPings("client"),
      suitsLargeClusters: false,
      conflictsWith: (option) => isPingOf("client", option),
      isOnlyKeptIfNeeded: witnessed === undefined,
    },
    ...(witnessed === undefined ? [] : [longerReconnect]),
    ...(witnessed !== undefined && areAllSsds(witnessed) ? [shortLease] : []),
  ];
}

/**
 * A new MDS evicts the clients that do not reconnect within 45 s. It starts up to 30 s earlier with
 * witnesses, so a client on a node that is only cut off gets these 30 s back. With a grace below
 * Ceph's 15 s, the user has chosen an early failover already.
 */
const longerReconnect: Readonly<TimerGroup> = {
  options: [{ section: "mds", name: "mds_reconnect_timeout", value: "75" }],
  suitsLargeClusters: false,
  conflictsWith: ({ name, value }) => name === "mds_beacon_grace" && Number(value) < 15,
};

/**
 * A PG waits until the read lease of its former primary has ended. The lease is this share of the
 * grace: 8 s instead of 16 s. On an overloaded HDD, PGs would be laggy twice as often with it.
 */
const shortLease: Readonly<TimerGroup> = {
  options: [{ section: "osd", name: "osd_pool_default_read_lease_ratio", value: "0.4" }],
  suitsLargeClusters: false,
  conflictsWith: (option) => option.name === "osd_heartbeat_grace",
};

/** Each value that the operator sets in some cluster. */
export const allTimers: readonly WantedOption[] = [undefined, { deviceClasses: ["ssd"] }]
  .flatMap((witnessed) => timerGroups(witnessed, []))
  .flatMap(({ options }) => options);
