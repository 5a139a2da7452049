# SPDX-License-Identifier: Apache-2.0
"""Uses the installed packages as their READMEs and the guide describe, against a node with TLS and tokens."""

import contextlib
import http.client
import os
import random
import shutil
import socketserver
import struct
import threading
import time
import unittest
from pathlib import Path

from programs import LAUNCHER, ROOT, Node, Service, Workspace, code_block, eventually

TESTS = Path(__file__).resolve().parent
CARD_PAYMENT = "https://shop.example/ns#card-payment"
SEED = int(os.environ.get("SEED", "1"))


class OldNode(socketserver.StreamRequestHandler):
    """Knows only `status`, like a release without namespaces as far as a client may find out."""

    STATUS = b"\x0c\0\0" + b"\x0b\0\x01\0\0\0\x03old" + b"\x0a\0\x08" + bytes(8) + b"\0\0"
    UNKNOWN_METHOD = b"\x0b\0\x01\0\0\0\x0eunknown method" + b"\x08\0\x02\0\0\0\x01" + b"\0"

    def handle(self):
        with contextlib.suppress(OSError):
            while size := self.rfile.read(4):
                request = self.rfile.read(*struct.unpack("!I", size))
                (name_bytes,) = struct.unpack_from("!I", request, 4)
                self.server.methods.add(method := request[8 : 8 + name_bytes].decode())
                reply = self.reply(method, request[4 : 12 + name_bytes])
                self.wfile.write(struct.pack("!I", len(reply)) + reply)

    def reply(self, method, name_and_sequence):
        if method == "status":
            return b"\x80\x01\0\x02" + name_and_sequence + self.STATUS
        return b"\x80\x01\0\x03" + name_and_sequence + self.UNKNOWN_METHOD


class GarblingNode(OldNode):
    """Cuts its responses short, and sometimes appends random bytes."""

    randomness = random.Random(SEED)

    def reply(self, method, name_and_sequence):
        reply = super().reply(method, name_and_sequence)
        kept = reply[: self.randomness.randrange(len(reply) + 20)]
        return kept + self.randomness.randbytes(self.randomness.randrange(9))


class RestartingNode(OldNode):
    """Lists an instance, restarts empty, lists the instance again, refuses a lookup, and then lists nothing."""

    INSTANCE = b"\x0b\0\x01\0\0\0\x04lost\x0b\0\x02\0\0\0\x05cards\x0b\0\x03\0\0\0\x01h\x08\0\x04\0\0\0\x01\0"
    PEER = b"\x0c\0\x01\x08\0\x01\x7f\0\0\x01\0" + b"\x08\0\x02\0\0\0\x01" + b"\x0c\0\x03" + INSTANCE + b"\0"
    LISTED = b"\x0c\0\0" + b"\x0d\0\x01\x0b\x0f\0\0\0\x01" + b"\0\0\0\x05cards" + b"\x0c\0\0\0\x01" + PEER + b"\0\0"
    NO_PEERS = b"\x0c\0\x01" + b"\x0b\0\x01\0\0\0\x01-\x0b\0\x02\0\0\0\x01-" + b"\0\0"
    INVALID_ARGUMENT = b"\x0c\0\x02" + NO_PEERS[3:]
    SCRIPT = (LISTED, None, NO_PEERS, LISTED, INVALID_ARGUMENT, NO_PEERS)

    def reply(self, method, name_and_sequence):
        if method != "tagDiscover":
            return super().reply(method, name_and_sequence)
        result = next(self.server.script)
        if result is None:
            raise ConnectionResetError
        return b"\x80\x01\0\x02" + name_and_sequence + result


class PackagesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        print(f"SEED={SEED}")
        work = cls.work = cls.enterClassContext(Workspace())
        for name in ("node", "another"):
            work.run(
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
                f" -addext subjectAltName=IP:127.0.0.1 -subj /CN={name} -out {name}.pem -keyout {name}.key".split()
            )
        cls.node = Node(work, "secure", ["tls.cert=node.pem", "tls.key=node.key"], work.path / "node.pem")
        cls.node.start()
        cls.python = work.install_wheel()
        work.install_npm_package()
        cls.node.await_ready()
        cls.operator = cls.node.bootstrap_token("operator.token")
        cls.node.load_shop(cls.operator)
        for namespace, fallback in {"shared": [], "prod": ["shared"], "readme": [], "guide": [], "files": []}.items():
            cls.node.request("PUT", f"/v1/namespaces/{namespace}", cls.operator, {"fallback": fallback})
        cls.node.create_token(cls.operator, work.path / "service.token", ["*"])
        rule = {"scopes": ["register"], "limits": {"namespaces": ["prod"]}}
        created = cls.node.request("POST", "/v1/tokens", cls.operator, {"rules": [rule]})
        (work.path / "register.token").write_text(created["token"])

    def variables(self, namespace):
        return {
            "TAGBAHN_REGISTRY": self.node.address,
            "TAGBAHN_NAMESPACE": namespace,
            "TAGBAHN_TOKEN_FILE": str(self.work.path / "service.token"),
            "TAGBAHN_TLS_CA": str(self.work.path / "node.pem"),
        }

    def save(self, name, page, language):
        (self.work.path / name).write_text(code_block(ROOT / page, language))
        return name

    def serve(self, handler):
        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), handler)
        server.daemon_threads = True
        server.methods = set()
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def run_suite(self, *command):
        old, garbling, restarting = map(self.serve, (OldNode, GarblingNode, RestartingNode))
        restarting.script = iter(RestartingNode.SCRIPT)
        fakes = {"OLD_NODE": old, "GARBLING_NODE": garbling, "RESTARTING_NODE": restarting}
        addresses = {name: f"127.0.0.1:{server.server_address[1]}" for name, server in fakes.items()}
        output = self.work.run(command, self.variables("prod") | addresses)
        self.assertEqual({"status", "listNamespaces"}, old.methods)
        return output

    def test_python_client(self):
        self.assertRegex(self.run_suite(self.python, "-B", TESTS / "python_client.py"), r"Ran [1-9]\d* tests")

    def test_node_client(self):
        suite = shutil.copy(TESTS / "node-client.test.mjs", self.work.path)
        self.assertRegex(self.run_suite("node", "--test-reporter=tap", suite), r"# pass [1-9]")

    def test_readme_examples_find_their_service_by_concept(self):
        for command in (
            [self.python, self.save("example.py", "clients/python/README.md", "python")],
            ["node", self.save("example.mjs", "clients/node/README.md", "js")],
        ):
            self.assertEqual("checkout at 127.0.0.1:9001\n", self.work.run(command, self.variables("readme")))

    def test_guide_services_stop_without_a_failed_call(self):
        variables = self.variables("guide")
        address = self.work.free_address()
        router = self.work.start("router", [LAUNCHER, "route", "--listen", address], variables)
        self.addCleanup(router.kill)
        commands = [
            [self.python, self.save("cards.py", "docs/guides/python-and-node.md", "python")],
            ["node", self.save("wallet.mjs", "docs/guides/python-and-node.md", "js")],
        ]
        ports = [self.work.free_address().split(":")[1] for _ in range(3)]
        *stopping, survivor = [
            self.work.start(f"guide-{port}", [*command, port], variables)
            for command, port in zip([*commands, commands[1]], ports, strict=True)
        ]
        self.addCleanup(survivor.kill)
        answered = set()

        def call():
            with contextlib.closing(http.client.HTTPConnection(address, timeout=30)) as connection:
                connection.request("GET", "/charge", headers={"Tagbahn-Concept": "payment"})
                response = connection.getresponse()
                self.assertEqual((200, b"paid by"), (response.status, response.read()[:7]))
                answered.add(response.headers["Tagbahn-Instance"])

        def all_have_answered():
            for _ in range(10):
                call()
            self.assertEqual(3, len(answered))

        eventually(all_have_answered)
        for process in stopping:
            process.terminate()
        # The router would hide a closed port by retrying, so also check that it stops choosing an open one.
        last_chosen = {}
        while any(process.poll() is None for process in stopping):
            answered.clear()
            call()
            last_chosen |= dict.fromkeys(answered, time.monotonic())
        self.assertEqual([0, 0], [process.returncode for process in stopping])
        self.assertEqual(1, sum(time.monotonic() - at < 0.5 for at in last_chosen.values()), last_chosen)

    def test_outage_restart_and_rotation_with_packages_and_copied_files(self):
        """The copied files of integrations/python and integrations/node run on the packages' generated code."""
        work, node, variables = self.work, self.node, self.variables("files")
        token_file = work.path / "rotated.token"
        token_id = node.create_token(self.operator, token_file, ["default", "files"])
        variables["TAGBAHN_TOKEN_FILE"] = str(token_file)
        for file in ("python/client.py", "python/registry.py", "node/client.js", "node/registry.js"):
            shutil.copy(ROOT / "integrations" / file, work.path)
        shutil.copytree(work.path / "node_modules/tagbahn/generated", work.path / "gen")
        clients = ROOT / "tests/conformance/clients"
        commands = {
            "python": [self.python, clients / "service.py"],
            "node": ["node", shutil.copy(clients / "service.mjs", work.path)],
            "python-files": [self.python, shutil.copy(TESTS / "copied_files.py", work.path)],
            "node-files": ["node", shutil.copy(TESTS / "copied-files.cjs", work.path)],
        }

        def request(method, path, body=None):
            return eventually(lambda: node.request(method, path, self.operator, body, absent_ok=method == "DELETE"))

        def expect_watches(services, ids):
            eventually(lambda: [service.expect("watch", ids) for service in services], 60)

        request("DELETE", "/v1/ontologies/-?iri=https://shop.example/ns")
        services = [Service(name, work.start(name, [*each, name, "2"], variables)) for name, each in commands.items()]
        for name in commands:
            request("GET", f"/v1/instances/{name}?ns=files")
        node.load_shop(self.operator)
        silent = {"service": "silent", "host": "127.0.0.1", "port": 1, "tags": [CARD_PAYMENT], "leaseMillis": 600_000}
        generation = request("PUT", "/v1/instances/silent?ns=files", silent)["generation"]
        expect_watches(services, {*commands, "silent"})
        for service in services:
            service.expect_lookup({*commands, "silent"})

        request("DELETE", f"/v1/tokens/{token_id}")
        for name in commands:  # Their heartbeats are refused until their leases expire.
            lease = f"/v1/instances/{name}?ns=files"
            eventually(lambda lease=lease: self.assertIsNone(node.request("GET", lease, self.operator, absent_ok=True)))
        node.kill()
        for service in services:
            service.expect_lookup({*commands, "silent"})

        node.start()
        node.await_ready()
        eventually(lambda: node.create_token(self.operator, token_file, ["default", "files"]))
        expect_watches(services[2:], set(commands))
        # The restart has lost `silent`. The packages keep it until they learn that it is gone.
        for service in services[:2]:
            service.expect_lookup({*commands, "silent"})
        expect_watches(services[:2], {*commands, "silent"})
        request("DELETE", f"/v1/instances/silent?ns=files&generation={generation}")
        expect_watches(services, set(commands))
        for service in services:
            service.stop()


if __name__ == "__main__":
    unittest.main(verbosity=2)
