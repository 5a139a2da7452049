# SPDX-License-Identifier: Apache-2.0
"""Every node lists exactly the shop's dependencies, also after a rolling restart and after a node is replaced.

No service is given a caller's name, except in the one HTTP header. Each lookup is made once, before the first
restart, so a row that the cluster loses does not come back.
"""

import json
import signal
import socket
import sys
import time
from pathlib import Path

from programs import DISTRIBUTION, LAUNCHER, Node, Workspace, eventually

PAYMENT = ("cards", "invoices", "wallet")
DEPENDENCIES = {
    ("router", "thrift", ("storefront",)),
    ("storefront", "thrift", ("checkout",)),
    ("storefront", "thrift", ("catalog",)),
    ("checkout", "thrift", PAYMENT),
    ("checkout", "thrift", ("accounts",)),
    ("mail", "thrift", PAYMENT),
    ("catalog", "thrift", ("accounts",)),
    ("catalog", "thrift", ("express", "parcels")),
    ("cards", "dns", ("accounts",)),
    ("parcels", "dns", PAYMENT),
    ("wallet", "http", ("accounts",)),
    ("express", "http", ("catalog",)),
    ("invoices", "consul", ("mail",)),
}

# These services have no library, so the registry knows them by their addresses.
HOSTS = {
    "cards": "127.0.0.11",
    "wallet": "127.0.0.12",
    "invoices": "127.0.0.13",
    "parcels": "127.0.0.14",
    "express": "10.0.0.5",
    "accounts": "10.0.0.6",
}

CATALOG = """
import sys, tagbahn
with tagbahn.Client() as registry:
    registry.register("catalog", "10.0.0.3:80")
    registry.discover("accounts")
    registry.watch(concept="shipping")
    sys.stdin.read()
"""

STOREFRONT = """
import { Client } from 'tagbahn';
const registry = new Client();
await registry.register('storefront', '10.0.0.4:80');
await registry.discover('checkout');
await registry.watch({ concept: 'product-search' });
process.stdin.resume();
"""


class Shop:
    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace
        self.dns = workspace.free_address()
        self.nodes = [self.node("n1", f"dns.listen={self.dns}"), self.node("n2"), self.node("n3")]

    def node(self, name: str, *settings: str) -> Node:
        common = ["access.mode=open", "compat.consul=true", "node.drain=200ms", "cluster.settle=500ms"]
        return Node(self.workspace, name, [*common, *settings])

    def start(self) -> None:
        for node in self.nodes:
            node.start(self.nodes)
        python = self.workspace.install_wheel()
        self.workspace.install_npm_package()
        self.await_voters()
        self.nodes[0].load_shop()
        for service, host in HOSTS.items():
            instance = {"service": service, "host": host, "port": 80, "persistent": True}
            eventually(lambda instance=instance: self.nodes[0].request("POST", "/v1/instances", body=instance))
        for node in self.nodes:
            eventually(lambda node=node: node.request("GET", "/v1/concepts?concept=payment"))
        registry = {"TAGBAHN_REGISTRY": ",".join(node.address for node in self.nodes)}
        java = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", f"{DISTRIBUTION}/lib/*"]
        self.workspace.start("java", [*java, Path(__file__).resolve().with_name("Services.java")], registry)
        router = self.workspace.free_address()
        self.workspace.start("router", [LAUNCHER, "route", f"--listen={router}", "--to=storefront"], registry)
        self.workspace.start("python", [python, "-c", CATALOG], registry)
        self.workspace.start("node", ["node", "--input-type=module", "-e", STOREFRONT], registry)
        for node in self.nodes:
            eventually(lambda node=node: self.expect_services(node, 10))
        # The router registers no service, so the count above does not show that it has started.
        host, port = router.split(":")
        eventually(lambda: socket.create_connection((host, int(port))).close())

    def expect_services(self, node: Node, count: int) -> None:
        assert node.request("GET", "/v1/summary")["total"] == count

    def await_voters(self) -> None:
        def expect(node: Node) -> None:
            found = node.request("GET", "/v1/members")
            alive = {member["id"] for member in found["members"] if member["state"] == "ALIVE"}
            assert alive == set(found["voters"]) == {each.name for each in self.nodes}, found

        for node in self.nodes:
            node.await_ready()
            eventually(lambda node=node: expect(node))

    def look_up(self) -> None:
        host, port = self.dns.split(":")
        for service, name in [("cards", "accounts.service.tagbahn"), ("parcels", "payment.concept.tagbahn")]:
            assert self.workspace.run(["dig", "+short", "-b", HOSTS[service], f"@{host}", "-p", port, name])
        curl = ["curl", "-fsS", "--noproxy", "*"]
        _, second, third = (node.url for node in self.nodes)
        self.workspace.run([*curl, "--interface", HOSTS["wallet"], f"{second}/v1/services/accounts/instances"])
        self.workspace.run([*curl, "--interface", HOSTS["invoices"], f"{third}/v1/health/service/mail?passing"])
        self.workspace.run([*curl, "-H", "Tagbahn-Caller: express", f"{third}/v1/query?all=product-search"])

    def expect_dependencies(self, when: str) -> None:
        def expect(node: Node) -> None:
            found = node.request("GET", "/v1/callers")
            rows = [
                (row["caller"], row["interface"], "*" if row["query"] == "*" else tuple(sorted(row["services"])))
                for row in found["callers"]
            ]
            assert set(rows) == DEPENDENCIES and len(rows) == len(DEPENDENCIES) and not found["incomplete"], (
                f"{node.name} {when} differs in {set(rows) ^ DEPENDENCIES}: {json.dumps(found)}"
            )

        for node in self.nodes:
            eventually(lambda node=node: expect(node), 45)
        print(f"{time.strftime('%T')} every node lists the dependencies {when}", flush=True)

    def restart_each(self) -> None:
        for node in self.nodes:
            stop(node)
            node.start(self.nodes)
            self.await_voters()

    def replace_first(self) -> None:
        new = self.node("n4")
        new.start(self.nodes)
        self.nodes.append(new)
        self.await_voters()
        stop(self.nodes.pop(0))
        self.await_voters()


def stop(node: Node) -> None:
    node.process.terminate()
    assert node.process.wait(60) == 0, f"{node.name} exited with {node.process.returncode}"


def main() -> None:
    short = sys.argv[1:] == ["--short"]
    if sys.argv[1:] and not short:
        sys.exit("usage: tests/callers/run [--short]")
    began = time.monotonic()
    # Without a handler, the signal would leave the nodes running.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    with Workspace() as workspace:
        shop = Shop(workspace)
        shop.start()
        shop.look_up()
        shop.expect_dependencies("at first")
        if not short:
            shop.restart_each()
            shop.expect_dependencies("after a rolling restart")
            shop.replace_first()
            shop.expect_dependencies("after a node was replaced")
    print(f"passed in {time.monotonic() - began:.0f} s")


if __name__ == "__main__":
    main()
