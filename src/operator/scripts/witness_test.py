import json
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest import TestCase
from unittest.mock import Mock, patch

from .witness_decision import Act, Daemon
from .witness_maps import Maps

with patch.dict(sys.modules, rados=Mock()):
    from . import witness
    from .witness_ceph import Session

mon_a = Daemon("mon", "a", "node1", ("192.0.2.1", 3300))
osd_0 = Daemon("osd", "0", "node1", ("192.0.2.1", 6800), process=11, up_from=5)
mds_a = Daemon("mds", "fs-a", "node1", ("192.0.2.1", 6801), process=12)
osd_1 = osd_0._replace(name="1", process=13)
osd_2 = Daemon("osd", "2", "node3", ("192.0.2.3", 6800), process=31, up_from=5)


def all_expendable(*daemons: Daemon) -> Maps:
    return Maps(frozenset(daemons), frozenset(daemons))


class Witness(TestCase):
    """The witness of mon.b. Its connections stay as a test sets them, and each look at the clock takes a tenth of a second."""

    def setUp(self) -> None:
        self.now = 0.0
        self.maps = all_expendable(mon_a, osd_0, osd_1, mds_a, osd_2)
        mons = [{"rank": rank, "name": name, "public_addrs": {"addrvec": []}} for rank, name in enumerate("abc")]
        self.status: Any = {"name": "b", "state": "leader", "quorum": [1, 2], "monmap": {"mons": mons, "stretch_mode": False}}
        self.to_own_mon: list[str] = []
        self.to_quorum: list[dict[str, Any]] = []
        self.refused = ""
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.rest_folder = Path(folder.name)

        self.witness = witness.Witness("b", folder.name)
        for patcher in (
            patch.object(witness, "time", monotonic=self.tick, time=self.tick),
            patch.object(witness, "in_session", self.in_session),
            patch.object(witness, "read_maps", lambda *_: self.maps),
            patch.object(self.witness, "say"),
            patch.object(self.witness.mon, "send", self.send),
            patch.object(self.witness.mon, "options"),
            patch.object(self.witness.connections, "dial"),
            patch.object(self.witness.connections, "listen"),
        ):
            patcher.start()
            self.addCleanup(patcher.stop)
        self.witness.take(self.maps)

    def tick(self) -> float:
        self.now += 0.1
        return self.now

    def send(self, prefix: str, **_: object) -> bytes:
        scores = {"reports": [{"rank": 2, "peer_scores": [{"peer_rank": 0, "peer_alive": False}]}]}
        answer = {"mon_status": self.status, "connection scores dump": scores}.get(prefix)
        if answer is None:
            self.to_own_mon.append(prefix)
        return json.dumps(answer).encode()

    def mon_command(self, text: str, _data: bytes) -> tuple[int, bytes, str]:
        """The witness of mon.c finds every daemon silent."""
        command = json.loads(text)
        del command["format"]
        if command["prefix"] == "config-key dump":
            vote = {"silent": [each.in_vote for each in self.maps.watched], "at": self.now}
            return 0, json.dumps({"jackdaw/witness/c": json.dumps(vote)}).encode(), ""
        self.to_quorum.append(command)
        return -1 if command["prefix"] == self.refused else 0, b"", ""

    def in_session(self, status: object, work: Callable[[Session], object], **_: object) -> object:
        session = Session(status)
        session.rados.mon_command = self.mon_command
        return work(session)

    def lose(self, *daemons: Daemon) -> None:
        self.witness.connections.lost = dict.fromkeys(daemons, self.now)
        self.witness.follow_silence()

    def test_sends_each_command_once_and_forces_none(self) -> None:
        self.lose(osd_0, osd_1, mds_a)
        self.assertEqual(self.to_quorum, [{"prefix": "osd down", "ids": ["0", "1"]}, {"prefix": "mds fail", "role_or_gid": "12"}])

    def test_logs_what_ceph_has_done_with_the_evidence_and_withdraws_its_vote(self) -> None:
        self.refused = "mds fail"
        self.lose(osd_0, mds_a)
        self.to_quorum.clear()
        self.witness.watch_current_daemons()
        self.witness.watch_current_daemons()
        line = (
            "witness of mon.b: marked down osd.0: node node1 answers neither three TCP keepalives nor a new connection"
            " at 192.0.2.1 port 6800, and mon.c finds it silent too"
        )
        self.assertEqual(self.to_quorum, [{"prefix": "log", "logtext": [line]}, {"prefix": "config-key rm", "key": "jackdaw/witness/b"}])

    def test_calls_one_election_and_sends_nothing_to_a_quorum_with_a_silent_mon(self) -> None:
        self.status |= {"state": "peon", "quorum": [0, 1, 2]}
        self.lose(mon_a, osd_0, mds_a)
        self.assertEqual((self.to_own_mon, self.to_quorum), (["config set", "quorum enter", "config unset"], []))

    def test_only_votes_if_its_mon_does_not_lead(self) -> None:
        self.status["state"] = "peon"
        self.lose(osd_0)
        self.assertEqual({(each["prefix"], each["key"]) for each in self.to_quorum}, {("config-key set", "jackdaw/witness/b")})

    def test_reads_the_maps_again_before_it_acts(self) -> None:
        self.maps = all_expendable(osd_0._replace(process=12, up_from=9), mds_a)._replace(expendable=frozenset())
        self.lose(osd_0, mds_a)
        self.assertEqual(self.to_quorum, [])

    def test_spares_a_node_whose_osd_was_marked_down_until_that_restarts(self) -> None:
        for osd, commands in (osd_0._replace(up_from=9), 0), (osd_0._replace(process=12, up_from=13), 2):
            self.maps = all_expendable(osd, mds_a)
            self.witness.take(self.maps)
            self.lose(osd, mds_a)
            self.assertEqual(len(self.to_quorum), commands)

    def test_logs_an_act_whose_answer_is_lost(self) -> None:
        with patch.object(witness, "in_session", side_effect=OSError), self.assertRaises(OSError):
            self.witness.connections.lost = {osd_0: 0}
            self.witness.act(self.status, [Act(osd_0, "c")])
        self.assertRegex(self.witness.unlogged[0], "^witness of mon.b: may have marked down osd.0: ")

    def test_forgets_all_connections_if_several_nodes_are_silent(self) -> None:
        self.witness.connections.open = {mds_a: Mock()}
        self.lose(osd_0, osd_2)
        self.assertEqual((self.to_quorum, self.witness.connections.open, self.witness.connections.lost), ([], {}, {}))

    def test_does_not_act_once_it_must_rest(self) -> None:
        (self.rest_folder / "..data").touch()
        self.assertFalse(self.witness.must_rest())
        (self.rest_folder / "jackdaw-shutdown").touch()
        self.lose(osd_0)
        self.assertEqual(self.to_quorum, [])

    def test_begins_by_restoring_the_election_timeout(self) -> None:
        (self.rest_folder / "jackdaw-shutdown").touch()
        self.witness.run()
        self.assertEqual(self.to_own_mon, ["config unset"])
