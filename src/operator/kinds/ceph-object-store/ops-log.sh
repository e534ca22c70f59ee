# Prints the RGW's log of requests, and empties its file when that has grown large. Argument: the file.
# Whoever reads the signature of a presigned URL can repeat its request, so signatures and tokens are masked.
set -eu
trap exit TERM
tail -n +1 -F "$1" 2>/dev/null | python3 -c '
import re, sys
secret = re.compile(rb"((?:signature|temp_url_sig|security-token)(?:=|%3d))(?:[^&\"\s\\]|\\[^\"])+", re.I)
for line in sys.stdin.buffer:
    sys.stdout.buffer.write(secret.sub(rb"\1REDACTED", line))
    sys.stdout.buffer.flush()
' &
while true; do
  sleep 10 &
  wait $!
  if [ -n "$(find "$1" -size +64M 2>/dev/null)" ]; then : >"$1"; fi
done
