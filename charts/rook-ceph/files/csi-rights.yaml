# Permissions of ceph-csi-operator and of the drivers that it starts, as its version 1.1.2 and the default images need them.
# Only ceph-csi-operator 1.0, which values may pin, reads SnapshotMetadataServices.
# A provisioner updates a VolumeSnapshot to protect it with a finalizer during a restore.
operator:
  cluster:
    - { apiGroups: [""], resources: [configmaps, services], verbs: [create, delete, get, list, patch, update, watch] }
    - { apiGroups: [""], resources: [nodes], verbs: [list, watch] }
    - { apiGroups: ["apps"], resources: [daemonsets, deployments], verbs: [create, delete, get, list, patch, update, watch] }
    - { apiGroups: ["cbt.storage.k8s.io"], resources: [snapshotmetadataservices], verbs: [get, list, watch] }
    - { apiGroups: ["csi.ceph.io"], resources: [cephconnections], verbs: [delete, get, list, update, watch] }
    - { apiGroups: ["csi.ceph.io"], resources: [clientprofilemappings, clientprofilereplications, clientprofiles, drivers], verbs: [create, delete, get, list, patch, update, watch] }
    - { apiGroups: ["csi.ceph.io"], resources: [clientprofilemappings/finalizers, clientprofilereplications/finalizers, clientprofiles/finalizers, drivers/finalizers], verbs: [update] }
    - { apiGroups: ["csi.ceph.io"], resources: [clientprofilemappings/status, clientprofilereplications/status, clientprofiles/status, drivers/status], verbs: [get, patch, update] }
    - { apiGroups: ["csi.ceph.io"], resources: [operatorconfigs], verbs: [get, list, watch] }
    - { apiGroups: ["networking.k8s.io"], resources: [networkpolicies], verbs: [create, delete, get, list, patch, update, watch] }
    - { apiGroups: ["storage.k8s.io"], resources: [csidrivers], verbs: [create, delete, get, list, patch, update, watch] }
    - { apiGroups: ["authentication.k8s.io"], resources: [tokenreviews], verbs: [create] }
    - { apiGroups: ["authorization.k8s.io"], resources: [subjectaccessreviews], verbs: [create] }
  namespace:
    - { apiGroups: [""], resources: [configmaps], verbs: [create, delete, get, list, patch, update, watch] }
    - { apiGroups: ["coordination.k8s.io"], resources: [leases], verbs: [create, delete, get, list, patch, update, watch] }
    - { apiGroups: [""], resources: [events], verbs: [create, patch] }
rbd-ctrlplugin:
  cluster:
    - { apiGroups: [""], resources: [nodes, secrets], verbs: [get, list, watch] }
    - { apiGroups: [""], resources: [persistentvolumes], verbs: [create, delete, get, list, patch, update, watch] }
    - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, update, watch] }
    - { apiGroups: ["storage.k8s.io"], resources: [csinodes, storageclasses, volumeattributesclasses], verbs: [get, list, watch] }
    - { apiGroups: [""], resources: [events], verbs: [create, list, patch, update, watch] }
    - { apiGroups: ["storage.k8s.io"], resources: [volumeattachments], verbs: [get, list, patch, watch] }
    - { apiGroups: ["storage.k8s.io"], resources: [volumeattachments/status], verbs: [patch] }
    - { apiGroups: [""], resources: [persistentvolumeclaims/status], verbs: [patch] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshotclasses], verbs: [get, list, watch] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshots], verbs: [get, list, update, watch] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshotcontents], verbs: [get, list, patch, update, watch] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshotcontents/status], verbs: [patch, update] }
    - { apiGroups: [""], resources: [configmaps, serviceaccounts], verbs: [get] }
    - { apiGroups: [""], resources: [serviceaccounts/token], verbs: [create] }
    - { apiGroups: ["groupsnapshot.storage.k8s.io"], resources: [volumegroupsnapshotclasses], verbs: [get, list, watch] }
    - { apiGroups: ["groupsnapshot.storage.k8s.io"], resources: [volumegroupsnapshotcontents], verbs: [get, list, patch, update, watch] }
    - { apiGroups: ["groupsnapshot.storage.k8s.io"], resources: [volumegroupsnapshotcontents/status], verbs: [patch, update] }
    - { apiGroups: ["groupsnapshot.storage.openshift.io"], resources: [volumegroupsnapshotclasses], verbs: [get, list, watch] }
    - { apiGroups: ["groupsnapshot.storage.openshift.io"], resources: [volumegroupsnapshotcontents], verbs: [get, list, patch, update, watch] }
    - { apiGroups: ["groupsnapshot.storage.openshift.io"], resources: [volumegroupsnapshotcontents/status], verbs: [patch, update] }
    - { apiGroups: ["replication.storage.openshift.io"], resources: [volumegroupreplicationclasses, volumegroupreplicationcontents], verbs: [get, list, watch] }
    - { apiGroups: ["authentication.k8s.io"], resources: [tokenreviews], verbs: [create] }
    - { apiGroups: ["authorization.k8s.io"], resources: [subjectaccessreviews], verbs: [create] }
    - { apiGroups: ["cbt.storage.k8s.io"], resources: [snapshotmetadataservices], verbs: [get, list] }
  namespace:
    - { apiGroups: ["coordination.k8s.io"], resources: [leases], verbs: [create, delete, get, list, update, watch] }
    - { apiGroups: ["csiaddons.openshift.io"], resources: [csiaddonsnodes], verbs: [create, delete, get, list, update, watch] }
    - { apiGroups: [""], resources: [pods], verbs: [get] }
    - { apiGroups: ["apps"], resources: [replicasets], verbs: [get] }
    - { apiGroups: ["apps"], resources: [daemonsets/finalizers, deployments/finalizers], verbs: [update] }
