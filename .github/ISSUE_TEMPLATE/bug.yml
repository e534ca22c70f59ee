name: Something does not work
description: The operator does something wrong, or does not report why it waits
body:
  - type: textarea
    id: what
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: report
    attributes:
      label: The report
      description: >-
        Run `jackdaw report`, and drag its archive here. It has versions, objects, events, logs and Ceph's state. It withholds secrets, but
        names nodes, addresses and buckets, so look through it first. If you cannot share it, paste the output of `jackdaw status` and of
        `kubectl -n rook-ceph logs deploy/rook-ceph-operator --since=1h`.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions of Jackdaw, Kubernetes and Ceph
      description: "`jackdaw version` prints Jackdaw's, with its commit."
    validations:
      required: true
