import { describe, expect, test } from "@jest/globals";
import { parseCephVersion } from "../../ceph/ceph-version.ts";
import type { CephStatus } from "../../ceph/commands/cluster.ts";
import type { ConfigSetting } from "../../ceph/commands/config.ts";
import { defaultOptions } from "./default-options.ts";
import type { WantedOption } from "./wanted-options.ts";

const name = "paxos_propose_interval";
const option = (value: string, section = "mon") =>
  ({ section, mask: "", name, value }) as ConfigSetting;

test.each([
  ["sets it in a cluster of up to 100 OSDs", 100, [], [], ["0.125"], []],
  ["keeps it there", 100, [option("0.125000")], [], [], []],
  ["keeps a user's value", 3, [option("2.000000", "global")], [], [], []],
  ["leaves it to the spec", 3, [], [option("1", "global")], [], []],
  ["lets a later global value act", 3, [option("0.125")], [option("1", "global")], [], ["0.125"]],
  ["does not set it in a larger cluster", 101, [], [], [], []],
  ["removes its own value there", 101, [option("0.125000")], [], [], ["0.125000"]],
  ["removes no other value", 101, [option("0.500000"), option("0.125000", "mon.a")], [], [], []],
  ["removes no value of the spec", 101, [option("0.125000")], [option("0.125")], [], []],
])("the interval between new maps: the operator %s", (_, osds, current, named, set, removed) => {
  const status = { health: { checks: {} }, osdmap: { num_osds: osds } } as CephStatus;
  const { options, outgrown } = defaultOptions(status, current, named);

  expect(options.filter((each) => each.name === name).map(({ value }) => value)).toEqual(set);
  expect(outgrown.map(({ value }) => value)).toEqual(removed);
});

const interval = "mon_client_ping_interval";
const timeout = "mon_client_ping_timeout";
const multiple = "mon_client_hunt_interval_max_multiple";
const grace = "mds_beacon_mon_down_grace";
const setting = (section: string, name: string, value: string) => ({
  ...option(value, section),
  name,
});
const ownInterval = setting("mds", interval, "3.000000");
const ownTimeout = setting("mds", timeout, "12.000000");
const own = [setting("mds", multiple, "3"), ownInterval, ownTimeout, setting("mon", grace, "15")];

test.each([
  [
    "sets its options, and none for clients",
    [],
    [],
    [`mds ${multiple}`, `mds ${interval}`, `mds ${timeout}`, `mon ${grace}`],
    [],
  ],
  ["keeps them", own, [], [], []],
  [
    "sets the rest after an interruption",
    [ownTimeout],
    [],
    [`mds ${multiple}`, `mds ${interval}`, `mon ${grace}`],
    [],
  ],
  [
    "keeps a user's grace",
    [setting("global", grace, "60")],
    [],
    [`mds ${multiple}`, `mds ${interval}`, `mds ${timeout}`],
    [],
  ],
  ["sets none beside a user's pings", [setting("global", timeout, "60.000000")], [], [], []],
  [
    "removes its own beside a user's pings",
    [...own, setting("mds.myfs-a", interval, "20.000000")],
    [],
    [],
    [multiple, interval, timeout, grace],
  ],
  [
    "removes none that the spec replaces",
    own,
    [setting("mds", timeout, "60")],
    [],
    [multiple, interval, grace],
  ],
  ["does not mind the pings of clients", own, [setting("client", timeout, "60")], [], []],
])(
  "the failover of an MDS while a mon is down: the operator %s",
  (_, current, named, set, removed) => {
    const { options, outgrown } = defaultOptions(
      { health: { checks: {} }, osdmap: { num_osds: 3 } } as CephStatus,
      current,
      named,
    );

    const ofFailover = options.filter(
      (each) => /^(?:mds|client) mon_/.test(`${each.section} ${each.name}`) || each.name === grace,
    );
    expect(ofFailover.map((each) => `${each.section} ${each.name}`)).toEqual(set);
    expect(outgrown.map((each) => each.name)).toEqual(removed);
  },
);

