"""The base class of tests in which sparse files are the disks. The tools that read and write them are real."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Optional
from unittest import TestCase, mock

from scripts.devices import LABEL, WANTED, Device, GiB, MiB, Refused, run
from scripts.program import GivesUp, Json

from . import OSD_UUID
from .ceph import FakeCeph
from .lvm import FakeLvm
from .replacing import replace, returning

# each new disk has this, so that a test can tell whether it was wiped
DATA, DATA_AT = b"data", MiB


def write_at(device: Device, start: int, content: bytes) -> None:
    with open(device.path, "r+b") as file:
        file.seek(start)
        file.write(content)


def write_file(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def write_label(device: Device, uuid: str = OSD_UUID, fsid: str = "other", start: int = 0) -> None:
    """Writes the label of an OSD in a simple form, which `read_label` understands."""
    write_at(device, start, b"\n".join([LABEL, uuid.encode(), fsid.encode(), b""]))


def read_label(path: str) -> Optional[dict[str, str]]:
    with open(path, "rb") as file:
        lines = file.read(200).split(b"\n")
    return {"osd_uuid": lines[1].decode(), "ceph_fsid": lines[2].decode(), "whoami": "3"} if lines[0] == LABEL else None


def has_data(device: Device) -> bool:
    with open(device.path, "rb") as file:
        file.seek(DATA_AT)
        return file.read(len(DATA)) == DATA


def run_without_direct_io(*command: str, **options: object) -> Json:
    """Not every file system has O_DIRECT."""
    return run(*(word.replace("direct,", "") for word in command), **options)


class FolderTest(TestCase):
    """Each test has a temporary folder, and its own WANTED and stand-ins."""

    def setUp(self) -> None:
        folder = TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name).resolve()
        self.set_items(WANTED)
        self.replace("devices.log", returning(None))
        self.replace("devices.ANSWER", str(self.folder / "answer"))

    def replace(self, target: str, stand_in: object) -> None:
        self.addCleanup(replace(target, stand_in))

    def set_items(self, mapping: object, **items: object) -> None:
        """Changes a mapping, such as `os.environ`, until the test ends."""
        patch = mock.patch.dict(mapping, items)
        patch.start()
        self.addCleanup(patch.stop)

    def install_tool(self, name: str, shell_commands: str) -> None:
        tool = self.folder / "bin" / name
        write_file(tool, f"#!/bin/sh\n{shell_commands}\n")
        tool.chmod(0o755)
        self.set_items(os.environ, PATH=f"{tool.parent}:{os.environ['PATH']}")

    def answer(self) -> str:
        return (self.folder / "answer").read_text()

    @contextmanager
    def assert_refuses(self, code: str) -> Iterator[None]:
        with self.assertRaises((Refused, GivesUp)) as raised:
            yield
        self.assertEqual(raised.exception.args[0].split(" ")[0], code)


class NodeTest(FolderTest):
    """The programs see only `self.disks`, `self.lvm` and `self.ceph`."""

    def setUp(self) -> None:
        super().setUp()
        self.disks: list[Device] = []
        self.pod_volumes: dict[str, str] = {}
        self.ceph = FakeCeph()
        self.lvm = FakeLvm(self.new_disk)
        self.replace("devices.devices", returning(self.disks))
        self.replace("devices.label", read_label)
        self.replace("devices.run", run_without_direct_io)
        self.replace("program.Cluster", returning(self.ceph))
        self.replace("lvm.Lvm", returning(self.lvm))
        self.replace("pod_volumes.mapped_volumes", returning(self.pod_volumes))
        self.replace("luks.LOCKS", str(self.folder))
        self.replace("luks.mappings", returning({}))
        self.replace("luks.close", returning(None))
        self.replace("gate.LOCK_ATTEMPTS", 1)
        self.replace("partitions.wait_for_udev", returning(None))
        self.replace("partitions.possible_labels", returning([]))
        self.replace("claim_devices.absent_roles", returning([]))
        self.replace("prepare_osds.mounts", returning({}))
        # like the real one, it fails for a device that has not passed the gate
        self.replace("new_osd.create_store", lambda number, uuid, key, parts, *flags: [part.target for part in parts.values()])

    def new_disk(self, size: int = 6 * GiB) -> Device:
        """A disk with data, but without a signature."""
        name = f"disk{len(self.disks)}"
        write_file(self.folder / "dev" / name, "")
        write_file(self.folder / "sys" / name / "size", str(size // 512))
        device = Device(str(self.folder / "dev" / name), "disk")
        device.name, device.number, device.sys = name, f"8:{len(self.disks)}", str(self.folder / "sys" / name)
        os.truncate(device.path, size)
        write_at(device, DATA_AT, DATA)
        self.disks.append(device)
        return device

    def new_osd_disk(self, uuid: str = OSD_UUID, fsid: str = "other") -> Device:
        device = self.new_disk()
        write_label(device, uuid, fsid)
        return device

    def give_to_pod(self, device: Device) -> None:
        """Makes it the raw block volume pvc-1 of a Pod."""
        self.pod_volumes[device.sys] = "pvc-1"

    def assert_kept(self, *devices: Device) -> None:
        for device in devices:
            self.assertTrue(has_data(device), f"{device.name} was wiped")

    def assert_wiped(self, *devices: Device) -> None:
        for device in devices:
            self.assertFalse(has_data(device), f"{device.name} still has its data")
