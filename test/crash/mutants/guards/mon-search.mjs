import { inFile } from "../in-file.mjs";

const search = "test/search/mons.test.ts";
const oneMon = "one mon on the Pod network";
const cutOff = "nodes that are cut off";

/** Faults that the search of the mons' states must find. */
export const mutants = [
  ...inFile("src/operator/cluster/mon/decide.ts", search, [
    [
      "mon-search-stops-a-joining-mon",
      oneMon,
      "length >= majority(map.length + 1)",
      "length >= majority(map.length)",
    ],
    [
      "mon-search-removes-a-needed-mon",
      "with a spare node",
      "!leaving.isInQuorum || missing.length === 0",
      "true",
    ],
    ["mon-search-awaits-a-stopped-mon", "five mons", "if (mon.isStopped === true) return now;", ""],
    ["mon-search-keeps-a-failed-mon", oneMon, "(mon.isInMap || isGivenUp(mon))", "mon.isInMap"],
    ["mon-search-keeps-a-lost-mon", cutOff, "mon.keepsOthersOff && isGivenUp(mon)", "false"],
    ["mon-search-keeps-a-shut-out-mon", cutOff, " || isShutOut ||", " ||"],
  ]),
  ...inFile("src/operator/daemons/quorum.ts", search, [
    [
      "mon-search-takes-silence-for-a-loss",
      "each fault alone, on the Pod network",
      '!doesMajorityRun(voters) && reply === "longSilence"',
      'reply === "longSilence"',
    ],
  ]),
];
