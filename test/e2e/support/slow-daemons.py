"""Slows healthy daemons down, and prints as JSON which of them Ceph takes for dead.

Runs under test/cluster/ceph-alone, and extends that to 3 mons, 3 OSDs, 2 mgrs and 2 MDSs. Its argument is a JSON list of options:
the operator's defaults. The daemons get the options while they run.
"""
import contextlib
import faulthandler
import json
import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import rados

START_OSD = """
uuid=$(cat /proc/sys/kernel/random/uuid)
mkdir -p /var/lib/ceph/osd/ceph-$0
ceph osd new $uuid $0
ceph auth get-or-create osd.$0 mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *' -o /var/lib/ceph/osd/ceph-$0/keyring
ceph-osd -i $0 --mkfs --osd-uuid $uuid --osd-objectstore=memstore
ceph-osd -i $0 --osd-objectstore=memstore --crush-location="root=default host=node$0" """
START_MDS = """
mkdir -p /var/lib/ceph/mds/ceph-$0
ceph auth get-or-create mds.$0 mon 'allow profile mds' osd 'allow *' mds allow -o /var/lib/ceph/mds/ceph-$0/keyring
ceph-mds -i $0"""
START_MGR = """
mkdir -p /var/lib/ceph/mgr/ceph-$0
ceph auth get-or-create mgr.$0 mon 'allow profile mgr' osd 'allow *' mds 'allow *' -o /var/lib/ceph/mgr/ceph-$0/keyring
ceph-mgr -i $0"""
START_MON = """
ceph auth get mon. -o /tmp/mon
ceph mon getmap -o /tmp/monmap
ceph-mon --mkfs -i $0 --monmap /tmp/monmap --keyring /tmp/mon
ceph-mon -i $0 --public-addrv=[v2:127.0.0.1:$1]"""
BUSY_LOOPS = 6

Options = list[dict[str, str]]

# as the first process of its namespace it ignores signals, and its waits have no limit of their own
faulthandler.dump_traceback_later(840, exit=True)
admin = rados.Rados(conffile="/etc/ceph/ceph.conf", conf={"mon_client_ping_interval": "1", "mon_client_ping_timeout": "5"})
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
        time.sleep(0.25)


def daemon_pids() -> dict[str, int]:
    """The processes of the daemons that run, by names such as `osd.1`."""
    pids = {}
    for file in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            words = file.read_text().split("\0")
            if words[0].startswith("ceph-") and words[1] == "-i":
                pids[f"{words[0].removeprefix('ceph-')}.{words[2]}"] = int(file.parent.name)
    return pids


def mds_gids() -> dict[str, int]:
    return {info["state"]: info["gid"] for info in ask("fs get", fs_name="files")["mdsmap"]["info"].values()}


def are_pgs_clean() -> bool:
    return [each["state_name"] for each in ask("status")["pgmap"].get("pgs_by_state", [])] == ["active+clean"]


def start_cluster() -> None:
    ask("config set", who="global", name="osd_pool_default_pg_autoscale_mode", value="off")
    for osd in "012":
        shell(START_OSD, osd)
    for mds in "ab":
        shell(START_MDS, mds)
    shell(START_MGR, "b")
    for pool in ("metadata", "data"):
        ask("osd pool create", pool=pool, pg_num=4)
    ask("fs new", fs_name="files", metadata="metadata", data="data")
    ask("fs set", fs_name="files", var="allow_standby_replay", val="true")
    # whoever has connected so far stays with the first mon
    for count, mon in enumerate("bc", 2):
        shell(START_MON, mon, str(3300 + count))
        wait_until(lambda: len(ask("quorum_status")["quorum"]) == count)  # noqa: B023
    wait_until(lambda: set(mds_gids()) == {"up:active", "up:standby-replay"})
    wait_until(lambda: are_pgs_clean() and ask("mgr stat")["num_standby"] == 1)


def set_options(options: Options) -> list[str]:
    """Gives the options that a running daemon of their section has not taken."""
    for option in options:
        ask("config set", who=option["section"], name=option["name"], value=option["value"])
    time.sleep(3)
    ignored = []
    for daemon in ("mon.a", "mgr.a", "osd.0", "mds.a"):
        has = json.loads(subprocess.check_output(["ceph", "daemon", daemon, "config", "show"]))
        for option in options:
            is_for_daemon = option["section"] in ("global", daemon.split(".")[0])
            if is_for_daemon and has[option["name"]] != option["value"] and float(has[option["name"]]) != float(option["value"]):
                ignored.append(f"{daemon} {option['name']}")
    return ignored


def keep_writing() -> None:
    """Writes ten small objects a second."""
    pool = admin.open_ioctx("data")
    while True:
        for number in range(16):
            pool.write_full(f"object-{number}", b"x" * 4096)
            time.sleep(0.1)


