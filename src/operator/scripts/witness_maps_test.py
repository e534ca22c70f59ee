from typing import Any
from unittest import TestCase

from .witness_maps import Maps, local_options, missed_mons, quorum_of, read_maps

EVERYTHING = ["mds.fs-a", "mgr.a", "mon.a", "osd.0"]


def at(address: str, nonce: int = 0) -> dict[str, Any]:
    return {"addrvec": [{"type": "v2", "addr": address, "nonce": nonce}]}


def mds(name: str, state: str, rank: int = -1, join_fscid: int = 1) -> dict[str, Any]:
    return {"name": name, "gid": 7, "state": state, "rank": rank, "join_fscid": join_fscid, "flags": 0, "addrs": at("192.0.2.1:6801")}


class MapsTest(TestCase):
    """As the witness of mon.b sees a cluster whose node1 has mon.a, osd.0, the active MDS and the active mgr."""

    def setUp(self) -> None:
        mons = [{"rank": rank, "name": name, "public_addrs": at(f"[2001:db8::{name}]:3300")} for rank, name in enumerate("abc")]
        self.status: Any = {"name": "b", "state": "peon", "quorum": [0, 1], "monmap": {"mons": mons, "stretch_mode": False}}
        self.own_options: Any = {"diff": {"mon_lease": {"default": "5.000000", "final": "5.000000"}}}
        self.conf = ""
        osd = {"osd": 0, "up": 1, "up_from": 5, "state": ["exists", "up"], "public_addrs": at("192.0.2.1:6800", 11)}
        self.osds: Any = {"flags_set": [], "osds": [osd, {**osd, "osd": 1, "up": 0}], "crush_node_flags": {}, "device_class_flags": {}}
        self.mdss: Any = {"a": mds("fs-a", "up:active", 0), "b": mds("fs-b", "up:standby-replay", 0)}
        self.fs: Any = {"id": 1, "mdsmap": {"info": self.mdss, "flags_state": {"joinable": True}}}
        mgr = {"available": True, "active_name": "a", "active_gid": 9, "active_addrs": at("192.0.2.1:6802"), "standbys": [{"name": "b"}]}
        self.answers: Any = {
            "osd stat": {"num_osds": 100},
            "osd dump": self.osds,
            "fs dump": {"filesystems": [self.fs], "standbys": []},
            "mgr dump": mgr,
            "config dump": [
                {"name": "mon_mgr_beacon_grace", "value": "15"},
                {"name": "mds_beacon_mon_down_grace", "value": "15"},
                {"name": "mds_reconnect_timeout", "value": "75.000000"},
            ],
            "node ls": {
                "mon": {"node1": ["a"], "node2": ["b"], "node3": ["c"]},
                "osd": {"node1": [0], "node2": [1]},
                "mds": {"node1": ["fs-a"], "node2": ["fs-b"]},
                "mgr": {"node1": ["a"], "node2": ["b"]},
            },
        }

    def read(self) -> Maps:
        return read_maps(self.status, local_options(self.own_options, self.conf), self.answers.__getitem__)

    def assert_spares(self, *spared: str) -> None:
        maps = self.read()
        self.assertEqual(sorted(map(str, maps.watched)), EVERYTHING)
        self.assertEqual(sorted(map(str, maps.watched - maps.expendable)), list(spared))

    def assert_does_nothing(self) -> None:
        self.assertEqual(self.read(), Maps())


