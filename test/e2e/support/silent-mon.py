"""Silences the leader of three mons together with an active MDS, as a loss of power does, and prints as JSON what happens to the MDSs.

Runs under test/cluster/ceph-alone. Its argument is a JSON list of options for the mons' configuration. The file system `dead` loses its
active MDS, and `alive` keeps it. Each has one in standby-replay, and all four MDSs talk to the mon that goes silent.
"""
import faulthandler
import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import rados

CONF = "/etc/ceph/ceph.conf"
START_OSD = """
uuid=$(cat /proc/sys/kernel/random/uuid)
ceph osd new $uuid
mkdir -p /var/lib/ceph/osd/ceph-0
ceph auth get-or-create osd.0 mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *' -o /var/lib/ceph/osd/ceph-0/keyring
ceph-osd -i 0 --mkfs --osd-uuid $uuid --osd-objectstore=memstore
ceph-osd -i 0 --osd-objectstore=memstore"""
START_MDS = "ceph-mds -i $0 --mds-join-fs=$1 --pid-file=/run/ceph/mds.$0.pid"
START_MON = """
ceph auth get mon. -o /tmp/mon
ceph mon getmap -o /tmp/monmap
ceph-mon --mkfs -i $0 --monmap /tmp/monmap --keyring /tmp/mon
ceph-mon -i $0 --public-addrv=[v2:127.0.0.1:$1]"""

# as the first process of its namespace it ignores signals, and its waits have no limit of their own
faulthandler.dump_traceback_later(300, exit=True)
# it asks the mons that are left, and so has to leave the silent one at once
admin = rados.Rados(conffile=CONF, conf={"mon_client_ping_interval": "1", "mon_client_ping_timeout": "3"})
admin.connect()


def shell(script: str, *args: str) -> None:
    subprocess.run(["bash", "-ec", script, *args], check=True, stdout=sys.stderr)


def ask(prefix: str, **args: object) -> Any:  # noqa: ANN401
    code, out, words = admin.mon_command(json.dumps({"prefix": prefix, "format": "json", **args}), b"")
    if code != 0:
        raise OSError(f"{prefix}: {words}")
    return json.loads(out.strip() or "null")


def wait_until(is_reached: Callable[[], bool]) -> None:
    while not is_reached():
        time.sleep(0.5)


def mdss_of(name: str) -> dict[str, Any]:
    return {info["state"]: info for info in ask("fs get", fs_name=name)["mdsmap"]["info"].values()}


def gids_of(name: str) -> dict[str, int]:
    return {state: info["gid"] for state, info in mdss_of(name).items()}


def mds_sessions(mon: str) -> int:
    sessions = json.loads(subprocess.check_output(["ceph", "daemon", f"mon.{mon}", "sessions"]))
    return sum(session["entity_name"].startswith("mds.") for session in sessions)


def active_pid(name: str) -> int:
    return int(Path(f"/run/ceph/mds.{mdss_of(name)['up:active']['name']}.pid").read_text())


def create_filesystem(name: str) -> None:
    for mds in (f"{name}-a", f"{name}-b"):
        folder = Path(f"/var/lib/ceph/mds/ceph-{mds}")
        folder.mkdir(parents=True)
        [user] = ask("auth get-or-create", entity=f"mds.{mds}", caps=["mon", "allow profile mds", "osd", "allow *", "mds", "allow"])
        (folder / "keyring").write_text(f"[mds.{mds}]\nkey = {user['key']}\n")
        shell(START_MDS, mds, name)
    for pool in ("metadata", "data"):
        ask("osd pool create", pool=f"{name}-{pool}", pg_num=1, autoscale_mode="off")
    ask("fs new", fs_name=name, metadata=f"{name}-metadata", data=f"{name}-data")
    ask("fs set", fs_name=name, var="allow_standby_replay", val="true")
    wait_until(lambda: set(mdss_of(name)) == {"up:active", "up:standby-replay"})


for option in json.loads(sys.argv[1]):
    ask("config set", who=option["section"], name=option["name"], value=option["value"])
ask("config set", who="global", name="osd_pool_default_size", value="1")
# an MDS can lose its session in an election, and must then return to the first mon
ask("config set", who="mds", name="mon_client_target_rank", value="0")
shell(START_OSD)
create_filesystem("dead")
create_filesystem("alive")
for count, mon in enumerate("bc", 2):
    shell(START_MON, mon, str(3300 + count))
    wait_until(lambda: len(ask("quorum_status")["quorum"]) == count)  # noqa: B023
wait_until(lambda: mds_sessions("a") == 4)
ask("config rm", who="mds", name="mon_client_target_rank")
time.sleep(2)
with_first_mon = mds_sessions("a")
first_mon = next(int(each.parent.name) for each in Path("/proc").glob("[0-9]*/cmdline") if each.read_bytes() == b"ceph-mon\0-i\0a\0")
standby = gids_of("dead")["up:standby-replay"]
before, dead, slow = gids_of("alive"), active_pid("dead"), active_pid("alive")

began = time.monotonic()
os.kill(first_mon, signal.SIGSTOP)
os.kill(dead, signal.SIGSTOP)
time.sleep(20)
with_other_mons = mds_sessions("b") + mds_sessions("c")
wait_until(lambda: gids_of("dead").get("up:active") == standby)
pause = time.monotonic() - began

# with the 4 s between two beacons, this silence is just within Ceph's usual grace
os.kill(slow, signal.SIGSTOP)
time.sleep(9)
os.kill(slow, signal.SIGCONT)
time.sleep(6)
seen = {"withFirstMon": with_first_mon, "withOtherMons": with_other_mons, "pause": pause, "before": before, "after": gids_of("alive")}
print(json.dumps(seen))
