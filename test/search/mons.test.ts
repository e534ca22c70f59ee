import { beforeAll, expect, test } from "@jest/globals";
import { clusterStatus } from "../../src/operator/ceph/commands/cluster.ts";
import { createSettledWorld } from "../support/test-world.ts";
import type { Fault } from "./mons/events.ts";
import { createMonModel, type Scene } from "./mons/model.ts";
import type { Backdrop } from "./mons/pass.ts";
import { searchAllStates } from "./search.ts";

let backdrop: Backdrop;

beforeAll(async () => {
  const world = await createSettledWorld({ devices: { node1: ["sdb"] } });
  const status = await clusterStatus(world.ceph.admin());
  backdrop = { cluster: await world.cluster(), ceph: { status } };
});

const common: readonly Fault[] = ["off", "brokenStore", "drained", "count"];
const rare: readonly Fault[] = ["deleted", "frozen", "cutOff", "delay"];
const byUsers: readonly Fault[] = ["network", "request", "editedEndpoints"];
const all = [...common, ...rare, ...byUsers];

// Each further kind of fault multiplies the states, so each scene combines only some.
test.each<[name: string, Scene]>([
  [
    "three mons without a spare node, on the Pod network",
    {
      nodes: 3,
      mons: 3,
      network: "Pod",
      mostFaults: 3,
      faults: ["off", "brokenStore", "drained"],
    },
  ],
  [
    "three mons without a spare node, on the host network",
    { nodes: 3, mons: 3, network: "host", mostFaults: 3, faults: common },
  ],
  [
    "three mons with a spare node",
    { nodes: 4, mons: 3, network: "Pod", mostFaults: 2, faults: [...common, "frozen", "delay"] },
  ],
  [
    "requests beside nodes that are cut off",
    { nodes: 3, mons: 3, network: "Pod", mostFaults: 2, faults: ["cutOff", "request"] },
  ],
  [
    "five mons",
    { nodes: 5, mons: 5, network: "Pod", mostFaults: 2, faults: ["off", "brokenStore"] },
  ],
  ["one mon on the Pod network", { nodes: 3, mons: 1, network: "Pod", mostFaults: 2, faults: all }],
  [
    "one mon on the host network",
    { nodes: 3, mons: 1, network: "host", mostFaults: 2, faults: all },
  ],
  [
    "each fault alone, on the Pod network",
    { nodes: 3, mons: 3, network: "Pod", mostFaults: 1, faults: all },
  ],
  [
    "each fault alone, on the host network",
    { nodes: 4, mons: 3, network: "host", mostFaults: 1, faults: all },
  ],
])(
  "%s: no write costs the quorum, and each wait has a remedy",
  (_name, scene) => {
    const { states, failures } = searchAllStates(createMonModel(backdrop, scene));

    expect(failures.join("\n\n")).toBe("");
    expect(states).toBeGreaterThan(100);
  },
  300_000,
);
