# Creates the mgr's folders, then runs the mgr. Arguments: those of ceph-mgr.
# Environment: MGR_ID, CEPH_ARGS with the mons and the keyring, and HAND_OVER with hand-over.py if the spec has several mgrs.
set -eu
denied=$(install -d -o ceph -g ceph "/var/lib/ceph/mgr/ceph-$MGR_ID" /var/log/ceph /var/lib/ceph/crash /var/lib/ceph/crash/posted /run/ceph 2>&1) || { echo "$denied" | tee /tmp/termination-log >&2; exit 1; }

# A mgr ends without telling the mons, which then wait up to 30 s for the active one. So does an MDS that takes over meanwhile, because
# that mgr is one of its clients. The mgr ends first, because a running one would come back as a standby.
# One that has been displaced and is starting again may miss the signal, and then ends with the container.
end_mgr() {
  set +e
  kill $!
  [ -z "${HAND_OVER:-}" ] || timeout --kill-after=1 10 python3 -c "$HAND_OVER" "$MGR_ID"
  exit 0
}

trap end_mgr TERM
ceph-mgr "$@" &
wait $!
