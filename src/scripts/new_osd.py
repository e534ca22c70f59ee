"""What the Jobs for a node's devices and for a volume claim share: an OSD's id and store, the time limit, and the answer."""

import base64
import errno
import json
import os
import re
import shutil
import stat
import struct
import time
from collections.abc import Container, Iterable
from typing import Any, Callable, Optional, TypeVar

from .devices import ANSWER, WANTED, Device, Refused, ceph_json, coded, last_error, log, run

SECONDS = 1500  # after 1,800 s, which include pulling the image, Kubernetes ends the Job (see prepare-job.ts), and its findings are lost
LEAST_SECONDS = 60  # with less time left, the script starts nothing on another device
MKFS_SECONDS = 600
ROOM = 4000  # bytes; the kubelet truncates an answer after 4,096 bytes
# in the label of an OSD on a volume claim, whose volume a node's Job may see as a disk
CLAIM_MARK = "volume-claim"

Json = Any
Result = TypeVar("Result")

clock = time.monotonic
STARTED = clock()


def seconds_left() -> float:
    return STARTED + SECONDS - clock()


class Unreachable(Exception):
    """Ceph does not answer: this is not the device's fault."""


class Cluster:
    """Mon commands through librados: starting the ceph CLI takes 0.2 s each time."""

    def __init__(self) -> None:
        import rados

        conf = {"keyring": "/etc/ceph/admin-keyring-store/keyring", "rados_mon_op_timeout": "60"}
        self.rados = rados.Rados(name="client.admin", conffile="/etc/ceph/ceph.conf", conf=conf)
        self.rados.connect(timeout=60)

    def text(self, prefix: str, data: bytes = b"", **arguments: object) -> bytes:
        """Ceph's answer as it is. Raises Unreachable and Refused."""
        code, out, words = self.rados.mon_command(json.dumps(dict(arguments, prefix=prefix)), data)
        if abs(code) == errno.ETIMEDOUT:
            raise Unreachable(coded("cephSilent", command=prefix))
        if code:
            raise Refused("cephRefused", prefix, errno.errorcode.get(abs(code), str(code)), words)
        return bytes(out)

    def command(self, prefix: str, data: bytes = b"", **arguments: object) -> Json:
        out = self.text(prefix, data, format="json", **arguments)
        return ceph_json(out) if out else None


def has_run(osd: Json) -> bool:
    """Whether an OSD of Ceph's map may have data. One that took the id of a destroyed OSD keeps that one's `up_from`."""
    return osd.get("up_from", 0) > 0 and "new" not in osd.get("state", [])


def make_key() -> str:
    kind, length = {"aes": (1, 16), "aes256k": (2, 32)}[WANTED["keyType"]]
    return base64.b64encode(struct.pack("<HIIH", kind, int(time.time()), 0, length) + os.urandom(length)).decode()


def secrets_of(key: str, device_class: Optional[str]) -> dict[str, str]:
    return {"cephx_secret": key, **({"crush_device_class": device_class} if device_class else {})}


def release(cluster: Cluster, uuids: Container[str]) -> list[Json]:
    """Takes back the ids of those OSDs that were interrupted before they ever ran, and returns Ceph's other OSDs."""
    osds = cluster.command("osd dump")["osds"]
    begun = [osd for osd in osds if osd["uuid"] in uuids and not has_run(osd)]
    for osd in begun:
        # an id that waited for a new disk waits again
        prefix = "osd destroy-actual" if osd["osd"] in WANTED.get("reuse", []) else "osd purge-new"
        cluster.command(prefix, id=osd["osd"], yes_i_really_mean_it=True)
    return [osd for osd in osds if osd not in begun]


def begin(uuids: list[str], cluster: Cluster, taken: Container[str]) -> tuple[str, set[int]]:
    """Returns the first of a device's uuids that is free for a new OSD, and the ids that Ceph has given to others."""
    own = [value for value in uuids if value not in taken]
    others = release(cluster, set(own))
    free = set(own).difference(osd["uuid"] for osd in others)
    if not free:
        raise RuntimeError("no free uuid for the OSD")
    return min(free, key=own.index), {osd["osd"] for osd in others}


def new_osd(cluster: Cluster, ids: Iterable[int], uuid: str, secrets: dict[str, str]) -> int:
    """
    Returns the id that Ceph assigns to the OSD: one that waits for a new disk (`reuse`), or else the lowest free one. Ceph refuses that if
    the user of an incompletely removed OSD still has it. Then the script requests the next id, as it does if another node's Job was faster.
    `ids` are in use.
    """
    taken = set(ids)
    destroyed = [osd["osd"] for osd in cluster.command("osd dump")["osds"] if "destroyed" in osd["state"]] if "reuse" in WANTED else []
    waiting = [number for number in WANTED.get("reuse", []) if number in destroyed]
    asked = {"id": waiting.pop(0)} if waiting else {}
    for _ in range(100):
        try:
            return int(cluster.command("osd new", json.dumps(secrets).encode(), uuid=uuid, **asked)["osdid"])
        except Refused as why:
            number = re.search(r"\b(?:entity osd\.|id )(\d+) (?:exists|already in use)\b", why.answer[-1])
            if number is None:
                raise
            log("Ceph refuses osd new:", why.answer[-1])
            taken.add(int(number.group(1)))
            asked = {"id": waiting.pop(0) if waiting else next(number for number in range(len(taken) + 1) if number not in taken)}
    raise Refused("unmade", "Ceph still has the users of more than 100 removed OSDs")