class Witness(MapsTest):
    def test_watches_the_other_members_of_the_quorum_and_the_daemons_that_serve(self) -> None:
        self.assert_spares()
        self.assertEqual(
            {str(each): each[2:] for each in self.read().watched},
            {
                "mon.a": ("node1", ("2001:db8::a", 3300), 0, 0),
                "osd.0": ("node1", ("192.0.2.1", 6800), 11, 5),
                "mds.fs-a": ("node1", ("192.0.2.1", 6801), 7, 0),
                "mgr.a": ("node1", ("192.0.2.1", 6802), 9, 0),
            },
        )

    def test_does_nothing_with_two_mons(self) -> None:
        self.status["monmap"]["mons"].pop()
        self.assert_does_nothing()

    def test_does_nothing_in_a_stretch_cluster(self) -> None:
        self.status["monmap"]["stretch_mode"] = True
        self.assert_does_nothing()

    def test_does_nothing_in_a_large_cluster(self) -> None:
        self.answers = {"osd stat": {"num_osds": 101}}
        self.assert_does_nothing()

    def test_does_nothing_while_nodown_is_set_anywhere_or_clients_are_paused(self) -> None:
        flags: Any = [
            {"flags_set": ["nodown"]},
            {"flags_set": ["pauserd", "pausewr"]},
            {"crush_node_flags": {"node1": ["nodown"]}},
            {"device_class_flags": {"hdd": ["nodown"]}},
            {"osds": [{**self.osds["osds"][0], "state": ["exists", "nodown", "up"]}]},
        ]
        for each in flags:
            self.answers["osd dump"] = {**self.osds, **each}
            self.assertEqual(self.read(), Maps(), each)

    def test_works_in_a_drain_with_noout(self) -> None:
        self.osds["crush_node_flags"] = {"node2": ["noout"]}
        self.assert_spares()

    def test_gives_way_to_a_longer_timer_in_the_database(self) -> None:
        self.answers["config dump"] += [{"name": "osd_heartbeat_grace", "value": "21"}, {"name": "mds_beacon_grace", "value": "60.0"}]
        self.assert_spares("mds.fs-a", "osd.0")

    def test_gives_way_to_a_longer_timer_of_its_mon(self) -> None:
        self.own_options["diff"] = {"mon_lease": {"final": "10.000000"}, "mon_mgr_beacon_grace": {"final": 60}}
        self.assert_spares("mgr.a", "mon.a")

    def test_gives_way_to_a_longer_timer_in_any_section_of_ceph_conf(self) -> None:
        self.conf = '[mds]\n; mds beacon grace = 60\n[osd.3]\n\t osd heartbeat-grace = "60" # for backups\r\n'
        self.assert_spares("osd.0")

    def test_spares_the_whole_node_if_the_next_mds_would_evict_clients_earlier(self) -> None:
        for seconds in "45", "120":
            self.conf = f"[mds]\n mds_reconnect_timeout = {seconds}"
            self.assert_spares(*EVERYTHING)
        self.conf = ""
        self.answers["config dump"].pop()
        self.assert_spares(*EVERYTHING)

    def test_needs_no_longer_wait_if_no_mds_could_take_over(self) -> None:
        self.answers["config dump"].pop()
        del self.mdss["b"]
        self.assert_spares("mds.fs-a")

    def test_spares_the_mds_if_ceph_would_wait_a_minute_for_it(self) -> None:
        del self.answers["config dump"][1]
        self.assert_spares("mds.fs-a")

    def test_spares_daemons_without_a_standby(self) -> None:
        del self.mdss["b"]
        self.answers["mgr dump"]["standbys"] = []
        self.assert_spares("mds.fs-a", "mgr.a")

    def test_spares_daemons_whose_standby_is_on_their_node(self) -> None:
        self.answers["node ls"] |= {"mds": {"node1": ["fs-a", "fs-b"]}, "mgr": {"node1": ["a", "b"]}}
        self.assert_spares("mds.fs-a", "mgr.a")

    def test_counts_a_plain_standby_unless_it_belongs_to_another_file_system(self) -> None:
        del self.mdss["b"]
        for join_fscid, spared in (1, []), (-1, []), (2, ["mds.fs-a"]):
            self.answers["fs dump"]["standbys"] = [mds("fs-b", "up:standby", join_fscid=join_fscid)]
            self.assert_spares(*spared)

    def test_spares_an_mds_that_a_user_has_frozen(self) -> None:
        self.mdss["a"]["flags"] = 1
        self.assert_spares("mds.fs-a")

    def test_spares_an_mds_whose_file_system_takes_no_other(self) -> None:
        self.fs["mdsmap"]["flags_state"]["joinable"] = False
        self.assert_spares("mds.fs-a")


class Mons(MapsTest):
    def test_have_no_quorum_during_an_election(self) -> None:
        self.assertEqual(quorum_of(self.status).members, ("a", "b"))
        self.assertEqual(quorum_of({**self.status, "state": "electing"}).members, ())

    def test_miss_each_other_by_name_even_if_a_rank_is_gone(self) -> None:
        peers = [{"peer_rank": rank, "peer_alive": rank == 1} for rank in (0, 1, 3)]
        self.assertEqual(missed_mons(self.status, {"reports": [{"rank": 2, "peer_scores": peers}]}), {("c", "a")})
