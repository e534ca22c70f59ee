const drain = { file: "src/kinds/ceph-cluster/drain/step.ts", test: "src/kinds/ceph-cluster/drain/step.test.ts" };

/** The guards of drains. */
export const mutants = [
  {
    ...drain,
    name: "drain-forgets-its-flag",
    what: "the budgets of a drain are removed although its flag stays, so no later pass removes the flag",
    find: "return [error.message];",
    put: "return [error.message, ...(await carryOut(world, act, actions.slice(actions.indexOf(action) + 1), domainType))];",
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
  {
    name: "drain-fails-a-running-mgr",
    what: "a mgr is replaced because the cache lacks its next Pod",
    file: "src/kinds/ceph-cluster/mgr/step.ts",
    find: "if (!hasOnlyStandbys(pods, active)) return roles;",
    put: "",
    test: "src/kinds/ceph-cluster/stale-cache.test.ts",
    named: "stays active",
  },
];
