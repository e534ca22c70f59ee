const drain = { file: "src/kinds/ceph-cluster/drain/step.ts", test: "src/kinds/ceph-cluster/drain/step.test.ts" };

/** The guards for a drain whose flag Ceph refuses to remove. */
export const mutants = [
  {
    ...drain,
    name: "drain-forgets-its-flag",
    what: "the budgets of a drain are removed although its flag stays, so no later pass removes the flag",
    find: "return [error.message];",
    put: "",
    named: "removes it later",
  },
  {
    ...drain,
    name: "drain-stays-open",
    what: "OSDs may be evicted while another node is down, because Ceph has refused to remove a flag",
    find: "failed.length > 0 && isAnyAway",
    put: "false",
    named: "closes the drained node when another one fails",
  },
];
