# SPDX-License-Identifier: Apache-2.0
"""Tests the Kubernetes importer against the control plane that "run" starts.

No kubelet runs, so the tests set the pods' statuses.
"""

import contextlib
import http.client
import json
import os
import signal
import socket
import ssl
import subprocess
import tempfile
import threading
import time
import unittest
import urllib.request
from pathlib import Path

TAGBAHN = os.environ["TAGBAHN"]
PLANE = Path(os.environ["CONTROL_PLANE"])
API_PORT = int((PLANE / "ports").read_text().split()[0])
ADMIN_TOKEN = (PLANE / "tokens.csv").read_text().split(",")[0]
TLS = ssl.create_default_context(cafile=PLANE / "ca.crt")
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))
TAXONOMY = """ontology: https://shop.example/ns
concept-tags: true
concepts: {payment: {}, card-payment: {is-a: payment}}
"""
SLICES = "/apis/discovery.k8s.io/v1"
RBAC = "/apis/rbac.authorization.k8s.io/v1"


def kube(method, path, body=None, connection=None):
    used = connection or http.client.HTTPSConnection("127.0.0.1", API_PORT, context=TLS)
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    used.request(
        method, path, body and json.dumps(body), {"Authorization": f"Bearer {ADMIN_TOKEN}", "Content-Type": kind}
    )
    response = used.getresponse()
    document = json.load(response)
    if not connection:
        used.close()
    if response.status >= 300:
        raise RuntimeError(f"{method} {path}: {document['message']}")
    return document


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


def until(condition, seconds=180):
    """Returns the seconds until the condition held."""
    start = time.monotonic()
    while True:
        try:
            if condition():
                return time.monotonic() - start
        except (OSError, RuntimeError):
            if time.monotonic() - start > seconds:
                raise
        if time.monotonic() - start > seconds:
            raise AssertionError(f"still false after {seconds} s")
        time.sleep(0.03)


def get(port, path):
    with HTTP.open(f"http://127.0.0.1:{port}{path}", timeout=30) as response:
        return response.read().decode()


