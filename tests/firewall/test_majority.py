# SPDX-License-Identifier: Apache-2.0
"""The Java, Python and Node.js clients leave a node that is cut off from its peers, although they still reach it."""

import re
import time
import unittest

from programs import Service, Workspace, eventually
from scenario import LEARNING_SECONDS, own_clients
from test_firewall import BOUND_SECONDS, Host, create_network

LEASE_SECONDS = 10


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

    def start_services(self, workspace, commands, host):
        """They have only this node's address, and prefer it because it is in their zone."""
        (workspace.path / "token").write_text("unused")
        variables = {
            "TAGBAHN_REGISTRY": f"{host.ip}:21300",
            "TAGBAHN_NAMESPACE": "default",
            "TAGBAHN_TOKEN_FILE": "token",
            "ZONE": host.name,
        }
        self.services = [
            Service(name, workspace.start(name, [*commands[name], name, str(LEASE_SECONDS)], variables))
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
