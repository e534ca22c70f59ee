"""The encrypted OSDs on a node's logical volumes, for `jackdaw recover`. Their tags name them also while they are locked."""

from typing import Optional

from .devices import Device, Refused, device_at
from .luks import opened, opens, unlock
from .lvm import Lvm, Volume, is_block
from .program import Json


def parts_of(lvm: Lvm, block: Volume) -> dict[str, Device]:
    """The OSD's encrypted devices, by the names that activate_osd.py gives their views. Raises OSError if one is missing."""
    parts = {}
    for part in ("block", "db", "wal"):
        value = block.tags.get(f"{part}_uuid")
        if not value:
            continue
        volume = next((each for each in lvm.volumes if each.uuid == value), None)
        # ceph-volume also takes a partition for the database
        device = lvm.activate(volume) if volume else device_at(f"/dev/disk/by-partuuid/{value}")
        if device is None:
            raise OSError(f"its device {block.tags.get(f'{part}_device', value)} is missing")
        parts[value] = device
    return parts


def try_passphrase(lvm: Lvm, block: Volume, passphrase: str, unlocks: bool) -> Json:
    """An unlocked view stays: the OSD's next start uses it."""
    try:
        parts = parts_of(lvm, block)
        if not parts or not all(opens(device, passphrase) for device in parts.values()):
            return {"passphrase": "wrong"}
        for name, device in parts.items():
            if unlocks and opened(device) is None:
                unlock(device, name, passphrase)
    except (OSError, Refused) as why:
        return {"unreadable": str(why)}
    return {"passphrase": "fits"}


def encrypted_osds(passphrases: dict[str, str], unlocks_of: Optional[str]) -> list[Json]:
    """
    See `FoundOsd` in src/cli/recover/node-program.ts. It activates only the volumes for whose uuid it has a passphrase, and unlocks only
    those of the cluster `unlocks_of`.
    """
    lvm, found = Lvm(), []
    for block in list(lvm.volumes):
        tags = block.tags
        if not (is_block(block) and tags.get("encrypted") == "1" and tags.get("osd_id", "").isdigit()):
            continue
        uuid, fsid = tags.get("osd_fsid", ""), tags.get("cluster_fsid", "")
        tried = try_passphrase(lvm, block, passphrases[uuid], fsid == unlocks_of) if uuid in passphrases else {}
        found.append({"id": int(tags["osd_id"]), "uuid": uuid, "fsid": fsid, "isEncrypted": True, **tried})
    return found
