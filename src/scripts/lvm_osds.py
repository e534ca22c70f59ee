"""
OSDs on logical volumes: encrypted ones, and those with a metadata device.

The volumes exist before Ceph knows the OSD, and the tag `osd_id` of its block volume is written last. So a later Job finds all that an
interrupted one has left.
"""

import uuid
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Callable, Optional

from .devices import WANTED, Device, GiB, MiB, Refused, log, wipe
from .luks import encrypt, lock_node, new_passphrase, unlock
from .lvm import Group, Lvm, Volume
from .new_osd import Cluster, Json, create_store, make_key, new_osd, release, secrets_of

# ceph-volume's word for a tag without a value
UNSET = "null"


@dataclass
class LvmOsd:
    block: Volume
    device_class: str = ""

    @property
    def id(self) -> int:
        return int(self.block.tags["osd_id"])

    @property
    def uuid(self) -> str:
        return self.block.tags["osd_fsid"]

    @property
    def device(self) -> Device:
        return self.block.group.members[0]

    @property
    def numbers(self) -> list[Optional[str]]:
        """Those of the devices by which a spec may select it."""
        return [self.block.number, *(member.number for member in self.block.group.members)]

    def told(self) -> list[Json]:
        """For the answer: whether it is encrypted, and the names of group and volume unless they derive from its uuid."""
        names = [self.block.group.name, self.block.name]
        for usual in (f"osd-block-{self.uuid}", f"ceph-{self.uuid}"):
            if names[-1] != usual:
                break
            names.pop()
        return [int(self.block.tags.get("encrypted") == "1"), *names]


def own_volumes(lvm: Lvm, osd_uuid: Optional[str] = None) -> list[Volume]:
    """This cluster's volumes, or those of one OSD; block volumes come last."""
    own = [each for each in lvm.volumes if each.tags.get("cluster_fsid") == WANTED["fsid"]]
    return sorted((each for each in own if osd_uuid in (None, each.tags.get("osd_fsid"))), key=is_block)


def is_block(volume: Volume) -> bool:
    return volume.tags.get("type") == "block"


def finished_osds(lvm: Lvm) -> list[LvmOsd]:
    return [LvmOsd(volume) for volume in own_volumes(lvm) if is_block(volume) and volume.tags.get("osd_id", "").isdigit()]


def clear_unfinished(lvm: Lvm, connect: Callable[[], Cluster]) -> None:
    """Removes what an interrupted Job left. No such OSD ever had a Deployment."""

    def unfinished() -> set[str]:
        return {each.tags["osd_fsid"] for each in own_volumes(lvm) if each.tags.get("osd_id") == UNSET and "osd_fsid" in each.tags}

    if not unfinished():
        return
    lock_creation(lvm)
    uuids = unfinished()
    kept = {osd["uuid"] for osd in release(connect(), uuids)}
    for value in sorted(uuids - kept):
        log("removing the unfinished OSD", value)
        for volume in own_volumes(lvm, value):
            lvm.remove(volume)


def lock_creation(lvm: Lvm) -> None:
    """The Pod of a deleted Job may still be at work."""
    lock_node("prepare")
    lvm.read()


def remove_foreign(lvm: Lvm, device: Device) -> None:
    """Empties a device that belongs to another cluster."""
    volume, group = lvm.volume_at(device), lvm.group_on(device)
    log(device.path, "will be wiped: it contains an OSD of cluster", lvm.owner_of(device))
    for each in [volume] if volume else lvm.volumes_in(group) if group else []:
        lvm.remove(each)
    if group is not None:
        lvm.remove_group(group)


def missing_osds(lvm: Lvm, device: Device) -> int:
    """How many OSDs are still to be created on a device that belongs to a cluster. Raises Refused if it is of no use for data."""
    owner, volume, group = lvm.owner_of(device), lvm.volume_at(device), lvm.group_on(device)
    if owner != WANTED["fsid"]:
        raise Refused("foreign", owner)
    volumes = [volume] if volume else lvm.volumes_in(group) if group else []
    for each in volumes:
        if "retired" in each.tags:
            raise Refused("retiredVolume", each.tags["retired"], each.path)
    if volumes and not any(map(is_block, volumes)):
        raise Refused("companion", "DB", volumes[0].tags.get("osd_fsid", ""))
    return max(0, slots_of(group, len(volumes) or 1) - len(volumes)) if group else 0


def slots_of(group: Group, otherwise: int) -> int:
    """The number of OSDs into which a group is divided. ceph-volume does not record it."""
    return int(group.tags.get("osds", otherwise))


