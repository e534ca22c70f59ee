const inModule = (module) => ({
  file: `src/operator/scripts/${module}.py`,
  test: "src/operator/scripts/unittest.test.ts",
  named: `${module}_test.py`,
});
const inDecision = inModule("witness_decision");
const inMaps = inModule("witness_maps");

/** The guards that keep a mon's witness from giving up on daemons that live. */
export const mutants = [
  {
    name: "witness-acts-alone",
    what: "the vote of the witness's own mon counts as a second one",
    ...inDecision,
    find: "if vote.mon in others and ",
    put: "if ",
  },
  {
    name: "witness-takes-old-votes",
    what: "a vote never expires",
    ...inDecision,
    find: " and abs(evidence.now - vote.at) < VOTE_LIFE",
    put: "",
  },
  {
    name: "witness-elects-alone",
    what: "a witness calls an election although the other mons hear the silent one",
    ...inDecision,
    find: " if (mon, each.name) in evidence.missed]",
    put: "]",
  },
  {
    name: "witness-acts-in-a-network-outage",
    what: "a witness acts although several nodes are silent",
    ...inDecision,
    find: "len(nodes) != 1 or",
    put: "not nodes or",
  },
  {
    name: "witness-gives-up-a-living-node",
    what: "a witness acts although another daemon of the node answers",
    ...inDecision,
    find: " or any(daemon.node in nodes for daemon in answering)",
    put: "",
  },
  {
    name: "witness-takes-a-reset-for-silence",
    what: "any error of a connection is evidence",
    ...inModule("witness_connections"),
    find: "if error.errno in SILENCE:",
    put: "if error.errno:",
  },
  {
    name: "witness-ignores-nodown",
    what: "a witness marks an OSD down despite the flag nodown",
    ...inMaps,
    find: "if forbids_acts(osd_map):",
    put: "if False:",
  },
  {
    name: "witness-evicts-early",
    what: "a witness fails an MDS whose successor would evict clients sooner than without it",
    ...inMaps,
    find: ".sparing(spared_nodes)",
    put: "",
  },
  {
    name: "witness-skips-the-read-lease",
    what: "a witness declares an OSD definitely dead, which may then serve old data",
    ...inModule("witness"),
    file: "src/operator/scripts/witness_ceph.py",
    find: "each in daemons])",
    put: "each in daemons], definitely_dead=True)",
  },
  {
    name: "witness-marks-an-osd-again",
    what: "a witness marks one process down until it exits",
    ...inModule("witness"),
    find: "maps.sparing(marked)",
    put: "maps",
  },
];
