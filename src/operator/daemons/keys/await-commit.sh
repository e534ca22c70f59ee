# The mons encrypt their keys for tickets with a daemon's committed key, so a daemon that starts with a pending key cannot read them, and may
# abort. A login with the pending key makes the mons commit it within 5 s. So log in until that message is gone; any other failure is left
# to the daemon. Environment: KEY_OWNER, such as mgr.a.
has_pending_key() {
  timeout --kill-after=1 10 ceph --name "$KEY_OWNER" --keyring /etc/ceph/keyring-store/keyring --mon-host "$ROOK_CEPH_MON_HOST" \
    --log-file=/dev/null --log-to-stderr=true fsid 2>&1 | grep 'could not set rotating key' >/dev/null
}

trap 'exit 0' TERM
deadline=$((SECONDS + 20))
while ((SECONDS < deadline)) && has_pending_key; do sleep 0.5; done
