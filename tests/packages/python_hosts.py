# SPDX-License-Identifier: Apache-2.0
"""Tests the installed wheel with signals, asyncio and frozen nodes. test_installation.py provides the nodes."""

import asyncio
import contextlib
import itertools
import os
import signal
import socket
import subprocess
import sys
import threading
import time
import unittest
from pathlib import Path
from unittest import mock

import tagbahn
from python_client import ADDRESS, ids, until
from tagbahn import Client, InvalidArgument, RegistryError, Unavailable

LONE_NODE = os.environ["LONE_NODE"]
OPTIONS = {"tls": False, "namespace": "default", "token": "", "timeout_seconds": 30}
SHORT_SECONDS = 3


@contextlib.contextmanager
def frozen_node():
    os.kill(int(os.environ["LONE_NODE_PID"]), signal.SIGSTOP)
    try:
        until(lambda: ") T " in Path(f"/proc/{os.environ['LONE_NODE_PID']}/stat").read_text())
        yield
    finally:
        os.kill(int(os.environ["LONE_NODE_PID"]), signal.SIGCONT)


def interrupt(action, line_number, handler):
    """Calls the handler before that line of the action, as a signal would. Returns False if the action is shorter."""
    lines = itertools.count()

    def trace(_frame, event, _argument):
        if event == "line" and next(lines) == line_number:
            handler()
        return trace if "/tagbahn/_" in _frame.f_code.co_filename else None

    sys.settrace(trace)
    try:
        with contextlib.suppress(RegistryError):
            action()
    finally:
        sys.settrace(None)
    return next(lines) > line_number


class HostsTest(unittest.TestCase):
    def client(self, registry=LONE_NODE, **options):
        return self.enterContext(Client(registry, **OPTIONS | options))

    def test_a_signal_handler_can_close_the_client_at_any_line(self):
        listed = []

        def close_at_every_line():
            for line_number in itertools.count():
                client = Client(LONE_NODE, **OPTIONS)
                registration = client.register("signalled", ADDRESS)

                def work(client=client, registration=registration):
                    client.discover("nobody")
                    registration.close()

                def handler(client=client):
                    client.close()
                    listed.append(ids(reader.discover("signalled")))

                if not interrupt(work, line_number, handler):
                    return client.close()

        reader = self.client()
        thread = threading.Thread(target=close_at_every_line, daemon=True)
        thread.start()
        while thread.is_alive():
            closed = len(listed)
            until(lambda closed=closed: len(listed) > closed or not thread.is_alive())
        self.assertGreater(len(listed), 100)
        self.assertEqual([[]] * len(listed), listed)

    def test_an_exit_handler_can_close_the_client(self):
        program = f"""
import atexit, tagbahn
client = tagbahn.Client("{LONE_NODE}", **{OPTIONS})
atexit.register(client.close)
for number in range(3):
    assert client.register("exiting", "{ADDRESS}", id=str(number)).state == "registered"
"""
        self.assertEqual(b"", subprocess.check_output([sys.executable, "-c", program], stderr=subprocess.STDOUT))
        self.assertEqual([], ids(self.client().discover("exiting")))

    def test_an_exit_handler_can_use_and_close_the_async_client(self):
        program = f"""
import asyncio, atexit, tagbahn
client = tagbahn.AsyncClient("{LONE_NODE}", **{OPTIONS})
registration = asyncio.run(client.register("leaving", "{ADDRESS}"))
asyncio.run(client.watch("leaving", on_change=lambda result: None))

async def leave():
    await registration.update(weight=7)
    print((await client.discover("leaving")).pick().weight)
    await client.close()

atexit.register(lambda: asyncio.run(leave()))
"""
        self.assertEqual(b"7\n", subprocess.check_output([sys.executable, "-c", program], stderr=subprocess.STDOUT))
        self.assertEqual([], ids(self.client().discover("leaving")))

    def test_closing_in_an_outage_takes_one_deadline(self):
        client = self.client(timeout_seconds=SHORT_SECONDS)
        for number in range(40):
            client.register("stuck", ADDRESS, id=f"stuck{number}", lease_seconds=10)
        with frozen_node(), self.assertLogs("tagbahn", "WARNING"):
            began = time.monotonic()
            client.close()
            self.assertLess(time.monotonic() - began, 4 * SHORT_SECONDS)

    def test_a_known_outage_gives_the_stale_result_without_a_call(self):
        client = self.client(timeout_seconds=SHORT_SECONDS)
        registration = self.client().register("steady", ADDRESS)
        until(lambda: self.is_fresh(client))
        with frozen_node():
            self.assertTrue(client.discover("steady").stale)
            began = time.monotonic()
            results = [client.discover("steady") for _ in range(10)]
            self.assertLess(time.monotonic() - began, 5 * SHORT_SECONDS)
        self.assertEqual([([registration.id], True)] * 10, [(ids(each), each.stale) for each in results])
        until(lambda: self.is_fresh(client))

    def test_a_stale_watch_keeps_its_instances_and_says_why(self):
        registration = self.client().register("watched", ADDRESS)
        watch = self.client(timeout_seconds=SHORT_SECONDS).watch("watched")
        until(lambda: not watch.result.stale)
        with frozen_node():
            until(lambda: watch.result.stale)
            self.assertEqual([registration.id], ids(watch.result))
            self.assertIn("the registry is unavailable", watch.result.diagnostics)
        until(lambda: not watch.result.stale and not watch.result.diagnostics)

    def is_fresh(self, client):
        with contextlib.suppress(Unavailable):
            return not client.discover("steady").stale

    def test_a_frozen_address_of_a_host_is_skipped(self):
        frozen = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()
        addresses = [socket.getaddrinfo(*each, type=socket.SOCK_STREAM)[0] for each in (frozen, LONE_NODE.split(":"))]
        with mock.patch("socket.getaddrinfo", return_value=addresses):
            self.assertEqual([], ids(self.client("localhost:1", timeout_seconds=10).discover("nobody")))

    def test_a_silent_resolver_does_not_outlast_the_deadline(self):
        released = threading.Event()
        self.addCleanup(released.set)
        with mock.patch("socket.getaddrinfo", lambda *_, **__: released.wait(120) and []):
            self.assertRaisesRegex(
                Unavailable, "timed out", self.client("localhost:1", timeout_seconds=0.3).discover, "a"
            )


