import json
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import Optional

from fake_node.case import FolderTest, write_file

from .devices import WANTED
from .program import GivesUp, Json
from .remove_stores import main

HOLD_LOCK = "import fcntl, sys; file = open(sys.argv[1], 'r+'); fcntl.lockf(file, fcntl.LOCK_EX); print(flush=True); sys.stdin.read()"


def stored_fsid(store: Path) -> Optional[str]:
    """Stands in for Ceph's tool."""
    return (store / "000012.sst").read_text() or None


class FormerStores(FolderTest):
    def setUp(self) -> None:
        super().setUp()
        self.data = self.folder / "rook"
        self.replace("remove_stores.DATA", str(self.data))
        self.replace("remove_stores.fsid_of", stored_fsid)
        WANTED.update(fsid="own", mons=["b"], validUntil=time.time() + 600)

    def add_store(self, folder: str, fsid: str = "own") -> Path:
        data = self.data / folder / "data"
        write_file(data / "store.db/000012.sst", fsid)
        # a store also names the peers of its cluster
        write_file(data / "store.db/000013.log", "...own...")
        write_file(data / "store.db/LOCK", "")
        write_file(data / "keyring", "[mon.]")
        return data

    def run_program(self) -> Json:
        main()
        return json.loads(self.answer())

    def test_are_removed_with_their_folders(self) -> None:
        self.add_store("mon-b")
        self.assertEqual(self.run_program(), {"removed": ["b"], "kept": []})
        self.assertEqual(os.listdir(self.data), [])

    def test_leave_other_mons_and_what_was_set_aside(self) -> None:
        stores = [self.add_store(folder) for folder in ("mon-a", "mon-bb", "mon-b.bak", "set-aside/2027/mon-b")]
        self.assertEqual(self.run_program(), {"removed": [], "kept": []})
        self.assertTrue(all((data / "keyring").exists() for data in stores))

    def test_of_another_cluster_remain(self) -> None:
        data = self.add_store("mon-b", fsid="other")
        self.assertEqual(self.run_program(), {"removed": [], "kept": []})
        self.assertTrue(data.exists())

    def test_that_cannot_be_read_remain(self) -> None:
        data = self.add_store("mon-b", fsid="")
        self.assertEqual(self.run_program()["kept"], [["b", "unreadable"]])
        self.assertTrue(data.exists())

    def test_behind_a_link_remain(self) -> None:
        data = self.add_store("volume")
        (self.data / "mon-b").symlink_to("volume")
        self.assertEqual(self.run_program()["kept"], [["b", "elsewhere"]])
        self.assertTrue(data.exists())

    def test_on_a_mounted_volume_remain(self) -> None:
        data = self.add_store("mon-b")
        self.replace("remove_stores.is_mount", lambda path: path == data.parent)
        self.assertEqual(self.run_program()["kept"], [["b", "elsewhere"]])
        self.assertTrue(data.exists())

    def test_with_a_copy_inside_remain(self) -> None:
        data = self.add_store("mon-b")
        write_file(data / "store.db.bak/000012.sst", "own")
        self.assertEqual(self.run_program()["kept"], [["b", "otherFiles"]])
        self.assertTrue(data.exists())

    def test_leave_a_copy_beside_them(self) -> None:
        self.add_store("mon-b")
        write_file(self.data / "mon-b/data.bak/keyring", "[mon.]")
        self.assertEqual(self.run_program()["removed"], ["b"])
        self.assertEqual(os.listdir(self.data / "mon-b"), ["data.bak"])

    def test_that_a_process_uses_remain(self) -> None:
        data = self.add_store("mon-b")
        command = [sys.executable, "-c", HOLD_LOCK, str(data / "store.db/LOCK")]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as mon:
            assert mon.stdout is not None
            mon.stdout.readline()
            self.assertRaisesRegex(GivesUp, "a process uses", main)
        self.assertTrue(data.exists())

    def test_remain_if_the_pod_starts_late(self) -> None:
        data = self.add_store("mon-b")
        WANTED.update(validUntil=time.time() - 1)
        self.assertRaisesRegex(GivesUp, "too late", main)
        self.assertTrue(data.exists())

    def test_that_are_half_removed_are_finished(self) -> None:
        write_file(self.data / "removing-own-b/keyring", "[mon.]")
        write_file(self.data / "removing-other-b/keyring", "[mon.]")
        self.run_program()
        self.assertEqual(os.listdir(self.data), ["removing-other-b"])
