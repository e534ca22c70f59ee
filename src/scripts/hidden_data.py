"""
Data that blkid cannot find: a closed volume of VeraCrypt or plain dm-crypt has no signature. A disk after `wipefs` looks the same, so only
devices that are likely to be someone else's have to begin with zeros.
"""

import os
import re

from .devices import DEV, PATIENCE, UDEV, WANTED, Device, MiB, Refused, read, run
from .partitions import divider_of

# Linux data, LVM and RAID in an MBR; the same, and Ceph's data and block, by the first part of their GUIDs
LINUX_TYPES = ("0x83", "0x8e", "0xfd", "0fc63daf", "e6d6d379", "a19d880f", "4fbd7e29", "cafecafe")


def is_usb(device: Device) -> bool:
    """A node may lack udev, and udev gives some disks in USB cases the bus `ata`. So the path in sysfs counts too."""
    record = read(f"{UDEV}/data/b{device.number}").splitlines()
    return "E:ID_BUS=usb" in record or re.search(r"/usb\d+/", device.sys) is not None


def disk_of(partition: Device) -> Device:
    name = os.path.basename(os.path.dirname(partition.sys))
    return Device(f"{DEV}/{name.replace('!', '/')}")


def partition_type(partition: Device) -> str:
    number = read(partition.sys + "/partition")
    found = run("partx", "--raw", "--noheadings", "--output", "TYPE", "--nr", number, disk_of(partition).path, seconds=PATIENCE)
    return found.stdout.strip() or "unknown"


def may_have_data(device: Device) -> bool:
    # a disk that this cluster has divided was taken as a whole
    if device.is_partition() and divider_of(disk_of(device)) == WANTED["fsid"]:
        return False
    return bool(run("head", "-c", str(MiB), device.path, seconds=PATIENCE).stdout != "\0" * MiB)


def refuse_hidden_data(device: Device) -> None:
    """Raises Refused for a USB device, or a partition of another operating system, unless its first MiB is blank."""
    if is_usb(device) and may_have_data(device):
        raise Refused("usbWithData")
    if device.is_partition():
        kind = partition_type(device)
        if kind.split("-")[0] not in LINUX_TYPES and may_have_data(device):
            raise Refused("partitionWithData", kind)
