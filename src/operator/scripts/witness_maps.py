"""Reads from Ceph's answers which daemons a witness watches, and which of them it may give up early."""

import re
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from .witness_decision import Daemon, Quorum

Json = Any
# sends a command without arguments, and returns the answer
Ask = Callable[[str], Json]

# The same limits as in the operator's `hasWitnesses`.
FEWEST_MONS, MOST_OSDS = 3, 100

# Ceph's defaults of the timers after which it gives up on a daemon. A user who has set a longer one wants that patience.
USUAL_TIMERS = {
    "mon": {"mon_lease": 5, "mon_lease_ack_timeout_factor": 2, "mon_election_timeout": 5},
    "osd": {"osd_heartbeat_grace": 20},
    "mds": {"mds_beacon_grace": 15},
    "mgr": {"mon_mgr_beacon_grace": 30},
}

# A new MDS evicts the clients that do not reconnect in time. It starts up to 30 s earlier with a witness, so it must wait that much longer.
# These are the operator's values, for which that holds. With others, a client might survive a cut only without the witness.
RECONNECT_SECONDS, MON_DOWN_GRACE = 75, 15

Options = list[tuple[str, str]]

# the flag of an MDS that `ceph mds freeze` protects from being replaced
MDS_FROZEN = 1


class Maps(NamedTuple):
    """The daemons that are up, and those of them that a witness may give up. Both are empty if it must not act at all."""

    watched: frozenset[Daemon] = frozenset()
    expendable: frozenset[Daemon] = frozenset()

    def sparing(self, nodes: set[str]) -> "Maps":
        return Maps(self.watched, frozenset(each for each in self.expendable if each.node not in nodes))


def quorum_of(status: Json) -> Quorum:
    """Reads the answer to `mon_status`."""
    names = {mon["rank"]: mon["name"] for mon in status["monmap"]["mons"]}
    ranks = sorted(status["quorum"]) if status["state"] in ("leader", "peon") else []
    return Quorum(status["name"], tuple(names[rank] for rank in ranks), status["state"] == "leader", len(names))


def missed_mons(status: Json, scores: Json) -> frozenset[tuple[str, str]]:
    """Reads the answer to `connection scores dump`: pairs of a mon and a mon that does not answer its pings."""
    names = {mon["rank"]: mon["name"] for mon in status["monmap"]["mons"]}
    return frozenset(
        (names[report["rank"]], names[peer["peer_rank"]])
        for report in scores["reports"]
        for peer in report["peer_scores"]
        if not peer["peer_alive"] and {report["rank"], peer["peer_rank"]} <= names.keys()
    )


def suits_witness(status: Json) -> bool:
    """Whether the mons of this `mon_status` can agree without one of them, and are in one place."""
    return len(status["monmap"]["mons"]) >= FEWEST_MONS and not status["monmap"]["stretch_mode"]


def local_options(diff: Json, conf: str) -> Options:
    """The options of the own mon, from its answer to `config diff`, and the numbers in all sections of the daemons' ceph.conf."""
    of_mon = [(name, str(values["final"])) for name, values in diff["diff"].items() if "final" in values]
    numbers = re.findall(r"""^[ \t]*([\w -]+?)[ \t]*=[ \t"']*(\d+\.?\d*)""", conf, re.MULTILINE)
    return of_mon + [(re.sub("[ -]+", "_", name), value) for name, value in numbers]


