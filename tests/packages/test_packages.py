# SPDX-License-Identifier: Apache-2.0
"""Uses the installed packages as the guide describes, against a node with TLS and tokens."""

import contextlib
import http.client
import shutil
import time
import unittest

from programs import LAUNCHER, ROOT, Node, Service, Workspace, code_block, eventually

CARD_PAYMENT = "https://shop.example/ns#card-payment"


class PackagesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        work = cls.work = cls.enterClassContext(Workspace())
        work.run(
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
            " -addext subjectAltName=IP:127.0.0.1 -subj /CN=node -out node.pem -keyout node.key".split()
        )
        cls.node = Node(work, "secure", ["tls.cert=node.pem", "tls.key=node.key"], work.path / "node.pem")
        cls.node.start()
        cls.python = work.install_wheel()
        work.install_npm_package()
        cls.node.await_ready()
        cls.operator = cls.node.bootstrap_token("operator.token")
        cls.node.load_shop(cls.operator)
        for namespace in ("guide", "files", "described", "values"):
            cls.node.request("PUT", f"/v1/namespaces/{namespace}", cls.operator, {})
        cls.node.create_token(cls.operator, work.path / "service.token", ["*"])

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

    def test_guide_registers_a_description(self):
        page = ROOT / "docs/guides/python-and-node.md"
        tags = self.work.run([LAUNCHER, "to-tags", ROOT / "examples/shop/acme.ttl"])
        (self.work.path / "acme.tags").write_text(tags)
        python = "import signal, tagbahn\nregistry = tagbahn.Client()\n%s\nsignal.pause()"
        js = "import { Client } from 'tagbahn'; const registry = new Client(); %s setInterval(() => {}, 1000);"
        for number, (command, language, program) in enumerate(
            [([self.python, "-c"], "python", python), (["node", "--input-type=module", "-e"], "js", js)]
        ):
            source = program % code_block(page, language, "acme.tags").replace(":8080", f":808{number}")
            self.addCleanup(self.work.start(f"acme-{language}", [*command, source], self.variables("described")).kill)

        def check():
            instances = self.node.request("GET", "/v1/instances?ns=described", self.operator)["instances"]
            self.assertEqual([set(tags.splitlines())] * 2, [set(each["tags"]) for each in instances])

        eventually(check)

    def test_guide_selects_by_the_values_of_a_request(self):
        page, example = ROOT / "docs/guides/python-and-node.md", ROOT / "examples/payments"
        variables, address = self.variables("values"), self.work.free_address()
        commands = {
            name: [self.python, example / "provider.py", self.node.address, name, example / f"{name}.ttl", "0"]
            for name in ("acme", "globex")
        }
        commands["values-router"] = [LAUNCHER, "route", "--listen", address, "--routes", example / "routes.yaml"]
        for name, command in commands.items():
            self.addCleanup(self.work.start(name, command, variables).kill)

        def both_are_listed():
            with contextlib.closing(http.client.HTTPConnection(address, timeout=30)) as connection:
                connection.request("GET", "/offers?currency=EUR")
                self.assertEqual(2, connection.getresponse().read().count(b'"fee"'))

        eventually(both_are_listed)
        selecting = code_block(page, "python", "registry.select").replace("examples/payments", str(example))
        self.assertRegex(self.work.run([self.python, "-c", "import tagbahn\n" + selecting], variables), r"^0\.25 ")
        for command, language in [([self.python, "-c"], "python"), (["node", "--input-type=module", "-e"], "js")]:
            source = code_block(page, language, "/offers").replace("127.0.0.1:3000", address)
            output = self.work.run([*command, source])
            self.assertEqual(["paid acme in EUR for 0.25", "paid globex in EUR for 0.3"], output.splitlines())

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

    def test_outage_restart_and_rotation(self):
        work, node, variables = self.work, self.node, self.variables("files")
        token_file = work.path / "rotated.token"
        token_id = node.create_token(self.operator, token_file, ["default", "files"])
        variables["TAGBAHN_TOKEN_FILE"] = str(token_file)
        clients = ROOT / "tests/conformance/clients"
        commands = {
            "python": [self.python, clients / "service.py"],
            "node": ["node", shutil.copy(clients / "service.mjs", work.path)],
        }

        def request(method, path, body=None):
            return eventually(lambda: node.request(method, path, self.operator, body, absent_ok=method == "DELETE"))

        def expect_watches(services, ids):
            eventually(lambda: [service.expect("watch", ids) for service in services], 60)

        request("DELETE", "/v1/ontologies/-?iri=https://shop.example/ns&force=true")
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
        for name in commands:  # Each registers again once it has read the new token.
            request("GET", f"/v1/instances/{name}?ns=files")
        # The restart has lost `silent`. The packages keep it until they learn that it is gone.
        for service in services:
            service.expect_lookup({*commands, "silent"})
        expect_watches(services, {*commands, "silent"})
        request("DELETE", f"/v1/instances/silent?ns=files&generation={generation}")
        expect_watches(services, set(commands))
        for service in services:
            service.stop()
