"""What the Jobs for a node's devices and for a volume claim share: an OSD's device, id and store, the time limit, and the answer."""

import base64
import json
import os
import re
import shutil
import struct
import time
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from typing import Callable, Optional, TypeVar
from uuid import UUID

from .devices import COPIES, PATIENCE, WANTED, Device, Refused, last_error, log, read, run, uuids_at
from .gate import Evidence, Unproven, Writable, erase, gate, hold, wipe, writing
from .partitions import possible_labels, run_checked
from .program import Cluster, Json, Unreachable, place_device

SECONDS = 1500  # after 1,800 s, which include pulling the image, Kubernetes ends the Job (see prepare-job.ts), and its findings are lost
LEAST_SECONDS = 60  # with less time left, the script starts nothing on another device
MKFS_SECONDS = 600
LOGIN_SECONDS = 30  # for so long, the script repeats a mkfs whose new key the mons refuse
ROOM = 4000  # bytes; the kubelet truncates an answer after 4,096 bytes
# the characters of a uuid in the answer
UUID_TOLD = 6
# the earlier epochs of the OSD map in which `has_run` looks; the mons keep at least 500
EPOCH_AGES = (1, 2, 4, 8, 16, 32, 64, 128, 256, 499)
# the request for all that the creation of an OSD overwrites
SPEC = "spec.storage"
TiB = 1024**4
OSD_FOLDERS = "/var/lib/ceph/osd"

Result = TypeVar("Result")

clock = time.monotonic
pause = time.sleep
STARTED = clock()


def seconds_left() -> float:
    return STARTED + SECONDS - clock()


def has_run(cluster: Cluster, osd: Json) -> bool:
    """
    Whether an OSD of Ceph's map may have data. The state `new` proves nothing: an OSD keeps it if it first starts under `noin`. One that
    took the id of a destroyed OSD has that one's `up_from`; it has not run if the id has had another uuid since that epoch.
    """
    if osd.get("up_from", 0) == 0:
        return False
    now = cluster.command("osd dump").get("epoch", 0)
    for age in EPOCH_AGES:
        try:
            before = cluster.command("osd dump", epoch=now - age)["osds"] if now - age >= osd["up_from"] else []
        except Refused:
            # the mons no longer have that epoch
            break
        if any(each["osd"] == osd["osd"] and each["uuid"] != osd["uuid"] for each in before):
            return False
    return True


def label_uuids(device: Device) -> set[str]:
    """The uuids of the OSDs that have left a label, a copy of it or a superblock: some remain if only the start of a device is lost."""
    found: set[str] = uuids_at(device, (0, *COPIES, *possible_labels(device)))
    # Metadata devices, and OSDs from before Ceph 19.2.1, have no copies. bluefs_super_t: 6 bytes of version and length, and two uuids.
    block = bytes.fromhex(run("od", "-An", "-v", "-tx1", "-j", "4096", "-N", "38", device.path, seconds=PATIENCE).stdout)
    is_superblock = len(block) == 38 and 0 < block[1] <= block[0] < 16 and 32 < int.from_bytes(block[2:6], "little") < 4096
    return found | {str(UUID(bytes=block[22:]))} if is_superblock else found


def has_remains(device: Device, cluster: Cluster, taken: Mapping[str, set[str]]) -> bool:
    """
    Whether a device that is empty, or has an unfinished OSD, still has an OSD's label: `ceph-osd --mkfs` would read it and may fail. Raises
    Refused if Ceph has that OSD, and may need its data. `taken` has the serial numbers of the disks of this node's OSDs, by uuid.
    """
    uuids = label_uuids(device)
    for osd in cluster.command("osd dump")["osds"] if uuids else []:
        if osd["uuid"] in uuids and has_run(cluster, osd) and not is_elsewhere(osd, device, taken):
            # earlier releases gave a new disk the uuid of the one that had its name before: the OSD may not need this one
            if osd["uuid"] in taken or (osd["up"] and not is_in_use(device)):
                raise Refused("otherDisk", str(osd["osd"]))
            raise Refused("halfWiped", str(osd["osd"]))
    return bool(uuids)


def is_in_use(device: Device) -> bool:
    """Whether a process of this node uses the device, for example the OSD whose label was overwritten while it runs."""
    try:
        os.close(hold(device))
    except Refused as why:
        if why.answer != ["inUse"]:
            raise
        return True
    return False


