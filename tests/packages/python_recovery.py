# SPDX-License-Identifier: Apache-2.0
"""Tests how the installed wheel treats nodes that restart, are busy or return."""

import contextlib
import itertools
import socket
import socketserver
import struct
import threading
import time
import unittest
import unittest.mock

from python_client import ADDRESS, until
from tagbahn import Client, Discovery, Locality, Unavailable, ttypes
from thrift.protocol.TBinaryProtocol import TBinaryProtocol
from thrift.Thrift import TMessageType
from thrift.transport.TTransport import TMemoryBuffer

HOUR_MILLIS = 3_600_000


class Calls(socketserver.StreamRequestHandler):
    def handle(self):
        self.server.sockets.append(self.request)
        is_polling = False
        with contextlib.suppress(OSError):
            while size := self.rfile.read(4):
                request = TBinaryProtocol(TMemoryBuffer(self.rfile.read(*struct.unpack("!I", size))))
                method, _, sequence = request.readMessageBegin()
                arguments = getattr(Discovery, f"{method}_args")()
                arguments.read(request)
                self.server.calls.append(method)
                if self.server.is_dropping:
                    return
                self.server.running.wait()
                is_polling |= method == "watch" and arguments.query.waitMillis > 0
                if not (is_polling and (method == "watch" or self.server.is_busy)):
                    self.respond(method, sequence, self.server.result(method, arguments))

    def respond(self, method, sequence, success):
        buffer = TMemoryBuffer()
        protocol = TBinaryProtocol(buffer)
        protocol.writeMessageBegin(method, TMessageType.REPLY, sequence)
        getattr(Discovery, f"{method}_result")(success).write(protocol)
        self.wfile.write(struct.pack("!I", len(buffer.getvalue())) + buffer.getvalue())


