export const mutants = [
  {
    name: "pass-follows-to-other-mons",
    what: "a running pass sends its changes to the mons of another cluster",
    file: "src/ceph/connection-cache.ts",
    find: "a.fsid === b.fsid && sharesMon",
    put: "a.fsid === b.fsid",
    test: "src/ceph/librados/rados-connector.test.ts",
    named: "entirely different mons",
  },
  {
    name: "lifecycle-null-condition",
    what: "a rule whose only condition is null applies to the whole bucket",
    file: "src/api/object-bucket-claim/documents.ts",
    find: "!hasLostItsConditions(given)",
    put: "true",
    test: "src/kinds/object-bucket-claim/lifecycle.test.ts",
    named: "have no value",
  },
];