def metadata_extents(lvm: Lvm, metadata: Device, wanted: Json) -> dict[str, int]:
    """The sizes of an OSD's volumes on a metadata device that has a group. Raises Refused if they do not fit."""
    group = lvm.group_on(metadata)
    assert group is not None
    wal = -(-wanted.get("walMiB", 0) * MiB // group.extent_bytes)
    db = wanted.get("databaseMiB", 0) * MiB // group.extent_bytes or min(group.extents // max(1, wanted["sharing"]), group.free) - wal
    if db + wal > group.free or db * group.extent_bytes < GiB - 2 * group.extent_bytes:
        raise Refused("metadataFull", wanted["metadataDevice"], str(group.free * group.extent_bytes // MiB))
    return {"db": db, **({"wal": wal} if wal else {})}


def add_osds(lvm: Lvm, cluster: Cluster, device: Device, metadata: Optional[Device], wanted: Json) -> Iterator[LvmOsd]:
    """
    Creates the OSDs that a device lacks. The caller has checked that it and the metadata device are empty or this cluster's. `wanted` has
    the layout, `count`, `deviceClass`, and `sharing`: the number of all OSDs for the metadata device. Raises Refused.
    """
    lock_creation(lvm)
    own = {"cluster_fsid": WANTED["fsid"]}
    if metadata is not None and metadata.kind() != "lvm" and lvm.group_on(metadata) is None:
        lvm.create_group(f"ceph-{uuid.uuid4()}", metadata, own)
    for _ in range(wanted["count"] if lvm.owner_of(device) is None else missing_osds(lvm, device)):
        value = str(uuid.uuid4())
        tags = {**own, "cluster_name": "ceph", "osd_fsid": value, "osd_id": UNSET}
        whole = metadata and lvm.volume_at(metadata)
        if whole and whole.tags:
            raise Refused("metadataFull", wanted["metadataDevice"], "0")
        sizes = metadata_extents(lvm, metadata, wanted) if metadata and not whole else {}
        volumes = {"block": block_volume(lvm, device, wanted["count"], {**tags, "type": "block"})}
        if whole:
            lvm.retag(whole, {**tags, "type": "db"})
            volumes["db"] = whole
        for part, extents in sizes.items():
            group = lvm.group_on(metadata) if metadata else None
            assert group is not None
            volumes[part] = lvm.create_volume(group, f"osd-{part}-{value}", extents, {**tags, "type": part})
        yield LvmOsd(fill(lvm, cluster, volumes, tags, wanted), wanted["deviceClass"])


def block_volume(lvm: Lvm, device: Device, count: int, tags: dict[str, str]) -> Volume:
    volume = lvm.volume_at(device)
    if volume is not None:
        lvm.retag(volume, tags)
        return volume
    value = tags["osd_fsid"]
    group = lvm.group_on(device) or lvm.create_group(f"ceph-{value}", device, {"cluster_fsid": WANTED["fsid"], "osds": str(count)})
    return lvm.create_volume(group, f"osd-block-{value}", min(group.free, group.extents // slots_of(group, count)), tags)


def fill(lvm: Lvm, cluster: Cluster, volumes: dict[str, Volume], begun: dict[str, str], wanted: Json) -> Volume:
    """Creates an OSD on its volumes, and returns the block volume. Ceph's mons keep the passphrase, as they do for ceph-volume."""
    value, key, passphrase = begun["osd_fsid"], make_key(), new_passphrase() if wanted.get("isEncrypted") else None
    lockbox = {"cephx_lockbox_secret": make_key(), "dmcrypt_key": passphrase} if passphrase else {}
    ids = [osd["osd"] for osd in cluster.command("osd dump")["osds"]]
    number = new_osd(cluster, ids, value, {**secrets_of(key, wanted["deviceClass"]), **lockbox})
    log(f"creating osd.{number} on", ", ".join(volume.path for volume in volumes.values()))
    parts = {}
    for part, volume in volumes.items():
        device = lvm.activate(volume)
        wipe(device)
        if passphrase:
            encrypt(device, passphrase)
        parts["block" if part == "block" else f"block.{part}"] = unlock(device, volume.uuid, passphrase) if passphrase else device
    create_store(number, value, key, parts)
    tags = {
        **begun,
        "osd_id": str(number),
        "encrypted": "1" if passphrase else "0",
        "cephx_lockbox_secret": lockbox.get("cephx_lockbox_secret", ""),
        "crush_device_class": wanted["deviceClass"],
        "objectstore": "bluestore",
        "osdspec_affinity": "",
        "vdo": "0",
        "with_tpm": "0",
    }
    for part, volume in volumes.items():
        tags.update({f"{part}_device": volume.path, f"{part}_uuid": volume.uuid})
    for part, volume in reversed(volumes.items()):
        lvm.retag(volume, {**tags, "type": part})
    return lvm.current(volumes["block"])
