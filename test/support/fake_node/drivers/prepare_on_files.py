"""
Runs prepare_osds.py on a tree whose devices have content, and prints its answer. The selection and the inspection are real, with the
machine's blkid and partx. WANTED also has `disks`, with the number and the label of each, and the node's `mountinfo`.
"""

import os

from scripts.devices import WANTED, Device, own_uuids, read
from scripts.prepare_osds import main
from scripts.program import Json

from ..ceph import FakeCeph
from ..replacing import replace
from .tree import use_tree


def disk_at(path: str) -> Json:
    return WANTED["disks"].get(os.path.basename(path), {})


def read_on_node(path: str) -> Json:
    if path.startswith("/proc/"):
        return WANTED.get("mountinfo", "") if path.endswith("mountinfo") else ""
    return read(path)


def label(path: str) -> Json:
    fields = disk_at(path).get("label")
    return None if fields is None else {"osd_uuid": own_uuids(Device(path))[0], **fields}


use_tree()
replace("devices.number_of", lambda path: disk_at(path).get("number"))
replace("devices.read", read_on_node)
replace("devices.label", label)
replace("prepare_osds.make", lambda device, *_: [0, device.name, device.shown, ""])
replace("program.Cluster", FakeCeph)
main()
