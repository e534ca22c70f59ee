/**
 * Which test or script runs the commands of the pages, by page and section. No test runs those of
 * other sections.
 */
export const testedCommands: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "README.md": {
    "Try it": "test/e2e/embedded.test.ts", // `make test` is the first step of .ci/run
    "Run it on your machine": "test/e2e/embedded.test.ts",
  },
  "CONTRIBUTING.md": {
    "Run it on real Kubernetes": "test/e2e/long/documented-commands.test.ts",
  },
  "docs/start/quick-start.md": {
    "Get Jackdaw": "test/e2e/csi/quick-start.test.ts",
    "Install the operator": "test/e2e/csi/quick-start.test.ts",
    "Start Ceph": "test/e2e/csi/quick-start.test.ts",
    "Create PVCs": "test/e2e/csi/quick-start.test.ts",
    "Write a file": "test/e2e/csi/quick-start.test.ts",
    "Read the file from a second Pod": "test/e2e/csi/quick-start.test.ts",
    "Take a snapshot": "test/e2e/csi/quick-start.test.ts",
    "Remove everything": "test/e2e/support/quick-start.ts",
  },
  "docs/operate/settings.md": {
    "Set a Ceph option": "test/e2e/long/documented-commands.test.ts",
  },
  "docs/operate/upgrade-ceph.md": {
    "Start the upgrade": "test/e2e/long/documented-commands.test.ts",
  },
  "docs/operate/upgrade-operator.md": {
    "Install the new version": "test/e2e/update-operator.test.ts", // with the files: test/e2e/long/documented-commands.test.ts
    "Verify the upgrade": "test/e2e/update-operator.test.ts",
  },
  "docs/install/drivers.md": {
    "Change the image with Helm": "test/e2e/csi/driver-images.test.ts",
    "Change the image with kubectl": "test/e2e/csi/driver-images.test.ts",
    "Change the image with Kustomize": "test/e2e/csi/driver-images.test.ts",
    "Edit the ConfigMap manually": "test/e2e/csi/driver-images.test.ts",
    "Make ceph-csi-operator read the images": "test/e2e/csi/driver-images.test.ts",
    "Check that the drivers have the new image": "test/e2e/csi/driver-images.test.ts",
  },
  "docs/operate/back-up.md": {
    "Back up every hour": "test/e2e/long/documented-commands.test.ts",
    "Back up without the CLI": "test/e2e/long/documented-commands.test.ts",
    "Prevent a deletion": "test/e2e/long/protection.test.ts",
  },
  "docs/operate/dashboard.md": {
    "Log in through a forwarded port": "test/e2e/long/documented-commands.test.ts",
  },
  "docs/operate/uninstall.md": {
    "Uninstall the cluster chart": "test/e2e/long/chart-keeps-storage.test.ts",
    "Delete the Ceph cluster": "test/e2e/long/documented-commands.test.ts",
    "If you installed with kubectl or Kustomize": "test/e2e/support/quick-start.ts",
    "If you installed the charts": "test/e2e/long/chart-keeps-storage.test.ts",
  },
  "docs/operate/nodes.md": {
    "Before you begin": "test/e2e/database/chapters/change-cluster.ts",
    "Grow from one node to three": "test/e2e/database/chapters/change-cluster.ts",
    "Remove a node": "test/e2e/database/chapters/change-cluster.ts",
    "Reinstall a node": "test/e2e/database/chapters/change-cluster.ts",
    "Replace or move a mon": "test/e2e/long/host-network.test.ts",
  },
  "docs/operate/shutdown.md": {
    "Shut down all nodes": "test/e2e/long/documented-commands.test.ts", // with mounted volumes: test/e2e/csi/shutdown.test.ts
  },
  "docs/disks/add.md": {
    "Add a disk": "test/e2e/long/task-pages.test.ts",
  },
  "docs/disks/multipath.md": { "Verify the OSD": "test/e2e/kernel/multipath.test.ts" },
  "docs/disks/replace.md": {
    "Replace a disk": "test/e2e/kernel/logical-volumes.test.ts",
    "Verify the replacement": "test/e2e/long/task-pages.test.ts",
    "If no other host can take the data": "test/e2e/database/chapters/replace-disk.ts",
  },
  "docs/operate/manual-work.md": {
    "Remove an OSD manually": "test/e2e/long/documented-commands.test.ts",
  },
  "docs/troubleshoot/slow.md": { "Find the busy PVC": "test/e2e/csi/busy-claim.test.ts" },
  "docs/disks/trimming.md": {
    "Install the csi-addons controller": "test/e2e/csi/trimming.test.ts",
    "Turn trimming on": "test/e2e/csi/trimming.test.ts",
    "Verify that trimming works": "test/e2e/csi/trimming.test.ts",
    "Restart the controller when a sidecar's Pod was replaced": "test/e2e/csi/trimming.test.ts",
    "Turn trimming off": "test/e2e/csi/trimming.test.ts",
    "Remove the csi-addons controller": "test/e2e/csi/trimming.test.ts",
  },
  "docs/disks/free-space.md": {
    "If the cluster is full": "test/e2e/csi/space.test.ts",
    "Set the limit back": "test/e2e/csi/space.test.ts",
    "See what uses the space": "test/e2e/csi/space.test.ts",
    "Reclaim the space of deleted files": "test/e2e/csi/space.test.ts",
    "Trim at each deletion": "test/e2e/csi/space.test.ts",
    "Delete snapshots": "test/e2e/csi/space.test.ts",
    "Delete Released volumes": "test/e2e/csi/space.test.ts",
    "Delete volumes without a PersistentVolume": "test/e2e/csi/space.test.ts",
  },
  "docs/disks/layout.md": {
    "1. Look up the class of your disks": "test/e2e/csi/space.test.ts",
    "2. Give every pool that class": "test/e2e/csi/space.test.ts",
    "Move an erasure coded pool": "test/e2e/long/pools-alone.test.ts",
  },
  "docs/operate/keys.md": {
    "Replace the keys of daemons": "test/e2e/long/task-pages.test.ts",
    "Replace the key of a CephClient": "test/e2e/long/task-pages.test.ts",
    "The CSI drivers": "test/e2e/database/chapters/update-ceph.ts",
  },
  "docs/sites/fail-over.md": {
    "Create the StorageClass": "test/e2e/csi/second-site.test.ts",
    "Mirror the PVCs": "test/e2e/csi/second-site.test.ts",
    "Set up your shell": "test/e2e/csi/second-site.test.ts",
    "Check the copies": "test/e2e/csi/second-site.test.ts",
    "Stop the mirror daemon": "test/e2e/csi/second-site.test.ts",
    "Take over the copies": "test/e2e/csi/second-site.test.ts",
    "Start the application": "test/e2e/csi/second-site.test.ts",
    "Stop the old application": "test/e2e/csi/second-site.test.ts",
    "Replace the old images": "test/e2e/csi/second-site.test.ts",
    "Move back": "test/e2e/csi/second-site.test.ts",
    "Pair with a rebuilt site": "test/e2e/long/mirroring-alone.test.ts",
    "Take over an image without a PVC": "test/e2e/long/mirroring-alone.test.ts",
  },
  "docs/sites/mirroring.md": {
    "Create the pool in both clusters": "test/e2e/long/task-pages.test.ts",
    "Exchange the tokens": "test/e2e/long/task-pages.test.ts",
    "Mirror an image": "test/e2e/long/task-pages.test.ts",
    "Fail over": "test/e2e/long/task-pages.test.ts",
    "Remove the example": "test/e2e/long/task-pages.test.ts",
    Status: "test/e2e/long/task-pages.test.ts",
  },
  "docs/volumes/nfs.md": {
    "Start a server": "test/e2e/long/task-pages.test.ts",
    "Export a directory": "test/e2e/long/task-pages.test.ts",
    "Mount the export": "test/e2e/csi/volume-kinds.test.ts",
    "Access the export without a mount": "test/e2e/long/task-pages.test.ts",
    "A server on the host network": "test/e2e/csi/moving-mounts.test.ts",
    "Create PVCs that use NFS": "test/e2e/csi/volume-kinds.test.ts",
    "Remove the export and the server": "test/e2e/long/task-pages.test.ts",
  },
  "docs/s3/store.md": {
    "Pools with names such as default.rgw.log": "test/e2e/long/s3-clients-alone.test.ts",
    "Create a store": "test/e2e/long/task-pages.test.ts",
    "Connect an application": "test/e2e/long/task-pages.test.ts",
    "Delete a store": "test/e2e/long/task-pages.test.ts",
  },
  "docs/volumes/nfs-kerberos.md": {
    "Set up the server": "test/e2e/kernel/kerberos.test.ts",
    "Mount the export with Kerberos": "test/e2e/kernel/kerberos.test.ts",
    "Replace the keytab, or change SSSD's settings": "test/e2e/kernel/kerberos.test.ts",
  },
  "docs/s3/encryption.md": {
    "Connect the store to Vault": "test/e2e/long/vault.test.ts",
    "Verify the encryption": "test/e2e/long/vault.test.ts",
    "Encrypt all new objects of a bucket": "test/e2e/long/vault.test.ts",
    "Renew or replace the token": "test/e2e/long/vault.test.ts",
  },
  "docs/s3/keystone.md": {
    "Connect the store to Keystone": "test/e2e/long/keystone.test.ts",
    "Verify the login": "test/e2e/long/keystone.test.ts",
    "Get S3 keys from Keystone": "test/e2e/long/keystone.test.ts",
    "Remove a user's access": "test/e2e/long/keystone.test.ts",
    "Change the password of the RGWs": "test/e2e/long/keystone.test.ts",
  },
  "docs/s3/integrations.md": {
    COSI: "test/e2e/long/with-cosi.test.ts",
    "Claim a bucket through COSI": "test/e2e/long/with-cosi.test.ts",
    "Delete a COSI bucket": "test/e2e/long/with-cosi.test.ts",
  },
  "docs/s3/buckets.md": {
    "Create a bucket claim": "test/e2e/long/task-pages.test.ts",
    "Use the bucket from a Pod": "test/e2e/long/task-pages.test.ts",
    "Change a bucket claim": "test/e2e/long/task-pages.test.ts",
    "Delete a bucket claim": "test/e2e/long/task-pages.test.ts",
    "Within the hour after a deletion": "test/e2e/long/task-pages.test.ts",
    "Purge a bucket immediately": "test/e2e/long/released-bucket.test.ts",
  },
  "docs/s3/clients.md": {
    "Before you begin": "test/e2e/long/s3-clients-alone.test.ts",
    "Copy files with the AWS CLI": "test/e2e/long/s3-clients-alone.test.ts",
    "Copy files with rclone": "test/e2e/long/s3-clients-alone.test.ts",
    "Back up with restic": "test/e2e/long/s3-clients-alone.test.ts",
  },
  "docs/s3/users.md": {
    "Create a user": "test/e2e/long/task-pages.test.ts",
    "Create an account": "test/e2e/long/task-pages.test.ts",
  },
  // without Kubernetes: the test does by itself what the lines of kubectl ask for
  "docs/sites/lost-master-zone.md": {
    "1. List the buckets and users of the zone": "test/e2e/long/master-zone-alone.test.ts",
    "2. Mark the zone as the master": "test/e2e/long/master-zone-alone.test.ts",
    "3. Commit, and restart the RGWs": "test/e2e/long/master-zone-alone.test.ts",
    "1. Wait until the old master knows the new master": "test/e2e/long/master-zone-alone.test.ts",
    "2. Copy the users and buckets": "test/e2e/long/master-zone-alone.test.ts",
    "3. Wait for the copy": "test/e2e/long/master-zone-alone.test.ts",
    "4. Copy the objects of new buckets": "test/e2e/long/master-zone-alone.test.ts",
    "5. Save the buckets that were not copied": "test/e2e/long/master-zone-alone.test.ts",
    "If the old master is permanently lost": "test/e2e/long/master-zone-alone.test.ts",
    "Move the master back": "test/e2e/long/master-zone-alone.test.ts",
    "Cancel a promotion": "test/e2e/long/master-zone-alone.test.ts",
  },
  "docs/sites/multisite.md": {
    "The master zone": "test/e2e/long/task-pages.test.ts",
    "The second zone": "test/e2e/long/task-pages.test.ts",
    "Write in one zone, and read in the other": "test/e2e/long/task-pages.test.ts",
    "See how far a zone is behind": "test/e2e/long/task-pages.test.ts",
  },
  "docs/install/networks.md": {
    "The host network": "test/e2e/long/host-network.test.ts",
    "Move to the host network": "test/e2e/database/chapters/change-cluster.ts",
  },
  "docs/sites/stretch.md": {
    "Create a stretch cluster": "test/e2e/long/stretch.test.ts",
  },
  "docs/recover/restored-etcd.md": {
    "After a restore of etcd": "test/e2e/database/chapters/restore-etcd.ts",
    "Encrypted OSDs": "test/e2e/kernel/restored-passphrase.test.ts",
  },
  "docs/recover/cancel-a-deletion.md": {
    "Cancel a pending deletion": "test/e2e/long/cancel-a-deletion.test.ts",
    "A deleted CRD": "test/e2e/long/cancel-a-deletion.test.ts",
  },
  "docs/install/kubectl.md": {
    "Install the operator": "test/e2e/manifests.test.ts",
  },
  "docs/install/image-and-cli.md": {
    "Install the CLI": "test/e2e/release.test.ts",
    "Install the npm package": "test/e2e/package.test.ts",
    "Copy the manifests": "test/e2e/csi/quick-start.test.ts",
  },
  "docs/volumes/pvcs.md": {
    "Resize a PVC": "test/e2e/database/chapters/replace-disk.ts",
  },
  "docs/volumes/pools.md": {
    "Disks of virtual machines": "test/e2e/csi/moving-mounts.test.ts",
    "Encrypted volumes": "test/e2e/csi/volume-kinds.test.ts",
  },
  "docs/volumes/share.md": {
    "Share a PVC with another namespace": "test/e2e/csi/shares-and-groups.test.ts",
    "Mount an existing directory": "test/e2e/csi/shares-and-groups.test.ts",
    "Create the static PV": "test/e2e/csi/shares-and-groups.test.ts",
    "Verify the new PVC": "test/e2e/csi/shares-and-groups.test.ts",
    "Delete the static PV and its PVC": "test/e2e/csi/shares-and-groups.test.ts",
    "Delete the original PVC": "test/e2e/csi/shares-and-groups.test.ts",
  },
  "docs/volumes/snapshots.md": {
    "Enable snapshots": "test/e2e/csi/quick-start.test.ts",
    "Requirements of group snapshots": "test/e2e/csi/shares-and-groups.test.ts",
    "Enable group snapshots in the snapshot-controller": "test/e2e/csi/shares-and-groups.test.ts",
    "Enable group snapshots in the driver, with manifests":
      "test/e2e/csi/shares-and-groups.test.ts",
    "Enable group snapshots in the driver, with Helm": "test/e2e/csi/shares-and-groups.test.ts",
    "Prepare RBD volumes": "test/e2e/csi/shares-and-groups.test.ts",
    "Take a group snapshot": "test/e2e/csi/shares-and-groups.test.ts",
    "Verify the group snapshot": "test/e2e/csi/shares-and-groups.test.ts",
    "Restore a group snapshot": "test/e2e/csi/shares-and-groups.test.ts",
    "Delete a group snapshot": "test/e2e/csi/shares-and-groups.test.ts",
  },
  "docs/rook/with-rook.md": {
    "Use the CLI with Rook": "test/e2e/long/commands-under-rook.test.ts",
    "Permissions for the CLI": "test/e2e/long/commands-under-rook.test.ts",
    "Back up": "test/e2e/long/commands-under-rook.test.ts",
  },
  "docs/develop/controllers/tutorial.md": {
    "Create the project": "test/e2e/long/examples-tutorial.test.ts",
    "Run it": "test/e2e/long/examples-tutorial.test.ts",
    "Test it": "test/e2e/long/examples-tutorial.test.ts",
    "Deploy it": "test/e2e/long/examples-tutorial.test.ts",
    "Remove it": "test/e2e/long/examples-tutorial.test.ts",
  },
  "docs/install/helm.md": {
    "Install the operator chart": "test/e2e/charts.test.ts",
    "Install the cluster chart": "test/e2e/charts.test.ts",
  },
  "docs/install/gitops.md": {
    "Suspend Argo CD": "test/e2e/long/under-argo-cd.test.ts",
  },
  "docs/sites/external.md": {
    "Connect to Proxmox or cephadm": "test/e2e/csi/external-cluster.test.ts",
    "Connect to another CephCluster": "test/e2e/long/external.test.ts",
    "Disconnect from the provider": "test/e2e/csi/external-cluster.test.ts",
  },
  "docs/troubleshoot/daemons.md": {
    "All nodes have new addresses": "test/e2e/long/node-addresses.test.ts",
  },
  "docs/rook/move.md": {
    "Before you start": "test/e2e/long/documented-commands.test.ts",
    "Move an installation from manifests": "test/e2e/long/documented-commands.test.ts",
    "Move Helm releases": "test/e2e/charts.test.ts", // from a release of Rook's: test/e2e/long/chart-from-rook.test.ts
    "Pin the images": "test/e2e/support/flux-move.ts",
    "Return to Rook": "test/e2e/long/documented-commands.test.ts",
  },
  "docs/rook/move-with-flux.md": {
    "1. Pin the images, and turn off the wait": "test/e2e/support/flux-move.ts",
    "2. Stop the operator": "test/e2e/support/flux-move.ts",
    "3. Change the charts": "test/e2e/support/flux-move.ts",
    "4. Start the operator": "test/e2e/support/flux-move.ts",
    "Return to Rook": "test/e2e/long/under-flux-from-rook.test.ts",
  },
  "docs/operate/security.md": {
    "Let a tenant create buckets": "test/e2e/long/security-alone.test.ts",
    "Limit who reaches the ports": "test/e2e/long/security-alone.test.ts",
    "Close the operator's metrics": "test/e2e/long/security-alone.test.ts",
  },
  "docs/operate/monitoring.md": {
    "Install the alerts and dashboards": "test/e2e/embedded.test.ts", // with the charts: test/e2e/nodes/monitoring.test.ts
  },
  "docs/troubleshoot/dead-nodes.md": {
    "Turn fencing on": "test/e2e/database/chapters/lose-power.ts",
    "The addresses of a node": "test/e2e/database/chapters/lose-power.ts",
  },
  "docs/volumes/backups.md": {
    "Save a PVC": "test/e2e/database/volsync.ts",
    "Restore a PVC": "test/e2e/database/volsync.ts",
  },
  "docs/reference/settings.md": {
    "Settings in a ConfigMap": "test/e2e/long/plugin.test.ts",
    "Permissions of the operator": "test/e2e/long/documented-commands.test.ts",
  },
  "test/cluster/README.md": {
    "A real Kubernetes with real Ceph on one Debian machine": "test/e2e/support/test-cluster.ts",
  },
};
