"""Stops the active MDS again and again, as an upgrade does, with several values of one option in turns.

Runs under test/cluster/ceph-alone. Its argument is JSON: the cluster's `options`, the `section`, `name` and `values` of the option to
compare, and the number of `runs`. Prints a JSON line with the value and its figures for each handover, and for each time at rest.
"""
import faulthandler
import itertools
import json
import os
import random
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from datetime import datetime
from pathlib import Path
from typing import Any

import cephfs
import rados

CONF = "/etc/ceph/ceph.conf"
START_OSD = """
uuid=$(cat /proc/sys/kernel/random/uuid)
ceph osd new $uuid
mkdir -p /var/lib/ceph/osd/ceph-0
ceph auth get-or-create osd.0 mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *' -o /var/lib/ceph/osd/ceph-0/keyring
ceph-osd -i 0 --mkfs --osd-uuid $uuid --osd-objectstore=memstore
ceph-osd -i 0 --osd-objectstore=memstore --pid-file=/run/ceph/osd.pid"""
# each step of a handover, and what the next MDS logs at its end
STEPS = {
    "the mons promote the standby": "up:standby-replay --> up:replay",
    "the standby begins its last pass": "final takeover pass",
    "it has read the journal": "up:replay --> up:reconnect",
    "the client has reconnected": "up:reconnect --> up:rejoin",
    "it is active": "--> up:active",
}
REST_SECONDS = 10

asked = json.loads(sys.argv[1])
admin = rados.Rados(conffile=CONF)
admin.connect()
mdss: dict[str, subprocess.Popen[bytes]] = {}


def ask(prefix: str, **args: object) -> Any:  # noqa: ANN401
    code, out, words = admin.mon_command(json.dumps({"prefix": prefix, "format": "json", **args}), b"")
    if code != 0:
        raise OSError(f"{prefix}: {words}")
    return json.loads(out.strip() or "null")


def wait_until(is_reached: Callable[[], bool]) -> None:
    # as the first process of its namespace, this program ignores signals
    faulthandler.dump_traceback_later(180, exit=True)
    while not is_reached():
        time.sleep(0.2)
    faulthandler.cancel_dump_traceback_later()


def roles() -> dict[str, str]:
    """The names of the MDSs by their states."""
    return {info["state"]: info["name"] for info in ask("fs get", fs_name="myfs")["mdsmap"]["info"].values()}


def wait_for_standby() -> None:
    wait_until(lambda: set(roles()) == {"up:active", "up:standby-replay"})


def log_of(mds: str) -> Path:
    return Path(f"/var/log/ceph/ceph-mds.{mds}.log")


def start_mds(name: str) -> None:
    log_of(name).unlink(missing_ok=True)
    mdss[name] = subprocess.Popen(["ceph-mds", "-f", "-i", name], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def create_filesystem() -> None:
    for option in asked["options"]:
        ask("config set", who=option["section"], name=option["name"], value=option["value"])
    ask("config set", who="global", name="osd_pool_default_size", value="1")
    subprocess.run(["bash", "-ec", START_OSD], check=True, stdout=sys.stderr)
    for name in "ab":
        folder = Path(f"/var/lib/ceph/mds/ceph-{name}")
        folder.mkdir(parents=True)
        [user] = ask("auth get-or-create", entity=f"mds.{name}", caps=["mon", "allow profile mds", "osd", "allow *", "mds", "allow"])
        (folder / "keyring").write_text(f"[mds.{name}]\nkey = {user['key']}\n")
        start_mds(name)
    for pool in ("metadata", "data"):
        ask("osd pool create", pool=pool, pg_num=1, autoscale_mode="off")
    ask("fs new", fs_name="myfs", metadata="metadata", data="data")
    ask("fs set", fs_name="myfs", var="allow_standby_replay", val="true")
    wait_for_standby()


def write_until(files: cephfs.LibCephFS, ending: threading.Event, ends: list[float]) -> None:
    """Creates and renames a file 20 times a second, which needs the MDS each time. Adds the end of each write to `ends`."""
    while not ending.wait(0.05):
        file = files.open("/new", "w", 0o644)
        files.fsync(file, 0)
        files.close(file)
        files.rename("/new", "/written")
        ends.append(time.time())


def time_in_log(mds: str, words: str) -> float:
    line = next(line for line in log_of(mds).read_text().splitlines() if words in line)
    return datetime.strptime(line.split()[0], "%Y-%m-%dT%H:%M:%S.%f%z").timestamp()


def hand_over(files: cephfs.LibCephFS) -> dict[str, float]:
    ends: list[float] = []
    ending = threading.Event()
    writer = threading.Thread(target=write_until, args=(files, ending, ends))
    writer.start()
    wait_until(lambda: len(ends) > 0)
    # timers with the previous value run out, and the stop comes at any point of the standby's cycle
    time.sleep(1 + random.random())
    before = roles()
    active, standby = before["up:active"], before["up:standby-replay"]
    began = time.time()
    mdss[active].terminate()
    wait_until(lambda: roles().get("up:active") == standby)
    taken_over = time.time()
    wait_until(lambda: ends[-1] > taken_over)
    ending.set()
    writer.join()
    times = [began, *(time_in_log(standby, words) for words in STEPS.values())]
    steps = {f"until {step}, s": times[index + 1] - times[index] for index, step in enumerate(STEPS)}
    # now and then an MDS hands over its rank, but does not exit
    mdss[active].kill()
    mdss[active].wait()
    start_mds(active)
    wait_for_standby()
    return {"pause of the client, s": max(later - earlier for earlier, later in zip(ends, ends[1:])), **steps}


def cpu_seconds(pid: int) -> float:
    return sum(int(each.read_text().split()[0]) for each in Path(f"/proc/{pid}/task").glob("*/schedstat")) / 1e9


def at_rest() -> dict[str, float]:
    standby = roles()["up:standby-replay"]
    osd = int(Path("/run/ceph/osd.pid").read_text())

    def counters() -> dict[str, float]:
        dump = json.loads(subprocess.check_output(["ceph", "daemon", f"mds.{standby}", "perf", "dump", "objecter"]))
        return {
            "requests of the standby to OSDs": dump["objecter"]["op"],
            "CPU time of the standby, ms": cpu_seconds(mdss[standby].pid) * 1000,
            "CPU time of the OSD, ms": cpu_seconds(osd) * 1000,
        }

    before, began = counters(), time.time()
    time.sleep(REST_SECONDS)
    after, seconds = counters(), time.time() - began
    return {f"a second at rest: {title}": (after[title] - before[title]) / seconds for title in after}


def compare(runs: int, measure: Callable[[], dict[str, float]]) -> None:
    for value in itertools.chain.from_iterable(random.sample(asked["values"], len(asked["values"])) for _ in range(runs)):
        ask("config set", who=asked["section"], name=asked["name"], value=value)
        os.write(1, f"{json.dumps({'value': value, 'figures': measure()})}\n".encode())


create_filesystem()
mount = cephfs.LibCephFS(rados_inst=admin)
mount.mount()
compare(asked["runs"], lambda: hand_over(mount))
compare(3, at_rest)
