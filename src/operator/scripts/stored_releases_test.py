import json

from fake_node.case import FolderTest, write_file

from .devices import WANTED
from .program import Json
from .stored_releases import main


class StoredReleases(FolderTest):
    def add_store(self, mon: str, release: bytes, fsid: str = "own-fsid") -> None:
        data = self.folder / f"mon-{mon}/data"
        write_file(data / "store.db/000012.sst", f"...{fsid}...")
        (data / "min_mon_release").write_bytes(release)

    def releases(self, *mons: str) -> Json:
        WANTED.update(fsid="own-fsid", mons=mons)
        self.replace("find_stores.DATA", str(self.folder))
        main()
        return json.loads(self.answer())

    def test_are_those_of_all_stores_if_the_mons_are_unknown(self) -> None:
        self.add_store("a", b"reef\n")
        self.add_store("b", b"tentacle\n")
        self.assertEqual(self.releases(), ["reef", "tentacle"])

    def test_leave_out_the_store_of_a_former_mon(self) -> None:
        self.add_store("a", b"tentacle\n")
        self.add_store("d", b"reef\n")
        self.assertEqual(self.releases("d", "e"), ["reef"])

    def test_leave_out_the_store_of_another_cluster(self) -> None:
        self.add_store("a", b"tentacle\n", fsid="other")
        self.assertEqual(self.releases("a"), [])

    def test_leave_out_stores_that_cannot_be_read(self) -> None:
        self.add_store("a", b"\xff\x00\xfe")
        self.add_store("b", b"")
        write_file(self.folder / "mon-c/data/store.db", "no folder")
        self.add_store("d", b"reef\n")
        self.assertEqual(self.releases(), ["reef"])
