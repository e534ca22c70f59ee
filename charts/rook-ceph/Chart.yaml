apiVersion: v2
name: rook-ceph
description: Jackdaw, an operator for Ceph clusters, with its CRDs and permissions. It takes the values of Rook's chart of the same name.
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.30.0-0"
