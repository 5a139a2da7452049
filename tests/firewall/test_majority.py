# SPDX-License-Identifier: Apache-2.0
"""The Java, Python and Node.js clients leave a node that is cut off from its peers, although they still reach it."""

import re
import socket
import time
import unittest
from pathlib import Path

from programs import LAUNCHER, Service, Workspace, eventually
from scenario import LEARNING_SECONDS, own_clients
from test_firewall import BOUND_SECONDS, Host, create_network

LEASE_SECONDS = 10
DEFAULT_LEASE_SECONDS = 30
BALANCED_BOUND_SECONDS = 20
BALANCED_CUT_SECONDS = 45
IDLE_PYTHON = "import tagbahn; client = tagbahn.Client(); client.register('idle-python', '10.99.0.200:80'); input()"
IDLE_NODE = "new (require('tagbahn').Client)().register('idle-node', '10.99.0.200:80'); process.stdin.resume()"


class Balancer(Host):
    """HAProxy in front of the nodes. It uses only those that have been enabled."""

    def __init__(self, workspace, hosts):
        super().__init__(workspace)
        self._control = workspace.path / "haproxy.sock"
        lines = ["global", "maxconn 200", f"stats socket {self._control} level admin"]
        lines += ["listen nodes", "mode tcp", f"bind {self.ip}:21300", "balance roundrobin"]
        lines += ["timeout connect 2s", "timeout client 5m", "timeout server 5m"]
        lines += [f"server {host.name} {host.ip}:21300 disabled" for host in hosts]
        (workspace.path / "haproxy.cfg").write_text("\n".join(lines) + "\n")
        workspace.start("haproxy", [*self.inside, "haproxy", "-db", "-f", "haproxy.cfg"])

    def enable(self, host):
        with socket.socket(socket.AF_UNIX) as control:
            control.connect(str(self._control))
            control.sendall(f"enable server nodes/{host.name}\n".encode())
            assert not control.recv(1024).strip()


def run_on(workspace, host, *arguments):
    return workspace.run([*host.inside, LAUNCHER, *arguments, f"--registry={host.ip}:21300"])


def register_described(workspace, host, name, fee):
    description = workspace.path / f"{name}.ttl"
    description.write_text(f"@prefix : <https://shop.example/ns#> . :{name} a :card-payment ; :fee {fee} .")
    options = [f"--name={name}", f"--id={name}", "--address=10.99.0.200:80", f"--description={description}"]
    eventually(lambda: run_on(workspace, host, "register", "--once", "--ttl=10m", *options))


def register(host, name):
    body = {"service": name, "host": "10.99.0.200", "port": 80, "leaseMillis": 600_000}
    body["tags"] = ["https://shop.example/ns#card-payment"]
    eventually(lambda: host.request("PUT", f"/v1/instances/{name}", body=body))


def repeat_until(end, check):
    check()
    while time.monotonic() < end:
        check()


class MajorityTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        create_network()

    def start_services(self, workspace, commands, host, lease_seconds=LEASE_SECONDS):
        """They have only this node's address, and prefer it because it is in their zone."""
        (workspace.path / "token").write_text("unused")
        variables = {
            "TAGBAHN_REGISTRY": f"{host.ip}:21300",
            "TAGBAHN_NAMESPACE": "default",
            "TAGBAHN_TOKEN_FILE": "token",
            "TAGBAHN_TLS": "false",
            "ZONE": host.name,
        }
        self.services = [
            Service(name, workspace.start(name, [*commands[name], name, str(lease_seconds)], variables))
            for name in ("java", "python", "node")
        ]

    def expect_watches(self, other):
        for service in self.services:
            service.expect("watch", {"java", "python", "node", other})

    def expect_results(self, other):
        for service in self.services:
            service.expect_lookup({"java", "python", "node", other})
            self.expect_watches(other)

    def expect_majority(self, host, has_majority):
        status = host.request("GET", "/v1/status")
        self.assertEqual((True, has_majority), (status["ready"], status["hasMajority"]))

    def expect_no_expiry(self, hosts):
        for host in hosts:
            (expired,) = re.findall(r"(?m)^tagbahn_leases_expired_total\S* (\S+)", host.metrics())
            self.assertEqual(0, float(expired), f"leases have expired on {host.name}")

    def test_clients_leave_a_node_that_is_cut_off(self):
        with Workspace() as workspace:
            hosts = cut_off, *others = [Host(workspace) for _ in range(3)]
            for host in hosts:
                host.join(cut_off, extra_settings=[f"node.zone={host.name}"])
            commands = own_clients(workspace)
            for host in hosts:
                host.await_ready()
            eventually(cut_off.load_shop)
            register(cut_off, "old")
            self.start_services(workspace, commands, cut_off)
            eventually(lambda: self.expect_watches("old"))
            repeat_until(time.monotonic() + LEARNING_SECONDS, lambda: self.expect_results("old"))

            cut_off.drop(*(f"ip saddr {host.ip}" for host in others))
            for host in others:
                host.drop(f"ip saddr {cut_off.ip}")
            bound = time.monotonic() + BOUND_SECONDS
            register(others[0], "new")
            eventually(lambda: others[0].request("DELETE", "/v1/instances/old", absent_ok=True))
            eventually(lambda: self.expect_watches("new"), bound - time.monotonic())
            print(f"all watches were right {time.monotonic() - bound + BOUND_SECONDS:.1f} s after the cut")
            repeat_until(bound + LEASE_SECONDS, lambda: self.expect_results("new"))
            self.expect_no_expiry(others)
            for host in hosts:
                self.expect_majority(host, host is not cut_off)

            for host in hosts:
                host.drop()
            eventually(lambda: self.expect_majority(cut_off, True))
            repeat_until(time.monotonic() + BOUND_SECONDS, lambda: self.expect_results("new"))
            self.expect_no_expiry(others)

            for host in others:
                host.kill()
            eventually(lambda: self.expect_majority(cut_off, False))
            register(cut_off, "last")
            eventually(lambda: cut_off.request("DELETE", "/v1/instances/new", absent_ok=True))
            eventually(lambda: self.expect_watches("last"))
            self.expect_results("last")

    def start_idle_providers(self, workspace, commands, balancer):
        """They send nothing but heartbeats, so they are the last to learn of a cut."""
        programs = {
            "idle-java": [LAUNCHER, "register", "--wait=2m", "--name=idle-java", "--address=10.99.0.200:80"],
            "idle-python": [commands["python"][0], "-c", IDLE_PYTHON],
            "idle-node": ["node", "-e", IDLE_NODE],
        }
        for name, command in programs.items():
            workspace.start(name, command, {"TAGBAHN_REGISTRY": f"{balancer.ip}:21300"})
        return list(programs)

    def test_clients_find_the_majority_behind_a_load_balancer(self):
        with Workspace() as workspace:
            hosts = cut_off, *others = [Host(workspace) for _ in range(3)]
            direct_calls = "ip saddr 10.99.0.254 tcp dport 21300"
            for host in hosts:
                host.drop(direct_calls)
                host.join(cut_off, extra_settings=["cluster.replicas=2"])
            balancer = Balancer(workspace, hosts)
            commands = own_clients(workspace)
            for host in hosts:
                host.await_ready()
            eventually(cut_off.load_shop)
            register_described(workspace, cut_off, "old", fee=1)

            eventually(lambda: balancer.enable(cut_off))  # Every connection begins at this node.
            self.start_services(workspace, commands, balancer, DEFAULT_LEASE_SECONDS)
            idle = self.start_idle_providers(workspace, commands, balancer)
            command = [*commands["java"][:-1], Path(__file__).with_name("JenaCaller.java"), f"{balancer.ip}:21300"]
            jena = Service("jena", workspace.start("jena", command))

            def expect_watches(provider):
                self.expect_watches(provider)
                jena.expect("watch", {provider})

            def expect_results(provider):
                expect_watches(provider)
                self.expect_results(provider)
                jena.expect_lookup({provider})
                for name in idle:
                    self.assertTrue(others[0].request("GET", f"/v1/services/{name}/instances")["instances"], name)

            eventually(lambda: expect_results("old"))
            for host in others:
                balancer.enable(host)

            cut_at = time.monotonic()
            cut_off.drop(direct_calls, *(f"ip saddr {host.ip}" for host in others))
            for host in others:
                host.drop(direct_calls, f"ip saddr {cut_off.ip}")
            register_described(workspace, others[0], "new", fee=2)
            eventually(lambda: others[0].request("DELETE", "/v1/instances/old", absent_ok=True))
            eventually(lambda: expect_watches("new"), cut_at + BALANCED_BOUND_SECONDS - time.monotonic())
            print(f"all watches were right {time.monotonic() - cut_at:.1f} s after the cut")
            repeat_until(cut_at + BALANCED_BOUND_SECONDS, lambda: jena.expect_lookup({"new"}))
            repeat_until(cut_at + BALANCED_CUT_SECONDS, lambda: expect_results("new"))
            self.expect_no_expiry(others)
            self.assertIn("reaches no majority", run_on(workspace, cut_off, "members"))
            self.assertNotIn("majority", run_on(workspace, others[0], "members"))

            for host in hosts:
                host.drop(direct_calls)
            repeat_until(time.monotonic() + BOUND_SECONDS, lambda: expect_results("new"))
            self.expect_no_expiry(others)
