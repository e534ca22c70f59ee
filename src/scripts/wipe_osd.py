"""
Closes and wipes the devices of an OSD that Ceph has destroyed. It can be interrupted at any point and run again.

Environment: WANTED (JSON, see removal/wipe-job.ts), CEPH_ARGS and /etc/ceph. With `retires`, the disk gets a mark that keeps new OSDs
off it. A disk that is gone or cannot be written is no failure: that is why disks are replaced.
"""

import os
from functools import partial
from typing import Callable

from .claim_devices import claim_devices, view_names
from .devices import RETIRED, WANTED, Device, Refused, coded, devices, hold, label, labels, log, wipe
from .luks import below, close, lock_node, mappings, opened
from .lvm import Lvm, Volume
from .lvm_osds import is_block, own_volumes
from .new_osd import Cluster, GivesUp, answering
from .passphrases import Vault

NUMBER, UUID = WANTED["osd"], WANTED["uuid"]
MARK = f"{RETIRED}{NUMBER}\n" if WANTED["retires"] else ""


def unless_broken(name: str, work: Callable[[], None]) -> None:
    try:
        work()
    except (Refused, OSError) as why:
        if "inUse" in why.args or "busy" in str(why):
            raise GivesUp(coded("stillInUse", device=name)) from None
        log(name, "could not be wiped:", why)


def wipe_device(device: Device, is_marked: bool = False) -> None:
    view = opened(device)
    if view is not None:
        close(view)
    handle = hold(device)
    try:
        wipe(device, MARK if is_marked else "")
    finally:
        os.close(handle)
    log("wiped", device.shown)


def wipe_volume(lvm: Lvm, volume: Volume) -> None:
    """The space on a metadata device stays in its group, for the next OSD. A disk with other OSDs keeps the retired volume, as its mark."""
    group = volume.group
    if not (is_block(volume) and WANTED["retires"]):
        if volume.is_cephs() and "cluster_fsid" not in group.tags:
            slots = ["--addtag", f"ceph.osds={len(lvm.volumes_in(group))}"] if is_block(volume) else []
            lvm.change("vgchange", "--addtag", f"ceph.cluster_fsid={WANTED['fsid']}", *slots, group.name)
        lvm.remove(volume)
        if is_block(volume):
            lvm.remove_group(group)
        return
    lvm.erase(volume)
    lvm.retag(volume, {"cluster_fsid": WANTED["fsid"], "retired": str(NUMBER)})
    if all(each.is_cephs() and "retired" in each.tags for each in lvm.volumes_in(group)):
        lvm.retire_group(group, MARK)


def wipe_volumes() -> None:
    lock_node("prepare")
    lvm = Lvm()
    if WANTED.get("isOnVolumes"):
        lvm.check()
    for volume in own_volumes(lvm, UUID):
        unless_broken(volume.path, partial(wipe_volume, lvm, volume))
    # what is left of a disk that was pulled
    for name, mapping in mappings().items():
        if UUID.replace("-", "--") in name and mapping.kind() == "lvm" and lvm.volume_at(mapping) is None:
            for each in filter(None, (opened(mapping), mapping)):
                unless_broken(name, partial(close, each))


def wipe_view(view: Device) -> None:
    """Closes the view of an encrypted claim. Its volume may have left the node, and another one may have its number now."""
    try:
        own, device = label(view.path), below(view)
    except (Refused, OSError):
        own, device = None, None
    close(view)
    if own and device and own.get("osd_uuid") == UUID:
        wipe_device(device)


def wipe_claims() -> None:
    for name in view_names().values():
        if name in mappings():
            unless_broken(name, partial(wipe_view, mappings()[name]))
    for device in claim_devices().values():
        unless_broken(device.shown, partial(wipe_device, device))
    if "vault" in WANTED:
        Vault().delete()


def main() -> None:
    if any(osd["uuid"] == UUID and "destroyed" not in osd["state"] for osd in Cluster().command("osd dump")["osds"]):
        raise GivesUp(coded("notDestroyed", osd=NUMBER))
    if "claims" in WANTED:
        wipe_claims()
    else:
        wipe_volumes()
    free = [device for device in devices() if not device.is_served() and not device.holders()]
    for device, own in zip(free, labels(free)):
        if own and own.get("osd_uuid") == UUID:
            unless_broken(device.shown, partial(wipe_device, device, "whoami" in own))


if __name__ == "__main__":
    answering(main)
