# Writes a gateway's configuration files to /run/nvmeof. Environment: GATEWAY_CONF (the file's text), ROOK_POD_IP, ROOK_CEPH_MON_HOST.
set -eu
printf '%s' "${GATEWAY_CONF//@@POD_IP@@/$ROOK_POD_IP}" >/run/nvmeof/nvmeof.conf
printf '[global]\nmon_host = %s\nkeyring = /etc/ceph/keyring-store/keyring\n' "$ROOK_CEPH_MON_HOST" | cat - /etc/ceph/ceph.conf >/run/nvmeof/ceph.conf
