/**
 * The counters of mirror daemons that alerts use, as ceph-exporter names them. The test images have
 * no ceph-exporter, so no recorded scrape contains them; test/e2e/long/mirroring.test.ts asks the
 * daemons instead.
 */
export const mirrorCounters = `
ceph_rbd_mirror_snapshot_image_remote_timestamp{pool="images",image="disk"} 0
ceph_rbd_mirror_snapshot_image_local_timestamp{pool="images",image="disk"} 0
ceph_cephfs_mirror_peers_sync_failures{source_filesystem="files"} 0
`;