class AsyncTest(unittest.IsolatedAsyncioTestCase):
    async def client(self, *registry, **options):
        return await self.enterAsyncContext(tagbahn.AsyncClient(*registry, **{"timeout_seconds": 30} | options))

    async def test_registers_updates_finds_and_closes(self):
        client = await self.client()
        async with await client.register("async", ADDRESS, concepts=["wallet-payment"]) as registration:
            await registration.update(metadata={"version": "8"})
            found = (await client.discover("async", concept="payment")).pick()
            self.assertEqual((registration.id, "8"), (found.id, found.metadata["version"]))
            await registration.drain()
            self.assertEqual([], ids(await client.discover("async")))
        self.assertEqual("closed", registration.state)
        with self.assertRaises(InvalidArgument):
            await client.register("async", "nowhere")
        await client.close()
        with self.assertRaisesRegex(RegistryError, "closed"):
            await client.discover("async")

    async def test_a_watch_feeds_loops_and_listeners_until_it_is_closed(self):
        client, heard = await self.client(), asyncio.Queue()

        async def listener(result):
            await heard.put((threading.current_thread(), ids(result)))
            raise ValueError

        with self.assertLogs("tagbahn", "ERROR"):
            async with asyncio.timeout(120):
                watch = await client.watch("streamed", on_change=listener)
                async for result in watch:
                    self.assertEqual((threading.current_thread(), ids(result)), await heard.get())
                    if result.instances:
                        await client.close()
                    else:
                        registration = await client.register("streamed", ADDRESS)
        self.assertEqual((True, registration.id), (watch.result.stale, watch.pick().id))

    async def test_an_outage_does_not_block_the_loop(self):
        client = await self.client(LONE_NODE, **OPTIONS)
        with frozen_node():
            lookups = asyncio.gather(*(client.discover("nobody") for _ in range(50)))
            await asyncio.sleep(0)
            self.assertEqual(1, await asyncio.to_thread(int, "1"))
            self.assertFalse(lookups.done())
        self.assertEqual([[]] * 50, [ids(result) for result in await lookups])

    async def test_a_cancelled_registration_is_closed(self):
        client = await self.client(LONE_NODE, **OPTIONS)
        with self.assertLogs("tagbahn", "INFO") as logs:
            with frozen_node(), self.assertRaises(TimeoutError):
                await asyncio.wait_for(client.register("cancelled", ADDRESS), 1)
            await asyncio.to_thread(until, lambda: any("registered cancelled" in line for line in logs.output))
        async with asyncio.timeout(60):
            async for result in await client.watch("cancelled"):
                if not result.instances:
                    break
