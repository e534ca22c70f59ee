apiVersion: v1
kind: Secret
type: kubernetes.io/rook
metadata:
  name: rook-ceph-mds-myfs-a-keyring
  namespace: rook-ceph
  annotations:
    reloader.stakater.com/ignore: "true"
data:
  # [mds.myfs-a]
  #   key = AQBkeyOfTheTestsAAAAAAAAAAAAAAAAAAAAAAAA==
  #   caps mon = "allow profile mds"
  keyring: W21kcy5teWZzLWFdCglrZXkgPSBBUUJrZXlPZlRoZVRlc3RzQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBPT0KCWNhcHMgbW9uID0gImFsbG93IHByb2ZpbGUgbWRzIgo=
