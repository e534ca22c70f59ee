# Gives the MDS its folders, then runs it. Environment: MDS_ID. Arguments: those of ceph-mds.
set -eu
denied=$(install -d -o ceph -g ceph "/var/lib/ceph/mds/ceph-$MDS_ID" /var/log/ceph /var/lib/ceph/crash /var/lib/ceph/crash/posted /run/ceph 2>&1) || { echo "$denied" | tee /tmp/termination-log >&2; exit 1; }

# An MDS that its successor displaces starts itself again, and loses a signal that comes in that moment. The two would then displace each
# other until the kubelet kills this one, so the signal is repeated. The pause lets the MDS tell the mons that it stops.
end_mds() {
  set +e
  mds=$!
  while kill $mds 2>/dev/null; do sleep 2; done &
  wait $mds
  exit 0
}

trap end_mds TERM
ceph-mds "$@" &
wait $!
