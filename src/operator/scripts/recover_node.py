"""
What `jackdaw recover` does on a node. It reads one request (JSON) from standard input, and prints the answer as its last line; the types
are in src/cli/commands/recover/node-program.ts. The node's dataDirHostPath is mounted at /data-dir. If WANTED has a `claim`, the program
looks only at that: at the store of its `mon` in /mon-claim, or at the `devices` of an OSD, which are by the names of their decrypted views.

It deletes nothing but its own copies. It can be killed at any point: a folder gets its name only when it is complete.
"""

import base64
import errno
import fcntl
import glob
import io
import json
import os
import re
import shutil
import socket
import sys
import tarfile
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Callable, Optional

from .devices import WANTED, Device, Refused, ceph_json, devices, labels, last_error, read, run
from .encrypted_osds import encrypted_claims, osds_on_volumes, readable
from .from_backup import import_saved
from .mon_stores import (
    LOOPBACK,
    SCRATCH,
    Crashed,
    copy_of,
    facts_of,
    failure_of,
    filesystems_in,
    make_only_mon,
    osdmap_of,
    osds_in,
    passphrases_in,
    pools_in,
    require_room,
    require_whole,
    running_alone,
    tool,
    write_keyring,
)
from .multipath import is_covered
from .program import CLAIM_MARK, GivesUp, Json
from .stored_releases import release_of

DATA = "/data-dir"
MON_CLAIM = "/mon-claim"
CLAIM = WANTED.get("claim")
# the file next to a prepared store that names the recovery which made it
MARK = "prepared-by"
# the name of a device in an OSD's folder, by the description in its label
LINKS = {"main": "block", "bluefs db": "block.db", "bluefs wal": "block.wal"}


def ask_daemon(path: str, prefix: str) -> Json:
    """The answer of an admin socket; None if no daemon listens. Raises OSError if one does and does not answer."""
    with socket.socket(socket.AF_UNIX) as daemon:
        daemon.settimeout(10)
        try:
            daemon.connect(path)
        except (ConnectionRefusedError, FileNotFoundError):
            return None
        daemon.sendall(json.dumps({"prefix": prefix}).encode() + b"\0")
        with daemon.makefile("rb") as answer:
            return ceph_json(answer.read(int.from_bytes(answer.read(4), "big")))


def folder_of(name: str) -> str:
    return MON_CLAIM if CLAIM else f"{DATA}/mon-{name}"


def store_of(name: str) -> str:
    return f"{folder_of(name)}/data"


def mon_names() -> list[str]:
    if CLAIM:
        return [CLAIM["mon"]] if "mon" in CLAIM else []
    return sorted(os.path.basename(path)[len("mon-") :] for path in glob.glob(f"{DATA}/mon-*"))


def state_of(name: str) -> str:
    if not is_locked(name):
        return "stopped"
    try:
        status = ask_daemon(f"{DATA}/exporter/ceph-mon.{name}.asok", "mon_status") or {}
    except (OSError, ValueError):
        return "running"
    return "inQuorum" if status.get("state") in ("leader", "peon") else "running"


