export const mutants = [
  {
    name: "host-mon-beside-another-cluster",
    what: "a new mon takes the node, and so the ports, of another cluster's mon",
    file: "src/kinds/ceph-cluster/mon/placement/barred-nodes.ts",
    find: "!askedNetwork(spec).onHost",
    put: "askedNetwork(spec).onHost",
    test: "src/kinds/ceph-cluster/tenancy/host-network.test.ts",
    named: "takes another node",
  },
  {
    name: "host-mons-pinned-at-once",
    what: "two clusters that are created together pin their mons to the same node",
    file: "src/kinds/ceph-cluster/mon/placement/shared-ports.ts",
    find: 'act.inTurn(act.signal, pinIfFree, "mons on the host network")',
    put: "pinIfFree()",
    test: "src/kinds/ceph-cluster/tenancy/host-network.test.ts",
    named: "created at once",
  },
];
