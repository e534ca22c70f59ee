import { expect, test } from "@jest/globals";
import { type Bounds, type Edit, rolloutModel } from "./rollout-model.ts";
import { searchAllStates } from "./search.ts";

const harmless = "a harmless edit";
const killsOsds = "an edit that kills OSDs";
const killsLate = "an edit that kills OSDs after a while";
const atOnce: readonly Edit[] = [
  harmless,
  "an edit that kills mons",
  "an edit that kills mgrs",
  killsOsds,
];
const any: readonly Edit[] = [
  ...atOnce,
  killsLate,
  "an edit that kills mons after a while",
  "a new image",
];
const undoing: readonly Edit[] = ["a fix", "a revert"];

// The rules tell only the first and the last mon apart, and only a third OSD can be one too many.
const smallest = { mons: 2, osds: 3 };

// Late deaths and faults multiply the states, so each search combines only some of them.
test.each<[string, Bounds]>([
  [
    "three edits of the sorts that act at once",
    {
      mons: 3,
      osds: 4,
      edits: [atOnce, [...atOnce, ...undoing], [...atOnce, ...undoing]],
      faults: 0,
    },
  ],
  [
    "three edits that begin with one that kills late",
    { ...smallest, edits: [[killsLate], [harmless, "a revert"], [killsOsds]], faults: 0 },
  ],
  ["two edits of any sort", { ...smallest, edits: [any, [...any, ...undoing]], faults: 0 }],
  [
    "two edits and a fault",
    {
      ...smallest,
      edits: [
        [harmless, killsOsds],
        [...atOnce, ...undoing],
      ],
      faults: 1,
    },
  ],
  [
    "an edit and two faults",
    { ...smallest, edits: [[harmless, killsOsds, killsLate, "a new image"]], faults: 2 },
  ],
])(
  "a roll-out keeps its guarantees in every state with %s",
  (_, bounds) => {
    const { states, failures } = searchAllStates(rolloutModel(bounds));

    expect(failures.join("\n\n")).toBe("");
    expect(states).toBeGreaterThan(10_000);
  },
  600_000,
);