def mkfs_seconds() -> int:
    return int(max(LEAST_SECONDS, min(MKFS_SECONDS, seconds_left())))


def mkfs(number: int, uuid: str, data: str, key: str, *flags: str) -> None:
    """
    Creates the OSD's store. ceph-osd asks the mons for its options, because some cannot be changed later. They and ceph.conf override
    `mkfsDefaults`. Raises Refused.
    """
    defaults = [f"--default-{name}={value}" for name, value in WANTED.get("mkfsDefaults", {}).items()]
    command = ["ceph-osd", "--mkfs", "-i", str(number), "--osd-uuid", uuid, "--osd-data", data, "--osd-objectstore", "bluestore", *defaults]
    command += ["--fsid", WANTED["fsid"], "--keyring", data + "/keyring", "--keyfile", "-", "--setuser", "ceph", "--setgroup", "ceph"]
    seconds = mkfs_seconds()
    try:
        made = run(*command, *flags, input=key, seconds=seconds)
    except Refused:
        raise Refused("mkfsSilent", str(seconds)) from None
    if made.returncode != 0:
        log(made.stdout, made.stderr)
        raise Refused("mkfsFailed", str(made.returncode), last_error(made.stderr))


def place_device(path: str, device: Device) -> None:
    """Makes a device available to Ceph's user by a node of its own, whose owner no udev changes."""
    if os.path.lexists(path):
        os.unlink(path)
    os.mknod(path, stat.S_IFBLK | 0o600, os.stat(device.path).st_rdev)
    shutil.chown(path, "ceph", "ceph")


def create_store(number: int, uuid: str, key: str, parts: dict[str, Device], *flags: str) -> None:
    """Writes a new OSD to its devices: `block`, and maybe `block.db` and `block.wal`. Raises Refused."""
    data = f"/var/lib/ceph/osd/ceph-{number}"
    shutil.rmtree(data, ignore_errors=True)
    os.makedirs(data)
    shutil.chown("/var/lib/ceph/osd", "ceph", "ceph")
    shutil.chown(data, "ceph", "ceph")
    for name, device in parts.items():
        place_device(f"{data}/{name}", device)
    with open(data + "/keyring", "w") as f:
        os.fchmod(f.fileno(), 0o600)
        f.write(f"[osd.{number}]\n\tkey = {key}\n")
    shutil.chown(data + "/keyring", "ceph", "ceph")
    mkfs(number, uuid, data, key, *flags)


def attempt(code: str, work: Callable[[], Result]) -> tuple[Optional[Result], Optional[list[str]]]:
    """
    Runs work on one device; returns its result, or why it failed: a code with its arguments, by default this code. So an error of one
    device does not affect the others.
    """
    try:
        if seconds_left() < LEAST_SECONDS:
            raise Refused("unreached")
        return work(), None
    except Refused as why:
        return None, why.answer
    except Unreachable:
        raise
    except Exception as e:
        log(type(e).__name__, e)
        return None, [code, str(e)]


def told(osds: list[Json], refused: list[list[str]], more: int, volumes: dict[int, Json]) -> str:
    short = [[osd[0], osd[1][:6]] + [word for word in osd[2:] if word] for osd in osds]
    return json.dumps({"osds": short, "refused": refused, "more": more, **({"lvm": volumes} if volumes else {})}, separators=(",", ":"))


def fitted(osds: list[Json], refused: list[list[str]], volumes: dict[int, Json]) -> str:
    """
    Shortens the answer to the available space. It always contains what the operator needs: the id, the form and the beginning of the uuid
    of each OSD. First long reasons are shortened, then all but a few refused devices are only counted. Finally the devices and volumes of
    OSDs are omitted, because OSDs also find them by their labels.
    """
    more = 0
    if len(told(osds, refused, more, volumes)) > ROOM:
        refused = [[words if len(words) <= 100 else words[:97] + "..." for words in each] for each in refused]
    for few in (5, 0):
        while len(told(osds, refused, more, volumes)) > ROOM and len(refused) > few:
            refused, more = refused[:-1], more + 1
        for index in reversed(range(len(osds))):
            if len(told(osds, refused, more, volumes)) <= ROOM:
                break
            osds = osds[:index] + [osds[index][:2]] + osds[index + 1 :]
    for number in list(volumes):
        if len(told(osds, refused, more, volumes)) > ROOM:
            volumes = {**volumes, number: volumes[number][:1]}
    return told(osds, refused, more, volumes)


def answer(text: str) -> None:
    log(text)
    with open(ANSWER, "w") as f:
        f.write(text)


class GivesUp(Exception):
    """The program cannot go on; the argument is a line from `coded`."""


def answering(main: Callable[[], None]) -> None:
    """Runs a program. If it fails, its answer says why: the operator reports that and retries."""
    try:
        main()
    except (Unreachable, GivesUp) as why:
        answer(str(why))
        raise SystemExit(1) from None
    except Exception as e:
        answer(f"{type(e).__name__}: {e}")
        raise
