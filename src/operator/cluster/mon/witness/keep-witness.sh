# Runs the mon's witness, and starts it again whenever it ends. The container's end stops both. Environment:
#   MON_ID; WITNESS: the program; WITNESS_REST: a folder that has a file while the witness must not run
keep_witness() {
  while sleep 5; do
    [ -n "$(ls "$WITNESS_REST")" ] || python3 -I -c "$WITNESS" "$MON_ID" "$WITNESS_REST" </dev/null || true
  done
}
