# SPDX-License-Identifier: Apache-2.0
"""Nodes behind firewall rules give no wrong result without a mark, and their logs name the cause."""

import functools
import itertools
import json
import signal
import subprocess
import time
import unittest

from programs import LAUNCHER, Node, Workspace, eventually

BOUND_SECONDS = 15
NUMBERS = itertools.count(1)


def ip(*commands, prefix=()):
    subprocess.run([*prefix, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


@functools.cache
def create_network():
    addresses = json.loads(subprocess.check_output(["ip", "-json", "address"]))
    assert not any(each["addr_info"] for each in addresses), "use tests/firewall/run, for a private network"
    ip("link set lo up", "link add hub type bridge", "address add 10.99.0.254/24 dev hub", "link set hub up")


class Host(Node):
    """A node in a network namespace of its own, which ends with the workspace."""

    def __init__(self, workspace):
        number = next(NUMBERS)
        super().__init__(workspace, f"n{number}")
        self.ip = f"10.99.0.{number}"
        self.url = f"http://{self.ip}:8500"
        holder = workspace.start("namespaces", ["unshare", "--net", "sh", "-c", "echo created; exec cat"])
        assert holder.stdout.readline() == "created\n"
        self.inside = ["nsenter", f"--net=/proc/{holder.pid}/ns/net"]
        ip(f"link add {self.name} type veth peer name eth0 netns {holder.pid}", f"link set {self.name} master hub up")
        ip(f"address add {self.ip}/24 dev eth0", "link set eth0 up", "link set lo up", prefix=self.inside)

    def drop(self, *matches):
        """Replaces the rules for inbound packets."""
        rules = "".join(f"{match} drop; " for match in matches)
        script = f"flush ruleset\ntable ip test {{ chain input {{ type filter hook input priority 0; {rules}}}; }}\n"
        subprocess.run([*self.inside, "nft", "-f", "-"], input=script, text=True, check=True)

    def join(self, *seeds, extra_settings=()):
        settings = [f"http.listen={self.ip}:8500", "cluster.plain=true", "access.mode=open", "admission.mode=observe"]
        settings.append("cluster.seeds=" + ",".join(f"{seed.ip}:21300" for seed in seeds))
        options = [f"--listen={self.ip}:21300", *(f"--set={each}" for each in [*settings, *extra_settings])]
        command = [*self.inside, LAUNCHER, "serve", "--id", self.name, "--data-dir", self.data, *options]
        self.process = self._workspace.start(self.name, command)

    def log(self):
        return (self._workspace.path / f"{self.name}.log").read_text()

    def metrics(self):
        with self._opener.open(f"{self.url}/metrics", timeout=BOUND_SECONDS) as response:
            return response.read().decode()

    def expect_log(self, text):
        assert text in self.log(), f"{self.name} has not logged: {text}"

    def register(self, service):
        self.request("POST", "/v1/instances", body={"service": service, "host": "10.99.0.200", "port": 80})

    def expect_instance(self, service):
        result = self.request("GET", f"/v1/services/{service}/instances")
        assert result["instances"] and not result.get("degraded"), result


class FirewallTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        create_network()

    def expect_refusal(self, host):
        for path in ("/health/ready", "/v1/services/cards/instances"):
            with self.assertRaisesRegex(AssertionError, ": 503 "):
                host.request("GET", path)

    def test_node_behind_a_firewall_serves_only_while_writes_reach_it(self):
        with Workspace() as workspace:
            first, second, blocked = (Host(workspace) for _ in range(3))
            first.join(first)
            second.join(first)
            second.await_ready()

            blocked.drop("th dport 21301 ct state new")
            blocked.join(first)
            for host in (blocked, first, second):
                eventually(lambda host=host: host.expect_log(f"over TCP at {blocked.ip}:21301"), 2 * BOUND_SECONDS)
            first.register("cards")
            second.expect_instance("cards")
            self.expect_refusal(blocked)
            self.assertNotIn("has the data it owns", blocked.log())

            blocked.drop()
            blocked.await_ready()
            eventually(lambda: blocked.expect_instance("cards"))

            blocked.drop("tcp dport 21301")
            eventually(lambda: self.expect_refusal(blocked), BOUND_SECONDS)
            first.register("wallet")
            for host in (first, second):
                host.expect_instance("wallet")
                self.assertNotIn("refuses requests", host.log())

    def test_new_nodes_start_no_cluster_beside_a_seed_whose_member_port_is_blocked(self):
        with Workspace() as workspace:
            seed, *new = (Host(workspace) for _ in range(3))
            seed.drop("th dport 21301")
            seed.join(seed)
            seed.await_ready()
            for host in new:
                host.join(seed, *new)
            for host in new:
                eventually(lambda host=host: host.expect_log(f"over TCP at {seed.ip}:21301"), 2 * BOUND_SECONDS)

            with self.assertRaisesRegex(AssertionError, ": 503 "):
                eventually(lambda: new[0].request("GET", "/health/ready"), BOUND_SECONDS)

            seed.register("cards")
            seed.drop()
            for host in new:
                eventually(lambda host=host: host.expect_instance("cards"))

    def test_cluster_without_udp_outlasts_a_pause(self):
        with Workspace() as workspace:
            hosts = first, second, paused = [Host(workspace) for _ in range(3)]
            for host in hosts:
                host.drop("udp dport 21301")
                host.join(first)
            for host in hosts:
                host.await_ready()

            seen = len(first.log())
            paused.process.send_signal(signal.SIGSTOP)
            eventually(lambda: self.assertIn(f"{paused.name} ALIVE -> SUSPECT", first.log()[seen:]))
            paused.process.send_signal(signal.SIGCONT)

            end = time.monotonic() + BOUND_SECONDS
            for number in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count()):
                first.register(f"cards-{number}")
                second.expect_instance(f"cards-{number}")
                paused.expect_instance(f"cards-{number}")
            for host in hosts:
                self.assertFalse("-> DEAD" in host.log(), f"{host.name} has declared a member dead")
            first.expect_log(f"{paused.ip}:21301 answers over TCP but not over UDP")

    def test_long_timeout_of_a_command_does_not_apply_to_its_tcp_connection(self):
        with Workspace() as workspace:
            silent = Host(workspace)
            silent.drop("tcp dport 21300")
            command = [LAUNCHER, "deregister", "blue", "--if-safe", "--tls", f"--registry={silent.ip}:21300"]
            with self.assertRaisesRegex(AssertionError, "exited with 3"):
                # Three attempts take 15 s, and the change may take 60 s. A class archive would add to the first start.
                workspace.run(command, {"TAGBAHN_CDS": "off"}, seconds=45)