def is_locked(name: str) -> bool:
    """Whether a process has the store open, whatever Kubernetes knows of it."""
    try:
        with open(f"{store_of(name)}/store.db/LOCK", "rb") as lock:
            fcntl.lockf(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except FileNotFoundError:
        return False
    except (BlockingIOError, PermissionError):
        return True
    return False


def on_copy(name: str, work: Callable[[str], Json]) -> Json:
    """Works on a copy of a store. A running mon may change its files during the copy, so this tries again."""
    for _ in range(3 if is_locked(name) else 0):
        try:
            with copy_of(store_of(name)) as copy:
                return work(copy)
        except (GivesUp, OSError):
            continue
    with copy_of(store_of(name)) as copy:
        return work(copy)


def saved_in(copy: str) -> Json:
    """The users, config-key and file systems of a store. It also shows that a mon starts on it."""
    make_only_mon(copy, "alone", f"[{LOOPBACK}]")
    with running_alone(copy) as ask:
        return {
            "users": ask("auth", "ls")["auth_dump"],
            "configKeys": ask("config-key", "dump"),
            "filesystems": filesystems_in(ask("fs", "dump")),
        }


def look_at_store(name: str) -> Json:
    """See `MonStore` and `DamagedStore`. Each check gets its own copy, so that what one fails on leaves the others something to read."""
    failures: list[Exception] = []

    def attempt(work: Callable[[str], Json]) -> Json:
        try:
            return on_copy(name, work)
        except (GivesUp, OSError, ValueError) as why:
            failures.append(why)
            return None

    known: Json = {"name": name, "state": state_of(name), "release": release_of(store_of(name))}
    try:
        require_room(store_of(name), DATA, 1)
    except OSError as why:
        failures.append(why)
    facts, saved = attempt(facts_of), None
    # no mon starts alone on the other stores, and the command takes none of them
    if facts and facts["osds"] and not facts["isStretched"]:
        attempt(require_whole)
        saved = attempt(saved_in)
    elif facts is None:
        # after a crash, only the checksums can tell whether the store is to blame
        attempt(require_whole)
    # a full disk says nothing about the store
    full = next((str(why) for why in failures if os.strerror(errno.ENOSPC) in str(why)), None)
    if full:
        return {**known, "unreadable": full[:200], "lacksRoom": True}
    if failures and all(isinstance(why, Crashed) for why in failures):
        known["hasCrashed"] = True
    if failures and saved is None:
        saved = {"users": [], "configKeys": attempt(passphrases_in) or {}}
    if saved:
        known["saved"] = saved
    if facts is None:
        return {**known, "unreadable": str(failures[0])}
    return {**known, **facts, "preparedBy": read(f"{folder_of(name)}/{MARK}"), **({"damage": str(failures[0])} if failures else {})}


def claimed_devices() -> dict[str, Device]:
    return {view: Device(path) for view, path in CLAIM["devices"].items()} if CLAIM else {}


def osd_labels() -> list[Json]:
    """The labels on the devices, each with its `path` and `kind`. A volume claim belongs to its Pod, on whichever node it is."""
    if CLAIM:
        present = [readable(device) for device in claimed_devices().values()]
        return [{**own, "path": device.path, "kind": "claim"} for device, own in zip(present, labels(present)) if own]
    present = [device for device in devices() if not device.is_served() and not is_covered(device)]
    labelled = zip(present, labels(present))
    found = [{**own, "path": device.path, "kind": device.kind(), "serial": device.serial()} for device, own in labelled if own]
    return [own for own in found if own.get("osdspec_affinity") != CLAIM_MARK]


def running_osds() -> dict[str, Json]:
    found = {}
    for path in glob.glob(f"{DATA}/exporter/ceph-osd.*.asok"):
        try:
            status = ask_daemon(path, "status")
        except (OSError, ValueError):
            continue
        if status and "osd_fsid" in status:
            own = {"id": status["whoami"], "uuid": status["osd_fsid"], "fsid": status["cluster_fsid"], "epoch": int(status["newest_map"])}
            found[status["osd_fsid"]] = own
    return found


def require_release(own: Json) -> None:
    """Opening writes, and an earlier release may damage what it does not know. The image may be that of a backup from before an upgrade."""
    needed = int(own.get("require_osd_release") or 0)
    present = re.match(r"ceph version (\d+)\.", run("ceph-mon", "--version").stdout) if needed else None
    if present and int(present.group(1)) < needed:
        raise GivesUp(f"it needs Ceph {needed}, but cephVersion.image has {present.group(1)}; set the image that the cluster had last")


@contextmanager
def opened(own: Json, found: list[Json]) -> Iterator[list[str]]:
    """Gives the command line of ceph-objectstore-tool for a stopped OSD. Raises OSError if a process uses its device."""
    require_release(own)
    os.close(os.open(own["path"], os.O_RDONLY | os.O_EXCL))
    with tempfile.TemporaryDirectory(dir=SCRATCH) as folder:
        tool("ceph-bluestore-tool", "prime-osd-dir", "--dev", own["path"], "--path", folder, "--no-mon-config")
        for part in [own, *found]:
            link = LINKS.get(part.get("description"))
            if link and part["osd_uuid"] == own["osd_uuid"] and not os.path.lexists(f"{folder}/{link}"):
                os.symlink(part["path"], f"{folder}/{link}")
        yield ["ceph-objectstore-tool", "--data-path", folder, "--no-mon-config"]


def epoch_of(own: Json, found: list[Json]) -> int:
    with opened(own, found) as store_tool:
        # its exit code is not 0 after a success either
        ended = run(*store_tool, "--op", "dump-super")
    epoch = re.search(r'"current_epoch": (\d+)', ended.stdout)
    if epoch is None:
        raise failure_of(ended.returncode, ended.stderr, last_error(ended.stderr))
    return int(epoch.group(1))


def disks_with(osd: Json, found: list[Json]) -> list[str]:
    """The paths of the disks that have the OSD. Two names of one disk have one serial number, but a copy has its own."""
    same = [own for own in found if own["osd_uuid"] == osd["uuid"] and own.get("whoami") == str(osd["id"])]
    return list({own.get("serial"): own["path"] for own in same}.values())


def osds_here(request: Json) -> list[Json]:
    # first, because it activates and unlocks the devices that have the labels
    tagged = [] if CLAIM else osds_on_volumes(request.get("passphrases", {}), request.get("opensOsdsOf"))
    running, found = running_osds(), osd_labels()
    osds = {uuid: osd for uuid, osd in running.items() if not CLAIM or any(own["osd_uuid"] == uuid for own in found)}
    for own in found:
        if own.get("ceph_fsid") and "whoami" in own and own["osd_uuid"] not in osds:
            osd = osds[own["osd_uuid"]] = {"id": int(own["whoami"]), "uuid": own["osd_uuid"], "fsid": own["ceph_fsid"]}
            if own["ceph_fsid"] == request.get("opensOsdsOf"):
                try:
                    osd["epoch"] = epoch_of(own, found)
                except (GivesUp, OSError) as why:
                    osd["unreadable"] = str(why)
                    osd["hasCrashed"] = isinstance(why, Crashed)
    for own in found:
        if own["kind"] == "crypt" and own["osd_uuid"] in osds:
            osds[own["osd_uuid"]]["isEncrypted"] = True
        if "whoami" in own and "btime" in own and own["osd_uuid"] in osds:
            osds[own["osd_uuid"]]["createdAt"] = own["btime"]
    for osd in osds.values():
        disks = disks_with(osd, found)
        if len(disks) > 1:
            osd["disks"] = disks
    for osd in tagged:
        osds[osd["uuid"]] = {**osd, **osds.get(osd["uuid"], {"isLocked": True} if osd.get("isEncrypted") else {})}
    return list(osds.values())


def find_osds(request: Json) -> Json:
    with encrypted_claims(claimed_devices(), request.get("claimPassphrases", []), request.get("opensOsdsOf")) as encrypted:
        return {"osds": osds_here(request), "encrypted": encrypted}


def find_stores(_request: Json) -> Json:
    names = mon_names()
    stores = [look_at_store(name) for name in names if os.path.isdir(f"{store_of(name)}/store.db")]
    disk = shutil.disk_usage(DATA)
    return {"folders": names, "stores": stores, "freeShare": disk.free / disk.total, "imageVersion": run("ceph-mon", "--version").stdout}


def try_on_claims(request: Json) -> Json:
    with encrypted_claims(claimed_devices(), [request["passphrase"]], None) as encrypted:
        if encrypted and "unreadable" in encrypted:
            raise GivesUp(encrypted["unreadable"])
        return {"fits": encrypted is None or encrypted["passphrase"] == "fits"}


def keys_in(copy: str) -> Json:
    make_only_mon(copy, "alone", f"[{LOOPBACK}]")
    with running_alone(copy) as ask:
        users = {user["entity"]: user for user in ask("auth", "ls")["auth_dump"]}
    # until its first rotation, the key of the mons is only in this file
    in_file = re.search(r"^\[mon\.\]\s+key = (\S+)", read(f"{copy}/keyring"), re.MULTILINE)
    mon = users.get("mon.") or (in_file and {"key": in_file.group(1)})
    if not mon or "client.admin" not in users:
        raise GivesUp("the store lacks the key of mon. or of client.admin")
    wanted = {"mon.": mon, **{name: user for name, user in users.items() if name == "client.admin" or name.startswith("mgr.")}}
    return {name: [user["key"], *filter(None, [user.get("pending_key")])] for name, user in wanted.items()}


def keys(request: Json) -> Json:
    on_copy(request["store"], require_whole)
    return on_copy(request["store"], keys_in)


def make_mon(copy: str, request: Json) -> None:
    """Makes a copy the store of a new mon, in a folder of the node."""
    make_only_mon(copy, request["name"], request["addresses"])
    new = f"{DATA}/recovery-unfinished"
    shutil.rmtree(new, ignore_errors=True)
    shutil.copytree(copy, f"{new}/data")
    with open(f"{new}/{MARK}", "w") as mark:
        mark.write(request["recovery"])
    tool("chown", "-R", "ceph:ceph", f"{new}/data")
    tool("sync", "--file-system", new)
    # fails if that folder has any content
    os.rename(new, f"{DATA}/mon-{request['name']}")
    tool("sync", DATA)


def require_stopped(name: str) -> None:
    if is_locked(name):
        raise GivesUp(f"mon {name} still runs")


def prepare(request: Json) -> Json:
    require_stopped(request["store"])
    with copy_of(store_of(request["store"])) as copy:
        make_mon(copy, request)
    return {}


def set_aside(request: Json) -> Json:
    top = MON_CLAIM if CLAIM else DATA
    for name in request["stores"]:
        require_stopped(name)
        aside = f"{top}/{request['folder']}/mon-{name}"
        # the folder of a claim is its mount point, which cannot move
        old, new = (store_of(name), f"{aside}/data") if CLAIM else (folder_of(name), aside)
        os.makedirs(os.path.dirname(new), mode=0o700, exist_ok=True)
        os.rename(old, new)
    tool("sync", top)
    return {}


@contextmanager
def unpacked(packed: Optional[str]) -> Iterator[str]:
    with tempfile.TemporaryDirectory(dir=SCRATCH) as folder:
        os.mkdir(f"{folder}/data")
        if packed:
            with open(f"{folder}/packed", "wb") as file:
                file.write(base64.b64decode(packed))
            tool("tar", "-xzf", f"{folder}/packed", "-C", f"{folder}/data")
        yield f"{folder}/data"


def collect(request: Json) -> Json:
    """Adds the maps and keys of this node's OSDs to a store that travels from node to node."""
    with encrypted_claims(claimed_devices(), request.get("claimPassphrases", []), request["fsid"]), unpacked(request.get("maps")) as store:
        found = osd_labels()
        for uuid in request["uuids"]:
            # the tool checks the fsid only after it has written
            own = next((own for own in found if own["osd_uuid"] == uuid and own.get("ceph_fsid") == request["fsid"]), None)
            if own is None:
                raise GivesUp(f"no device has the OSD {uuid} any more")
            with opened(own, found) as store_tool:
                # in a new store, the tool claims all maps from the first one; only its next run drops those that the OSDs have trimmed
                for _ in range(1 if os.path.isdir(f"{store}/store.db") else 2):
                    tool(*store_tool, "--op", "update-mon-db", "--mon-store-path", store)
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w:gz") as archive:
            archive.add(store, arcname=".")
        osdmap = osdmap_of(store)
    pools = pools_in(osdmap)
    return {"maps": base64.b64encode(packed.getvalue()).decode(), "osds": osds_in(osdmap), "createdAt": osdmap["created"], "pools": pools}


def rebuild(request: Json) -> Json:
    """Makes a store from collected maps, with the file systems that the request names, and what a backup or a former store has `saved`."""
    kept = request.get("keys") or {}
    given = {entity: kept.get(entity) or tool("ceph-authtool", "--gen-print-key").strip() for entity in ("mon.", "client.admin")}
    with unpacked(request["maps"]) as store:
        keyring, monmap = f"{store}/keyring", f"{os.path.dirname(store)}/first-monmap"
        write_keyring(keyring, given)
        has_ciphers = "--auth-allowed-ciphers" in os.popen("monmaptool --help 2>&1").read()
        ciphers = ["--auth-allowed-ciphers", "aes,aes256k"] if has_ciphers else []
        tool("monmaptool", "--create", "--fsid", request["fsid"], "--addv", "alone", f"[{LOOPBACK}]", *ciphers, monmap)
        tool("ceph-monstore-tool", store, "rebuild", "--", "--keyring", keyring, "--monmap", monmap)
        write_keyring(keyring, {"mon.": given["mon."]})
        with open(f"{store}/kv_backend", "w") as backend:
            backend.write("rocksdb\n")
        with running_alone(store) as ask:
            # the tool also exits with 0 if it has taken no key
            ask("auth", "get", "client.admin")
            for user in ask("auth", "ls")["auth_dump"]:
                if user["entity"].startswith("osd."):
                    ask("auth", "caps", user["entity"], "mon", "allow profile osd", "mgr", "allow profile osd", "osd", "allow *")
            for each in request["filesystems"]:
                first, *others = each["dataPools"]
                fscid = ["--fscid", str(each["id"])] if "id" in each else []
                # without --recover, the first MDS would write an empty root
                ask("fs", "new", each["name"], each["metadataPool"], first, "--force", "--recover", *fscid)
                for pool in others:
                    # Ceph adds no pool that has the tag of a file system, not even of this one; adding it sets the tag again
                    ask("osd", "pool", "application", "rm", pool, "cephfs", "data")
                    ask("fs", "add_data_pool", each["name"], pool)
                ask("fs", "set", each["name"], "joinable", "true")
            if "saved" in request:
                import_saved(request["saved"])
        make_mon(store, request)
    return {}


ACTIONS = {
    "stores": find_stores,
    "osds": find_osds,
    "tryPassphrase": try_on_claims,
    "keys": keys,
    "prepare": prepare,
    "setAside": set_aside,
    "collect": collect,
    "rebuild": rebuild,
}


def main() -> None:
    request = json.load(sys.stdin)
    # RocksDB's statistics would hide a tool's error
    os.environ["CEPH_ARGS"] = "--conf=/dev/null --debug-rocksdb=0"
    # the program of an interrupted command may still run, also in another Pod
    fcntl.flock(os.open(DATA, os.O_RDONLY), fcntl.LOCK_EX)
    try:
        answer = ACTIONS[request["action"]](request)
    except (GivesUp, OSError, Refused) as why:
        sys.exit(str(why))
    print(json.dumps(answer))


if __name__ == "__main__":
    main()
