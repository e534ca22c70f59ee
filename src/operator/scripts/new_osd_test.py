from pathlib import Path

from fake_node import OSD_UUID
from fake_node.case import FolderTest, NodeTest, write_file

from .devices import WANTED, GiB, Refused
from .new_osd import STARTED, mkfs, new_osd, secrets_of
from .program import Json

# in the words of Ceph 20.2.4
KEY_REFUSED = """monclient(hunting): handle_auth_bad_method failed to auth with my available methods: (13) Permission denied
failed to fetch mon config (--no-mon-config to skip)"""


def destroyed_osd(osd_id: int, device_class: str, gib: int) -> Json:
    """Its entry in `osd tree`."""
    return {"id": osd_id, "name": f"osd.{osd_id}", "status": "destroyed", "device_class": device_class, "crush_weight": gib / 1024}


class HardDiskThatTakesTheIdOfADestroyedOsd(NodeTest):
    def ceph_changes(self, *destroyed: Json, requested_class: str = "") -> list[str]:
        """Creates an OSD on a hard disk of 512 GiB."""
        WANTED.update(reuse=[1, 2], deviceClass=requested_class)
        disk = self.new_disk(512 * GiB)
        write_file(Path(disk.sys, "queue/rotational"), "1")
        self.ceph.tree = list(destroyed)
        new_osd(self.ceph, [], OSD_UUID, secrets_of("key", requested_class), [disk])
        return self.ceph.changes

    def test_takes_one_of_its_class(self) -> None:
        self.assertEqual(self.ceph_changes(destroyed_osd(1, "ssd", 512), destroyed_osd(2, "hdd", 400)), ["osd new 2"])

    def test_takes_one_of_the_class_that_the_spec_requests(self) -> None:
        changes = self.ceph_changes(destroyed_osd(1, "hdd", 512), destroyed_osd(2, "cold", 400), requested_class="cold")
        self.assertEqual(changes, ["osd new 2"])

    def test_takes_the_one_with_the_nearest_weight(self) -> None:
        self.assertEqual(self.ceph_changes(destroyed_osd(1, "hdd", 100), destroyed_osd(2, "hdd", 500)), ["osd new 2"])

    def test_keeps_no_weight_above_its_size(self) -> None:
        self.assertEqual(self.ceph_changes(destroyed_osd(1, "hdd", 4000)), ["osd new 1", "osd crush reweight 0.5000"])

    def test_gets_the_class_that_the_spec_requests(self) -> None:
        changes = self.ceph_changes(destroyed_osd(1, "hdd", 512), requested_class="cold")
        self.assertEqual(changes, ["osd new 1", "osd crush rm-device-class", "osd crush set-device-class cold"])

    def test_does_not_keep_the_class_of_another_kind_of_disk(self) -> None:
        changes = self.ceph_changes(destroyed_osd(1, "ssd", 100))
        self.assertEqual(changes, ["osd new 1", "osd crush rm-device-class", "osd crush set-device-class hdd"])

    def test_keeps_the_class_of_a_disk_like_itself(self) -> None:
        self.assertEqual(self.ceph_changes(destroyed_osd(1, "ssd", 512)), ["osd new 1"])

    def test_keeps_a_users_own_class(self) -> None:
        self.assertEqual(self.ceph_changes(destroyed_osd(1, "cold", 100)), ["osd new 1"])


class NewOsd(NodeTest):
    def test_waits_until_the_mon_accepts_its_key(self) -> None:
        number = new_osd(self.ceph, [], OSD_UUID, secrets_of("key", None), [self.new_disk()])
        self.assertEqual(self.ceph.users_read, [f"osd.{number}"])


class Mkfs(FolderTest):
    def install_osd_that_fails(self, times: int, words: str) -> None:
        """Each of its runs adds a line to the file `runs`. Time passes only in pauses."""
        runs = self.folder / "runs"
        self.install_tool("ceph-osd", f'echo >>{runs}; [ "$(wc -l <{runs})" -gt {times} ] || {{ echo "{words}" >&2; exit 1; }}')
        pauses: list[float] = []
        self.replace("new_osd.pause", pauses.append)
        self.replace("new_osd.clock", lambda: STARTED + sum(pauses))

    def runs(self) -> int:
        return len((self.folder / "runs").read_text().splitlines())

    def test_is_repeated_while_the_mon_refuses_the_new_key(self) -> None:
        self.install_osd_that_fails(3, KEY_REFUSED)
        mkfs(3, "u", "/data", "key")
        self.assertEqual(self.runs(), 4)

    def test_gives_up_on_a_key_that_the_mon_never_accepts(self) -> None:
        self.install_osd_that_fails(1000, KEY_REFUSED)
        with self.assertRaises(Refused) as raised:
            mkfs(3, "u", "/data", "key")
        self.assertEqual(raised.exception.answer, ["mkfsFailed", "1", "the mons have refused the new OSD's key for 30 s"])

    def test_is_not_repeated_after_another_failure(self) -> None:
        self.install_osd_that_fails(1, "ObjectStore::mkfs failed with error (5) Input/output error")
        with self.assert_refuses("mkfsFailed"):
            mkfs(3, "u", "/data", "key")
        self.assertEqual(self.runs(), 1)

    def test_asks_the_mons_and_passes_defaults_that_they_override(self) -> None:
        WANTED["mkfsDefaults"] = {"bluestore_elastic_shared_blobs": "false"}
        self.install_tool("ceph-osd", 'echo "$*" >&2; exit 1')
        with self.assertRaises(Refused) as raised:
            mkfs(3, "u", "/data", "key")
        arguments = raised.exception.answer[2]
        self.assertRegex(arguments, r"^--mkfs -i 3 .* --default-bluestore_elastic_shared_blobs=false .* --keyring /data/keyring ")
        self.assertNotIn("--no-mon-config", arguments)