class ScriptedNode(socketserver.ThreadingTCPServer):
    """Grants long leases, and never ends a long poll. While it is busy, it asks for few pings and answers none."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, cluster, zone, host="127.0.0.1"):
        super().__init__((host, 0), Calls)
        self.address = f"{host}:{self.server_address[1]}"
        locality = ttypes.Locality(zone=zone)
        self.member = ttypes.MemberInfo(self.address, self.address, ttypes.MemberState.ALIVE, 1, locality)
        self.cluster = cluster
        self.sockets = []
        self.is_ready = True
        self.has_majority = None  # Earlier releases do not tell.
        self.copies_wanted = 1
        self.is_busy = False
        self.is_dropping = False
        self.running = threading.Event()
        self.running.set()
        self.query_result = None
        self.restart()

    def restart(self):
        self.started_at = time.monotonic()
        self.calls = []
        for each in self.sockets.copy():
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)

    def result(self, method, arguments):
        match method:
            case "status":
                uptime_millis = int((time.monotonic() - self.started_at) * 1000)
                status = ttypes.NodeStatus(self.address, "", self.is_ready, 1, 0, 0, "", uptime_millis)
                status.pingMillis = 5000 if self.is_busy else 1000
                status.hasMajority = self.has_majority
                return status
            case "members":
                return [node.member for node in self.cluster]
            case "advertise":
                query = arguments.query
                times = 3 * HOUR_MILLIS, HOUR_MILLIS
                return ttypes.LeaseGrant(query.instance.id, query.generation, *times, 1, self.copies_wanted, [])
            case "heartbeat":
                return ttypes.HeartbeatResult([] if "advertise" in self.calls else arguments.query.leases)
            case "watch":
                return ttypes.WatchResult("token", True, ttypes.TagDiscoveryResult({}))
            case "tagDiscover":
                return ttypes.TagDiscoveryResult({})
            case "query":
                return self.query_result
            case "findWithdrawn":
                return []
        return None


class Balancer(socketserver.ThreadingTCPServer):
    """Gives its connections to the nodes in turn. Its clients learn no other address."""

    daemon_threads = True

    def __init__(self, node):
        super().__init__(("127.0.0.1", 0), lambda request, client, _: Calls(request, client, next(self._nodes)))
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.lead_to(node)

    def lead_to(self, *nodes):
        self._nodes = itertools.cycle(nodes)
        for node in nodes:
            node.cluster = []


def incomplete_result(instance_id, weight):
    instance = ttypes.Instance(instance_id, "cards", "127.0.0.1", 9001, weight=weight)
    row = ttypes.RankedPeer(ttypes.ServicePeer(ttypes.IpAddress(0), 9001, instance), [], 0, False)
    return ttypes.QueryResult([row], 1, "", degraded=True)


def gets_fresh_result(client):
    with contextlib.suppress(Unavailable):
        return not client.discover("cards").stale


class RecoveryTest(unittest.TestCase):
    def setUp(self):
        self.cluster = []

    def node(self, zone=None):
        self.cluster.append(self.serve(ScriptedNode(self.cluster, zone)))
        return self.cluster[-1]

    def serve(self, server):
        self.enterContext(server)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return server

    def client(self, *nodes, **options):
        options = {"tls": False, "namespace": "default", "token": "", "timeout_seconds": 30} | options
        return self.enterContext(Client([node.address for node in nodes], **options))

    def lookups_per_node(self, clients):
        before = [node.calls.count("tagDiscover") for node in self.cluster]
        for client in clients:
            client.discover("cards")
        return [node.calls.count("tagDiscover") - count for node, count in zip(self.cluster, before, strict=True)]

    def test_a_restart_that_a_watch_finds_renews_the_lease_at_once(self):
        node = self.node()
        client = self.client(node)
        client.register("cards", ADDRESS)
        client.watch("wallet")
        until(lambda: node.calls.count("status") >= 5)  # The poll is being pinged, so no other call is in flight.
        node.restart()
        until(lambda: "advertise" in node.calls)

    def test_weight_0_does_not_push_a_retained_instance_beyond_the_limit(self):
        node = self.node()
        client = self.client(node)
        for instance_id, weight in (("stable", 100), ("canary", 0)):
            node.query_result = incomplete_result(instance_id, weight)
            self.assertEqual("stable", client.discover("cards", limit=1).pick().id)

    def test_a_mark_that_has_lasted_retains_no_further_instance(self):
        node = self.node()
        node.started_at -= 3600  # A node that has just started is another reason to retain.
        client = self.client(node)
        node.query_result = incomplete_result("crashed", 100)
        client.discover("cards", limit=2)
        with unittest.mock.patch("time.monotonic", lambda now=time.monotonic: now() + 31):
            node.query_result = incomplete_result("live", 100)
            self.assertEqual(["live"], [each.id for each in client.discover("cards", limit=2).instances])

    def test_a_watch_waits_longer_for_a_busy_node(self):
        node = self.node()
        node.is_busy = True
        self.client(node).watch("wallet")
        until(lambda: node.calls.count("watch") == 2)
        began = time.monotonic()
        until(lambda: node.calls.count("watch") > 2)
        self.assertGreater(time.monotonic() - began, 6)

    def test_clients_spread_over_a_node_that_has_become_ready(self):
        first, second = self.node(), self.node()
        second.is_ready = False
        clients = [self.client(first) for _ in range(30)]
        self.lookups_per_node(clients)
        until(lambda: first.calls.count("members") >= 2 * len(clients))
        self.assertEqual([30, 0], self.lookups_per_node(clients))
        second.is_ready = True
        until(lambda: min(self.lookups_per_node(clients)) > 0)

    def test_clients_prefer_their_own_zone(self):
        far, _ = self.node("east"), self.node("west")
        clients = [self.client(far, locality=Locality(zone="west")) for _ in range(10)]
        until(lambda: self.lookups_per_node(clients) == [0, 10])

    def test_a_handshake_outlasts_the_calls_that_wait_for_it(self):
        node = self.node()
        node.running.clear()
        client = self.client(node, timeout_seconds=0.4)
        for _ in range(2):
            self.assertRaisesRegex(Unavailable, "timed out", client.discover, "cards")
        until(lambda: node.sockets)
        self.assertEqual(1, len(node.sockets))
        node.running.set()
        until(lambda: gets_fresh_result(client))

    def test_a_timeout_keeps_the_connection_to_a_busy_node(self):
        node = self.node()
        node.is_busy = True
        client = self.client(node, timeout_seconds=0.5)
        until(lambda: gets_fresh_result(client))
        node.running.clear()
        self.assertTrue(client.discover("cards").stale)
        node.running.set()
        until(lambda: gets_fresh_result(client))
        self.assertNotIn(-1, [each.fileno() for each in node.sockets])

    def test_new_connections_back_off_after_failed_handshakes(self):
        node = self.node()
        node.is_dropping = True
        client = self.client(node)
        began = time.monotonic()
        while len(node.sockets) < 6:
            self.assertRaises(Unavailable, client.discover, "cards")
        self.assertGreater(time.monotonic() - began, 0.025 + 0.05 + 0.1 + 0.2 + 0.4)
        node.is_dropping = False
        self.assertTrue(gets_fresh_result(client))

    def client_of_near_node(self):
        """Returns a client that uses its seed, and has learnt another node."""
        near, far = self.node("west"), self.node("east")
        client = self.client(near, locality=Locality(zone="west"))
        client.register("cards", ADDRESS)
        until(lambda: near.calls.count("members") >= 2)
        return client, near, far

    def test_a_watch_takes_its_client_to_a_node_with_a_majority_and_back(self):
        client, near, far = self.client_of_near_node()
        client.watch("wallet")
        until(lambda: near.calls.count("watch") == 2)
        near.has_majority = False
        until(lambda: {"heartbeat", "watch"} <= set(far.calls))
        self.assertEqual([0, 1], self.lookups_per_node([client]))
        near.has_majority = True
        until(lambda: self.lookups_per_node([client]) == [1, 0])

    def test_the_first_lookup_avoids_a_node_without_a_majority(self):
        cut_off, other = self.node(), self.node()
        cut_off.has_majority = False
        clients = [self.client(cut_off, other) for _ in range(10)]
        self.assertEqual([0, 10], self.lookups_per_node(clients))

    def test_a_client_stays_in_a_minority_and_forgets_no_member(self):
        client, near, far = self.client_of_near_node()
        far.has_majority = near.has_majority = False
        near.cluster = [near]
        refreshes = near.calls.count("members")
        until(lambda: near.calls.count("members") >= refreshes + 2)
        self.assertEqual([1, 0], self.lookups_per_node([client]))
        far.has_majority = True
        until(lambda: self.lookups_per_node([client]) == [0, 1])

    def test_watches_and_leases_find_the_majority_behind_a_balancer(self):
        cut_off, other = self.node(), self.node()
        balancer = self.serve(Balancer(cut_off))
        client = self.client(balancer)
        client.register("cards", ADDRESS)
        for _ in range(3):
            client.watch("wallet")
        until(lambda: cut_off.calls.count("watch") >= 6)
        balancer.lead_to(cut_off, other)
        cut_off.has_majority = False
        until(lambda: "advertise" in other.calls and other.calls.count("watch") >= 6)
        until(lambda: self.lookups_per_node([client]) == [0, 1])

    def test_the_search_behind_one_address_backs_off_and_needs_no_calls(self):
        survivor, other = self.node(), self.node()
        survivor.has_majority = False
        balancer = self.serve(Balancer(survivor))
        client = self.client(balancer)
        began = time.monotonic()
        client.register("cards", ADDRESS)
        until(lambda: gets_fresh_result(client) and [each.fileno() for each in survivor.sockets].count(-1) >= 4)
        balancer.lead_to(other)
        until(lambda: "heartbeat" in other.calls)
        self.assertGreater(time.monotonic() - began, 0.5 + 1)

    def test_a_registration_with_too_few_copies_is_renewed_early(self):
        node = self.node()
        node.copies_wanted = 2
        self.client(node).register("cards", ADDRESS)
        until(lambda: "heartbeat" in node.calls)