def osds_marked_down(since: int) -> list[int]:
    """The OSDs that are down in any map from that epoch on."""
    maps = [ask("osd dump", epoch=epoch) for epoch in range(since, ask("osd dump")["epoch"] + 1)]
    return sorted({osd["osd"] for each in maps for osd in each["osds"] if not osd["up"]})


def pin_daemons(core: int) -> None:
    for pid in daemon_pids().values():
        for thread in Path(f"/proc/{pid}/task").iterdir():
            with contextlib.suppress(OSError):
                os.sched_setaffinity(int(thread.name), {core})


def scheduler_times() -> dict[str, tuple[int, int]]:
    """For each thread of a daemon, the nanoseconds for which it has run, and has waited for a core."""
    times = {}
    for pid in daemon_pids().values():
        for file in Path(f"/proc/{pid}/task").glob("*/schedstat"):
            with contextlib.suppress(OSError):
                ran, waited, _ = file.read_text().split()
                times[file.parent.name] = (int(ran), int(waited))
    return times


def disturb_mgrs(action: Callable[[], object], ended: list[int]) -> dict[str, Any]:
    """Runs an action that ends the mgrs with these gids. Reports every other mgr that was active and lost that role."""
    first, began = ask("mgr dump")["epoch"], time.monotonic()
    action()

    def serves() -> bool:
        mgrs = ask("mgr dump")
        return bool(mgrs["available"] and mgrs["active_gid"] not in ended and "dashboard" in mgrs["services"])

    wait_until(serves)
    seconds = time.monotonic() - began
    # longer than the grace and a tick of the mons
    time.sleep(21)
    wait_until(lambda: serves() and any(each["gid"] not in ended for each in ask("mgr dump")["standbys"]))
    last = ask("mgr dump")
    active = {ask("mgr dump", epoch=epoch)["active_gid"] for epoch in range(first, last["epoch"])}
    return {"seconds": seconds, "replaced": sorted(active - {0, last["active_gid"], *ended})}


def starve(defaults: Options) -> dict[str, Any]:
    """All daemons share one core with busy loops, while the mgrs load their modules again and again, and then a mon goes silent."""
    ignored = set_options(defaults)
    ask("config set", who="mgr", name="mgr/dashboard/ssl", value="false", force=True)
    ask("config set", who="mgr.b", name="mgr/dashboard/server_port", value="8081", force=True)
    osd_epoch, mdss = ask("osd dump")["epoch"], mds_gids()
    core = max(os.sched_getaffinity(0))
    pinned = ["taskset", "--cpu-list", str(core)]
    pin_daemons(core)
    for _ in range(BUSY_LOOPS):
        # like each daemon, a loop has its own session: the kernel may share a core by sessions
        subprocess.Popen([*pinned, "sh", "-c", "while :; do :; done"], start_new_session=True)
    before = scheduler_times()

    def restart_active_mgr() -> None:
        name = ask("mgr dump")["active_name"]
        os.kill(daemon_pids()[f"mgr.{name}"], signal.SIGKILL)
        wait_until(lambda: f"mgr.{name}" not in daemon_pids())
        subprocess.run([*pinned, "ceph-mgr", "-i", name], check=True, stdout=sys.stderr)

    def silence_mon() -> None:
        os.kill(daemon_pids()["mon.a"], signal.SIGSTOP)
        time.sleep(20)

    def active_mgr() -> list[int]:
        return [ask("mgr dump")["active_gid"]]

    # every mgr starts again when the list of modules changes
    all_mgrs = active_mgr() + [each["gid"] for each in ask("mgr dump")["standbys"]]
    mgrs = {
        "a new module": disturb_mgrs(lambda: ask("mgr module enable", module="dashboard"), all_mgrs),
        "a restart": disturb_mgrs(restart_active_mgr, active_mgr()),
        "mgr fail": disturb_mgrs(lambda: ask("mgr fail"), active_mgr()),
        "a silent mon": disturb_mgrs(silence_mon, []),
    }
    after = scheduler_times()
    ran, waited = (sum(times[index] - before.get(thread, (0, 0))[index] for thread, times in after.items()) for index in (0, 1))
    return {
        "ignored": ignored,
        "waitsPerRun": waited / ran,
        "mgrs": mgrs,
        "osdsDown": osds_marked_down(osd_epoch),
        "mdss": {"before": mdss, "after": mds_gids()},
    }


def main(defaults: Options) -> None:
    start_cluster()
    threading.Thread(target=keep_writing, daemon=True).start()
    print(json.dumps(starve(defaults)), flush=True)
    # librados would wait for the writer
    os._exit(0)


main(json.loads(sys.argv[1]))
