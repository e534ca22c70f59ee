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
    find: "(inMap ?? known?.address)",
    put: "(known?.address ?? inMap)",
    test,
    named: "in the monmap",
  },
  {
    name: "mon-service-by-endpoints-alone",
    what: "the operator replaces a Service that only the endpoints contradict",
    file: "src/kinds/ceph-cluster/mon/observe.ts",
    find: 'address === addressArgument(deployment) ? "Deployment" : undefined',
    put: '"Deployment"',
    test,
    named: "endpoints alone costs",
  },
  {
    name: "mon-service-by-own-deployment",
    what: "the operator builds a Deployment from doubtful endpoints, and takes it for their proof",
    file: "src/kinds/ceph-cluster/mon/step.ts",
    find: "mon.id === id && hasAddressInDoubt(mon)",
    put: "false",
    test,
    named: "endpoints alone costs",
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