rbd-nodeplugin:
  cluster:
    - { apiGroups: [""], resources: [secrets], verbs: [get, list, watch] }
    - { apiGroups: [""], resources: [persistentvolumes], verbs: [get, list] }
    - { apiGroups: ["storage.k8s.io"], resources: [volumeattachments], verbs: [get, list] }
    - { apiGroups: [""], resources: [configmaps, nodes, persistentvolumeclaims, serviceaccounts], verbs: [get] }
    - { apiGroups: [""], resources: [serviceaccounts/token], verbs: [create] }
    - { apiGroups: ["authentication.k8s.io"], resources: [tokenreviews], verbs: [create] }
    - { apiGroups: [""], resources: [events], verbs: [create, list, patch, update, watch] }
  namespace:
    - { apiGroups: ["csiaddons.openshift.io"], resources: [csiaddonsnodes], verbs: [create, delete, get, list, update, watch] }
    - { apiGroups: [""], resources: [pods], verbs: [get] }
    - { apiGroups: ["apps"], resources: [replicasets], verbs: [get] }
    - { apiGroups: ["apps"], resources: [daemonsets/finalizers, deployments/finalizers], verbs: [update] }
cephfs-ctrlplugin:
  cluster:
    - { apiGroups: [""], resources: [nodes, secrets], verbs: [get, list, watch] }
    - { apiGroups: [""], resources: [configmaps, serviceaccounts], verbs: [get] }
    - { apiGroups: ["storage.k8s.io"], resources: [csinodes, storageclasses, volumeattributesclasses], verbs: [get, list, watch] }
    - { apiGroups: [""], resources: [persistentvolumes], verbs: [create, delete, get, list, patch, update, watch] }
    - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, patch, update, watch] }
    - { apiGroups: [""], resources: [events], verbs: [create, list, patch, update, watch] }
    - { apiGroups: ["storage.k8s.io"], resources: [volumeattachments], verbs: [get, list, patch, watch] }
    - { apiGroups: ["storage.k8s.io"], resources: [volumeattachments/status], verbs: [patch] }
    - { apiGroups: [""], resources: [persistentvolumeclaims/status], verbs: [patch] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshots], verbs: [get, list, update, watch] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshotclasses], verbs: [get, list, watch] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshotcontents], verbs: [get, list, patch, update, watch] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshotcontents/status], verbs: [patch, update] }
    - { apiGroups: ["groupsnapshot.storage.k8s.io"], resources: [volumegroupsnapshotclasses], verbs: [get, list, watch] }
    - { apiGroups: ["groupsnapshot.storage.k8s.io"], resources: [volumegroupsnapshotcontents], verbs: [get, list, patch, update, watch] }
    - { apiGroups: ["groupsnapshot.storage.k8s.io"], resources: [volumegroupsnapshotcontents/status], verbs: [patch, update] }
    - { apiGroups: ["groupsnapshot.storage.openshift.io"], resources: [volumegroupsnapshotclasses], verbs: [get, list, watch] }
    - { apiGroups: ["groupsnapshot.storage.openshift.io"], resources: [volumegroupsnapshotcontents], verbs: [get, list, patch, update, watch] }
    - { apiGroups: ["groupsnapshot.storage.openshift.io"], resources: [volumegroupsnapshotcontents/status], verbs: [patch, update] }
    - { apiGroups: ["replication.storage.openshift.io"], resources: [volumegroupreplicationcontents], verbs: [get, list, watch] }
    - { apiGroups: ["replication.storage.openshift.io"], resources: [volumegroupreplicationclasses], verbs: [get] }
    - { apiGroups: [""], resources: [serviceaccounts/token], verbs: [create] }
    - { apiGroups: ["authentication.k8s.io"], resources: [tokenreviews], verbs: [create] }
  namespace:
    - { apiGroups: ["coordination.k8s.io"], resources: [leases], verbs: [create, delete, get, list, update, watch] }
    - { apiGroups: ["csiaddons.openshift.io"], resources: [csiaddonsnodes], verbs: [create, delete, get, list, update, watch] }
    - { apiGroups: [""], resources: [pods], verbs: [get] }
    - { apiGroups: ["apps"], resources: [replicasets], verbs: [get] }
    - { apiGroups: ["apps"], resources: [daemonsets/finalizers, deployments/finalizers], verbs: [update] }
