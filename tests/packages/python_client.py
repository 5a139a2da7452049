# SPDX-License-Identifier: Apache-2.0
"""Tests the installed wheel. test_installation.py provides the nodes, the variables and the working directory."""

import dataclasses
import json
import logging
import os
import pickle
import re
import socket
import ssl
import subprocess
import sys
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

from tagbahn import Client, InvalidArgument, Locality, NoInstances, NotFound, RegistryError, Unauthorized, Unavailable

ADDRESS = "127.0.0.1:9001"


def until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, "the condition did not come true"
        time.sleep(0.02)


def ids(result):
    return [instance.id for instance in result.instances]


class ClientTest(unittest.TestCase):
    def client(self, *registry, **options):
        return self.enterContext(Client(*registry, **{"timeout_seconds": 30, **options}))

    def assert_invalid(self, field, function, *arguments, **options):
        with self.assertRaises(InvalidArgument) as raised:
            function(*arguments, **options)
        self.assertEqual(field, raised.exception.field)

    def test_bad_options_are_named(self):
        self.assertRaisesRegex(TypeError, "namepsace", Client, namepsace="prod")
        self.assert_invalid("registry", Client, "127.0.0.1")
        self.assert_invalid("registry", Client, [])
        self.assert_invalid("namespace", Client, namespace="")
        self.assert_invalid("token", Client, token="a", token_file="service.token")
        self.assert_invalid("token_file", Client, token_file="missing")
        self.assert_invalid("token_file", Client, token_file="node.pem")
        self.assert_invalid("tls_ca", Client, tls_ca="service.token")
        self.assert_invalid("tls_cert", Client, tls_cert="node.pem", tls_key="another.key")
        self.assert_invalid("timeout_seconds", Client, timeout_seconds=0)
        with mock.patch.dict(os.environ, TAGBAHN_TLS="ture", TAGBAHN_TLS_CA=""):
            self.assert_invalid("TAGBAHN_TLS", Client)

    def test_bad_arguments_are_named(self):
        client = self.client()
        self.assertRaisesRegex(TypeError, "concpet", client.discover, concpet="payment")
        self.assert_invalid("service", client.discover)
        self.assert_invalid("all_of", client.discover, all_of="payment")
        self.assert_invalid("pattern", client.discover, concept="paymnet")
        self.assert_invalid("target.semantic.pattern", client.watch, concept="<relative>")
        self.assertRaises(InvalidArgument, client.watch, "cards", where={"colour": "red"})
        self.assert_invalid("address", client.register, "cards", "127.0.0.1:70000")
        self.assert_invalid("metadata.version", client.register, "cards", ADDRESS, metadata={"version": 7})
        self.assert_invalid("serviceTags[0]", client.register, "cards", ADDRESS, tags=["<relative>"])
        self.assertEqual("registered", client.register("cards", ADDRESS).state)
        self.assert_invalid("id", client.register, "cards", ADDRESS)
        client.close()
        self.assertRaisesRegex(RegistryError, "closed", client.discover, "cards")

    def test_a_name_finds_only_that_service_even_in_a_fallback(self):
        client = self.client()
        client.register("tagged", ADDRESS, tags=["postgres"])
        watch = client.watch("postgres")
        self.assertEqual([], ids(watch.result))
        shared = self.client(namespace="shared")
        shared.register("postgres", "[::1]:5432", metadata={"a": "é"}, named_ports={"admin": 1})
        found = client.discover("postgres").pick()
        self.assertEqual(("shared", "é", 1), (found.namespace, found.metadata["a"], found.named_ports["admin"]))
        until(lambda: watch.result.instances == (found,))
        self.assertRaises(NoInstances, client.discover("nobody").pick)

    def test_a_name_falls_back_past_weight_0_even_if_another_service_has_it_as_a_tag(self):
        client = self.client()
        client.register("relay", ADDRESS, tags=["mailer"])
        client.register("mailer", ADDRESS, weight=0)
        self.client(namespace="shared").register("mailer", ADDRESS)
        self.assertEqual("shared", client.discover("mailer").pick().namespace)
        self.assertEqual("shared", client.watch("mailer").result.pick().namespace)

    def test_pick_gives_a_canary_its_share(self):
        client = self.client()
        client.register("ledger", ADDRESS, id="stable", weight=190)
        client.register("ledger", ADDRESS, id="canary", weight=10)
        result = client.discover("ledger")

        self.assertAlmostEqual(5000, sum(result.pick().id == "canary" for _ in range(100_000)), delta=1000)

    def test_pick_takes_preferred_then_near_instances_by_weight(self):
        east, west = (self.client(locality=Locality(zone=zone)) for zone in ("east", "west"))
        east.register("cards", ADDRESS, id="near")
        east.register("cards", ADDRESS, id="also-near")
        east.register("cards", ADDRESS, id="idle", weight=0, tags=["eu"])
        west.register("wallet", ADDRESS, id="far", tags=["eu"])

        def picked(**conditions):
            result = east.discover(**conditions)
            return {result.pick().id for _ in range(200)}

        self.assertEqual({"near", "also-near"}, picked(concept="payment"))
        self.assertEqual({"far"}, picked(concept="payment", prefer=["eu"]))
        self.assertEqual({"far"}, picked(any_of=["payment"], none_of=["card-payment"]))
        self.assertEqual({"far"}, picked(all_of=["payment"], where={"zone": "west"}))
        only_idle = east.discover(all_of=["cards", "eu"])
        self.assertEqual(["idle"], ids(only_idle))
        self.assertRaises(NoInstances, only_idle.pick)

    def test_watches_apply_changes_and_survive_their_listeners(self):
        client = self.client()
        registrations = [client.register("express", ADDRESS, id=f"e{n}", concepts=["shipping"]) for n in range(30)]
        targets = [{"service": "express"}, {"concept": "shipping"}, {"all_of": ["shipping"], "prefer": ["eu"]}]
        with self.assertLogs("tagbahn", "ERROR"):
            watches = [client.watch(on_change=lambda _: 1 / 0, **target) for target in targets]
            kept_counts = [[] for _ in watches]
            for number in (3, 17, 29):
                before = [watch.result.instances for watch in watches]
                registrations[number].close()
                client.register("express", ADDRESS, id=f"e{number}x", tags=["eu"])
                until(lambda: [watch.result for watch in watches] == [client.discover(**each) for each in targets])
                for watch, old, counts in zip(watches, before, kept_counts, strict=True):
                    self.assertEqual((30, 30), (len(old), len(watch.result.instances)))
                    counts.append(len(set(map(id, old)) & set(map(id, watch.result.instances))))
        # A delta keeps the other 29 objects. A new client may move to its favourite node once, which then sends a
        # whole result.
        for counts in kept_counts:
            self.assertIn(sorted(counts), ([29, 29, 29], [0, 29, 29]))

    def test_a_slow_listener_delays_only_itself_and_then_gets_the_latest_result(self):
        client, counts, released = self.client(), [], threading.Event()
        watch = client.watch("slow", on_change=lambda result: (counts.append(len(result.instances)), released.wait()))
        until(lambda: counts)
        for count in (1, 2):
            client.register("slow", ADDRESS, id=f"slow{count}")
            until(lambda count=count: len(watch.result.instances) == count)
        released.set()
        until(lambda: len(counts) > 1)
        self.assertEqual([0, 2], counts)

    def test_a_listener_that_would_never_run_is_refused(self):
        class Listener:
            async def __call__(self, _):
                pass

        for listener in (Listener(), Listener().__call__, lambda _: (yield)):
            self.assert_invalid("on_change", self.client().watch, "cards", on_change=listener)

    def test_a_listener_that_returns_a_coroutine_is_reported(self):
        async def handle():
            pass

        with self.assertLogs("tagbahn", "ERROR") as logs:
            self.client().watch("cards", on_change=lambda _: handle())
            until(lambda: any("run_coroutine_threadsafe" in line for line in logs.output))

    def test_a_closed_watch_is_stale(self):
        client = self.client()
        registration, watch = client.register("last", ADDRESS), client.watch("last")
        watch.close()
        self.assertEqual((True, registration.id), (watch.result.stale, watch.pick().id))

    def test_a_failing_logger_stops_nothing(self):
        with mock.patch.object(logging.getLogger("tagbahn"), "filters", [lambda _: 1 / 0]):
            self.assertEqual("registered", self.client().register("unlogged", ADDRESS, concepts=["paymnet"]).state)

    def test_only_recent_instances_are_retained(self):
        client = self.client(os.environ["RESTARTING_NODE"], tls=False, namespace="default")
        _, after_restart, _ = (client.discover("cards") for _ in range(3))
        with mock.patch("time.monotonic", lambda now=time.monotonic: now() + 86_400):
            self.assertRaises(InvalidArgument, client.discover, "cards")
            next_day = client.discover("cards")
        self.assertEqual((["lost"], True, []), (ids(after_restart), after_restart.stale, ids(next_day)))

    def test_closing_the_client_completes_a_deregistration_of_another_thread(self):
        client = self.client()
        registration = client.register("leaving", ADDRESS)
        closer = threading.Thread(target=client.close)

        def fail_first_deregistration(connection, data, send=ssl.SSLSocket.sendall):
            if b"deregister" in data and not closer.ident:
                closer.start()
                closer.join()
                raise ConnectionResetError
            send(connection, data)

        with mock.patch("ssl.SSLSocket.sendall", fail_first_deregistration):
            registration.close()
        closer.join()
        self.assertEqual([], ids(self.client().discover("leaving")))

    def test_a_silent_address_of_a_host_is_skipped(self):
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0), backlog=0)).getsockname()
        self.enterContext(socket.create_connection(silent))  # Fills the backlog.
        node = os.environ["TAGBAHN_REGISTRY"].split(":")
        addresses = [socket.getaddrinfo(*each, type=socket.SOCK_STREAM)[0] for each in (silent, node)]
        with mock.patch("socket.getaddrinfo", return_value=addresses):
            self.assertEqual([], ids(self.client().discover("nobody")))

    def test_a_superseded_registration_leaves_its_successor_alone(self):
        old = self.client().register("twin", ADDRESS, lease_seconds=3)
        self.client().register("twin", ADDRESS, weight=7)
        until(lambda: old.state == "superseded")
        old.update(weight=8)
        old.close()
        self.assertEqual(("closed", 7), (old.state, self.client().discover("twin").pick().weight))

    def test_one_of_several_standbys_takes_over_with_its_latest_values(self):
        reader = self.client()
        *standbys, last = (self.client().register("pool", ADDRESS, lease_seconds=3) for _ in range(4))
        until(lambda: [each.state for each in standbys] == ["superseded"] * 3)
        for weight, standby in enumerate(standbys, 1):
            standby.update(weight=weight)
        last.close()

        def is_held_by_one():
            holders = [weight for weight, each in enumerate(standbys, 1) if each.state != "superseded"]
            return len(holders) == 1 and [each.weight for each in reader.discover("pool").instances] == holders

        until(is_held_by_one)

    def test_a_registration_can_be_updated_and_drained(self):
        client = self.client(token_file="register.token")
        registration = client.register("moving", ADDRESS, concepts=["shipping"], metadata={"a": "1"}, weight=5)
        reader = self.client()
        registration.update(metadata={"b": "2"}, tags=["eu"])
        self.assert_invalid("serviceTags[0]", registration.update, tags=["<relative>"], weight=6)
        self.assert_invalid("draining", registration.update, draining="yes")
        self.assertRaisesRegex(TypeError, "wieght", registration.update, wieght=1)
        registration.drain()
        self.assertEqual(([], "registered"), (ids(reader.discover("moving")), registration.state))
        registration.update(draining=False)
        found = reader.discover("moving", all_of=["shipping", "eu"]).pick()
        self.assertEqual(({"b": "2"}, 5), (found.metadata, found.weight))
        registration.close()
        self.assertRaisesRegex(RegistryError, "closed", registration.drain)

    def test_results_are_plain_data(self):
        client = self.client()
        client.register("plain", ADDRESS, metadata={"a": "1"}, named_ports={"admin": 1})
        result = client.discover("plain")
        self.assertEqual(result.pick(), pickle.loads(pickle.dumps(result)).pick())
        (instance,) = json.loads(json.dumps(dataclasses.asdict(result)))["instances"]
        self.assertEqual(({"a": "1"}, {"admin": 1}), (instance["metadata"], instance["named_ports"]))

    def test_changing_a_picked_instance_leaves_the_watch_as_it_is(self):
        client = self.client()
        client.register("shared", ADDRESS, metadata={"a": "1"}, named_ports={"a": 1})
        watch = client.watch("shared")
        until(lambda: watch.result.instances)
        watch.pick().metadata["a"] = "2"
        watch.pick().named_ports.clear()
        self.assertEqual(({"a": "1"}, {"a": 1}), (watch.pick().metadata, watch.pick().named_ports))

    def test_an_unknown_token_is_logged_once_and_retried_until_the_file_changes(self):
        file = Path("late-python.token")
        file.write_text("tgb_unknown")
        client = self.client(token_file=file)
        self.assertRaises(Unauthorized, client.discover, "late")
        with self.assertLogs("tagbahn", "WARNING") as logs:
            registration, watch = client.register("late", ADDRESS), client.watch("late")
            self.assertEqual(("registering", True), (registration.state, watch.result.stale))
            rotated = file.with_suffix(".new")
            rotated.write_text(f"\ufeff# rotated\r\n{Path('service.token').read_text().strip()}\r\n", "utf-8")
            rotated.replace(file)
            until(lambda: ids(watch.result) == [registration.id])
        self.assertEqual(2, len(logs.output), logs.output)

    def test_unusable_files_are_logged_once_and_their_last_good_versions_stay_in_use(self):
        token, certificate = Path("renewed-python.token"), Path("renewed-python.pem")
        token.write_text(Path("service.token").read_text())
        certificate.write_text(Path("another.pem").read_text())
        with self.assertLogs("tagbahn", "WARNING") as logs:
            client = self.client(token_file=token, tls_cert=certificate, tls_key="another.key")
            token.unlink()
            der = ssl.PEM_cert_to_DER_cert(certificate.read_text())
            valid_from_2049 = re.sub(rb"(?<=\x17\x0d)\d\d(?=\d{10}Z)", b"49", der)
            certificate.write_text(ssl.DER_cert_to_PEM_cert(valid_from_2049))
            after_second_reload = time.monotonic() + 1.2
            until(lambda: not client.discover("renewed").stale and time.monotonic() > after_second_reload)
        counts = [sum(cause in line for line in logs.output) for cause in (token.name, "not valid yet")]
        self.assertEqual([1, 1], counts, logs.output)

    def test_a_token_that_cannot_read_offers_a_concept_by_its_short_name(self):
        registration = self.client(token_file="register.token").register("purse", ADDRESS, concepts=["wallet-payment"])
        reader = self.client()
        until(lambda: registration.id in ids(reader.discover(concept="wallet-payment")))

    def test_refusals_have_their_types(self):
        self.assertRaises(Unauthorized, self.client(token="").register, "cards", ADDRESS)
        for conditions in ({"service": "cards"}, {"concept": "payment"}, {"all_of": ["payment"]}):
            self.assertRaises(NotFound, self.client(namespace="missing").discover, **conditions)
        self.assertRaisesRegex(Unavailable, "certificate", self.client(tls_ca="another.pem").discover, "cards")
        self.assertRaisesRegex(Unavailable, "TAGBAHN_TLS_CA", self.client(tls=False).discover, "cards")

    def test_an_error_gives_the_reason_of_each_node(self):
        dead = self.enterContext(socket.socket())
        dead.bind(("127.0.0.1", 0))
        client = self.client(f"{os.environ['STATUS_ONLY_NODE']},127.0.0.1:{dead.getsockname()[1]}", tls=False)
        # Each failed call moves the client to the other node, and so would move the calls beside it.
        with ThreadPoolExecutor(8) as threads:
            calls = [threads.submit(client.discover, "cards") for _ in range(48)]
        for call in calls:
            self.assertRaisesRegex(Unavailable, "(?=.*cannot run)(?=.*refused)", call.result)

    def test_garbled_responses_are_an_outage(self):
        for _ in range(30):
            client = self.client(os.environ["GARBLING_NODE"], tls=False, timeout_seconds=0.1)
            self.assertRaises(Unavailable, client.discover, "cards")

    def test_import_starts_no_thread_and_an_open_client_lets_the_program_end(self):
        program = f"""
import os, threading, tagbahn
assert threading.active_count() == 1
client = tagbahn.Client(timeout_seconds=30)
registration, watch = client.register("brief", "{ADDRESS}"), client.watch("brief")
if os.fork() == 0:
    for use in (lambda: client.discover("brief"), lambda: registration.state, lambda: watch.result, watch.pick):
        try:
            use()
        except tagbahn.RegistryError as error:
            print(error, flush=True)
    client.close()
    os._exit(0)
os.wait()
print(client.discover("brief").pick().service)
"""
        output = subprocess.check_output([sys.executable, "-c", program], text=True, timeout=60)
        self.assertRegex(output, "(.*after the fork\n){4}brief\n")
