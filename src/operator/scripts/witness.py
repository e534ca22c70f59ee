"""
The witness: runs beside a mon, and tells Ceph about a node whose kernel no longer answers, long before Ceph's own timers end.

Arguments: the mon's name, and a folder. The witness ends as soon as that folder has a file.
"""

import os
import pwd
import signal
import sys
import time

from .witness_ceph import Json, OwnMon, Session, in_session
from .witness_connections import Connections
from .witness_decision import Act, Daemon, Evidence, decide, silent_members, silent_node
from .witness_maps import Maps, missed_mons, quorum_of, read_maps, suits_witness

# The maps are read often after a change, and ever more rarely while nothing changes.
SHORTEST_REST, LONGEST_REST = 2, 60
# the seconds for which a new connection may stay unanswered: at first, and in each later round
FIRST_DIAL, ROUND = 1, 0.2
# by then Ceph's own timers end
EVIDENCE_LIFE = 15
# a witness that hangs for so long is ended, and the mon's script starts it again
WATCHDOG = 300

DEEDS = {"mon": "called an election without", "osd": "marked down", "mgr": "failed", "mds": "failed"}


class Witness:
    def __init__(self, name: str, rest_folder: str) -> None:
        self.name = name
        self.rest_folder = rest_folder
        self.mon = OwnMon(name)
        self.connections = Connections()
        self.maps = Maps()
        self.first_seen: dict[tuple[str, int], int] = {}
        self.changed_at = time.monotonic()
        # the acts that the cluster log does not have yet, in words
        self.unlogged: list[str] = []
        # a predecessor may have left one
        self.may_have_vote = True
        self.last_said = ""

    def say(self, words: str) -> None:
        """Writes to the mon's log, and does not repeat itself."""
        if words != self.last_said:
            print(f"witness of mon.{self.name}: {words}", file=sys.stderr, flush=True)
        self.last_said = words

    def run(self) -> None:
        self.mon.restore_election_timeout()
        next_reading = time.monotonic()
        while not self.must_rest():
            signal.alarm(WATCHDOG)
            if self.connections.listen(max(0, next_reading - time.monotonic())):
                self.changed_at = time.monotonic()
                next_reading = min(next_reading, self.changed_at + SHORTEST_REST)
            if self.connections.lost:
                self.follow_silence()
            elif time.monotonic() >= next_reading:
                self.watch_current_daemons()
                quiet = time.monotonic() - self.changed_at
                next_reading = time.monotonic() + min(max(quiet / 4, SHORTEST_REST), LONGEST_REST)
        self.say("rests")

    def must_rest(self) -> bool:
        # the kubelet's own entries begin with a dot
        return any(not name.startswith(".") for name in os.listdir(self.rest_folder))

    def watch_current_daemons(self) -> None:
        """Reads the maps, and connects to the daemons that are new in them. It also writes what is left from a silent node."""
        try:
            status = self.mon.ask("mon_status")
            if not quorum_of(status).members:
                return
            options = self.mon.options()

            def work(session: Session) -> Maps:
                for line in self.unlogged:
                    session.log(line)
                if self.may_have_vote:
                    session.withdraw_vote()
                return read_maps(status, options, session.ask)

            if suits_witness(status):
                # a reading that waits for a dead mon must not delay the election
                self.take(in_session(status, work, unless=self.connections.open.values()))
                self.unlogged, self.may_have_vote = [], False
            else:
                self.take(Maps())
        except InterruptedError:
            return
        except OSError as error:
            self.say(f"cannot read the maps: {error}")
            return
        self.connections.dial(self.maps.watched - self.connections.open.keys(), FIRST_DIAL)
        self.say(f"watches {len(self.connections.open)} of {len(self.maps.watched)} daemons")

    def take(self, maps: Maps) -> None:
        """An OSD exits after six markdowns in ten minutes. So once one was marked down, its node is left to Ceph until it restarts."""
        for each in maps.watched:
            if each.kind == "osd":
                self.first_seen.setdefault((each.name, each.process), each.up_from)
        marked = {each.node for each in maps.watched if self.first_seen.get((each.name, each.process), each.up_from) != each.up_from}
        if maps.watched != self.maps.watched:
            self.changed_at = time.monotonic()
        self.maps = maps.sparing(marked)
        self.connections.keep_only(maps.watched)

    def follow_silence(self) -> None:
        """Stays with lost connections until they work again, the witness has done its part, or they are no evidence any more."""
        connections = self.connections
        dial_seconds: float = FIRST_DIAL
        while connections.lost and not self.must_rest():
            nodes = {daemon.node for daemon in connections.lost}
            if len(nodes) > 1 or time.monotonic() - min(connections.lost.values()) > EVIDENCE_LIFE:
                self.say(f"leaves {', '.join(sorted(map(str, connections.lost)))} to Ceph")
                # what is left of the connections may show only a part of the trouble
                connections.keep_only(frozenset())
                return
            round_ends = time.monotonic() + ROUND
            if silent_node(frozenset(connections.lost), frozenset(connections.open)) is not None:
                connections.dial(connections.lost, dial_seconds)
                dial_seconds = ROUND
                connections.listen(0)
                try:
                    self.judge()
                except OSError as error:
                    self.say(f"cannot act on the silence of node {nodes.pop()}: {error}")
            connections.listen(max(0, round_ends - time.monotonic()))

    def evidence(self, status: Json) -> Evidence:
        return Evidence(quorum_of(status), frozenset(self.connections.lost), frozenset(self.connections.open), self.maps.expendable)

    def judge(self) -> None:
        """One round about a silent node: observes, decides and acts."""
        checked_at = time.time()
        status = self.mon.ask("mon_status")
        evidence = self.evidence(status)
        if not evidence.quorum.members or silent_node(evidence.silent, evidence.answering) is None:
            return
        if silent_members(evidence.quorum, evidence.silent):
            for act in decide(evidence._replace(missed=missed_mons(status, self.mon.ask("connection scores dump")))):
                # this mon is a suspect again only after a new connection has worked
                self.maps = self.maps._replace(expendable=self.maps.expendable - {act.daemon})
                self.mon.elect_briefly()
                self.note(act)
            return

        options = self.mon.options()

        def consult(session: Session) -> tuple[Maps, Evidence]:
            if not evidence.quorum.is_leader:
                session.vote([daemon.in_vote for daemon in evidence.silent], checked_at)
            return read_maps(status, options, session.ask), evidence._replace(votes=session.votes(), now=time.time())

        self.may_have_vote = True
        maps, voted = in_session(status, consult)
        self.take(maps)
        self.act(status, decide(self.evidence(status)._replace(votes=voted.votes, now=voted.now)))
        if not self.connections.lost.keys() & self.maps.expendable:
            self.connections.lost.clear()

    def act(self, status: Json, acts: list[Act]) -> None:
        """Each act is tried once, whatever becomes of it. All OSDs share one command, and so one new map."""
        osds = [act.daemon for act in acts if act.daemon.kind == "osd"]
        commands = [*([osds] if osds else []), *([act.daemon] for act in acts if act.daemon.kind != "osd")]

        def work(session: Session) -> dict[Daemon, str]:
            refusals: dict[Daemon, str] = {}
            for daemons in commands:
                try:
                    session.give_up(daemons)
                except OSError as error:
                    refusals |= dict.fromkeys(daemons, str(error))
            return refusals

        if not acts:
            return
        for act in acts:
            del self.connections.lost[act.daemon]
        try:
            refusals = in_session(status, work)
        except OSError:
            for act in acts:
                self.note(act, "may have ")
            raise
        for act in acts:
            if act.daemon in refusals:
                self.say(f"leaves {act.daemon} to Ceph: {refusals[act.daemon]}")
            else:
                self.note(act)

    def note(self, act: Act, doubt: str = "") -> None:
        daemon = act.daemon
        words = (
            f"{doubt}{DEEDS[daemon.kind]} {daemon}: node {daemon.node} answers neither three TCP keepalives nor a new connection"
            f" at {daemon.address[0]} port {daemon.address[1]}, and mon.{act.seconded_by} finds it silent too"
        )
        self.say(words)
        self.unlogged.append(f"witness of mon.{self.name}: {words}")


def become_ceph() -> None:
    """The container starts as root, and the witness needs no more than its mon."""
    if os.getuid() == 0:
        user = pwd.getpwnam("ceph")
        os.setgid(user.pw_gid)
        os.setuid(user.pw_uid)


if __name__ == "__main__":
    become_ceph()
    witness = Witness(*sys.argv[1:])
    try:
        witness.run()
    except OSError as error:
        witness.say(f"cannot start: {error}")
