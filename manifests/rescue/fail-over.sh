#!/usr/bin/env bash
# Moves the mirrored RBD volumes of an application to a second site, and back.
# Follow docs/sites/fail-over.md, which has the steps between these commands, and their warnings.

usage() {
  cat <<'END'
Usage: bash fail-over.sh COMMAND

Commands, in the order of docs/sites/fail-over.md:
  check-copies        waits until each PVC has a complete copy in the second site
  take-over [IMAGE]   makes the copies primary; or only IMAGE, as POOL/NAME or POOL/NAMESPACE/NAME
  check-taken-over    fails unless each copy is primary in the second site
  replace-old-images  DISCARDS the images of the first site, and copies those of the second site
  check-move-back     waits until the first site can take each image back
  move-back           makes the images primary in the first site again
  remove-peer SECRET  removes a lost first site from the pool, unless Ceph would then delete a copy

Environment variables:
  FIRST_SITE      the kubectl context in which the application normally runs
  SECOND_SITE     the kubectl context that has the copies
  MIRRORED_POOL   the mirrored pool
  MIRRORED_CLASS  the StorageClass of the mirrored PVCs
  APP_NAMESPACE   the namespace of the PVCs, in both sites
  PVC_SELECTOR    optional: a label selector for the PVCs
  CEPH_NAMESPACE  optional: the namespace of the CephCluster and its toolbox; rook-ceph unless set
END
}

# Prints the reason for a failure, and fails.
refuse() {
  echo "$1"
  return 1
}

require() {
  local name
  for name in "$@"; do
    [ -n "${!name}" ] || refuse "FAILED: set the variable $name; see docs/sites/fail-over.md" || return
  done
}

# The first argument of these two is a kubectl context.
in_app_namespace() { kubectl --context "$1" -n "$APP_NAMESPACE" "${@:2}"; }
in_ceph_namespace() { kubectl --context "$1" -n "${CEPH_NAMESPACE:-rook-ceph}" "${@:2}"; }

# rbd in the first site, and in the second site.
rbd_a() { in_ceph_namespace "$FIRST_SITE" exec deploy/rook-ceph-tools -- rbd "$@"; }
rbd_b() { in_ceph_namespace "$SECOND_SITE" exec deploy/rook-ceph-tools -- rbd "$@"; }

volume_in() { in_app_namespace "$1" get pvc "$pvc" -o jsonpath='{.spec.volumeName}'; }

# Sets `copy` to the PersistentVolume of `pvc` in the second site, and `image` to its image.
find_image() {
  local template='{{with .spec.csi}}{{if .volumeAttributes.staticVolume}}{{.volumeHandle}}{{end}}{{end}}'
  local name
  image=
  copy=$(volume_in "$SECOND_SITE") &&
    name=$(kubectl --context "$SECOND_SITE" get pv "$copy" -o go-template="$template") &&
    [ -n "$name" ] || refuse "found no copy that is bound to $pvc" || return
  image=$MIRRORED_POOL/$name
}

# Runs a command for each mirrored PVC, with `pvc`, `copy` and `image` set. Fails if one run fails.
for_each_pvc() {
  require APP_NAMESPACE MIRRORED_CLASS || return
  local names="{.items[?(@.spec.storageClassName==\"$MIRRORED_CLASS\")].metadata.name}"
  local pvcs failed=0
  pvcs=$(in_app_namespace "$SECOND_SITE" get pvc -o jsonpath="$names" ${PVC_SELECTOR:+-l "$PVC_SELECTOR"})
  [ -n "$pvcs" ] || refuse "FAILED: found no mirrored PVC" || return
  for pvc in $pvcs; do
    if find_image && "$@"; then
      echo "$pvc: OK"
    else
      echo "$pvc: FAILED"
      failed=1
    fi
  done
  return $failed
}

# Waits until rbd_a or rbd_b has a complete copy, and prints the time of its snapshot.
wait_for_copy() {
  until "$1" mirror image status "$image" | grep -A1 '^  state: *up+replaying' |
    grep -o 'local_snapshot_timestamp":[0-9]*'; do
    echo "waiting for the copy of $image" >&2
    sleep 5
  done
}

