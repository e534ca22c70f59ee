import { type CephAlone, startCephAlone } from "./ceph-alone.ts";

/** Gives Ceph the files, pools and file system of a Proxmox node. */
const likeProxmox = `
  mkdir -p /etc/pve/priv /var/lib/ceph/mds/ceph-a
  cp /etc/ceph/ceph.client.admin.keyring /etc/pve/priv
  printf '[global]\\n\\tfsid = %s\\n\\tmon_host = %s\\n\\n[client]\\n\\tkeyring = %s\\n' \\
    "$(ceph fsid)" "\${CEPH_ALONE_ADDRESS:-127.0.0.1}" '/etc/pve/priv/$cluster.$name.keyring' >/etc/pve/ceph.conf
  for pool in vms kubernetes cephfs_data cephfs_metadata; do ceph osd pool create $pool; done
  for pool in vms kubernetes; do ceph osd pool application enable $pool rbd; done
  ceph auth get-or-create mds.a mon 'allow profile mds' mgr 'allow profile mds' osd 'allow *' mds allow -o /var/lib/ceph/mds/ceph-a/keyring
  ceph fs new cephfs cephfs_metadata cephfs_data
  ceph-mds -i a
  until ceph mds stat | grep up:active; do sleep 1; done`;

/**
 * Starts Debian's Ceph outside Kubernetes, with the pools `vms` and `kubernetes`, and the file
 * system `cephfs`. `address` is that of `startCephAlone`.
 */
export function startProxmox(address?: string): Promise<CephAlone> {
  return startCephAlone("rgw-alone", "sid", likeProxmox, address);
}
