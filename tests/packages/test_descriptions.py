# SPDX-License-Identifier: Apache-2.0
"""Providers in Python and Node.js register descriptions and change them, with limited tokens."""

import contextlib
import http.client
import http.server
import json
import shutil
import socket
import socketserver
import struct
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from programs import LAUNCHER, PATIENCE_SECONDS, ROOT, Node, Workspace, eventually
from runtimes import TESTS

NS = "https://shop.example/ns#"
LANGUAGES = ("python", "node")
CARRIERS = ROOT / "tests/support/src/main/resources/io/tagbahn/testsupport/carriers"


def offer(provider, fee):
    return f"""@prefix : <{NS}> .
        :{provider} a :card-payment ; :name "Café" ; :settlementDays 1 ; :offers [ :currency :EUR ; :fee {fee} ] ."""


def read_frame(stream):
    size = stream.read(4)
    return size and size + stream.read(*struct.unpack("!I", size))


class Relay(socketserver.StreamRequestHandler):
    """Passes calls to a node. Its server's `mode` can make it a node that is `down`, or too `old` to know toTags."""

    disable_nagle_algorithm = True

    def handle(self):
        with contextlib.suppress(OSError), socket.create_connection(self.server.node) as node:
            with node.makefile("rb") as responses:
                while (request := read_frame(self.rfile)) and self.server.mode != "down":
                    if self.server.mode == "old":
                        request = request.replace(b"toTags", b"absent", 1)
                    self.server.conversions += b"toTags" in request
                    self.server.registrations += b"advertise" in request
                    node.sendall(request)
                    self.wfile.write(read_frame(responses).replace(b"absent", b"toTags"))