# Waits until no node of a site has a PersistentVolume attached.
wait_for_detach() {
  local attached
  until attached=$(kubectl --context "$1" get volumeattachments) && ! echo "$attached" | grep -w "$2"; do
    sleep 2
  done
}

# Prints true or false for rbd_a or rbd_b. Prints nothing if the image is unreadable or not mirrored.
is_primary() { "$1" info "$image" | awk '/mirroring primary:/ { print $3 }'; }

# An image NAME-saved is left by a take-over that did not finish.
has_no_saved_image() {
  local images
  images=$(rbd_b ls "${image%/*}") || refuse "cannot list the images of ${image%/*} in $SECOND_SITE" || return
  if echo "$images" | grep -Fx -- "${image##*/}-saved"; then
    refuse "keep this image: it may have your only data"
  fi
}

is_taken_over() {
  has_no_saved_image || return
  case $(is_primary rbd_b) in
    true) ;;
    false) refuse "$image is not taken over in $SECOND_SITE; run take-over first" ;;
    *) refuse "$image is missing, unreadable or not mirrored in $SECOND_SITE" ;;
  esac
}

# Prints a command before it runs, so that the user can continue manually after a failure.
step() { echo "rbd $*" && rbd_b "$@"; }

# After an unfinished transfer, `promote --force` of Ceph 20.2.4 rolls back one snapshot too far.
# So the last complete state is first saved as a second image, which then gets the first one's name.
take_over() {
  local snapshots unfinished
  has_no_saved_image || return
  case $(is_primary rbd_b) in
    true) return 0 ;;
    false) ;;
    *) refuse "$image is missing, unreadable or not mirrored in $SECOND_SITE" || return ;;
  esac
  until rbd_b status "$image" | grep 'Watchers: none'; do
    echo "waiting for the stopped mirror daemon to release $image"
    sleep 5
  done
  snapshots=$(rbd_b snap ls --all "$image") || return
  echo "$snapshots" | grep -v '% copied' | grep '\.mirror\.' || refuse "no transfer was ever complete" || return
  unfinished=$(echo "$snapshots" | awk '/% copied/ { print $1 }')
  if [ -z "$unfinished" ]; then
    echo "no transfer was under way"
    step mirror image promote --force "$image"
    return
  fi
  echo "a transfer was cut off: saving the last complete snapshot"
  step clone --rbd-default-clone-format 2 --snap-id "$unfinished" "$image" "$image-saved" &&
    step flatten --no-progress "$image-saved" &&
    step mirror image promote --force "$image" &&
    step mirror image disable "$image" &&
    step rename "$image" "$image-older-$(date +%s)" &&
    step rename "$image-saved" "$image" &&
    step mirror image enable "$image" snapshot
}

take_over_image() {
  image=$1
  [[ $image == ?*/?* ]] || refuse "FAILED: write $image as POOL/NAME or POOL/NAMESPACE/NAME" || return
  take_over || refuse "$image: FAILED" || return
  echo "$image: OK"
}

# Reads the output of `rbd info`. An image and its copy share the global ID, but not this ID.
image_id_in() { echo "$1" | awk '$1 == "id:" { print $2 }'; }

# To Ceph, a saved image is a new image with another global ID, so its predecessor is only renamed.
replace_old_image() {
  local volume old new global_id
  is_taken_over || return
  volume=$(volume_in "$FIRST_SITE") && wait_for_detach "$FIRST_SITE" "$volume" || return
  old=$(rbd_a info "$image") && new=$(rbd_b info "$image") || return
  # Two contexts can lead to one cluster. The resync would then discard the current data.
  [ "$(image_id_in "$old")" != "$(image_id_in "$new")" ] ||
    refuse "$FIRST_SITE and $SECOND_SITE lead to the same Ceph cluster; correct your kubeconfig" || return
  global_id=$(echo "$new" | grep 'mirroring global id') || return
  if echo "$old" | grep "$global_id" >/dev/null; then
    [ "$(is_primary rbd_a)" = false ] || rbd_a mirror image demote "$image" || return
    rbd_a mirror image resync "$image"
  else
    rbd_a mirror image disable "$image" && rbd_a rename "$image" "$image-older-$(date +%s)"
  fi
}