describe("the timers for a dead OSD or mgr", () => {
  const reports = ["osd osd_heartbeat_interval 2", "osd osd_mon_report_interval 1"];
  const osdPings = [`osd ${multiple} 3`, `osd ${interval} 3`, `osd ${timeout} 12`];
  const mgrFailover = [
    `mgr ${multiple} 3`,
    `mgr ${interval} 3`,
    `mgr ${timeout} 12`,
    "mon mon_mgr_beacon_grace 15",
  ];
  const all = [...reports, ...osdPings, ...mgrFailover];

  function parse(line: string): ConfigSetting {
    const [owner = "", name = "", value = ""] = line.split(" ");
    const [section = "", mask = ""] = owner.split("/");
    return { ...setting(section, name, value), mask };
  }

  /** Which of these timers the operator sets and removes. */
  function decide(osds: number, current: string[], named: string[] = [], inConf: string[] = []) {
    const { options, outgrown } = defaultOptions(
      { health: { checks: {} }, osdmap: { num_osds: osds } } as CephStatus,
      current.map(parse),
      named.map(parse),
      inConf.map(parse),
    );
    const linesOf = (list: readonly WantedOption[]) =>
      list.map((each) => `${each.section} ${each.name} ${each.value}`);
    return {
      set: linesOf(options).filter((line) => all.includes(line)),
      removed: linesOf(outgrown),
    };
  }

  test("are set once in a cluster of up to 100 OSDs", () => {
    expect(decide(100, [])).toEqual({ set: all, removed: [] });
    expect(decide(100, all)).toEqual({ set: [], removed: [] });
  });

  test("leave a cluster that grows, unless its spec names them", () => {
    expect(decide(101, [])).toEqual({ set: [], removed: [] });
    expect(decide(101, all)).toEqual({ set: [], removed: all });
    expect(decide(101, all, reports).removed).toEqual([...osdPings, ...mgrFailover]);
  });

  test.each([
    ["global osd_heartbeat_interval 6", ["osd osd_heartbeat_interval 2"]],
    ["global mon_mgr_beacon_grace 60", ["mon mon_mgr_beacon_grace 15"]],
    [`osd.3 ${interval} 20`, osdPings],
    [`mgr.a ${timeout} 60`, mgrFailover],
    ["osd mon_client_hunt_interval 20", osdPings],
    [`global ${multiple} 10`, [...osdPings, ...mgrFailover]],
    [`global ${timeout} 60`, [...osdPings, ...mgrFailover]],
    ["mgr mgr_tick_period 10", mgrFailover],
    ["global mgr_tick_period 1m", mgrFailover],
    ["mon mon_tick_interval 15", mgrFailover],
    ["mon mon_lease 10.000000", mgrFailover],
    ["mgr mgr_tick_period 1", []],
    ["global osd_heartbeat_grace 60", []],
    [`client ${timeout} 60`, []],
  ])("give way to a user's %s, wherever and whenever it is set", (ofUser, unsuitable) => {
    const rest = all.filter((line) => !unsuitable.includes(line));

    expect(decide(3, [ofUser]).set).toEqual(rest);
    expect(decide(3, [], [ofUser]).set).toEqual(rest);
    expect(decide(3, [], [], [ofUser]).set).toEqual(rest);
    expect(decide(3, [...all, ofUser])).toEqual({ set: [], removed: unsuitable });
    expect(decide(3, all, [ofUser])).toEqual({ set: [], removed: unsuitable });
    expect(decide(3, all, [], [ofUser])).toEqual({ set: [], removed: unsuitable });
  });

  test.each(["osd", "osd.3", "global"])(
    "keep the interval of pings below a user's short timeout in %s, in a cluster of any size",
    (section) => {
      const short = `${section} ${timeout} 9`;
      const ours = `osd ${interval} 3`;

      for (const osds of [3, 101]) {
        expect(decide(osds, [], [short]).set).toContain(ours);
        expect(decide(osds, [ours, short]).removed).toEqual([]);
        expect(decide(osds, [ours], [], [short]).removed).toEqual([]);
        expect(decide(osds, [ours, short, `global ${interval} 1`]).removed).toEqual([ours]);
      }
    },
  );

  test("keep that interval in a large cluster whose user has chosen the operator's timeout", () => {
    const chosen = `osd ${timeout} 12`;

    expect(decide(101, osdPings, [chosen]).removed).toEqual([]);
    expect(decide(101, [], [], [chosen]).set).toEqual([`osd ${multiple} 3`, `osd ${interval} 3`]);
  });

  test("are not set beside a value for some OSDs, and no value with a mask is removed", () => {
    const masked = "osd/class:hdd osd_heartbeat_interval 2";

    expect(decide(3, [masked]).set).toEqual(all.slice(1));
    expect(decide(101, [masked]).removed).toEqual([]);
  });
});

