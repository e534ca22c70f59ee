const mounts = {
  file: "src/kinds/ceph-cluster/csi/mounts.ts",
  test: "src/kinds/ceph-cluster/csi/mounts.test.ts",
};

/** The guards that keep mounted volumes from hanging. */
export const mutants = [
  {
    name: "ends-the-mdss-of-a-preserved-volume",
    what: "a preserved file system loses its MDSs while it has volumes",
    file: "src/kinds/ceph-filesystem/remove.ts",
    find: "waitsForVolumes ?",
    put: "false ?",
    test: "src/kinds/ceph-cluster/deletion/deletion.test.ts",
    named: "keeps its MDSs while it has a volume",
  },
  {
    ...mounts,
    name: "removes-the-user-of-a-mount",
    what: "a rotation removes a CSI user that has a session",
    find: "if (places.length > 0)",
    put: "if (false)",
    named: "keeps the user of a mounted volume",
  },
  {
    ...mounts,
    name: "removes-the-user-of-a-silent-node",
    what: "a rotation removes a CSI user while a node with volumes is cut off",
    find: "if (silent.length > 0)",
    put: "if (false)",
    named: "node that is not Ready",
  },
  {
    ...mounts,
    name: "removes-a-user-just-after-an-election",
    what: "a rotation removes a CSI user before mounts have reconnected",
    find: "quorumAgeMs < reconnectMs ?",
    put: "false ?",
    named: "just after an election",
  },
  {
    name: "releases-what-serves-volumes",
    what: "a deletion with all data removes the MDSs while volumes hold it up",
    file: "src/reconcile/child-work.ts",
    find: 'volumes.length > 0 ? { cluster, volumes } : "doomed"',
    put: '"doomed"',
    test: "src/kinds/ceph-cluster/deletion/deletion.test.ts",
    named: "keeps a deleted file system served",
  },
  {
    name: "removes-what-serves-volumes",
    what: "a file system that seems empty is removed while volumes hold up a deletion with all data",
    file: "src/reconcile/child-work.ts",
    find: "volumes.length > 0 ? { ...own, dependents: forVolumes } : own",
    put: "own",
    test: "src/kinds/ceph-cluster/deletion/deletion.test.ts",
    named: "keeps a deleted file system served",
  },
  {
    name: "peer-key-despite-silent-mgr",
    what: "a silent mgr costs the key with which it could release the target of a file system",
    file: "src/kinds/ceph-filesystem/mirroring.ts",
    find: "!isForced(object) || !isCephError(error)",
    put: "false",
    test: "src/kinds/ceph-filesystem/mirroring.test.ts",
    named: "releases the target later",
  },
];
