"""How a witness talks to Ceph: to its own mon through the admin socket, and to the quorum through librados."""

import json
import os
import pickle
import select
import signal
import socket
from collections.abc import Callable, Collection
from typing import IO, Any, TypeVar, Union

import rados

from .witness_decision import Daemon, Vote
from .witness_maps import Options, local_options, quorum_of

Json = Any
Result = TypeVar("Result")

VOTE_PREFIX = "jackdaw/witness/"
CONF = "/etc/ceph/ceph.conf"
KEYRING = "/etc/ceph/keyring-store/keyring"
# librados would wait for minutes
PATIENCE = 10


class OwnMon:
    """The admin socket, which answers without a quorum."""

    def __init__(self, name: str) -> None:
        self.path = f"/run/ceph/ceph-mon.{name}.asok"

    def send(self, prefix: str, **arguments: object) -> bytes:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(PATIENCE)
            connection.connect(self.path)
            connection.sendall(json.dumps({"prefix": prefix, **arguments}).encode() + b"\0")
            with connection.makefile("rb") as answer:
                return answer.read(int.from_bytes(answer.read(4), "big"))

    def ask(self, prefix: str) -> Json:
        """Raises OSError also while the mon starts or ends, and so does not know the command."""
        try:
            return json.loads(self.send(prefix))
        except ValueError:
            raise OSError(f"the mon does not answer {prefix}") from None

    def options(self) -> Options:
        with open(CONF, errors="replace") as conf:
            return local_options(self.ask("config diff"), conf.read())

    def elect_briefly(self) -> None:
        """Calls an election that waits one second for the other mons. Mons with lasting differences in this timeout may never elect."""
        try:
            self.send("config set", var="mon_election_timeout", val=["1"])
            self.send("quorum enter")
        finally:
            self.restore_election_timeout()

    def restore_election_timeout(self) -> None:
        self.send("config unset", var="mon_election_timeout")


class Session:
    """A connection to the mons that `status`, an answer to `mon_status`, shows in the quorum."""

    def __init__(self, status: Json) -> None:
        self.own: str = status["name"]
        members = [mon for mon in status["monmap"]["mons"] if mon["name"] in quorum_of(status).members]
        addresses = [",".join(f"{each['type']}:{each['addr']}" for each in mon["public_addrs"]["addrvec"]) for mon in members]
        conf = {
            "keyring": KEYRING,
            "mon_host_override": ",".join(f"[{each}]" for each in addresses),
            # the cluster's options for clients must not make this one write files
            "admin_socket": "",
            "log_to_file": "false",
        }
        self.rados = rados.Rados(name="mon.", conffile=CONF, conf=conf)
        self.rados.connect()

    def ask(self, prefix: str, **arguments: object) -> Json:
        """Raises OSError if Ceph refuses the command."""
        code, out, words = self.rados.mon_command(json.dumps({"prefix": prefix, "format": "json", **arguments}), b"")
        if code != 0:
            raise OSError(f"Ceph refuses {prefix}: {words}")
        return json.loads(out.strip() or "null")

    def vote(self, silent: Collection[str], at: float) -> None:
        self.ask("config-key set", key=VOTE_PREFIX + self.own, val=json.dumps({"silent": sorted(silent), "at": at}))

    def withdraw_vote(self) -> None:
        self.ask("config-key rm", key=VOTE_PREFIX + self.own)

    def votes(self) -> tuple[Vote, ...]:
        stored = {key.removeprefix(VOTE_PREFIX): json.loads(value) for key, value in self.ask("config-key dump", key=VOTE_PREFIX).items()}
        return tuple(Vote(mon, frozenset(vote["silent"]), vote["at"]) for mon, vote in stored.items())

    def give_up(self, daemons: list[Daemon]) -> None:
        """Takes OSDs, or one other daemon. No command is forced, so the read lease and the blocklist protect the data if a daemon lives."""
        kind, process = daemons[0].kind, daemons[0].process
        if kind == "osd":
            self.ask("osd down", ids=[each.name for each in daemons])
        elif kind == "mgr":
            self.ask("mgr fail", who=str(process))
        else:
            self.ask("mds fail", role_or_gid=str(process))

    def log(self, line: str) -> None:
        self.ask("log", logtext=[line])


def in_session(status: Json, work: Callable[[Session], Result], unless: Collection[socket.socket] = ()) -> Result:
    """
    Runs `work` in a process of its own, so that librados can neither block the witness nor keep memory in the mon's container.
    Raises OSError if it fails, and InterruptedError as soon as one of the sockets `unless` has news.
    """
    reading, writing = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            signal.alarm(PATIENCE)
            try:
                outcome: object = work(Session(status))
            except Exception as error:
                outcome = OSError(f"{type(error).__name__}: {error}")
            with open(writing, "wb") as pipe:
                pickle.dump(outcome, pipe)
        finally:
            os._exit(0)
    os.close(writing)
    try:
        with open(reading, "rb") as pipe:
            awaited: list[Union[IO[bytes], socket.socket]] = [pipe, *unless]
            if pipe not in select.select(awaited, [], [])[0]:
                raise InterruptedError
            answer = pipe.read()
    finally:
        os.kill(child, signal.SIGKILL)
        os.waitpid(child, 0)
    if not answer:
        raise OSError(f"no answer from the mons within {PATIENCE} s")
    result: Result = pickle.loads(answer)
    if isinstance(result, OSError):
        raise result
    return result
