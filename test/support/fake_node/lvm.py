"""LVM in memory."""

from typing import Callable

from scripts.devices import Device, MiB
from scripts.lvm import Group, Lvm, Volume, tags_of

from . import OSD_UUID

EXTENT_BYTES, EXTENTS = 4 * MiB, 1500


class FakeLvm(Lvm):
    """The content of each volume is a disk of its own."""

    def __init__(self, new_disk: Callable[[], Device]) -> None:
        self.members, self.groups, self.volumes, self.failure = [], [], [], None
        self.new_disk = new_disk
        self.contents: dict[str, Device] = {}

    def read(self) -> None:
        pass

    def activate(self, volume: Volume) -> Device:
        return self.contents[volume.uuid]

    def add_group(self, *members: Device, name: str = "ceph-" + OSD_UUID) -> Group:
        self.members += members
        self.groups.append(Group(name, {}, list(members), EXTENT_BYTES, EXTENTS, EXTENTS))
        return self.groups[-1]

    def add_volume(self, group: Group, name: str = "osd-block-u", **tags: str) -> Volume:
        content = self.new_disk()
        self.contents[content.path] = content
        self.volumes.append(Volume(group, name, content.path, tags, EXTENTS, content.number))
        return self.volumes[-1]

    def run(self, *command: str) -> str:
        verb, target = command[0], command[-1]
        added, deleted = tags_after("--addtag", command), tags_after("--deltag", command)
        volumes = {volume.path: volume for volume in self.volumes}
        groups = {group.name: group for group in self.groups}
        if verb == "vgcreate":
            self.groups.append(Group(command[-2], added, [self.members[-1]], EXTENT_BYTES, EXTENTS, EXTENTS))
        elif verb == "lvcreate":
            self.add_volume(groups[target], command[-2], **added)
        elif verb == "lvremove":
            self.volumes.remove(volumes[target])
        else:
            changed = volumes.get(target) or groups[target]
            changed.tags = {**{name: value for name, value in changed.tags.items() if name not in deleted}, **added}
        return ""


def tags_after(option: str, command: tuple[str, ...]) -> dict[str, str]:
    return tags_of(",".join(tag for word, tag in zip(command, command[1:]) if word == option))
