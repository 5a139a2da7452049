# SPDX-License-Identifier: Apache-2.0
"""Generates code from the IDL for languages that have no package, and finds services with it."""

import shutil
import unittest

from programs import ROOT, Node, Workspace, code_block, eventually
from runtimes import TESTS

IDL = "thrift/src/main/thrift/tagbahn.thrift"


class LanguagesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        work = cls.work = cls.enterClassContext(Workspace())
        shutil.copytree(TESTS / "languages", work.path, dirs_exist_ok=True)
        shutil.copytree((ROOT / IDL).parent, (work.path / IDL).parent)
        node = cls.node = Node(work, "node", ["access.mode=open"])
        node.start()
        node.await_ready()
        eventually(node.load_shop)
        cards = {"service": "cards", "host": "127.0.0.1", "port": 9001, "leaseMillis": 3_600_000}
        node.request("PUT", "/v1/instances/cards", body=cards)
        cls.port = node.address.split(":")[1]

    def check(self, generator, *command):
        self.work.run(["thrift", "--gen", generator, IDL])
        self.assertEqual("cards\n", self.work.run([*command, self.port]))

    def test_cpp_20_by_the_manuals_commands(self):
        self.work.run(["bash", "-ec", code_block(ROOT / "docs/reference/thrift.md", "sh", "c++20")], seconds=600)
        self.assertEqual("cards\n", self.work.run(["./lookup", self.port]))

    def test_the_manuals_three_calls_from_python(self):
        page = ROOT / "docs/reference/thrift.md"
        (self.work.path / "example.py").write_text(code_block(page, "python").replace("21300", self.port))
        # Only Debian's Python has the library.
        output = self.work.run(["bash", "-ec", code_block(page, "sh", "example.py")], {"PATH": "/usr/bin:/bin"})
        self.addCleanup(self.node.request, "DELETE", "/v1/instances/wallet%2F10.0.0.6:8080")
        self.assertEqual(code_block(page, "text"), output)

    def test_ruby(self):
        self.check("rb", "ruby", "-W0", "-Igen-rb", "lookup.rb")

    def test_ruby_registers_descriptions_and_reaches_the_cheapest_provider(self):
        example = ROOT / "examples/payments"
        self.work.run(["thrift", "--gen", "rb", IDL])
        ruby = ["ruby", "-W0", "-Igen-rb", "payments.rb", self.port]
        providers = {}
        for name in ["acme", "globex"]:
            providers[name] = self.work.start(name, [*ruby, "provide", name, example / f"{name}.ttl"])
            self.addCleanup(self.node.request, "DELETE", f"/v1/instances/{name}", absent_ok=True)
            self.assertEqual("registered\n", providers[name].stdout.readline())

        def pay():
            return self.work.run([*ruby, "pay", example / "cheapest.rq", "EUR", "USD"]).splitlines()

        eventually(lambda: self.assertEqual(["paid acme in EUR for 0.25", "paid globex in USD for 0.35"], pay()))
        providers["acme"].kill()
        providers["acme"].wait()
        self.assertEqual(["paid globex in EUR for 0.3 as a backup", "paid globex in USD for 0.35"], pay())

    def test_php(self):
        self.check("php", "php", "-d", "include_path=gen-php:/usr/lib/php", "lookup.php")

    def test_perl(self):
        self.check("perl", "perl", "-Igen-perl", "lookup.pl")
