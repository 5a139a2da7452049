# SPDX-License-Identifier: Apache-2.0
"""Tests that the installed wheel neither prints a token nor sends it unencrypted beyond loopback."""

import os
import subprocess
import threading
import traceback
import unittest
from unittest import mock

from python_client import ADDRESS
from python_recovery import ScriptedNode
from tagbahn import Client, InvalidArgument

SECRET = "marked" * 5 + "22"
TOKEN = f"tgb_abcde23456_{SECRET}"


def own_address():
    return next(each for each in subprocess.check_output(["hostname", "-I"], text=True).split() if "." in each)


class SecrecyTest(unittest.TestCase):
    def setUp(self):
        unrelated = {name: value for name, value in os.environ.items() if not name.startswith("TAGBAHN_")}
        self.enterContext(mock.patch.dict(os.environ, unrelated, clear=True))
        self.cluster = []
        self.remote = self.start(own_address())

    def start(self, host):
        node = self.enterContext(ScriptedNode(self.cluster, None, host))
        threading.Thread(target=node.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(node.shutdown)
        self.cluster.append(node)
        return node

    def client(self, *nodes, **options):
        return self.enterContext(Client([node.address for node in nodes], timeout_seconds=30, **options))

    def test_a_token_is_not_sent_unencrypted_beyond_loopback(self):
        client = self.client(self.remote, token=TOKEN)
        refusal = "could read the token.*TAGBAHN_TLS=false"
        self.assertRaisesRegex(InvalidArgument, refusal, client.discover, "cards")
        self.assertRaisesRegex(InvalidArgument, refusal, client.register, "cards", ADDRESS)
        self.assertRaisesRegex(InvalidArgument, refusal, client.watch, "cards")
        self.assertEqual([], self.remote.calls)

    def test_calls_move_to_a_node_on_loopback(self):
        local = self.start("127.0.0.1")
        for _ in range(10):
            self.client(self.remote, local, token=TOKEN).discover("cards")
        self.assertEqual([], self.remote.calls)

    def test_a_client_without_a_token_or_with_tls_turned_off_is_not_refused(self):
        self.client(self.remote).discover("cards")
        self.client(self.remote, token=TOKEN, tls=False).discover("cards")
        with mock.patch.dict(os.environ, TAGBAHN_TLS="false"):
            self.client(self.remote, token=TOKEN).discover("cards")

    def test_a_misplaced_token_is_not_printed(self):
        for name in ("TOKEN_FILE", "TLS_CA", "TLS", "REGISTRY"):
            with self.subTest(name), mock.patch.dict(os.environ, {f"TAGBAHN_{name}": TOKEN}):
                with self.assertRaises(InvalidArgument) as raised:
                    Client()
                self.assertNotIn(SECRET, repr(raised.exception) + "".join(traceback.format_exception(raised.exception)))
        self.assertNotIn(SECRET, repr(vars(self.client(self.remote, token=TOKEN))))
