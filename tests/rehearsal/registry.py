# SPDX-License-Identifier: Apache-2.0
"""The registry under test: one open node, or three nodes with TLS, cluster keys and tokens."""

import http.client
import json
import signal
import ssl
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import certificates
import machine
from outages import JOIN_SECONDS, LAUNCH_SECONDS, RESUME_SECONDS, STOP_SECONDS, Outages

LEASE_SECONDS = 10
HOSTS = {"single": ["127.0.1.1"], "cluster": ["127.0.1.1", "127.0.1.2", "127.0.1.3"]}

SETTINGS = f"""
lease.default={LEASE_SECONDS}s
compat.consul=true
compat.eureka=true
compat.eureka-warm-up={LEASE_SECONDS + 2}s
compat.trusted-proxies=127.0.0.1
"""
SECURITY = """
cluster.keys-dir=keys/every-node
tls.cert=tls.crt
tls.key=tls.key
access.mode=tokens
dns.namespaces=default
"""


class Node:
    def __init__(self, number: int, host: str, launcher: Path) -> None:
        self.name = f"node-{number}"
        self.host = host
        self.launcher = launcher
        self.outages = Outages()
        # The third node has no room for the large taxonomy. A small heap would do the same, but less predictably.
        self._limits = ["--set=ontology.document-bytes=256KiB"] if number == 3 else []

    def start(self) -> None:
        ports = {"node": 21300, "http": 8500, "dns": 53}
        listeners = [f"--set={name}.listen={self.host}:{port}" for name, port in ports.items()]
        options = ["--config=tagbahn.conf", "--id", self.name, "--data-dir", self.name, *listeners, *self._limits]
        # A node keeps its usual collector, because the pauses of the serial one look like failures to the others.
        variables = {"TAGBAHN_JVM_OPTS": "-Xms256m -Xmx512m -XX:TieredStopAtLevel=1"}
        self.process = machine.start(self.name, [self.launcher, "serve", *options], variables)
        # Real callers run on other machines. Here, dozens of them could starve a node until leases expire.
        machine.prefer(self.process)


class Connection:
    """A connection to a node's HTTP API, for one thread. It reconnects when it has to."""

    def __init__(self, registry: "Registry", node: Node, token: str, timeout_seconds: float = LEASE_SECONDS) -> None:
        self._headers = {"Authorization": f"Bearer {token}"} if token else {}
        self._http = (
            http.client.HTTPSConnection(node.host, 8500, timeout=timeout_seconds, context=registry.tls)
            if registry.secured
            else http.client.HTTPConnection(node.host, 8500, timeout=timeout_seconds)
        )

    def request(self, path: str, method: str = "GET", yaml: str | None = None) -> tuple[int, Any]:
        """Returns the status and the JSON body, or 0 and the error if there was no response."""
        content_type = {"Content-Type": "application/yaml"} if yaml else {}
        try:
            self._http.request(method, path, yaml, {**self._headers, **content_type})
            response = self._http.getresponse()
            return response.status, json.loads(response.read() or "null")
        except (OSError, http.client.HTTPException) as error:
            self._http.close()
            return 0, repr(error)


class Registry:
    def __init__(self, hosts: Sequence[str], release: Path, previous_release: Path | None = None) -> None:
        """Takes launchers. If a previous release is given, the nodes begin with it."""
        self.release = release
        self.nodes = [Node(number, host, previous_release or release) for number, host in enumerate(hosts, 1)]
        self.secured = len(hosts) > 1
        self.addresses = ",".join(f"{host}:21300" for host in hosts)
        self.operator_token = ""
        self.token = ""
        """The token of services and callers, which may only read and register."""
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)

    def install(self) -> None:
        settings = SETTINGS
        if self.secured:
            self._create_keys()
            settings += f"{SECURITY}cluster.seeds={self.addresses}\n"
        machine.write("tagbahn.conf", settings)
        self.start(self.nodes)
        if self.secured:
            self._create_tokens()

    def variables(self, token_file: str = "shop.token") -> dict[str, str]:
        """Returns the environment of a client."""
        credentials = {"TAGBAHN_TOKEN_FILE": token_file, "TAGBAHN_TLS_CA": "ca.pem"} if self.secured else {}
        return {"TAGBAHN_REGISTRY": self.addresses, "LEASE_SECONDS": str(LEASE_SECONDS), **credentials}

    def operate(self, *arguments: str | Path, token_file: str = "operator.token") -> str:
        """Runs the tagbahn command."""
        return machine.run([self.nodes[0].launcher, *arguments], self.variables(token_file))

    def create_token(self, file: str, rule: str) -> str:
        self.operate("token", "create", "--allow", rule, "--out", file)
        return self._await_token(file)

    def start(self, nodes: Sequence[Node]) -> None:
        """Starts the nodes that are down, and waits until all nodes are ready."""
        for node in nodes:
            node.start()
        for node in nodes:
            self.await_status(node, "/health/live", 200, seconds=LAUNCH_SECONDS)
        self._await_ready()

    def stop(self, nodes: Sequence[Node], how: signal.Signals) -> None:
        for node in nodes:
            node.outages.begin()
            node.process.send_signal(how)
        for node in nodes:
            node.process.wait(STOP_SECONDS)

    def pause(self, node: Node, seconds: float) -> None:
        node.outages.begin()
        node.process.send_signal(signal.SIGSTOP)
        time.sleep(seconds)
        node.process.send_signal(signal.SIGCONT)
        time.sleep(RESUME_SECONDS)
        self._await_ready()

    def _await_ready(self) -> None:
        for node in self.nodes:
            node.outages.end_within(JOIN_SECONDS)
        for node in self.nodes:
            self.await_status(node, "/health/ready", 200)
            node.outages.end_within(0)

    def await_status(
        self, node: Node, path: str, status: int, token: str = "", seconds: float = machine.PATIENCE_SECONDS
    ) -> None:
        connection = Connection(self, node, token or self.token)

        def has_status() -> bool:
            if node.process.poll() is not None:
                raise RuntimeError(f"{node.name} exited with {node.process.returncode}")
            return connection.request(path)[0] == status

        machine.wait_until(f"{node.name} answers {path} with {status}", has_status, seconds)

    def _create_keys(self) -> None:
        certificates.create_authority()
        certificates.issue("tls", [node.host for node in self.nodes])
        self.tls.load_verify_locations("ca.pem")
        machine.run([self.nodes[0].launcher, "keys", "init", "keys"])

    def _create_tokens(self) -> None:
        first = self.nodes[0]
        machine.run([first.launcher, "token", "bootstrap", "--data-dir", first.name, "--out", "operator.token"])
        self.operator_token = self._await_token("operator.token")
        self.token = self.create_token("shop.token", "read,register")

    def _await_token(self, file: str) -> str:
        token = Path(file).read_text().strip()
        for node in self.nodes:
            # A listing of services would make this program a caller of everything, which --if-safe protects.
            self.await_status(node, "/v1/namespaces", 200, token)
        return token
