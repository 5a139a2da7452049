# SPDX-License-Identifier: Apache-2.0
"""The client over several nodes, against the node at TAGBAHN_REGISTRY and, for refusals, servers of these tests."""

import os
import socket
import time
import unittest

from client import Remedy, RegistryClient
from registry import types

NODE = os.environ["TAGBAHN_REGISTRY"]
TROUBLE = os.environ["TAGBAHN_ERRORS"]


def until(condition):
    end = time.monotonic() + 15
    while not condition():
        assert time.monotonic() < end, "in time"
        time.sleep(0.02)


def found(client, name):
    try:
        return len(client.discover(name).peers) == 1
    except types.NoPeersAvailable:
        return False


def instance(name):
    return types.Instance(serviceName=name, host="10.1.2.3", port=8080)


class ClientTest(unittest.TestCase):
    def test_a_lease_is_renewed_registered_again_where_it_was_lost_and_given_back(self):
        with RegistryClient([NODE]) as client:
            name = f"python-kept-{os.getpid()}"
            events = []
            lease = client.keep_registered(instance(name), [], lease_seconds=1, on_event=events.append)
            time.sleep(1.6)
            until(lambda: found(client, name))  # its first lease has lapsed

            before = events.count("registered")  # a machine that is busy may have lost it before
            client.deregister(lease.grant.instanceId)
            until(lambda: events.count("registered") > before)
            self.assertIn("lost", events)
            lease.close()
            with self.assertRaises(types.NoPeersAvailable):
                client.discover(name)

    def test_a_lease_whose_place_another_process_has_taken_ends_and_leaves_the_other_alone(self):
        with RegistryClient([NODE]) as client:
            name = f"python-superseded-{os.getpid()}"
            events = []
            lease = client.keep_registered(instance(name), [], lease_seconds=1, on_event=events.append)
            later = int(time.time() * 1000) + 1000
            client.call(
                "register",
                lambda context: types.RegisterQuery(
                    instance=instance(name), serviceTags=[], leaseMillis=30000, generation=later, context=context
                ),
            )
            until(lambda: "superseded" in events)
            lease.close()
            self.assertEqual(1, len(client.discover(name).peers))

    def test_a_watch_tells_the_present_answer_and_each_change_by_its_token(self):
        with RegistryClient([NODE]) as client:
            name = f"python-watched-{os.getpid()}"
            sizes = []
            stop = client.watch(
                types.WatchTarget(serviceTags=[name]), lambda answer: sizes.append(len(answer.peers.get(name, [])))
            )
            until(lambda: len(sizes) == 1)
            lease = client.keep_registered(instance(name), [])
            until(lambda: len(sizes) == 2)
            lease.close()
            until(lambda: len(sizes) == 3)
            stop()
            self.assertEqual([0, 1, 0], sizes)

    def test_an_ontology_is_put_used_to_find_what_is_meant_listed_and_removed(self):
        with RegistryClient([NODE], caller="a-test") as client:
            base = f"http://example.org/python-{os.getpid()}"
            document = f"<{base}#Book> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <{base}#Work> .".encode()
            client.keep_registered(instance(f"python-meant-{os.getpid()}"), [f"{base}#Book"])
            dry = client.put_ontology(base, document, "text/turtle", dry_run=True)
            self.assertEqual(1, dry.effect.tagsGaining)
            self.assertEqual([], client.semantic_discover(f"{base}#Work").matches)
            client.put_ontology(base, document, "text/turtle")
            (match,) = client.semantic_discover(f"{base}#Work", explain=True).matches
            self.assertEqual((f"{base}#Book", 1), (match.tag, len(match.explanation)))
            self.assertIn(base, [info.iri for info in client.list_ontologies()])
            client.remove_ontology(base)
            with self.assertRaises(types.NotFound):
                client.get_ontology(base)

    def test_what_is_advertised_is_in_the_catalogue_and_has_owners(self):
        with RegistryClient([NODE]) as client:
            name = f"python-advertised-{os.getpid()}"
            self.assertEqual(60000, client.advertise(instance(name), [], leaseMillis=60000).leaseMillis)
            page = client.catalog()
            self.assertTrue(page.reset)
            self.assertIn(name, page.added)
            self.assertFalse(client.catalog(page.token, wait_seconds=0.001).reset)
            self.assertEqual([client.status().id], client.owners(name))

    def test_a_token_is_made_listed_and_revoked(self):
        with RegistryClient([NODE]) as client:
            made = client.create_token([types.Scope.READ], note="the shop")
            self.assertTrue(made.token.startswith("tgb_"))
            self.assertEqual([], client.revoke_token(made.info.id))
            (listed,) = [info for info in client.list_tokens() if info.id == made.info.id]
            self.assertEqual("the shop", listed.note)
            self.assertIsNotNone(listed.revokedMillis)

    def test_signals_are_obeyed_and_a_node_that_hangs_costs_half_of_the_deadline(self):
        with RegistryClient([TROUBLE, NODE]) as client:
            client._place = 0
            with self.assertRaises(types.NoPeersAvailable):  # the other node was asked
                client.discover("NotReady")
            client._place = 0
            began = time.monotonic()
            with self.assertRaises(types.Overloaded):
                client.discover("Overloaded")
            self.assertGreaterEqual(time.monotonic() - began, 0.5)  # waited twice for 250 ms
            client._place = 0
            with self.assertRaises(types.Unauthorized):
                client.discover("Unauthorized")
            self.assertEqual(0, client._place)
        self.assertFalse(Remedy.of(types.Overloaded(signal=types.Signal.STOP)).again)

        with socket.create_server(("127.0.0.1", 0)) as silent:
            hanging = f"127.0.0.1:{silent.getsockname()[1]}"
            with RegistryClient([hanging, NODE], timeout_seconds=4) as client:
                client._place = 0
                began = time.monotonic()
                self.assertTrue(client.status().ready)
                self.assertTrue(1.9 <= time.monotonic() - began < 4)


if __name__ == "__main__":
    unittest.main()
