import { expect, test } from "@jest/globals";
import type { CephStatus } from "../../../ceph/commands/cluster.ts";
import type { ConfigSetting } from "../../../ceph/commands/config.ts";
import { defaultOptions } from "./default-options.ts";

const name = "paxos_propose_interval";
const option = (value: string, section = "mon") => ({ section, mask: "", name, value }) as ConfigSetting;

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