describe("the timers of the witnesses", () => {
  const ofWitnesses = /ping|lease_ratio|reconnect/;
  const words = (options: readonly WantedOption[]) =>
    options
      .filter((each) => ofWitnesses.test(each.name))
      .map((each) => `${each.section} ${each.name.replace("mon_client_ping_", "")}=${each.value}`);

  /** The options that the mons have after the operator's changes. */
  function settle(
    before: readonly WantedOption[],
    {
      hasWitnesses = true,
      deviceClasses = ["nvme", "ssd"],
      osds = 3,
      named = [] as WantedOption[],
    } = {},
  ): WantedOption[] {
    const status = { health: { checks: {} }, osdmap: { num_osds: osds } } as CephStatus;
    const current = before.map((each) => setting(each.section, each.name, each.value));
    const witnessed = hasWitnesses ? { deviceClasses } : undefined;
    const { options, outgrown } = defaultOptions({ ...status, witnessed }, current, named);
    const isReplaced = (old: WantedOption) =>
      options.some((each) => each.section === old.section && each.name === old.name);
    expect(outgrown.filter(isReplaced)).toEqual([]);
    return [...current.filter((each) => !outgrown.includes(each) && !isReplaced(each)), ...options];
  }

  const without = settle([], { hasWitnesses: false });
  const withThem = settle([]);

  test("replace the usual pings, and restore them when the witnesses are turned off", () => {
    expect(words(settle(without)).sort()).toEqual(
      [
        "client interval=1",
        "client timeout=4",
        "mds mds_reconnect_timeout=75",
        "mds interval=1",
        "mds timeout=4",
        "mgr interval=1",
        "mgr timeout=4",
        "osd interval=1",
        "osd osd_pool_default_read_lease_ratio=0.4",
        "osd timeout=4",
      ].sort(),
    );
    expect(words(settle(withThem, { hasWitnesses: false })).sort()).toEqual(words(without).sort());
  });

  test.each([
    ["with witnesses", withThem],
    ["without them", without],
    ["in a large cluster", settle(withThem, { osds: 101 })],
  ])("end each search for a mon before the timeout of pings: %s", (_, options) => {
    const timeouts = options.filter(({ name }) => name === timeout);
    const longestSearch = (section: string) =>
      3 * Number(options.find((each) => each.section === section && each.name === multiple)?.value);

    expect(timeouts).not.toEqual([]);
    for (const { section, value } of timeouts)
      expect(longestSearch(section)).toBeLessThan(Number(value));
  });

  test.each([true, false])(
    "end each search before a user's timeout of 4 s, too (witnesses: %s)",
    (hasWitnesses) => {
      const named = [setting("global", interval, "1"), setting("global", timeout, "4")];

      const after = settle(without, { named, hasWitnesses }).filter(
        ({ name }) => name === multiple,
      );

      expect(after.map(({ section, value }) => `${section} ${value}`).sort()).toEqual([
        "client 1",
        "mds 1",
        "mgr 1",
        "osd 1",
      ]);
    },
  );

  test.each([[["ssd", "hdd"]], [["archive"]], [[]]])(
    "have no short lease with the device classes %j",
    (deviceClasses) => {
      const after = words(settle(withThem, { deviceClasses }));

      expect(words(withThem).filter((each) => !after.includes(each))).toEqual([
        "osd osd_pool_default_read_lease_ratio=0.4",
      ]);
    },
  );

  test("leave a cluster that grows beyond 100 OSDs", () => {
    expect(words(settle(withThem, { osds: 101 }))).toEqual(["mds interval=3", "mds timeout=12"]);
  });

  test.each([
    ["osd_heartbeat_grace", "osd osd_pool_default_read_lease_ratio=0.4"],
    ["mds_beacon_grace", "mds mds_reconnect_timeout=75"],
  ])("give way to a user's %s", (name, removed) => {
    const after = words(settle(withThem, { named: [setting("global", name, "6")] }));

    expect(words(withThem).filter((each) => !after.includes(each))).toEqual([removed]);
  });

  test("stay if a user writes the same pings into the spec", () => {
    const named = [setting("mds", interval, "1"), setting("mds", timeout, "4")];
    const namesOf = (options: WantedOption[]) => options.map((each) => each.name);

    expect(namesOf(settle(withThem, { named }))).toEqual(namesOf(withThem));
  });

  test("leave the interval on which a client's timeout relies when the witnesses are turned off", () => {
    const named = [setting("client", timeout, "8")];

    expect(words(settle(withThem, { named, hasWitnesses: false }))).toContain("client interval=1");
  });

  test("put no timeout of 4 s beside a user's interval, even one that is the operator's other value", () => {
    const named = [setting("osd", interval, "3")];

    expect(
      words(settle(withThem, { named })).filter((each) => each.startsWith("osd timeout")),
    ).toEqual(["osd timeout=12"]);
  });
});

describe("the level of the cluster log", () => {
  const level = "mon_cluster_log_level";
  const status = { health: { checks: {} }, osdmap: { num_osds: 3 } } as CephStatus;
  const levelsFor = (running: readonly string[], named: readonly WantedOption[] = []) => {
    const versions = running.flatMap((version) => parseCephVersion(version) ?? []);
    const { options } = defaultOptions(status, [], named, [], versions);
    return options.filter(({ name }) => name === level).map(({ value }) => value);
  };

  test.each(["18.2.7", "19.2.3", "20.2.0"])("is info in Ceph %s", (version) => {
    expect(levelsFor([version])).toEqual(["info"]);
  });

  test.each(["18.2.4", "19.2.2"])("is not set while a daemon runs Ceph %s", (version) => {
    expect(levelsFor(["20.2.4", version])).toEqual([]);
  });

  test.each(["global", "mon"])("is left to the spec's section %s", (section) => {
    expect(levelsFor(["20.2.4"], [setting(section, level, "debug")])).toEqual([]);
  });
});
