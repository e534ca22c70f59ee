"""The devices of `deviceTree`, whose folder is in the variable ROOT."""

import os

from scripts.devices import read

from ..replacing import replace

ROOT = os.environ["ROOT"]


def use_tree() -> None:
    replace("devices.DEV", ROOT + "/dev")
    replace("devices.SYS", ROOT + "/sys")
    replace("devices.UDEV", ROOT + "/udev")
    replace("devices.ANSWER", ROOT + "/answer")
    replace("pod_volumes.PROC", ROOT + "/proc")
    # a device of the tree is a file that contains its number
    replace("devices.number_of", lambda path: read(path) or None)