def read_maps(status: Json, local: Options, ask: Ask) -> Maps:
    """`status` is the own mon's answer to `mon_status`."""
    if not suits_witness(status) or ask("osd stat")["num_osds"] > MOST_OSDS:
        return Maps()
    osd_map = ask("osd dump")
    if forbids_acts(osd_map):
        return Maps()
    nodes = {(kind, str(name)): node for kind, hosts in ask("node ls").items() for node, names in hosts.items() for name in names}
    options = local + [(each["name"], each["value"]) for each in ask("config dump")]

    watched, expendable = set(), set()
    # An early election alone lets Ceph replace an MDS earlier. So a node is left to Ceph if the successor of its MDS would not wait longer.
    spared_nodes = set()
    waits_longer = set(values_of("mds_reconnect_timeout", options)) == {RECONNECT_SECONDS}
    for entry in (*mons_in(status), *osds_in(osd_map), *mdss_in(ask("fs dump")), *mgrs_in(ask("mgr dump"))):
        node = nodes.get((entry.kind, entry.name))
        if node is None:
            continue
        host, _, port = entry.addresses["addrvec"][0]["addr"].rpartition(":")
        daemon = Daemon(entry.kind, entry.name, node, (host.strip("[]"), int(port)), entry.process, entry.up_from)
        watched.add(daemon)
        # Ceph chooses the successor, so all of them must be elsewhere
        are_successors_elsewhere = all(nodes.get((entry.kind, name), node) != node for name in entry.successors)
        if entry.is_replaceable and are_successors_elsewhere and timers_allow(entry.kind, options):
            expendable.add(daemon)
        if entry.kind == "mds" and entry.has_any_standby and not waits_longer:
            spared_nodes.add(node)
    return Maps(frozenset(watched), frozenset(expendable)).sparing(spared_nodes)


def forbids_acts(osd_map: Json) -> bool:
    """Whether a user has paused the clients, or has set `nodown` anywhere. The command `osd down` would ignore that flag."""
    flags = [
        osd_map["flags_set"],
        *(osd["state"] for osd in osd_map["osds"]),
        *osd_map["crush_node_flags"].values(),
        *osd_map["device_class_flags"].values(),
    ]
    return any({"nodown", "pauserd", "pausewr"} & set(each) for each in flags)


def values_of(option: str, options: Options) -> list[float]:
    return [float(value) for name, value in options if name == option]


def timers_allow(kind: str, options: Options) -> bool:
    """Whether the options, of whichever section, allow giving up on a daemon of this kind early."""
    if any(value > usual for name, usual in USUAL_TIMERS[kind].items() for value in values_of(name, options)):
        return False
    # Ceph's default is 60 s
    return kind != "mds" or max(values_of("mds_beacon_mon_down_grace", options), default=60) <= MON_DOWN_GRACE


class Entry(NamedTuple):
    """A daemon in its map."""

    kind: str
    name: str
    addresses: Json
    process: int = 0
    up_from: int = 0
    is_replaceable: bool = True
    # the names of the standbys that may take its place
    successors: tuple[str, ...] = ()
    # as a last resort, Ceph takes the standby MDS of another file system
    has_any_standby: bool = False


def mons_in(status: Json) -> Iterator[Entry]:
    quorum = quorum_of(status)
    for mon in status["monmap"]["mons"]:
        if mon["name"] in quorum.members and mon["name"] != quorum.own:
            yield Entry("mon", mon["name"], mon["public_addrs"])


def osds_in(osd_map: Json) -> Iterator[Entry]:
    for osd in osd_map["osds"]:
        if osd["up"]:
            # an OSD that was wrongly marked down keeps the nonce of this address
            yield Entry("osd", str(osd["osd"]), osd["public_addrs"], osd["public_addrs"]["addrvec"][0]["nonce"], osd["up_from"])


def mdss_in(fs_map: Json) -> Iterator[Entry]:
    for fs in fs_map["filesystems"]:
        infos = fs["mdsmap"]["info"].values()
        for info in infos:
            if info["state"] != "up:active":
                continue
            # in the order in which Ceph looks for a successor
            successors = (
                [each for each in infos if each["state"] == "up:standby-replay" and each["rank"] == info["rank"]]
                or [each for each in fs_map["standbys"] if each["join_fscid"] == fs["id"]]
                or [each for each in fs_map["standbys"] if each["join_fscid"] == -1]
            )
            is_frozen = any(each["flags"] & MDS_FROZEN for each in (info, *successors))
            is_replaceable = bool(successors) and fs["mdsmap"]["flags_state"]["joinable"] and not is_frozen
            names = tuple(each["name"] for each in successors)
            yield Entry("mds", info["name"], info["addrs"], info["gid"], 0, is_replaceable, names, bool(successors or fs_map["standbys"]))


def mgrs_in(mgr_map: Json) -> Iterator[Entry]:
    if mgr_map["available"]:
        standbys = tuple(each["name"] for each in mgr_map["standbys"])
        yield Entry("mgr", mgr_map["active_name"], mgr_map["active_addrs"], mgr_map["active_gid"], 0, bool(standbys), standbys)
