# SPDX-License-Identifier: Apache-2.0
"""The Compose example partitions its tags, answers the case study's query, and serves other containers."""

import graphlib
import json
import os
import random
import re
import shlex
import signal
import unittest
from urllib.parse import urlsplit

from programs import LAUNCHER, ROOT, Workspace, code_block, eventually

FILE = ROOT / "docker-compose.yml"
COMMANDS = code_block(ROOT / "docs/install.md", "sh", "docker compose")
NODES = ("node-1", "node-2", "node-3")
CURL = ["curl", "--silent", "--show-error", "--fail", "--noproxy", "*"]


def documented(word):
    """Returns the words of the manual's command that has this word."""
    (command,) = (words for words in map(shlex.split, COMMANDS.splitlines()) if word in words)
    return command


class Processes:
    """Each service on a loopback address of its own. This covers neither the image nor the containers' limits."""

    def __init__(self, work, on_exit):
        self.work = work
        work.run(["docker-compose", "--file", FILE, "config", "--format=json", "--output=config.json"])
        self.services = json.loads((work.path / "config.json").read_text())["services"]
        network = f"127.{random.randrange(1, 255)}.{random.randrange(255)}"
        self.addresses = {name: f"{network}.{number}" for number, name in enumerate(self.services, 1)}
        (work.path / "hosts").write_text("".join(f"{address} {name}\n" for name, address in self.addresses.items()))
        order = graphlib.TopologicalSorter({name: each.get("depends_on", {}) for name, each in self.services.items()})
        order.prepare()
        while names := order.get_ready():
            for name in names:
                self.start(name, on_exit)
            for name in names:
                if check := self.services[name].get("healthcheck"):
                    command = [self.addresses.get(word, word) for word in check["test"][1:]]
                    eventually(lambda name=name, command=command: self.execute(name, *command))
            order.done(*names)

    def start(self, name, on_exit):
        service = self.services[name]
        command = (["tagbahn"] if service["image"] == "tagbahn" else []) + service["command"]
        if service["restart"] == "on-failure":
            eventually(lambda: self.execute(name, *command))
        else:
            process = self.work.start(name, ["setsid", *self.localize(name, command)], self.variables(name))
            on_exit(os.killpg, process.pid, signal.SIGKILL)

    def localize(self, name, command):
        local = {"0.0.0.0": self.addresses[name], "127.0.0.1": self.addresses[name], "$$": "$"}
        local["backend:"] = f"{self.addresses['backend']}:"  # the router's resolver does not read the file of hosts
        for volume in self.services[name].get("volumes", ()):
            local[volume["target"]] = str(self.work.path / volume["source"])
        return [re.sub("|".join(map(re.escape, local)), lambda match: local[match[0]], word) for word in command]

    def variables(self, name):
        return {
            "PATH": f"{LAUNCHER.parent}{os.pathsep}{os.environ['PATH']}",
            "TAGBAHN_JVM_OPTS": f"-Xmx256m -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file={self.work.path}/hosts",
            "TAGBAHN_REGISTRY": f"{self.addresses[name]}:21300",
            **self.services[name].get("environment", {}),
        }

    def execute(self, service, *command):
        return self.work.run(self.localize(service, command), self.variables(service))

    def get_from_container(self, url):
        return self.work.run([*CURL, "--connect-to", f"::{self.addresses[urlsplit(url).hostname]}:", url])

    def get_from_host(self, url):
        published = {
            int(port["published"]): f"{self.addresses[name]}:{port['target']}"
            for name, service in self.services.items()
            for port in service.get("ports", ())
        }
        return self.work.run([*CURL, "--connect-to", f"::{published[urlsplit(url).port]}", url])


class ExampleTest(unittest.TestCase):
    engine = Processes

    @classmethod
    def setUpClass(cls):
        cls.example = cls.engine(cls.enterClassContext(Workspace()), cls.addClassCleanup)

    def printed(self, pattern, word, *options):
        return set(re.findall(pattern, self.example.execute(*documented(word)[3:], *options)))

    def test_the_query_finds_books_and_films_in_the_registry_and_with_jena(self):
        def check():
            for options in ((), ("--reasoner", "rdfs")):
                self.assertEqual({"books", "films"}, self.printed(r"(\w+)/[\w.]+:808\d", "discover", *options))

        eventually(check)

    def test_a_tag_is_on_two_of_the_three_nodes(self):
        eventually(lambda: self.assertEqual(set(NODES), self.printed(r"node-\d", "members")))
        eventually(lambda: self.assertEqual(2, len(self.printed(r"node-\d", "owners"))))

    def test_the_paintings_have_a_description(self):
        eventually(lambda: self.assertEqual({":Pintura"}, self.printed(r":galeria a (\S+)", "describe")))

    def test_the_health_checks_are_not_programs_that_would_block_a_drain(self):
        def check():
            rows = json.loads(self.example.get_from_container("http://node-1:8500/v1/callers"))["callers"]
            self.assertEqual({True}, {row["interactive"] for row in rows if row["query"] == "paintings"})

        eventually(check)

    def test_the_host_calls_the_books_through_the_router(self):
        self.assertEqual("Hello from books\n", eventually(lambda: self.example.get_from_host(documented("curl")[1])))

    def test_other_containers_use_http(self):
        def check():
            for node in NODES:
                self.assertIn("paintings", self.example.get_from_container(f"http://{node}:8500/v1/services"))
            self.assertEqual("Hello from books\n", self.example.get_from_container("http://router:3000/"))
            self.assertEqual("Hello from films\n", self.example.get_from_container("http://backend:8081/"))

        eventually(check)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        unittest.main()
    finally:
        ExampleTest.doClassCleanups()  # unittest omits them if it is interrupted
