{{- include "common.constraints" (dict "root" . "from" "rook-ceph" "name" "rook-ceph" "accounts" (list "rook-ceph-rgw" "rook-ceph-nvmeof")) }}
{{- include "common.constraints" (dict "root" . "from" "rook-ceph-csi" "name" "rook-ceph-csi" "accounts" list) }}