class Charge(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(204)
        self.end_headers()


class DescriptionsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        work = cls.work = cls.enterClassContext(Workspace())
        cls.node = Node(work, "node")
        cls.node.start()
        work.install_npm_package()
        cls.commands = {
            "python": [work.install_wheel(), TESTS / "described_provider.py"],
            "node": [shutil.which("node"), shutil.copy(TESTS / "described-provider.mjs", work.path)],
        }
        cls.node.await_ready()
        cls.operator = cls.node.bootstrap_token("operator.token")
        cls.node.load_shop(cls.operator)

    def serve(self, handler):
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.shutdown)
        server.address = f"127.0.0.1:{server.server_port}"
        return server

    def relay(self, mode):
        server = self.serve(Relay)
        server.node, server.mode, server.conversions = tuple(self.node.address.split(":")), mode, 0
        server.registrations = 0
        return server

    def provider(self, name, registry, limits=None):
        """Starts a provider without Java on its path. Returns a function that registers or updates it."""
        limits = limits or {"names": [name], "concepts": [f"{NS}payment"], "tagPrefixes": [NS + name]}
        token = self.node.request("POST", "/v1/tokens", self.operator, {"scopes": ["register"], "limits": limits})
        variables = {"TAGBAHN_REGISTRY": registry, "TAGBAHN_TOKEN": token["token"], "PATH": ""}
        command = [*self.commands[name], name, self.serve(Charge).address]
        process = self.enterContext(self.work.start(f"provider-{name}", command, variables))

        def send(**options):
            print(json.dumps(options), file=process.stdin, flush=True)
            return process.stdout.readline().strip()

        return send

    def expect(self, name, description, weight=100):
        tags = self.node.request("POST", "/v1/tags", self.operator, description.encode())["tags"] if description else []
        found = self.node.request("GET", f"/v1/instances/{name}", self.operator)
        self.assertEqual((set(tags), weight), (set(found["tags"]), found["weight"]))

    def test_a_refused_description_changes_nothing(self):
        for name in LANGUAGES:
            send = self.provider(name, self.node.address)
            self.assertIn("InvalidArgument: description: line 2", send(description=offer(name, "?")))
            self.assertIn("InvalidArgument: description: must be the document", send(description={}))
            self.assertIn("InvalidArgument: provider: needs a description", send(provider=":acme"))
            self.assertIn("the candidates are", send(description=offer(name, 1), provider=":acme"))
            self.assertEqual("registered", send(description=offer(name, 1), provider=f":{name}"))
            self.assertIn("InvalidArgument: description: line 2", send(description=offer(name, "?"), weight=1))
            self.assertIn("Unauthorized", send(description=offer("rival", 1), provider=None))
            self.expect(name, offer(name, 1))
            self.assertEqual("registered", send(description=None))
            self.expect(name, None)

    def test_shapes_refuse_each_mistake_and_warn_once(self):
        command = [LAUNCHER, "ontology", "put", CARRIERS / "shapes.ttl", "--registry", self.node.address]
        self.work.run(command, {"TAGBAHN_TOKEN": self.operator})
        valid = (CARRIERS / "swift.ttl").read_text()
        mistakes = [line.split("\t") for line in (CARRIERS / "mistakes.tsv").read_text().splitlines() if line[0] != "#"]
        for name in LANGUAGES:
            relay = self.relay("current")
            send = self.provider(name, relay.address, {"names": [name], "tagPrefixes": ["http"]})
            for phase in ("start", "update"):
                for right, wrong, *named in mistakes:
                    refusal = send(description=valid.replace(right, wrong))
                    for text in ("InvalidArgument", "swift", *named):
                        self.assertIn(text, refusal)
                if phase == "start":
                    self.assertEqual("registered", send(description=valid))
            self.expect(name, valid)
            self.assertLessEqual(relay.registrations, 2 * len(mistakes) + 1, "no refused description is sent again")

            self.assertEqual("registered", send(description=valid.replace("+49 ", "0")))
            self.assertEqual("registered", send(weight=7))
            self.assertEqual(1, (self.work.path / f"provider-{name}.log").read_text().count("Add the country code"))

    def test_a_running_provider_returns_although_the_shapes_have_changed(self):
        providers = {name: self.provider(name, self.node.address) for name in LANGUAGES}
        for name, send in providers.items():
            self.assertEqual("registered", send(description=offer(name, 7)))
        variables = {"TAGBAHN_TOKEN": self.operator, "TAGBAHN_REGISTRY": self.node.address}
        self.work.run([LAUNCHER, "ontology", "put", ROOT / "examples/payments/shapes.ttl", "--yes"], variables)
        self.addCleanup(self.work.run, [LAUNCHER, "ontology", "remove", "https://shop.example/shapes"], variables)
        for name, send in providers.items():
            self.node.request("DELETE", f"/v1/instances/{name}", self.operator)
            send(description=offer(name, 8))
            eventually(lambda name=name: self.expect(name, offer(name, 7)))

    def test_a_description_waits_for_a_node_that_converts_it_once(self):
        for name in LANGUAGES:
            relay = self.relay("down")
            send = self.provider(name, relay.address)
            self.assertEqual("registering", send(description=offer(name, 1)))
            relay.mode = "current"
            eventually(lambda name=name: self.expect(name, offer(name, 1)))

            relay.mode = "old"
            self.assertEqual("registered", send(description=offer(name, 2)))
            self.node.request("DELETE", f"/v1/instances/{name}", self.operator)
            send(weight=7)
            eventually(lambda name=name: self.expect(name, offer(name, 1), 7))
            relay.mode = "current"
            eventually(lambda name=name: self.expect(name, offer(name, 2), 7))

            conversions = relay.conversions
            send(description=offer(name, 1))
            self.expect(name, offer(name, 1), 7)
            self.assertEqual(conversions, relay.conversions)
            for fee in [*range(3, 35), 1]:
                send(description=offer(name, fee))
            self.assertEqual(conversions + 33, relay.conversions, "only the last 32 descriptions are kept")

    def test_a_node_without_the_method_is_passed_over(self):
        for name in LANGUAGES:
            relays = [self.relay("old"), self.relay("old")]
            send = self.provider(name, ",".join(relay.address for relay in relays))
            for fee, relay in enumerate(relays):
                relay.mode = "current"
                send(description=offer(name, fee))
                eventually(lambda name=name, fee=fee: self.expect(name, offer(name, fee)))
                relay.mode = "old"

    def test_the_router_follows_the_fees_without_a_failed_call(self):
        address = self.work.free_address()
        target = {"sparql": str(ROOT / "examples/shop/cheapest.rq"), "bind": {"days": 2, "currency": ":EUR"}}
        (self.work.path / "routes.yaml").write_text(json.dumps({"routes": [{"match": {"prefix": "/"}, "to": target}]}))
        variables = {"TAGBAHN_REGISTRY": self.node.address, "TAGBAHN_TOKEN": self.operator}
        command = [LAUNCHER, "route", "--listen", address, "--routes", "routes.yaml"]
        self.addCleanup(self.work.start("router", command, variables).kill)
        providers = {name: self.provider(name, self.node.address) for name in LANGUAGES}
        done = threading.Event()

        def call():
            with contextlib.closing(http.client.HTTPConnection(address, timeout=PATIENCE_SECONDS)) as connection:
                connection.request("GET", "/pay")
                response = connection.getresponse()
                self.assertEqual(204, response.status, response.read())
                return response.headers["Tagbahn-Instance"]

        def keep_calling():
            while not done.is_set():
                call()

        def change(name, fee, cheapest):
            self.assertEqual("registered", providers[name](description=offer(name, fee)))
            eventually(lambda: self.assertEqual({cheapest}, {call() for _ in range(20)}))

        change("python", 99, "python")
        with ThreadPoolExecutor() as pool:
            traffic = pool.submit(keep_calling)
            try:
                for fee in range(50, 60):  # No backup can hide a gap while there is only one provider.
                    change("python", fee, "python")
                change("node", 40, "node")
                change("python", 30, "python")
                change("node", 20, "node")
                change("node", 35, "python")
            finally:
                done.set()
            traffic.result()
