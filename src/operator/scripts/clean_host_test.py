import fcntl
from collections.abc import Iterator
from contextlib import contextmanager
from multiprocessing import Pipe, Process
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Optional
from unittest.mock import Mock

from fake_node import FSID, OSD_UUID
from fake_node.case import FolderTest, NodeTest, write_file
from fake_node.replacing import returning

from .clean_host import clean, clean_folders, clean_volumes
from .devices import Device, entries
from .lvm import own_volumes


class CleanupOfDisks(NodeTest):
    def test_wipes_a_disk_of_the_cluster(self) -> None:
        disk = self.new_osd_disk(fsid=FSID)
        clean(disk, uuids=set())
        self.assert_wiped(disk)

    def test_spares_a_disk_of_another_cluster(self) -> None:
        disk = self.new_osd_disk(fsid="other")
        clean(disk, uuids=set())
        self.assert_kept(disk)

    def test_spares_a_disk_without_an_fsid_whose_osd_the_cluster_does_not_know(self) -> None:
        disk = self.new_osd_disk(fsid="")
        clean(disk, uuids=set())
        self.assert_kept(disk)

    def test_spares_the_raw_block_volume_of_a_pod(self) -> None:
        disk = self.new_osd_disk(fsid=FSID)
        self.give_to_pod(disk)
        self.assertEqual(clean(disk, uuids=set()), f"podVolume device={disk.path} volume=pvc-1")
        self.assert_kept(disk)

    def clean_view(self, luks_header: Optional[dict[str, str]]) -> Device:
        """Cleans the decrypted view of an OSD of the cluster, and returns the device below it."""
        view, lower = self.new_osd_disk(fsid=FSID), self.new_disk()
        view.shown = "claim-block-dmcrypt"
        self.replace("luks.below", returning(lower))
        self.replace("luks.header_of", returning(luks_header))
        clean(view, uuids=set())
        return lower

    def test_wipes_the_encrypted_volume_below_a_view_of_the_cluster(self) -> None:
        self.assert_wiped(self.clean_view(luks_header={}))

    def test_spares_the_device_below_a_view_if_it_has_no_luks_header(self) -> None:
        self.assert_kept(self.clean_view(luks_header=None))

    def test_fails_and_keeps_the_label_if_it_cannot_overwrite_a_disk(self) -> None:
        disk = self.new_osd_disk(fsid=FSID)
        self.replace("sanitize.sanitize", Mock(side_effect=OSError(5, "Input/output error")))
        self.assertEqual(clean(disk, uuids=set()), f"unwritable device={disk.path} words=Input/output error")
        self.assert_kept(disk)

    def test_reports_the_least_thorough_fate_of_the_volumes_on_a_disk(self) -> None:
        disk = self.new_disk()
        group = self.lvm.add_group(disk)
        for name in ("osd-block-u", "osd-block-v"):
            self.lvm.add_volume(group, name, cluster_fsid=FSID, type="block")
        fates: dict[str, str] = {}
        self.replace("clean_host.fates", fates)
        self.replace("sanitize.sanitize", Mock(side_effect=["slow", "discarded"]))
        self.assertEqual(clean_volumes(), [disk.path])
        self.assertEqual(fates, {disk.path: "slow"})

    def test_takes_only_the_logical_volumes_with_the_clusters_fsid(self) -> None:
        for fsid in (FSID, "other"):
            self.lvm.add_volume(self.lvm.add_group(self.new_disk()), cluster_fsid=fsid, osd_fsid=OSD_UUID, type="block")
        self.assertEqual([volume.tags["cluster_fsid"] for volume in own_volumes(self.lvm)], [FSID])


def hold_lock(path: Path, pipe: Connection) -> None:
    with open(path, "w") as file:
        fcntl.lockf(file, fcntl.LOCK_EX)
        pipe.send("locked")
        pipe.recv()


@contextmanager
def locked_by_another_process(path: Path) -> Iterator[None]:
    ours, theirs = Pipe()
    process = Process(target=hold_lock, args=(path, theirs))
    process.start()
    ours.recv()
    try:
        yield
    finally:
        ours.send("done")
        process.join()


class CleanupOfFolders(FolderTest):
    def setUp(self) -> None:
        super().setUp()
        self.replace("clean_host.DATA", str(self.folder))
        self.replace("clean_host.mon_key", "key")

    def add_files(self, *paths: str) -> None:
        for path in paths:
            write_file(self.folder / path, "")

    def add_own_mon(self) -> None:
        write_file(self.folder / "mon-a/data/keyring", "[mon.]\nkey = key\n")
        self.add_files("mon-a/data/store.db/LOCK")

    def assert_left(self, names: list[str]) -> None:
        self.assertEqual(entries(self.folder), names)

    def test_removes_the_clusters_folders(self) -> None:
        self.add_own_mon()
        self.add_files("rook-ceph/log/a", "exporter/socket")
        clean_folders()
        self.assert_left([])

    def test_removes_the_stores_that_a_recovery_has_left(self) -> None:
        write_file(self.folder / "set-aside/first/mon-a/data/keyring", "[mon.]\nkey = key\n")
        write_file(self.folder / "set-aside/second/mon-d/data/keyring", "[mon.]\nkey = before the recovery\n")
        for folder in ("set-aside/second/mon-d", "recovery-unfinished"):
            write_file(self.folder / folder / "data/store.db/1.sst", FSID)
        clean_folders()
        self.assert_left([])

    def test_keeps_and_reports_a_store_of_another_cluster_that_was_set_aside(self) -> None:
        write_file(self.folder / "set-aside/first/mon-a/data/keyring", "[mon.]\nkey = another\n")
        self.assertEqual(clean_folders(), ([], [["/var/lib/rook/set-aside/first/mon-a", "foreignMon"]]))
        self.assert_left(["set-aside"])

    def test_finishes_only_its_own_half_removed_stores(self) -> None:
        for fsid in (FSID, "another"):
            write_file(self.folder / f"removing-{fsid}-b/keyring", "[mon.]")
        clean_folders()
        self.assert_left(["removing-another-b"])

    def test_follows_no_link_to_a_store(self) -> None:
        write_file(self.folder / "backup/first/mon-a/data/keyring", "[mon.]\nkey = key\n")
        (self.folder / "set-aside").symlink_to("backup")
        clean_folders()
        self.assertEqual(entries(self.folder / "backup/first"), ["mon-a"])

    def test_keeps_the_store_of_a_mon_that_runs(self) -> None:
        self.add_own_mon()
        with locked_by_another_process(self.folder / "mon-a/data/store.db/LOCK"), self.assertRaisesRegex(OSError, "a mon still uses it"):
            clean_folders()
        self.assert_left(["mon-a"])

    def test_keeps_a_users_folder_with_the_name_of_a_mon(self) -> None:
        self.add_files("mon-backup/store.tar")
        clean_folders()
        self.assert_left(["mon-backup"])

    def test_keeps_a_users_files_and_the_sockets_of_other_clusters(self) -> None:
        self.add_files("rook-ceph/notes", "exporter/socket")
        clean_folders()
        self.assert_left(["exporter", "rook-ceph"])
