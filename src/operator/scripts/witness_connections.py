"""A witness's idle TCP connections. The two kernels exchange the keepalives, so neither the daemon nor the witness has to run in time."""

import errno
import select
import socket
import time
from collections.abc import Iterable

from .witness_decision import Daemon

# After a second of quiet, the kernel sends a keepalive each second. Three unanswered ones end the connection.
KEEPALIVES = {socket.TCP_KEEPIDLE: 1, socket.TCP_KEEPINTVL: 1, socket.TCP_KEEPCNT: 3}

# The errors that mean no answer. A refusal or a reset comes from a living kernel, and other errors are the witness's own.
SILENCE = (errno.ETIMEDOUT, errno.EHOSTUNREACH, errno.ENETUNREACH)


class Connections:
    """One connection to each daemon. Only one that once worked can be lost, so a firewall does not look like a death."""

    def __init__(self) -> None:
        self.open: dict[Daemon, socket.socket] = {}
        # the daemons whose keepalives went unanswered, with the monotonic time at which the kernel gave up
        self.lost: dict[Daemon, float] = {}

    def keep_only(self, daemons: frozenset[Daemon]) -> None:
        for daemon in self.open.keys() - daemons:
            self.open.pop(daemon).close()
        self.lost = {daemon: since for daemon, since in self.lost.items() if daemon in daemons}

    def dial(self, daemons: Iterable[Daemon], seconds: float) -> None:
        """Connects to all of them at the same time. A daemon whose kernel answers in any way is no longer lost."""
        waiting = {}
        for daemon in list(daemons):
            connection = socket.socket(socket.AF_INET6 if ":" in daemon.address[0] else socket.AF_INET)
            connection.setblocking(False)
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option, value in KEEPALIVES.items():
                connection.setsockopt(socket.IPPROTO_TCP, option, value)
            error = connection.connect_ex(daemon.address)
            if error == errno.EINPROGRESS:
                waiting[connection] = daemon
            else:
                self.settle(daemon, connection, error)
        deadline = time.monotonic() + seconds
        # a starved witness asks once more after the deadline, so it misses no answer
        while waiting and (done := select.select([], list(waiting), [], max(0, deadline - time.monotonic()))[1]):
            for connection in done:
                self.settle(waiting.pop(connection), connection, connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR))
        for connection in waiting:
            connection.close()

    def settle(self, daemon: Daemon, connection: socket.socket, error: int) -> None:
        if error == 0:
            self.open[daemon] = connection
        else:
            connection.close()
        if error not in SILENCE:
            self.lost.pop(daemon, None)

    def listen(self, seconds: float) -> bool:
        """Waits until something happens to a connection, and returns whether one has ended."""
        readable = select.select(list(self.open.values()), [], [], seconds)[0]
        count = len(self.open)
        for daemon, connection in list(self.open.items()):
            if connection not in readable:
                continue
            try:
                # a daemon sends its banner, and then waits for ours
                if connection.recv(4096):
                    continue
            except OSError as error:
                if error.errno in SILENCE:
                    self.lost[daemon] = time.monotonic()
            self.open.pop(daemon).close()
        return len(self.open) < count