cephfs-nodeplugin:
  cluster:
    - { apiGroups: [""], resources: [configmaps, nodes, persistentvolumeclaims, persistentvolumes, serviceaccounts], verbs: [get] }
    - { apiGroups: [""], resources: [secrets], verbs: [get, list, watch] }
    - { apiGroups: [""], resources: [serviceaccounts/token], verbs: [create] }
    - { apiGroups: [""], resources: [events], verbs: [create, list, patch, update, watch] }
    - { apiGroups: ["authentication.k8s.io"], resources: [tokenreviews], verbs: [create] }
  namespace:
    - { apiGroups: ["csiaddons.openshift.io"], resources: [csiaddonsnodes], verbs: [create, delete, get, list, update, watch] }
    - { apiGroups: [""], resources: [pods], verbs: [get] }
    - { apiGroups: ["apps"], resources: [replicasets], verbs: [get] }
    - { apiGroups: ["apps"], resources: [daemonsets/finalizers, deployments/finalizers], verbs: [update] }
nfs-ctrlplugin:
  cluster:
    - { apiGroups: [""], resources: [persistentvolumes], verbs: [create, delete, get, list, patch, update, watch] }
    - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, patch, update, watch] }
    - { apiGroups: ["storage.k8s.io"], resources: [csinodes, storageclasses, volumeattributesclasses], verbs: [get, list, watch] }
    - { apiGroups: [""], resources: [events], verbs: [create, get, list, patch, update, watch] }
    - { apiGroups: [""], resources: [nodes], verbs: [get, list, watch] }
    - { apiGroups: ["coordination.k8s.io"], resources: [leases], verbs: [create, get, list, patch, update, watch] }
    - { apiGroups: [""], resources: [secrets], verbs: [get] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshotclasses], verbs: [get, list, watch] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshotcontents], verbs: [get, list, patch, update, watch] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshotcontents/status], verbs: [patch, update] }
    - { apiGroups: ["snapshot.storage.k8s.io"], resources: [volumesnapshots], verbs: [get, list, update, watch] }
    - { apiGroups: [""], resources: [persistentvolumeclaims/status], verbs: [patch] }
    - { apiGroups: ["storage.k8s.io"], resources: [volumeattachments], verbs: [get, list, patch, watch] }
    - { apiGroups: ["storage.k8s.io"], resources: [volumeattachments/status], verbs: [patch] }
    - { apiGroups: ["groupsnapshot.storage.k8s.io"], resources: [volumegroupsnapshotclasses], verbs: [get, list, watch] }
    - { apiGroups: ["groupsnapshot.storage.k8s.io"], resources: [volumegroupsnapshotcontents], verbs: [get, list, patch, update, watch] }
    - { apiGroups: ["groupsnapshot.storage.k8s.io"], resources: [volumegroupsnapshotcontents/status], verbs: [patch, update] }
  namespace: []
nfs-nodeplugin:
  cluster:
    - { apiGroups: [""], resources: [nodes], verbs: [get] }
  namespace: []