# Until the first site has a new copy, Ceph would promote its old image without an error.
can_move() {
  local volume
  volume=$(volume_in "$FIRST_SITE") &&
    kubectl --context "$FIRST_SITE" get pv "$volume" -o jsonpath='{.spec.csi}' | grep "\"${image#*/}\"" >/dev/null ||
    refuse "in $FIRST_SITE, $pvc is not bound to $image" || return
  [ "$(is_primary rbd_b)" = false ] || wait_for_copy rbd_a
}

# The promotion fails until the last writes have arrived. With --force, it would lose them.
hand_back() {
  can_move || return
  wait_for_detach "$SECOND_SITE" "$copy"
  [ "$(is_primary rbd_b)" = false ] || rbd_b mirror image demote "$image" || return
  until [ "$(is_primary rbd_a)" = true ] || rbd_a mirror image promote "$image"; do sleep 5; done
}

# Fails if POOL or POOL/NAMESPACE has an image that is not primary, or if that is unknown.
has_no_copies_in() {
  local images name info
  images=$(rbd_b ls "$1") || refuse "FAILED: cannot list the images of $1" || return
  while IFS= read -r name; do
    [ -n "$name" ] || continue
    info=$(rbd_b info "$1/$name") || refuse "FAILED: cannot read $1/$name" || return
    [[ $info != *'mirroring primary: false'* ]] || refuse "FAILED: $1/$name is not taken over" || return
  done <<<"$images"
}

# All RADOS namespaces use the peer of their pool. With a new peer, Ceph deletes every copy in them.
has_no_copies() {
  local table namespace
  # rbd prints nothing for a pool without namespaces, and otherwise a table with the heading NAME
  table=$(rbd_b namespace ls "$MIRRORED_POOL") && [[ -z $table || $table == NAME* ]] ||
    refuse "FAILED: cannot list the RADOS namespaces of $MIRRORED_POOL" || return
  has_no_copies_in "$MIRRORED_POOL" || return
  while read -r namespace; do
    [ -z "$namespace" ] || has_no_copies_in "$MIRRORED_POOL/$namespace" || return
  done <<<"$(echo "$table" | tail -n +2)"
}

# Other Secrets of the namespace can have the only copy of a key or a passphrase.
is_peer_secret() {
  local names='{.items[*].spec.mirroring.peers.secretNames[*]}'
  in_ceph_namespace "$SECOND_SITE" get cephblockpool -o jsonpath="$names" | tr ' ' '\n' | grep -Fx -- "$1" >/dev/null ||
    refuse "FAILED: no CephBlockPool in $SECOND_SITE lists the Secret $1 in spec.mirroring.peers.secretNames"
}

remove_peer() {
  local peer
  is_peer_secret "$1" || return
  has_no_copies || return
  peer=$(rbd_b mirror pool info "$MIRRORED_POOL" | awk '/^UUID:/ { print $2 }')
  [ -n "$peer" ] || refuse "FAILED: found no peer of $MIRRORED_POOL" || return
  in_ceph_namespace "$SECOND_SITE" delete secret "$1" &&
    rbd_b mirror pool peer remove "$MIRRORED_POOL" "$peer" &&
    echo "removed the peer $peer"
}

main() {
  case "$# $1" in
    '0 ' | '1 help' | '1 --help' | '1 -h') usage && return ;;
  esac
  require FIRST_SITE SECOND_SITE MIRRORED_POOL || return
  # otherwise replace-old-images would discard the images that the application uses
  [ "$FIRST_SITE" != "$SECOND_SITE" ] || refuse "FAILED: FIRST_SITE and SECOND_SITE are both $FIRST_SITE" || return
  case "$# $1" in
    '1 check-copies') for_each_pvc wait_for_copy rbd_b ;;
    '1 take-over') for_each_pvc take_over ;;
    '2 take-over') take_over_image "$2" ;;
    '1 check-taken-over') for_each_pvc is_taken_over ;;
    '1 replace-old-images') for_each_pvc replace_old_image && for_each_pvc wait_for_copy rbd_a ;;
    '1 check-move-back') for_each_pvc can_move ;;
    '1 move-back') for_each_pvc hand_back ;;
    '2 remove-peer') remove_peer "$2" ;;
    *) usage && refuse "FAILED: unknown command, or wrong number of arguments: $*" ;;
  esac
}

# `source` only defines the functions.
(return 0 2>/dev/null) || main "$@"
