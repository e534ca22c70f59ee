{{- /* The daemons and the CSI drivers outlast this release, and OpenShift admits their Pods only with these constraints. */}}
{{- $keep := include "common.keep" . | fromYaml }}
{{- include "common.constraints" (dict "root" . "from" "rook-ceph" "name" "rook-ceph" "accounts" (list "rook-ceph-rgw" "rook-ceph-nvmeof") "annotations" $keep) }}
{{- include "common.constraints" (dict "root" . "from" "rook-ceph-csi" "name" "rook-ceph-csi" "accounts" list "annotations" $keep) }}
