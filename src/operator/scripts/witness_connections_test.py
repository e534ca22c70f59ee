import errno
import socket
from unittest import TestCase
from unittest.mock import patch

from .witness_connections import Connections
from .witness_decision import Daemon


class Connection(TestCase):
    def setUp(self) -> None:
        self.server = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(self.server.close)
        self.daemon = Daemon("osd", "0", "node1", self.server.getsockname())
        self.connections = Connections()
        self.addCleanup(self.connections.keep_only, frozenset())

    def accepted(self) -> socket.socket:
        self.connections.dial([self.daemon], 60)
        peer = self.server.accept()[0]
        self.addCleanup(peer.close)
        return peer

    def assert_has(self, open: bool, lost: bool) -> None:
        self.assertEqual((self.daemon in self.connections.open, self.daemon in self.connections.lost), (open, lost))

    def test_stays_open_after_the_banner(self) -> None:
        self.accepted().send(b"ceph v2\n")
        self.assertFalse(self.connections.listen(60))
        self.assert_has(open=True, lost=False)

    def test_that_the_daemon_closes_is_no_evidence(self) -> None:
        self.accepted().close()
        self.assertTrue(self.connections.listen(60))
        self.assert_has(open=False, lost=False)

    def test_is_lost_only_if_the_keepalives_end_it(self) -> None:
        for error, is_lost in (errno.ECONNRESET, False), (errno.ETIMEDOUT, True):
            self.accepted().close()
            with patch.object(socket.socket, "recv", side_effect=OSError(error, "")):
                self.connections.listen(60)
            self.assert_has(open=False, lost=is_lost)

    def test_that_never_worked_is_no_evidence(self) -> None:
        with patch.object(socket.socket, "connect_ex", return_value=errno.EHOSTUNREACH):
            self.connections.dial([self.daemon], 60)
        self.assert_has(open=False, lost=False)

    def test_stays_lost_while_the_node_is_unreachable(self) -> None:
        self.connections.lost[self.daemon] = 0
        with patch.object(socket.socket, "connect_ex", return_value=errno.EHOSTUNREACH):
            self.connections.dial([self.daemon], 60)
        self.assert_has(open=False, lost=True)

    def test_is_no_longer_lost_if_the_kernel_accepts_for_a_frozen_daemon(self) -> None:
        self.connections.lost[self.daemon] = 0
        self.connections.dial([self.daemon], 60)
        self.assert_has(open=True, lost=False)

    def test_is_no_longer_lost_after_a_refusal(self) -> None:
        self.connections.lost[self.daemon] = 0
        self.server.close()
        self.connections.dial([self.daemon], 60)
        self.assert_has(open=False, lost=False)
