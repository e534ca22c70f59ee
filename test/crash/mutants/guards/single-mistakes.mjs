const test = "test/mistakes/mistakes.test.ts";

/** Faults that the test of single mistakes must find without the tests beside the code. */
export const mutants = [
  {
    name: "mistake-with-the-crd-costs-buckets",
    what: "the deletion of the claims' CRD purges their buckets",
    file: "src/operator/kinds/object-bucket-claim/purge-request.ts",
    find: "crd.metadata.deletionTimestamp !== undefined",
    put: "false",
    test,
    named: "loses no data.* objectbucketclaims",
  },
  {
    name: "mistake-with-a-claim-costs-its-bucket",
    what: "a renamed claim purges the bucket that it specifies",
    file: "src/operator/kinds/object-bucket-claim/purge-request.ts",
    find: "(await waitingClaimsOf(live, source)).length > 0",
    put: "false",
    and: [
      {
        file: "src/operator/kinds/object-bucket-claim/remove.ts",
        find: "await getsAnHour(world, act, bucket)",
        put: "false",
      },
    ],
    test,
    named: "rename ObjectBucketClaim",
  },
  {
    name: "mistake-with-a-pool-costs-its-images",
    what: "the gate lets a renamed pool take its images",
    file: "src/operator/reconciler/deletion/gate.ts",
    find: "isForced ? [] : await evidence.contents()",
    put: "[]",
    test,
    named: "rename CephBlockPool",
  },
  {
    name: "mistake-in-the-foreground-stops-ceph",
    what: "a blocked deletion in the foreground leaves the daemons deleted",
    file: "src/operator/reconciler/deletion/foreground.ts",
    find: "await removeFinalizer(kube, kind, object, finalizer);",
    put: "",
    test,
    named: "unprotected foreground CephCluster",
  },
  {
    name: "mistake-twice-passes-the-policy",
    what: "a second deletion of the installation meets no policy",
    file: "src/operator/reconciler/deletion/copy-policy.ts",
    find: "policyName: metadata.name",
    put: "policyName: name",
    test,
    named: "refuses twice.* all of the operator",
  },
];
