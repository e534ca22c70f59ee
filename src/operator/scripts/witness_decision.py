"""What a witness knows about a silent node, and what it does about it. Nothing here reads or changes anything."""

from typing import NamedTuple, Optional

# A vote counts for this many seconds. A witness renews its vote several times a second.
VOTE_LIFE = 2.5


class Daemon(NamedTuple):
    """A daemon as one entry of Ceph's maps shows it. After a restart, or after it was marked down, it is another one."""

    kind: str
    name: str
    node: str
    address: tuple[str, int]
    # tells the processes of one name apart: the nonce of an OSD, the gid of an MDS or a mgr, and 0 for a mon
    process: int = 0
    # the epoch in which an OSD came up
    up_from: int = 0

    def __str__(self) -> str:
        return f"{self.kind}.{self.name}"

    @property
    def in_vote(self) -> str:
        return f"{self} {self.process} {self.up_from}"


class Quorum(NamedTuple):
    """The mons, as the witness's own mon sees them."""

    own: str
    # in the order of their ranks; empty while this mon is in no quorum
    members: tuple[str, ...]
    is_leader: bool
    mon_count: int


class Vote(NamedTuple):
    """The daemons that another mon's witness found silent, each as `Daemon.in_vote`, and the time of that on its clock."""

    mon: str
    silent: frozenset[str]
    at: float


class Evidence(NamedTuple):
    """All that a decision rests on."""

    quorum: Quorum
    # daemons whose kernel once answered, and now answers neither keepalives nor a new connection
    silent: frozenset[Daemon]
    answering: frozenset[Daemon]
    # daemons that the maps, the flags and the user's timers allow to give up early
    expendable: frozenset[Daemon]
    # without a quorum there are no votes, but the mons ping each other: pairs of a mon and a mon that it misses
    missed: frozenset[tuple[str, str]] = frozenset()
    votes: tuple[Vote, ...] = ()
    now: float = 0


class Act(NamedTuple):
    """Gives up on a daemon: elects without a mon, marks an OSD down, or fails an MDS or a mgr."""

    daemon: Daemon
    # the second mon that finds the daemon silent
    seconded_by: str


def silent_node(silent: frozenset[Daemon], answering: frozenset[Daemon]) -> Optional[str]:
    """The only silent node, if none of its daemons answers. Several silent nodes point to the network, and one silent daemon to its Pod."""
    nodes = {daemon.node for daemon in silent}
    if len(nodes) != 1 or any(daemon.node in nodes for daemon in answering):
        return None
    return nodes.pop()


def silent_members(quorum: Quorum, silent: frozenset[Daemon]) -> set[str]:
    """The mons that still count as members of the quorum, although they are silent. No map changes while there is one."""
    return {daemon.name for daemon in silent if daemon.kind == "mon" and daemon.name in quorum.members}


def decide(evidence: Evidence) -> list[Act]:
    """What this witness does now: first one election if a mon is silent, and then the rest. Each act falls to only one witness."""
    quorum, silent = evidence.quorum, evidence.silent
    if silent_node(silent, evidence.answering) is None:
        return []
    suspects = sorted(silent & evidence.expendable)
    lost_mons = silent_members(quorum, silent)
    survivors = [mon for mon in quorum.members if mon not in lost_mons]
    others = [mon for mon in survivors if mon != quorum.own]

    if lost_mons:
        # the lowest rank wins an election, so only its timeout matters
        would_win = len(survivors) * 2 > quorum.mon_count and survivors[0] == quorum.own
        elections = [Act(each, mon) for each in suspects if each.kind == "mon" for mon in others if (mon, each.name) in evidence.missed]
        return elections[:1] if would_win else []

    if not quorum.is_leader:
        return []
    votes = [vote for vote in evidence.votes if vote.mon in others and abs(evidence.now - vote.at) < VOTE_LIFE]
    seconders = {each: vote.mon for vote in votes for each in suspects if each.kind != "mon" and each.in_vote in vote.silent}
    # The next MDS needs the OSDs, and would wait for the mgr, which is one of its clients.
    return [Act(each, mon) for kind in ("osd", "mgr", "mds") for each, mon in seconders.items() if each.kind == kind]
