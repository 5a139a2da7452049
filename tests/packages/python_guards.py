# SPDX-License-Identifier: Apache-2.0
"""Tests the guards that SECURITY.md names for the installed wheel."""

import contextlib
import os
import socketserver
import struct
import threading
import unittest

from tagbahn import Client, Unavailable

HUGE = struct.pack("!I", 2**31 - 1)


def status_reply(fields):
    message = b"\x80\x01\0\x02" + b"\0\0\0\x06status" + b"\0\0\0\x01" + fields
    return struct.pack("!I", len(message)) + message


class FixedResponse(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            self.wfile.write(self.server.response)
            self.rfile.read()


class GuardsTest(unittest.TestCase):
    def assert_refused(self, response, reason):
        server = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), FixedResponse))
        server.response = response
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        with Client(f"127.0.0.1:{server.server_address[1]}", tls=False, timeout_seconds=30) as client:
            self.assertRaisesRegex(Unavailable, reason, client.discover, "cards")

    def test_deep_nesting_does_not_crash_the_process(self):
        self.assert_refused(status_reply(b"\x0c\0\x63" * 1_000_000), "malformed")

    def test_declared_lengths_are_limited(self):
        self.assert_refused(HUGE, "not a Thrift frame")
        self.assert_refused(status_reply(b"\x0b\0\x63" + HUGE), "exceeded")
        self.assert_refused(status_reply(b"\x0f\0\x63\x08" + HUGE), "exceeded")

    def test_a_certificate_for_another_name_is_refused(self):
        with Client(os.environ["TAGBAHN_REGISTRY"].replace("127.0.0.1", "localhost"), timeout_seconds=30) as client:
            self.assertRaisesRegex(Unavailable, "Hostname mismatch", client.discover, "cards")
