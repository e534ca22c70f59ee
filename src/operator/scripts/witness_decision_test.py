from unittest import TestCase

from .witness_decision import Act, Daemon, Evidence, Quorum, Vote, decide

mon_a = Daemon("mon", "a", "node1", ("192.0.2.1", 3300))
osd_0 = Daemon("osd", "0", "node1", ("192.0.2.1", 6800), process=11, up_from=5)
mds_a = Daemon("mds", "fs-a", "node1", ("192.0.2.1", 6801), process=12)
mgr_a = Daemon("mgr", "a", "node1", ("192.0.2.1", 6802), process=13)
mon_c = Daemon("mon", "c", "node3", ("192.0.2.3", 3300))
osd_2 = Daemon("osd", "2", "node3", ("192.0.2.3", 6800), process=31, up_from=5)

node1 = frozenset({mon_a, osd_0, mds_a, mgr_a})
node3 = frozenset({mon_c, osd_2})


def vote(mon: str, *daemons: Daemon, at: float = 100) -> Vote:
    return Vote(mon, frozenset(each.in_vote for each in daemons), at)


class Election(TestCase):
    """The witness of mon.b, just after node1 has gone silent."""

    seen = Evidence(Quorum("b", ("a", "b", "c"), False, 3), node1, node3, node1 | node3, missed=frozenset({("c", "a")}))

    def test_comes_before_all_other_acts(self) -> None:
        self.assertEqual(decide(self.seen._replace(votes=(vote("c", *node1),), now=100)), [Act(mon_a, "c")])

    def test_needs_a_second_mon_that_misses_the_silent_one(self) -> None:
        self.assertEqual(decide(self.seen._replace(missed=frozenset({("b", "a"), ("a", "c")}))), [])

    def test_is_called_only_by_the_mon_that_will_win(self) -> None:
        self.assertEqual(decide(self.seen._replace(quorum=Quorum("b", ("a", "c", "b"), False, 3))), [])

    def test_needs_a_majority_without_the_silent_mon(self) -> None:
        self.assertEqual(decide(self.seen._replace(quorum=Quorum("b", ("a", "b", "c"), False, 4))), [])

    def test_is_not_called_for_a_mon_that_is_left_to_ceph(self) -> None:
        self.assertEqual(decide(self.seen._replace(expendable=node1 - {mon_a})), [])

    def test_is_not_called_if_another_daemon_of_the_node_answers(self) -> None:
        self.assertEqual(decide(self.seen._replace(silent=frozenset({mon_a}), answering=node3 | {osd_0})), [])


class GivingUp(TestCase):
    """The witness of mon.b, which leads a quorum without node1."""

    seen = Evidence(Quorum("b", ("b", "c"), True, 3), node1, node3, node1 | node3, votes=(vote("c", *node1),), now=101)

    def test_begins_with_the_osds_and_ends_with_the_mds(self) -> None:
        self.assertEqual(decide(self.seen), [Act(osd_0, "c"), Act(mgr_a, "c"), Act(mds_a, "c")])

    def test_needs_the_vote_of_another_member_of_the_quorum(self) -> None:
        self.assertEqual(decide(self.seen._replace(votes=(vote("b", *node1), vote("a", *node1)))), [])

    def test_ignores_a_vote_that_has_expired_or_is_from_the_future(self) -> None:
        self.assertEqual([decide(self.seen._replace(now=now)) for now in (102.5, 97.5)], [[], []])

    def test_ignores_a_vote_about_an_earlier_start(self) -> None:
        earlier = vote("c", osd_0._replace(up_from=2), mds_a._replace(process=1), mgr_a)
        self.assertEqual(decide(self.seen._replace(votes=(earlier,))), [Act(mgr_a, "c")])

    def test_falls_to_the_leader(self) -> None:
        self.assertEqual(decide(self.seen._replace(quorum=Quorum("b", ("c", "b"), False, 3))), [])

    def test_spares_what_is_not_expendable(self) -> None:
        self.assertEqual(decide(self.seen._replace(expendable=frozenset({osd_0}))), [Act(osd_0, "c")])

    def test_is_left_to_ceph_if_several_nodes_are_silent(self) -> None:
        self.assertEqual(decide(self.seen._replace(silent=node1 | {osd_2}, answering=frozenset())), [])

    def test_is_left_to_ceph_if_a_daemon_of_the_node_answers(self) -> None:
        self.assertEqual(decide(self.seen._replace(silent=node1 - {mgr_a}, answering=node3 | {mgr_a})), [])
