"""Runs prepare_osds.py on real devices without Ceph, and prints what each search for copies of labels has found. The argument is ANSWER."""

import json
import sys

from scripts.devices import Device, own_uuids
from scripts.new_osd import label_uuids
from scripts.prepare_osds import main
from scripts.program import Json

from ..ceph import FakeCeph
from ..replacing import replace

searches: list[list[str]] = []


def search_copies(device: Device) -> set[str]:
    found = label_uuids(device)
    searches.append(sorted(found))
    return found


def make(device: Device, *_: object) -> Json:
    search_copies(device)
    return [0, own_uuids(device)[0], device.shown, ""]


replace("devices.ANSWER", sys.argv[1])
replace("new_osd.label_uuids", search_copies)
replace("prepare_osds.make", make)
replace("program.Cluster", FakeCeph)
main()
print(json.dumps(searches))
