"""Loads three OSDs on slow disks, with each read lease in turn, and prints as JSON how often their PGs were laggy.

Runs under test/cluster/ceph-alone. Arguments: the seconds of one turn, the values of osd_pool_default_read_lease_ratio with commas,
and three empty block devices.
"""

import json
import os
import subprocess
import sys
import time
from typing import Any

import rados

START_OSD = """
uuid=$(cat /proc/sys/kernel/random/uuid)
mkdir -p /var/lib/ceph/osd/ceph-$0
ln -s $1 /var/lib/ceph/osd/ceph-$0/block
ceph osd new $uuid $0
ceph auth get-or-create osd.$0 mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *' -o /var/lib/ceph/osd/ceph-$0/keyring
ceph-osd -i $0 --mkfs --osd-uuid $uuid
ceph-osd -i $0 --crush-location="root=default host=node$0" """

OPTIONS = {
    "osd_pool_default_pg_autoscale_mode": "off",
    "osd_mclock_skip_benchmark": "true",
    # PGs report their states every second
    "mgr_stats_period": "1",
    "osd_op_history_size": "100000",
}

admin = rados.Rados(conffile="/etc/ceph/ceph.conf")
admin.connect()


def ask(prefix: str, **args: object) -> Any:  # noqa: ANN401
    code, out, words = admin.mon_command(json.dumps({"prefix": prefix, "format": "json", **args}), b"")
    if code != 0:
        raise OSError(f"{prefix}: {words}")
    return json.loads(out.strip() or "null")


def pg_states() -> list[str]:
    return [each["state_name"] for each in ask("status")["pgmap"].get("pgs_by_state", [])]


def delayed_requests() -> int:
    """The requests of the last turn that waited for a lease."""
    dumps = [subprocess.check_output(["ceph", "daemon", f"osd.{osd}", "dump_historic_ops"]) for osd in range(3)]
    return sum("waiting for readable" in json.dumps(op) for dump in dumps for op in json.loads(dump)["ops"])


def turn(ratio: str, seconds: int) -> dict[str, object]:
    """Small and large writes fill the disks' queues, while all PGs are scrubbed."""
    ask("config set", who="osd", name="osd_pool_default_read_lease_ratio", value=ratio)
    # a PG takes the new lease with the next map, and the last lease of the old length ends within 16 s
    ask("osd set", key="noout")
    ask("osd unset", key="noout")
    time.sleep(16)
    subprocess.run(["ceph", "osd", "deep-scrub", "all"], check=True, stdout=sys.stderr)
    bench = ["rados", "bench", "-p", "load", str(seconds), "write", "--no-cleanup"]
    sizes = [["-b", "4096", "-t", "128", "--run-name=small"], ["-b", "1048576", "-t", "16", "--run-name=large"]]
    writers = [subprocess.Popen([*bench, *size], stdout=subprocess.PIPE, text=True) for size in sizes]
    looks = []
    while any(writer.poll() is None for writer in writers):
        looks.append(any("laggy" in state for state in pg_states()))
        time.sleep(1)
    latencies = [line.split()[-1] for each in writers for line in each.communicate()[0].splitlines() if line.startswith("Max latency")]
    slowest = max(map(float, latencies))
    return {"ratio": ratio, "looks": len(looks), "laggyLooks": sum(looks), "delayed": delayed_requests(), "slowestWrite": slowest}


def main(seconds: int, ratios: list[str], devices: list[str]) -> None:
    for name, value in {**OPTIONS, "osd_op_history_duration": str(seconds + 16)}.items():
        ask("config set", who="global", name=name, value=value)
    for osd, device in enumerate(devices):
        subprocess.run(["bash", "-ec", START_OSD, str(osd), device], check=True, stdout=sys.stderr)
    ask("osd pool create", pool="load", pg_num=32)
    while pg_states() != ["active+clean"]:
        time.sleep(1)
    print(json.dumps([turn(ratio, seconds) for ratio in ratios]), flush=True)
    os._exit(0)


main(int(sys.argv[1]), sys.argv[2].split(","), sys.argv[3:])
