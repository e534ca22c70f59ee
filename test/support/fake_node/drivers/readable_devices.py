"""Prints those of the devices in its arguments whose labels the scripts may read."""

import json
import sys

from scripts.devices import Device

from .tree import ROOT, use_tree

use_tree()
devices = {name: Device(f"{ROOT}/dev/{name}") for name in sys.argv[1:]}
print(json.dumps([name for name, device in devices.items() if not device.is_served() and not device.holders()]))
