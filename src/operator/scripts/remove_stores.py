"""
Removes the stores of a cluster's former mons from this node's dataDirHostPath, which is mounted at /data-dir. They contain all its keys.

Environment: WANTED (JSON, see mon/former-stores/build.ts). Answer (termination message): {"removed": [mon], "kept": [[mon, code]]}. A mon
is in neither list if it has no store here, or only one of another cluster. If the program fails, the operator runs it again later.
"""

import fcntl
import json
import shutil
import subprocess
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path
from typing import Optional

from .devices import WANTED, read
from .find_stores import contains
from .gate import Evidence, Unproven, gate
from .program import GivesUp, answer, answering

DATA = "/data-dir"
# what Ceph and mon.sh create in a mon's folder; anything else may be a user's copy
OWN_FILES = {
    "ceph_version_when_created",
    "created_at",
    "external_log_to",
    "keyring",
    "keyring.new",
    "kv_backend",
    "min_mon_release",
    "store.db",
}
MOST = 50  # so many mons fit in a list of the answer


def fsid_of(store: Path) -> Optional[str]:
    """
    The fsid in a store's key cluster_uuid; None if that cannot be read. Finding the fsid as text proves nothing, because a store also
    names the peers of its cluster. RocksDB writes when it opens a store, so it gets a copy, with links to the tables, which never change.
    """
    with tempfile.TemporaryDirectory() as scratch:
        copy, value = Path(scratch, "store.db"), Path(scratch, "fsid")
        copy.mkdir()
        for file in store.iterdir():
            if file.suffix == ".sst":
                (copy / file.name).symlink_to(file)
            elif file.is_file():
                shutil.copyfile(file, copy / file.name)
        command = ["ceph-kvstore-tool", "rocksdb", str(copy), "get", "monitor", "cluster_uuid", "out", str(value)]
        subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=False)
        # some builds crash on exit, after their work
        return (value.read_text(errors="replace").strip() or None) if value.exists() else None


def is_mount(path: Path) -> bool:
    """Unlike `os.path.ismount`, this also finds a bind mount within one file system."""
    return any(line.split()[4] == str(path) for line in read("/proc/self/mountinfo").splitlines())


def is_elsewhere(data: Path) -> bool:
    """Whether a link or a mount leads to the store, which may then be on a volume."""
    return any(path.is_symlink() or is_mount(path) for path in (data.parent, data, data / "store.db"))


def lock(store: Path, held: ExitStack) -> bool:
    """Takes the lock of RocksDB until `held` ends, so that no mon can start on the store. False while a mon or a tool has it."""
    try:
        file = held.enter_context((store / "LOCK").open("r+"))
        fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except FileNotFoundError:
        return True
    except (BlockingIOError, PermissionError):
        return False
    return True


def request() -> Optional[str]:
    """The operator has checked Ceph just before it created this Job. A Pod may start much later, as after a restore of etcd."""
    return "the operator's check of the mons" if time.time() <= WANTED["validUntil"] else None


def remains_of(mon: str) -> Path:
    """A store that is half removed no longer tells its fsid, so it first gets a name that does."""
    return Path(DATA, f"removing-{WANTED['fsid']}-{mon}")


def remove_store(mon: str) -> Optional[str]:
    """Returns "removed", or the code of why the store is kept, or None if the node has no store of this mon."""
    data = Path(DATA, f"mon-{mon}", "data")
    store = data / "store.db"
    # this spares most stores of other clusters a copy
    if not store.is_dir() or not any(contains(file, WANTED["fsid"]) for file in store.iterdir() if file.is_file()):
        return None
    fsid = fsid_of(store)
    if fsid is None:
        return "unreadable"
    if fsid != WANTED["fsid"]:
        return None
    if is_elsewhere(data):
        return "elsewhere"
    if not {path.name for path in data.iterdir()} <= OWN_FILES:
        return "otherFiles"
    with ExitStack() as held:
        try:
            gate(f"remove the store of mon {mon}", Evidence(request(), lambda: fsid == WANTED["fsid"], lambda: lock(store, held)))
        except Unproven as lack:
            raise GivesUp(f"a process uses the store of mon {mon}" if lack.answer[1] == "use" else "the Pod has started too late") from None
        data.rename(remains_of(mon))
    if not any(data.parent.iterdir()):
        data.parent.rmdir()
    shutil.rmtree(remains_of(mon))
    return "removed"


def main() -> None:
    for mon in WANTED["mons"]:
        if remains_of(mon).is_dir():
            shutil.rmtree(remains_of(mon))
    fates = [(mon, remove_store(mon)) for mon in WANTED["mons"]]
    removed = [mon for mon, fate in fates if fate == "removed"]
    kept = [[mon, fate] for mon, fate in fates if fate not in (None, "removed")]
    answer(json.dumps({"removed": removed[:MOST], "kept": kept[:MOST]}))


if __name__ == "__main__":
    answering(main)
