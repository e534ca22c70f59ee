"""Runs prepare_osds.py on a tree, and prints the names of the devices that it has opened. The variable ON has their content, and Ceph's."""

import json
import os
from subprocess import CompletedProcess
from typing import Optional

from scripts.devices import WANTED, Device, MiB, Refused, Unreadable, devices, own_uuids
from scripts.new_osd import begin, mkfs_seconds, new_osd
from scripts.prepare_osds import main
from scripts.program import Cluster, Json

from ..replacing import replace, returning
from .tree import use_tree

ON = json.loads(os.environ["ON"])
opened: set[str] = set()
waits: list[int] = []


def open_content(path: str) -> Json:
    opened.add(os.path.basename(path))
    return ON.get(os.path.basename(path), {})


def label(path: str) -> Json:
    content = open_content(path)
    if "silent" in content:
        raise Refused("silent", "30")
    if "unreadable" in content:
        raise Unreadable(content["unreadable"])
    return content.get("label")


def label_uuids(device: Device) -> set[str]:
    return set(ON.get(device.name, {}).get("copies", []))


def write_with_dd(*command: str, seconds: Optional[int] = None, **_: object) -> "CompletedProcess[str]":
    name = next(os.path.basename(word) for word in command if word.startswith("of="))
    if ON[name].get("writes") == "hang":
        assert seconds, "the script would wait forever"
        raise Refused("silent", str(seconds))
    ON[name] = {"wiped": True}
    return CompletedProcess(command, 0, "", "")


def partition_names(disk: Device) -> Json:
    open_content(disk.path)
    return {}


def hold(device: Device) -> int:
    if device.name in ON.get("inUse", []):
        raise Refused("inUse")
    return os.open(os.devnull, os.O_RDONLY)


class RecordedCeph(Cluster):
    def __init__(self) -> None:
        self.ids = set(ON.get("osds", []))
        begun = [device for device in devices() if device.name in ON.get("begun", [])]
        self.osds = [{"osd": 900 + index, "uuid": own_uuids(device)[0]} for index, device in enumerate(begun)] + ON.get("known", [])

    def command(self, prefix: str, data: bytes = b"", **arguments: object) -> Json:
        if prefix == "osd dump":
            return {"osds": self.osds}
        if prefix == "auth get":
            return []
        number = arguments.get("id")
        if prefix == "osd purge-new":
            self.osds = [osd for osd in self.osds if osd["osd"] != number]
            self.ids.discard(number)
            return None
        if number is None:
            number = next(each for each in range(1000) if each not in self.ids)
        if number in self.ids:
            raise Refused("cephRefused", prefix, "EINVAL", f"id {number} already in use and does not match uuid")
        if number in ON.get("users", []):
            raise Refused("cephRefused", prefix, "EEXIST", f"entity osd.{number} exists but key does not match")
        self.ids.add(number)
        return {"osdid": number}


def make(device: Device, entry: Json, cluster: Cluster, taken: Json) -> Json:
    failure = ON.get(device.name, {}).get("fails")
    if failure == "hangs":
        waits.append(mkfs_seconds())
        raise Refused("silent", str(waits[-1]))
    if failure:
        raise OSError(failure)
    assert not label_uuids(device), "the remains of an OSD are still on " + device.name
    uuid, _ = begin(own_uuids(device), cluster, taken)
    number = new_osd(cluster, ON.get("osds", []), "", {}, [device])
    # the content of a disk changes under all its names at once
    for name in ON.get("namesOfOneDisk", []):
        ON[name] = {"label": {"ceph_fsid": WANTED["fsid"], "whoami": str(number), "osd_uuid": uuid}}
    return [number, uuid, device.shown, ""]


use_tree()
replace("devices.label", label)
replace("devices.run", write_with_dd)
replace("devices.signature", lambda path: tuple(open_content(path).get("signature", ())) or None)
replace("devices.retired_id", lambda path: open_content(path).get("retired"))
replace("gate.hold", hold)
replace("hidden_data.first_mib", lambda device: open_content(device.path).get("start", "").ljust(MiB, "\0"))
replace("lvm.is_physical_volume", returning(False))
replace("new_osd.label_uuids", label_uuids)
replace("new_osd.clock", lambda: sum(waits))
replace("new_osd.STARTED", 0)
replace("partitions.partition_names", partition_names)
replace("partitions.possible_labels", returning([]))
replace("prepare_osds.make", make)
replace("prepare_osds.mounts", returning({}))
replace("program.Cluster", RecordedCeph)
main()
print(json.dumps(sorted(opened)))
