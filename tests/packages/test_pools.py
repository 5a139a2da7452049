# SPDX-License-Identifier: Apache-2.0
"""Runs the packages in every worker of gunicorn, uvicorn and node:cluster, and adds, stops and kills workers."""

import contextlib
import itertools
import json
import os
import shutil
import signal
import time
import unittest
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from programs import ROOT, Node, Workspace, code_block, eventually, package
from runtimes import TESTS, node_project, python_project

LEASE_SECONDS = 3
INTERVAL_SECONDS = LEASE_SECONDS / 3
POLL_SECONDS = 0.05
CALLS_SECONDS = 0.5
"""What the calls of a takeover may add to the promised times on a busy machine."""
WORKERS = 3


def fetch(url):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=30) as response:
        return json.load(response)


def is_running(pid):
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    return False


class Pool:
    """The parent is frozen except while it adds workers, because a replacement would hide whether a standby acts."""

    def __init__(self, work, node, name, command):
        self.node, self.name, self.address = node, name, work.free_address()
        self.files = work.path / f"{name}-workers"
        self.files.mkdir()
        self.size = WORKERS
        self.slowest = {signal.SIGTERM: 0.0, signal.SIGKILL: 0.0}
        variables = {"TAGBAHN_REGISTRY": node.address, "SERVICE": name, "ADDRESS": self.address}
        variables |= {"LEASE": str(LEASE_SECONDS), "WORKERS": str(self.files)}
        self.parent = work.start(name, command(*self.address.split(":")), variables)

    def workers(self):
        return {int(file.name) for file in self.files.iterdir() if is_running(file.name)}

    def listed(self):
        """Returns the worker that holds the id and its generation, or None."""
        found = self.node.request("GET", f"/v1/instances/{self.name}", absent_ok=True)
        return found and (int(found["metadata"]["pid"]), found["generation"])

    def holder(self):
        listed = self.listed()
        assert listed and listed[0] in self.workers(), f"{self.name} lists {listed}, and has {self.workers()}"
        return listed[0]

    def await_workers(self):
        def all_run():
            assert len(self.workers()) == self.size, f"{self.name} has {self.workers()}"

        eventually(all_run)

    def add(self):
        is_full = len(self.workers()) == self.size
        self.parent.send_signal(signal.SIGCONT)
        if is_full:
            self.size += 1
            self.parent.send_signal(signal.SIGTTIN)
        self.await_workers()
        self.parent.send_signal(signal.SIGSTOP)

    def stop(self):
        self.replace_holder(signal.SIGTERM, INTERVAL_SECONDS)

    def kill(self):
        self.replace_holder(signal.SIGKILL, LEASE_SECONDS + INTERVAL_SECONDS)

    def end(self, worker, how):
        os.kill(worker, how)
        while is_running(worker):
            time.sleep(0.01)

    def replace_holder(self, how, seconds):
        """Counts polls instead of reading the clock, so that the limit stretches if the machine stalls."""
        self.end(eventually(self.holder), how)
        began = time.monotonic()
        for _ in range(round((seconds + CALLS_SECONDS) / POLL_SECONDS)):
            with contextlib.suppress(AssertionError):
                self.holder()
                break
            time.sleep(POLL_SECONDS)
        else:
            raise AssertionError(f"no worker of {self.name} took over within {seconds} s of {how.name}")
        self.slowest[how] = max(self.slowest[how], time.monotonic() - began)

    def keeps_its_holder(self):
        before = self.listed()
        time.sleep(2 * INTERVAL_SECONDS)
        assert before and before == self.listed(), f"the workers of {self.name} take the id in turn"

    def exercise(self):
        self.await_workers()
        eventually(self.assert_serves_its_instance)
        for order in itertools.permutations((self.add, self.kill, self.stop)):
            for change in order:
                change()
            eventually(self.keeps_its_holder, 20)

        for how in (signal.SIGTERM, signal.SIGKILL):
            self.end(min(self.workers() - {eventually(self.holder)}), how)
            eventually(self.holder, LEASE_SECONDS)
        self.stop()
        (last,) = self.workers()
        self.end(last, signal.SIGTERM)
        assert self.listed() is None, f"{self.name} is listed after its last worker has stopped"

        self.add()
        self.parent.send_signal(signal.SIGCONT)
        self.parent.terminate()
        self.parent.wait(120)
        assert self.listed() is None, f"{self.name} is listed after its parent has stopped"
        stop, kill = self.slowest.values()
        print(f"{self.name}: listed again at most {stop:.2f} s after a stop, and {kill:.2f} s after a kill")

    def assert_serves_its_instance(self):
        assert "pid" in fetch(f"http://{self.address}/").get("metadata", {})

    def destroy(self):
        self.parent.kill()
        self.parent.wait()
        for worker in self.workers():
            os.kill(worker, signal.SIGKILL)


class PoolsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        work = cls.work = cls.enterClassContext(Workspace())
        cls.node = Node(work, "node", ["access.mode=open"])
        cls.node.start()
        cls.python = python_project(work, "venv", "python-servers", package("*.whl"))
        cls.node.await_ready()
        eventually(cls.node.load_shop)

    def test_a_service_stays_listed_while_any_worker_runs(self):
        project = node_project(self.work, "project", f"npm install '{package('*.tgz')}'")
        shutil.copytree(TESTS / "pools", self.work.path, dirs_exist_ok=True)
        script = shutil.copy(TESTS / "pools/cluster.mjs", project)
        commands = {
            "gunicorn": lambda host, port: [
                self.python,
                *f"-m gunicorn flask_app:app -w {WORKERS} -b {host}:{port} --timeout 0 --no-control-socket".split(),
            ],
            "uvicorn": lambda host, port: [
                self.python,
                *f"-m uvicorn fastapi_app:app --workers {WORKERS} --host {host} --port {port}".split(),
                # A parent that was frozen while it pinged a worker that has died since waits for this long.
                "--timeout-worker-healthcheck=30",
            ],
            "cluster": lambda *_: ["node", script, str(WORKERS)],
        }
        pools = [Pool(self.work, self.node, name, command) for name, command in commands.items()]
        for pool in pools:
            self.addCleanup(pool.destroy)
        with ThreadPoolExecutor() as threads:
            for pool, run in [(pool, threads.submit(pool.exercise)) for pool in pools]:
                with self.subTest(pool.name):
                    run.result()

    def test_the_guides_fastapi_service_is_listed_while_it_runs(self):
        port = self.work.free_address().split(":")[1]
        example = code_block(ROOT / "docs/guides/python-and-node.md", "python", "FastAPI")
        (self.work.path / "checkout.py").write_text(example.replace("9103", port))
        cards = {"service": "cards", "host": "127.0.0.1", "port": 9101, "leaseMillis": 600_000}
        self.node.request("PUT", "/v1/instances/cards", body=cards | {"tags": ["https://shop.example/ns#card-payment"]})
        command = [self.python, "-m", "uvicorn", "checkout:app", "--port", port]
        server = self.work.start("checkout", command, {"TAGBAHN_REGISTRY": self.node.address})
        self.assertEqual("cards", eventually(lambda: fetch(f"http://127.0.0.1:{port}/payment"))["service"])
        instance = f"/v1/instances/checkout%2F127.0.0.1:{port}"
        self.node.request("GET", instance)
        server.terminate()
        server.wait(120)
        self.assertIsNone(self.node.request("GET", instance, absent_ok=True))
