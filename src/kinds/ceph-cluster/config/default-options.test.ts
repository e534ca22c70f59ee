import { expect, test } from "@jest/globals";
import type { CephStatus } from "../../../ceph/commands/cluster.ts";
import type { ConfigSetting } from "../../../ceph/commands/config.ts";
import { defaultOptions } from "./default-options.ts";

const name = "paxos_propose_interval";
const option = (value: string, section = "mon") =>
  ({ section, mask: "", name, value }) as ConfigSetting;

test.each([
  ["sets it in a cluster of up to 100 OSDs", 100, [], [], ["0.125"], []],
  ["keeps it there", 100, [option("0.125000")], [], [], []],
  ["keeps a user's value", 3, [option("2.000000", "global")], [], [], []],
  ["leaves it to the spec", 3, [], [option("1", "global")], [], []],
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
const grace = "mds_beacon_mon_down_grace";
const setting = (section: string, name: string, value: string) => ({
  ...option(value, section),
  name,
});
const ownInterval = setting("mds", interval, "3.000000");
const ownTimeout = setting("mds", timeout, "12.000000");
const own = [ownInterval, ownTimeout, setting("mon", grace, "15")];

test.each([
  [
    "sets its options, and none for clients",
    [],
    [],
    [`mds ${interval}`, `mds ${timeout}`, `mon ${grace}`],
    [],
  ],
  ["keeps them", own, [], [], []],
  [
    "sets the rest after an interruption",
    [ownTimeout],
    [],
    [`mds ${interval}`, `mon ${grace}`],
    [],
  ],
  [
    "keeps a user's grace",
    [setting("global", grace, "60")],
    [],
    [`mds ${interval}`, `mds ${timeout}`],
    [],
  ],
  ["sets none beside a user's pings", [setting("global", timeout, "60.000000")], [], [], []],
  [
    "removes its own beside a user's pings",
    [...own, setting("mds.myfs-a", interval, "20.000000")],
    [],
    [],
    [interval, timeout, grace],
  ],
  [
    "removes none that the spec replaces",
    own,
    [setting("mds", timeout, "60")],
    [],
    [interval, grace],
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

    const ofFailover = options.filter((each) => [interval, timeout, grace].includes(each.name));
    expect(ofFailover.map((each) => `${each.section} ${each.name}`)).toEqual(set);
    expect(outgrown.map((each) => each.name)).toEqual(removed);
  },
);