def is_elsewhere(osd: Json, device: Device, taken: Mapping[str, set[str]]) -> bool:
    """Whether an OSD certainly runs on another disk. One on another node may not: two nodes can reach the same disk, as can two names."""
    return bool(osd["up"]) and taken.get(osd["uuid"], {""}).isdisjoint({"", device.serial()})


@contextmanager
def taking(device: Device, is_empty: Callable[[], bool], cluster: Cluster, taken: Mapping[str, set[str]]) -> Iterator[Writable]:
    """Holds a node's device for new OSDs, without the remains of earlier ones. Raises Refused."""
    remains = []

    def is_unused() -> bool:
        remains.append(has_remains(device, cluster, taken))
        return True

    with writing(device, Evidence(SPEC, is_empty, is_unused)) as disk:
        if any(remains):
            log(device.path, "will be wiped: it has the remains of an OSD that no longer exists, never ran, or runs on another disk")
            for start in possible_labels(disk):
                erase(disk, start, start + 4096)
            wipe(disk)
        yield disk


def make_key() -> str:
    kind, length = {"aes": (1, 16), "aes256k": (2, 32)}[WANTED["keyType"]]
    return base64.b64encode(struct.pack("<HIIH", kind, int(time.time()), 0, length) + os.urandom(length)).decode()


def secrets_of(key: str, device_class: Optional[str]) -> dict[str, str]:
    return {"cephx_secret": key, **({"crush_device_class": device_class} if device_class else {})}


def release(cluster: Cluster, uuids: Container[str]) -> list[Json]:
    """Takes back the ids of those OSDs that were interrupted before they ever ran, and returns Ceph's other OSDs."""
    osds = cluster.command("osd dump")["osds"]
    return [osd for osd in osds if not takes_back(cluster, osd, uuids)]


def takes_back(cluster: Cluster, osd: Json, uuids: Container[str]) -> bool:
    try:
        gate(f"take back the id {osd['osd']}", Evidence(SPEC, lambda: osd["uuid"] in uuids, lambda: not has_run(cluster, osd)))
    except Unproven:
        return False
    # an id that has had another OSD waits for a new disk again
    prefix = "osd destroy-actual" if osd.get("up_from") or osd["osd"] in WANTED.get("reuse", []) else "osd purge-new"
    cluster.command(prefix, id=osd["osd"], yes_i_really_mean_it=True)
    return True


def begin(uuids: list[str], cluster: Cluster, taken: Container[str]) -> tuple[str, set[int]]:
    """Returns the first of a device's uuids that is free for a new OSD, and the ids that Ceph has given to others."""
    own = [value for value in uuids if value not in taken]
    others = release(cluster, set(own))
    free = set(own).difference(osd["uuid"] for osd in others)
    if not free:
        raise RuntimeError("no free uuid for the OSD")
    return min(free, key=own.index), {osd["osd"] for osd in others}


def detected_class(device: Device) -> str:
    """The class that Ceph gives a new OSD on this device."""
    return "hdd" if read((os.path.dirname(device.sys) if device.is_partition() else device.sys) + "/queue/rotational") == "1" else "ssd"


def waiting_places(cluster: Cluster, device_class: Optional[str], devices: Sequence[Device]) -> dict[int, Json]:
    """The ids that wait for a new disk (`reuse`), with their entries in CRUSH. Those that fit by class, and then by weight, come first."""
    if "reuse" not in WANTED:
        return {}
    tree = cluster.command("osd tree")
    waiting = [each for each in tree["nodes"] + tree["stray"] if each["id"] in WANTED["reuse"] and each["status"] == "destroyed"]
    wanted, size = device_class or detected_class(devices[0]), sum(device.size() for device in devices) / TiB
    waiting.sort(key=lambda each: (each.get("device_class") != wanted, abs(each["crush_weight"] - size), each["id"]))
    return {each["id"]: each for each in waiting}


def adapt_place(cluster: Cluster, place: Json, device_class: Optional[str], devices: Sequence[Device]) -> None:
    """Ceph gives a new OSD the class and the weight that its id had. A disk that is too small would fill up, and stop all writes."""
    name, had, weight = place["name"], place.get("device_class"), place["crush_weight"]
    size = sum(device.size() for device in devices) / TiB
    # a disk like the old one keeps its class, because a user may have corrected what Ceph detects
    is_other_kind = had in ("hdd", "ssd") and not 0.9 * size <= weight <= 1.1 * size
    wanted = device_class or (detected_class(devices[0]) if is_other_kind else had)
    if wanted != had:
        cluster.text("osd crush rm-device-class", ids=[name])
        cluster.text("osd crush set-device-class", b"", **{"class": wanted, "ids": [name]})
    # Ceph rounds weights
    if weight > 1.02 * size:
        # Ceph does not accept an integer as a fraction
        cluster.text("osd crush reweight", name=name, weight=size + 1e-9)


