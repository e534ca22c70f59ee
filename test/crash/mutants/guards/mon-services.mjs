const test = "src/kinds/ceph-cluster/mon/network/restored-services.test.ts";

export const mutants = [
  {
    name: "mon-service-despite-deployment",
    what: "a mistyped address in the endpoints costs a mon the Service that its Deployment confirms",
    file: "src/daemons/known-mons.ts",
    find: "served !== undefined && served === started",
    put: "false",
    test,
    named: "while Ceph is silent",
  },
  {
    name: "mon-service-despite-monmap",
    what: "a mistyped address in the endpoints costs a mon the Service that the monmap confirms",
    file: "src/kinds/ceph-cluster/mon/observe.ts",
    find: "served !== undefined && served === inMap",
    put: "false",
    test,
    named: "entry in the monmap",
  },
  {
    name: "mon-service-of-unmanaged-mon",
    what: "the operator replaces the Service of a mon that is excluded from reconciliation",
    file: "src/kinds/ceph-cluster/mon/network/remove-wrong-services.ts",
    find: "ownership: isUnmanaged",
    put: "ownership: false",
    test,
    named: "excluded from reconciliation",
  },
];
