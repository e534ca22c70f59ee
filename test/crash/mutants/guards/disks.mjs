/** The guards before a write to a disk or a host. */
export const mutants = [
  {
    name: "wipes-the-osd-of-another-cluster",
    what: "the clean-up of a cluster wipes every OSD of the host",
    file: "src/scripts/clean_host.py",
    find: 'return found["ceph_fsid"] == WANTED["fsid"]',
    put: "return True",
    test: "src/kinds/ceph-cluster/deletion/clean-host.test.ts",
    named: "OSD of another cluster",
  },
];