def await_key(cluster: Cluster, number: int) -> None:
    """
    A mon answers `osd new`, then writes the OSD map to its disk, and only then accepts the OSD's key. It answers the next command after all
    that. If Ceph refuses that command, mkfs shows whether the key works.
    """
    with suppress(Refused):
        cluster.command("auth get", entity=f"osd.{number}")


def new_osd(cluster: Cluster, ids: Iterable[int], uuid: str, secrets: dict[str, str], devices: Sequence[Device]) -> int:
    """
    Returns the id that Ceph assigns to the OSD: one that waits for a new disk (`reuse`), or else the lowest free one. Ceph refuses that if
    the user of an incompletely removed OSD still has it. Then the script requests the next id, as it does if another node's Job was faster.
    `ids` are in use. The first of `devices` gets the data.
    """
    taken, device_class = set(ids), secrets.get("crush_device_class")
    places = waiting_places(cluster, device_class, devices)
    waiting = list(places)
    asked = {"id": waiting.pop(0)} if waiting else {}
    for _ in range(100):
        try:
            given = int(cluster.command("osd new", json.dumps(secrets).encode(), uuid=uuid, **asked)["osdid"])
        except Refused as why:
            number = re.search(r"\b(?:entity osd\.|id )(\d+) (?:exists|already in use)\b", why.answer[-1])
            if number is None:
                raise
            log("Ceph refuses osd new:", why.answer[-1])
            taken.add(int(number.group(1)))
            asked = {"id": waiting.pop(0) if waiting else next(number for number in range(len(taken) + 1) if number not in taken)}
            continue
        await_key(cluster, given)
        if given in places:
            adapt_place(cluster, places[given], device_class, devices)
        return given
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
    deadline = clock() + LOGIN_SECONDS
    while True:
        seconds = mkfs_seconds()
        try:
            made = run(*command, *flags, input=key, seconds=seconds)
        except Refused:
            raise Refused("mkfsSilent", str(seconds)) from None
        if made.returncode == 0:
            return
        log(made.stdout, made.stderr)
        # ceph-osd logs in before it writes to a device, and may ask a mon that does not have the new key yet
        is_key_refused = "handle_auth_bad_method" in made.stderr and "failed to fetch mon config" in made.stderr
        if not is_key_refused:
            raise Refused("mkfsFailed", str(made.returncode), last_error(made.stderr))
        if clock() >= deadline:
            raise Refused("mkfsFailed", str(made.returncode), f"the mons have refused the new OSD's key for {LOGIN_SECONDS} s")
        pause(1)


def create_store(number: int, uuid: str, key: str, parts: dict[str, Writable], *flags: str) -> None:
    """Writes a new OSD to its devices: `block`, and maybe `block.db` and `block.wal`. Raises Refused."""
    # the container's root file system may allow no devices: CRI-O mounts it with nodev
    if not os.path.ismount(OSD_FOLDERS):
        os.makedirs(OSD_FOLDERS, exist_ok=True)
        run_checked("mount", "-t", "tmpfs", "-o", "mode=750", "tmpfs", OSD_FOLDERS)
    data = f"{OSD_FOLDERS}/ceph-{number}"
    shutil.rmtree(data, ignore_errors=True)
    os.makedirs(data)
    shutil.chown(OSD_FOLDERS, "ceph", "ceph")
    shutil.chown(data, "ceph", "ceph")
    for name, device in parts.items():
        place_device(f"{data}/{name}", device.target)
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


def told(osds: list[Json], refused: list[list[str]], more: int, volumes: dict[str, Json]) -> str:
    short = [[osd[0], osd[1][:UUID_TOLD]] + [word for word in osd[2:] if word] for osd in osds]
    return json.dumps({"osds": short, "refused": refused, "more": more, **({"lvm": volumes} if volumes else {})}, separators=(",", ":"))


def fitted(osds: list[Json], refused: list[list[str]], volumes: dict[str, Json]) -> str:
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
