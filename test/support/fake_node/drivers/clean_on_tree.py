"""
Runs clean_host.py on a tree, and prints the names of the devices that it has opened and wiped. Each device contains an OSD of the cluster.
The variable FAILS says which of them fail, and how. KEY is the cluster's mon key.
"""

import json
import os
from contextlib import suppress
from subprocess import CompletedProcess

from scripts.clean_host import main
from scripts.devices import WANTED, Device, Refused, Unreadable, run
from scripts.program import Json

from ..replacing import replace, returning
from .tree import ROOT, use_tree

FAILS = json.loads(os.environ["FAILS"])
opened: set[str] = set()
labels_read: set[str] = set()
wiped: list[str] = []


def fails(path: str, how: str) -> bool:
    return bool(FAILS.get(os.path.basename(path)) == how)


def label(path: str) -> Json:
    opened.add(os.path.basename(path))
    if fails(path, "silent"):
        raise Refused("silent", "30")
    if fails(path, "ioError"):
        raise OSError("Input/output error")
    if fails(path, "noLabel") or (fails(path, "noLabelLater") and path in labels_read):
        raise Unreadable("bad crc")
    labels_read.add(path)
    return {"ceph_fsid": "another" if fails(path, "foreign") else WANTED["fsid"], "osd_uuid": path}


def partition_names(disk: Device) -> Json:
    opened.add(disk.name)
    return {}


def hold(device: Device) -> int:
    if fails(device.path, "inUse"):
        raise Refused("inUse")
    if fails(device.path, "unopenable"):
        raise Refused("unopenable", "No such device or address")
    return os.open(os.devnull, os.O_RDONLY)


def wipe(device: Device) -> None:
    if fails(device.path, "hangs"):
        raise Refused("silent", "30")
    if fails(device.path, "unwritable"):
        raise OSError(5, "Input/output error")
    wiped.append(device.name)


def run_only_grep(*command: str) -> Json:
    if command[0] == "grep":
        return run(*command)
    return CompletedProcess(command, 1, "", "device-mapper: remove failed:  Device or resource busy")


use_tree()
replace("clean_host.DATA", ROOT + "/data-dir")
replace("clean_host.mon_key", os.environ["KEY"])
replace("devices.label", label)
replace("devices.run", run_only_grep)
replace("gate.hold", hold)
replace("gate.wipe", wipe)
replace("lvm.is_physical_volume", returning(False))
replace("partitions.partition_names", partition_names)
# the script exits after it has answered with a failure
with suppress(SystemExit):
    main()
print(json.dumps({"opened": sorted(opened), "wiped": sorted(wiped)}))