class Process:
    """Runs tagbahn, and keeps each line of its output with the time of arrival."""

    def __init__(self, *arguments):
        self.lines = []
        self.process = subprocess.Popen(
            [TAGBAHN, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        with self.process.stdout as output:
            for line in output:
                self.lines.append((time.monotonic(), line))

    def output(self):
        return "".join(line for _, line in self.lines)

    def wait_for(self, text):
        try:
            until(lambda: text in self.output() or not self.reader.is_alive())
        finally:
            assert text in self.output(), self.output()[-5000:]

    def stop(self):
        self.process.kill()
        self.process.wait()


class Relay:
    """Forwards connections to the API server. It can silence the open ones, while new ones still work."""

    def __init__(self):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.sockets = []
        self.silenced = set()
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                pair = (self.listener.accept()[0], socket.create_connection(("127.0.0.1", API_PORT)))
                self.sockets += pair
                for ends in (pair, pair[::-1]):
                    threading.Thread(target=self.forward, args=ends, daemon=True).start()

    def forward(self, source, target):
        with contextlib.suppress(OSError):
            while (data := source.recv(65536)) and source not in self.silenced:
                target.sendall(data)
            if source not in self.silenced:
                target.shutdown(socket.SHUT_WR)

    def silence(self):
        self.silenced = set(self.sockets)

    def close(self):
        for each in (self.listener, *self.sockets):
            each.close()


class Fixture(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.registry, self.http = f"127.0.0.1:{free_port()}", free_port()
        settings = [
            f"http.listen=127.0.0.1:{self.http}",
            "cluster.listen=127.0.0.1:0",
            f"node.data-dir={self.folder}/data",
        ]
        self.start("serve", "--listen", self.registry, *(f"--set={each}" for each in settings))
        until(lambda: get(self.http, "/health/ready") is not None)
        self.namespace = f"shop-{time.time_ns()}"
        self.core = f"/api/v1/namespaces/{self.namespace}"
        kube("POST", "/api/v1/namespaces", {"metadata": {"name": self.namespace}})

    def start(self, *arguments):
        process = Process(*arguments)
        self.addCleanup(process.stop)
        return process

    def importer(self, kubeconfig, *options):
        source = ["--from", "kubernetes", "--kubeconfig", str(kubeconfig), "--source-namespace", self.namespace]
        return self.start("import", *source, "--registry", self.registry, "--follow", *options)

    def service(self, name, annotations, **spec):
        spec["ports"] = [{"name": "http", "port": 80, "targetPort": 8080}]
        kube("POST", f"{self.core}/services", {"metadata": {"name": name, "annotations": annotations}, "spec": spec})


class Behaviour(Fixture):
    def pod(self, name):
        metadata = {"name": name, "labels": {"app": "cards"}}
        spec = {"nodeName": self.namespace, "containers": [{"name": "main", "image": "cards"}]}
        until(lambda: kube("POST", f"{self.core}/pods", {"metadata": metadata, "spec": spec}))

    def make_ready(self, name, address):
        status = {
            "phase": "Running",
            "podIP": address,
            "podIPs": [{"ip": address}],
            "conditions": [{"type": "Ready", "status": "True"}],
        }
        kube("PATCH", f"{self.core}/pods/{name}/status", {"status": status})

    def payment(self):
        return get(self.http, f"/v1/matches?concept=payment&ns={self.namespace}")

    def allow(self, account, resources, verbs):
        name = {"name": f"{account}-{len(resources)}-{len(verbs)}"}
        rules = [{"apiGroups": ["", "discovery.k8s.io"], "resources": resources, "verbs": verbs}]
        kube("POST", f"{RBAC}/namespaces/{self.namespace}/roles", {"metadata": name, "rules": rules})
        subjects = [{"kind": "ServiceAccount", "name": account, "namespace": self.namespace}]
        binding = {"metadata": name, "roleRef": {"kind": "Role", **name}, "subjects": subjects}
        kube("POST", f"{RBAC}/namespaces/{self.namespace}/rolebindings", binding)

    def log_in(self, account):
        """Creates an account, and returns a kubeconfig that reads its token from a file."""
        kube("POST", f"{self.core}/serviceaccounts", {"metadata": {"name": account}})
        token = kube("POST", f"{self.core}/serviceaccounts/{account}/token", {"spec": {}})["status"]["token"]
        (self.folder / "token").write_text(token)
        kubeconfig = self.folder / "kubeconfig"
        kubeconfig.write_text((PLANE / "kubeconfig").read_text().replace(f'token: "{ADMIN_TOKEN}"', "tokenFile: token"))
        return kubeconfig

    def test_missing_permission_names_the_verb_and_the_resource(self):
        kubeconfig = self.log_in("importer")
        self.allow("importer", ["services"], ["list", "watch"])
        self.allow("importer", ["endpointslices"], ["list"])
        importer = self.importer(kubeconfig)
        importer.wait_for(f"may not watch endpointslices in the namespace {self.namespace}")
        self.assertEqual(importer.process.wait(60), 2)

    def test_silent_connections_are_replaced_and_no_copy_expires(self):
        kube("POST", "/api/v1/nodes", {"metadata": {"name": self.namespace}})
        self.service("cards", {}, selector={"app": "cards"})
        self.pod("cards-1")
        self.pod("cards-2")
        self.make_ready("cards-1", "192.0.2.1")
        relay = Relay()
        self.addCleanup(relay.close)
        kubeconfig = self.folder / "kubeconfig"
        kubeconfig.write_text((PLANE / "kubeconfig").read_text().replace(f":{API_PORT}", f":{relay.port}"))
        importer = self.importer(kubeconfig, "--max-stale", "25s")
        importer.wait_for("ready:")
        importer.wait_for("created cards/192.0.2.1")

        relay.silence()
        self.make_ready("cards-2", "192.0.2.2")

        def has_second_pod():
            found = get(self.http, f"/v1/services/cards/instances?ns={self.namespace}")
            self.assertIn("192.0.2.1", found)
            return "192.0.2.2" in found

        print(f"\nseconds until the watch was replaced: {until(has_second_pod):.0f}")
        self.assertEqual(importer.output().count("created cards/192.0.2.1"), 1, importer.output())

    def test_copies_follow_pods_and_outlast_restarts(self):
        url = f"http://127.0.0.1:{self.http}/v1/ontologies/https%3A%2F%2Fshop.example%2Fns"
        HTTP.open(
            urllib.request.Request(url, TAXONOMY.encode(), {"Content-Type": "application/yaml"}, method="PUT")
        ).close()
        kube(
            "POST",
            "/api/v1/nodes",
            {"metadata": {"name": self.namespace, "labels": {"topology.kubernetes.io/zone": "zone-a"}}},
        )
        self.service("cards", {"tagbahn.io/tags": "card-payment"}, selector={"app": "cards"})
        self.service("broken", {"tagbahn.io/port": "missing"})
        for number in range(1, 7):
            self.pod(f"cards-{number}")
        self.make_ready("cards-1", "192.0.2.1")
        self.allow("first", ["services", "endpointslices"], ["list", "watch"])
        self.allow("second", ["services", "endpointslices"], ["list", "watch"])
        kubeconfig = self.log_in("first")
        admin = free_port()
        importer = self.importer(kubeconfig, "--admin", f"127.0.0.1:{admin}")
        importer.wait_for("ready:")
        self.assertIn(f"skipped Service {self.namespace}/broken", importer.output())
        self.assertEqual(get(admin, "/health"), "ready\n")
        until(lambda: "192.0.2.1" in self.payment() and "zone-a" in self.payment())

        delays = []
        for number in range(2, 5):
            address = f"192.0.2.{number}"
            self.make_ready(f"cards-{number}", address)
            delays.append(until(lambda address=address: address in self.payment()))
        print("\nseconds from ready to found by concept:", *(f"{delay:.2f}" for delay in delays))
        with self.subTest("median delay"):
            self.assertLess(sorted(delays)[1], 1)

        kube("DELETE", f"{self.core}/pods/cards-2")
        until(lambda: "192.0.2.2" in get(self.http, f"/v1/instances?status=draining&ns={self.namespace}"))
        self.assertNotIn("192.0.2.2", self.payment())
        kube("DELETE", f"{self.core}/pods/cards-2?gracePeriodSeconds=0")
        importer.wait_for("deleted cards/192.0.2.2")

        # After the restart, only the rotated token is valid.
        self.log_in("second")
        kube("DELETE", f"{self.core}/serviceaccounts/first")
        control_plane = Path(__file__).with_name("control-plane")
        subprocess.run([control_plane, "stop-api", PLANE], check=True)
        try:
            importer.wait_for("(retrying)")
        finally:
            subprocess.run([control_plane, "start-api", PLANE], check=True)
        self.make_ready("cards-5", "192.0.2.5")
        importer.wait_for("created cards/192.0.2.5")
        self.assertEqual(importer.output().count("deleted cards/"), 1, importer.output())

        importer.process.send_signal(signal.SIGKILL)
        kube("DELETE", f"{self.core}/pods/cards-3?gracePeriodSeconds=0")
        successor = self.importer(kubeconfig)
        successor.wait_for("ready:")
        successor.wait_for("deleted cards/192.0.2.3")
        self.assertIn("0 created", successor.output())
        self.assertEqual(successor.output().count("deleted cards/"), 1, successor.output())
        for number in (1, 4, 5):
            self.assertIn(f"192.0.2.{number}", self.payment())


class Scale(Fixture):
    SERVICES, PODS, RATE, SECONDS, WRITERS = 200, 50, 100, 30, 40

    def slice(self, service, step):
        """Each step replaces the last pod with one at a new address."""
        hosts = [*range(self.PODS - 1), self.PODS + step]
        return {
            "metadata": {"name": f"s{service}", "labels": {"kubernetes.io/service-name": f"s{service}"}},
            "addressType": "IPv4",
            "ports": [{"name": "http", "port": 8080}],
            "endpoints": [{"addresses": [f"198.18.{service}.{host}"], "zone": "zone-a"} for host in hosts],
        }

    def test_ten_thousand_pods(self):
        slices = f"{SLICES}/namespaces/{self.namespace}/endpointslices"
        for service in range(self.SERVICES):
            self.service(f"s{service}", {"tagbahn.io/tags": "payment"})
            kube("POST", slices, self.slice(service, 0))
        importer = self.importer(PLANE / "kubeconfig")
        importer.wait_for(f"ready: {self.SERVICES * self.PODS} copies")
        proc = Path(f"/proc/{importer.process.pid}")

        def cpu_seconds():
            return sum(map(int, (proc / "stat").read_text().split()[13:15])) / os.sysconf("SC_CLK_TCK")

        accepted = {}
        start, start_cpu = time.monotonic(), cpu_seconds()

        def write(first):
            connection = http.client.HTTPSConnection("127.0.0.1", API_PORT, context=TLS)
            for change in range(first, self.RATE * self.SECONDS, self.WRITERS):
                time.sleep(max(0, start + change / self.RATE - time.monotonic()))
                step, service = divmod(change + self.SERVICES, self.SERVICES)
                kube("PUT", f"{slices}/s{service}", self.slice(service, step), connection)
                accepted[f"s{service}/198.18.{service}.{self.PODS + step}:8080"] = time.monotonic()
            connection.close()

        writers = [threading.Thread(target=write, args=(first,)) for first in range(self.WRITERS)]
        for writer in writers:
            writer.start()
        for writer in writers:
            writer.join()
        elapsed = time.monotonic() - start
        self.assertEqual(len(accepted), self.RATE * self.SECONDS)
        last = [f"created {name} " for name in list(accepted)[-self.WRITERS :]]
        until(lambda: all(each in importer.output() for each in last))
        until(
            lambda: (
                importer.output().count("created s") - importer.output().count("deleted s") == self.SERVICES * self.PODS
            )
        )
        created = {line.split()[1]: arrival for arrival, line in importer.lines if line.startswith("created ")}
        delays = sorted(created[name] - written for name, written in accepted.items() if name in created)
        resident = next(
            line.split()[1] for line in (proc / "status").read_text().splitlines() if line.startswith("VmHWM")
        )
        print(f"\nfirst copy: {start_cpu:.1f} s of CPU; peak resident memory: {int(resident) // 1024} MiB")
        cpu_millis = 1000 * (cpu_seconds() - start_cpu) / len(accepted)
        print(f"{len(accepted) / elapsed:.0f} changes a second: {cpu_millis:.1f} ms of CPU each")
        median, tail = delays[len(delays) // 2], delays[len(delays) * 99 // 100]
        print(f"delay of {len(delays)}: median {median:.3f} s, 99th percentile {tail:.3f} s")


if __name__ == "__main__":
    unittest.main()
