# Creates the mon's store on its first start, then runs the mon. Environment:
#   MON_ID; FSID; MGR_MODULES
#   MON_HOST (mon_host form); MON_MEMBERS (a,b,c, in the order of MON_HOST)
#   MON_CLAIM: the volume claim with the store; otherwise it is in dataDirHostPath
#   ADMIN_SOCKET: the script that sends commands to an admin socket
#   CLUSTER_EXISTS: not empty if the cluster has data that is lost without the mons' maps
# It needs the function keep_witness. Arguments: those of ceph-mon. Answer (termination message) if it gives up: a code and its facts, see explain-exit.ts.
set -eu
store=/var/lib/ceph/mon/ceph-$MON_ID
keyring=/etc/ceph/keyring-store/keyring
socket=/run/ceph/ceph-mon.$MON_ID.asok
fail() { echo "$*" | tee /tmp/termination-log >&2; exit 1; }
has_quorum() {
  [ -n "$1" ] && timeout 20 ceph --connect-timeout=15 --name=mon. "--keyring=$keyring" "--mon-host=$1" quorum_status </dev/null >/dev/null 2>&1
}
mon_key() { sed -n '/^\[mon\.\]/,/^\[[^m]/s/^[[:space:]]*key *= *//p' "$1" | head -n 1; }
# Argument: set or unset. A flag cannot be unset, so it would hide the configuration until this mon restarts. Mons whose election timeouts
# differ may never elect a leader while one mon is down.
short_timeouts() {
  for option in mon_probe_timeout=0.2 mon_election_timeout=0.3 paxos_min_wait=0.01; do
    python3 -E -S -c "$ADMIN_SOCKET" "$socket" "config $1" "${option%%=*}" "${option#*=}" || return
  done
}
# A mon can refuse a peer that returns from a loss of power until their old connection has been idle for too long, by default 15 minutes.
# A connection keeps the timeout with which it was made, and a mon connects to its peers when it starts. So it starts with a short timeout,
# and then returns to Ceph's: the mgr never answers a mon's reports, and never frees a connection that the mon has given up.
idle_timeout=--default-ms-connection-idle-timeout
restore_idle_timeout() {
  ask() { timeout 20 ceph --admin-daemon "$socket" --format=json "$@" </dev/null; }
  sleep 60
  until [[ $(ask mon_status 2>/dev/null) =~ \"state\":\ ?\"(leader|peon)\" ]] && ask injectargs "$idle_timeout=900" >/dev/null; do sleep 20; done
}

denied=$(install -d -o ceph -g ceph "$store" /var/log/ceph /var/lib/ceph/crash /var/lib/ceph/crash/posted /run/ceph 2>&1) || fail "$denied"
first=() is_founder=
if [ -e "$store/store.db" ]; then
  key=$(mon_key "$keyring")
  if [ -e "$store/keyring" ] && [ "$(mon_key "$store/keyring")" != "$key" ]; then
    # Rook rotates the key in Ceph and in the Secret, but not in this file. Each store contains its cluster's fsid as text.
    grep --quiet --recursive --text --fixed-strings -e "$FSID" "$store/store.db" ||
      fail "foreignStore mon=$MON_ID node=$NODE_NAME claim=${MON_CLAIM:-}"
    # Mons that can rotate this key keep it in their stores; the file serves a mon that has to copy its store from the others. Earlier
    # releases compare the files of mons: there the file stays as it is.
    if [[ $(monmaptool --help 2>&1) == *--auth-preferred-cipher* ]]; then
      install -m 600 -o ceph -g ceph /dev/null "$store/keyring.new"
      printf '[mon.]\n\tkey = %s\n\tcaps mon = "allow *"\n' "$key" >"$store/keyring.new"
      mv -f "$store/keyring.new" "$store/keyring"
    fi
  fi
else
  # the store is created in a temporary folder and moved into place last, so an interrupted start leaves no store that looks complete
  rm -rf "$store/new" /tmp/monmap
  install -d -o ceph -g ceph "$store/new"
  add=() others="" names=${MON_MEMBERS//,/ } rest=$MON_HOST
  for name in $names; do
    # up to the bracket of the next address: ports follow the brackets of IPv6 addresses
    address=${rest%%],\[*}
    [ "$address" = "$rest" ] || address+=]
    rest=${rest#"$address"}; rest=${rest#,}
    add+=(--addv "$name" "$address")
    [ "$name" = "$MON_ID" ] || others+=${others:+,}$address
  done
  # mons with empty stores only would start a new, empty cluster without any of the maps
  if [ -n "${CLUSTER_EXISTS:-}" ] && ! has_quorum "$others"; then
    fail "lostStore mon=$MON_ID node=$NODE_NAME claim=${MON_CLAIM:-}"
  fi
  # where Ceph has key types, a new monmap accepts only aes256k. Keys of the type aes begin with AQ.
  if grep --quiet '^[[:space:]]*key *= *AQ' "$keyring" && [[ $(monmaptool --help 2>&1) == *--auth-allowed-ciphers* ]]; then
    add+=(--auth-allowed-ciphers aes,aes256k)
  fi
  monmaptool --create --clobber --fsid "$FSID" "${add[@]}" /tmp/monmap >/dev/null
  chmod 644 /tmp/monmap
  ceph-mon --mkfs -i "$MON_ID" --mon-data "$store/new" --monmap /tmp/monmap --keyring "$keyring" --setuser ceph --setgroup ceph
  [ -e "$store/new/store.db" ] || fail "storeNotCreated node=$NODE_NAME"
  find "$store/new" -mindepth 1 -maxdepth 1 ! -name store.db -exec mv -f -t "$store" {} +
  mv "$store/new/store.db" "$store/store.db"
  rmdir "$store/new"
  # only the first leader of a new cluster reads this: enabling modules later restarts the mgr
  first=("--mgr-initial-modules=$MGR_MODULES")
  # the mons of a new cluster start at different moments and lose whole timeouts because of that; for their first minute only, they use
  # shorter timeouts. In an existing cluster, this mon is added or has lost its store, and the others have the usual timeouts.
  letters=a,b,c,d,e,f,g,h,i,
  [[ $letters != "$MON_MEMBERS",* || -n ${CLUSTER_EXISTS:-} ]] || is_founder=yes
fi
(
  restore_idle_timeout &
  if [ -n "$is_founder" ]; then
    until short_timeouts set 2>/dev/null; do sleep 0.1; done
    sleep 60
    until short_timeouts unset; do sleep 1; done
  fi
  # the witness changes the election timeout too, so it comes second
  keep_witness
) &
exec ceph-mon "$@" "$idle_timeout=30" ${first[@]+"${first[@]}"}
