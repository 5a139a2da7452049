# SPDX-License-Identifier: Apache-2.0
"""Tests how the installed wheel reuses its connections."""

import socketserver
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from fake_nodes import SlowNode
from python_client import until
from tagbahn import Client

THREADS = 12


class ConnectionsTest(unittest.TestCase):
    def setUp(self):
        self.node = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), SlowNode))
        self.node.socket.listen(2 * THREADS)
        self.node.connections, self.node.closed = set(), set()
        threading.Thread(target=self.node.serve_forever, daemon=True).start()
        self.addCleanup(self.node.shutdown)
        address = f"127.0.0.1:{self.node.server_address[1]}"
        self.client = self.enterContext(Client(address, namespace="default", tls=False, timeout_seconds=300))

    def look_up_at_once(self, threads):
        self.node.barrier = threading.Barrier(threads, timeout=60)
        with ThreadPoolExecutor(threads) as pool:
            list(pool.map(self.client.discover, ["cards"] * threads))

    def test_overlapping_calls_reuse_their_connections(self):
        for _ in range(5):
            self.look_up_at_once(THREADS)

        # The thread that learns the nodes may add one.
        self.assertLessEqual(len(self.node.connections), THREADS + 1)

    def test_connections_that_stay_idle_are_closed(self):
        self.look_up_at_once(THREADS)

        now = time.monotonic
        with mock.patch("time.monotonic", lambda: now() + 31):
            self.look_up_at_once(1)

        # Four are kept, and the thread that learns the nodes may be using another.
        until(lambda: len(self.node.connections - self.node.closed) <= 5)
