#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Installs, upgrades and uninstalls the Helm chart on a real API server, and runs its pods as local processes.

Needs Linux, a built distribution, micromamba, dig, and the helm that .ci/install-tools installs.
"""

import http.server
import json
import ssl
import subprocess
import threading
from pathlib import Path

from chart_testing import (
    CHART,
    HERE,
    NAMESPACE,
    check,
    control_plane,
    create_restricted_namespace,
    get,
    helm,
    kubectl,
    names,
    run,
    secrets,
    until,
)
from local_pods import LocalPods, fetch

MANIFEST = "deploy/kubernetes/tagbahn.yaml"
ALL_FEATURES = ("--values", str(HERE / "all-features.yaml"))
IMPORT_ALL = (*ALL_FEATURES, "--set-json", "importer.sourceNamespaces=[]")
RELEASED = "37a0be0"
NODES = ["tagbahn-0", "tagbahn-1", "tagbahn-2"]

# The definitions accept any PodMonitor and PrometheusRule. Nothing connects to the EndpointSlice's address.
FIXTURES = """
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: podmonitors.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: {plural: podmonitors, kind: PodMonitor}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: prometheusrules.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: {plural: prometheusrules, kind: PrometheusRule}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: v1
kind: Service
metadata: {name: books}
spec: {ports: [{name: http, port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: books, labels: {kubernetes.io/service-name: books}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints: [{addresses: [192.0.2.7]}]
"""


def importer_can(verb: str, resource: str, *scope: str) -> bool:
    account = f"--as=system:serviceaccount:{NAMESPACE}:tagbahn-importer"
    return subprocess.run(["kubectl", "auth", "can-i", "--quiet", account, verb, resource, *scope]).returncode == 0


class Backend(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Length", "4")
        self.end_headers()
        self.wfile.write(b"paid")


class ChartTest:
    def __init__(self, work: Path, pods: LocalPods) -> None:
        self.work = work
        self.pods = pods
        self.operator = ""

    def tagbahn(self, command: str, token: str = "") -> subprocess.CompletedProcess[str]:
        return self.pods.execute(NODES[0], f"{command} --token-file /dev/stdin", token or self.operator)

    def await_probes(self, name: str) -> None:
        until(f"{name} passes its probes", lambda: self.pods.passes_probes(name))

    def await_cluster(self) -> None:
        until(
            "the first token lists three live nodes", lambda: self.tagbahn("members").stdout.lower().count("alive") == 3
        )

    def install(self) -> None:
        notes = helm("install", "tagbahn", CHART)
        until("Pod Security admits three nodes", lambda: names("pods") == NODES)
        for name in NODES:
            self.pods.start(name)
        for name in NODES:
            self.await_probes(name)
        bootstrap = "token bootstrap --data-dir /var/lib/tagbahn"
        check("the notes say how to get the first token", bootstrap in notes)
        self.operator = self.pods.execute(NODES[0], bootstrap).stdout
        self.await_cluster()
        check("nodes know their zones", "zone-3" in self.tagbahn("members").stdout)
        refused = self.pods.execute(NODES[0], "discover --name books")
        check("a lookup without a token is refused", refused.returncode == 2 and "token" in refused.stderr)

    def upgrade(self) -> None:
        before = secrets()
        notes = helm("upgrade", "tagbahn", CHART, *ALL_FEATURES)
        after = secrets()
        check(
            "the keys and the CA survive", all(before[name] == after[name] for name in ("tagbahn-keys", "tagbahn-ca"))
        )
        check("a new name gets a new certificate", before["tagbahn-tls"]["tls.crt"] != after["tagbahn-tls"]["tls.crt"])
        check("the notes name the importer's namespace", "namespace create shop" in notes)
        for name in reversed(NODES):
            self.replace(name)
        self.await_cluster()

        generation = get("statefulset", "tagbahn")["metadata"]["generation"]
        helm("upgrade", "tagbahn", CHART, *ALL_FEATURES)
        check("a second upgrade keeps every key and token", secrets() == after)
        check("and restarts no node", get("statefulset", "tagbahn")["metadata"]["generation"] == generation)

    def replace(self, name: str) -> None:
        self.pods.stop(name)
        kubectl("delete", "pod", name)
        until(f"Pod Security admits the new {name}", lambda: name in names("pods"))
        self.pods.start(name)
        self.await_probes(name)

    def start_deployment(self, workload: str, *extra_arguments: str) -> str:
        until(f"Pod Security admits {workload}", lambda: names("pods", workload))
        name = names("pods", workload)[0]
        self.pods.start(name, *extra_arguments)
        return name

    def route(self) -> None:
        check("a namespace is created", self.tagbahn("namespace create shop").returncode == 0)
        router = self.start_deployment("tagbahn-router")
        with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Backend) as backend:
            threading.Thread(target=backend.serve_forever, daemon=True).start()
            register = f"register --namespace shop --persistent --name cards --address 127.0.0.1:{backend.server_port}"
            check("an instance is registered", self.tagbahn(register).returncode == 0)
            self.await_probes(router)
            until(
                "the router forwards", lambda: fetch(f"http://{self.pods.addresses[router]}:3000/pay") == (200, "paid")
            )
            backend.shutdown()
        self.pods.stop(router)
        refused = self.tagbahn(register, secrets()["tagbahn-router-token"]["token"])
        check("the router's token cannot register", "may not register" in refused.stderr)

    def query_dns_and_metrics(self) -> None:
        address = self.pods.addresses[NODES[0]]
        answer = run("dig", "+short", f"@{address}", "-p", "8600", "cards.service.shop.ns.tagbahn")
        check("DNS answers", answer.strip() == "127.0.0.1")
        stored = secrets()
        context = ssl.create_default_context(cadata=stored["tagbahn-tls"]["ca.crt"])
        context.check_hostname = False
        status, metrics = fetch(f"https://{address}:8500/metrics", context, stored["tagbahn-metrics-token"]["token"])
        check("the metrics token reads metrics by namespace", status == 200 and 'namespace="shop"' in metrics)

    def import_services(self) -> None:
        check("the importer can watch its namespace", importer_can("watch", "endpointslices", "-n", "shop"))
        check("but not others", not importer_can("list", "services", "--all-namespaces"))
        check("and no Secrets", not importer_can("list", "secrets", "-n", "shop"))
        config = json.loads(kubectl("config", "view", "--raw", "--output=json"))
        config["users"][0]["user"] = {"token": kubectl("create", "token", "tagbahn-importer").strip()}
        kubeconfig = self.work / "importer-kubeconfig"
        kubeconfig.write_text(json.dumps(config))
        importer = self.start_deployment("tagbahn-importer", f"--kubeconfig={kubeconfig}")
        self.await_probes(importer)
        lookup = "discover --namespace shop --name books"
        until("the importer copies a Service", lambda: "192.0.2.7:8080" in self.tagbahn(lookup).stdout)
        self.pods.stop(importer)

    def import_all_namespaces(self) -> None:
        before = secrets()
        helm("upgrade", "tagbahn", CHART, *IMPORT_ALL)
        changed = [name for name, data in secrets().items() if data != before[name]]
        check("new rules replace only that token", changed == ["tagbahn-importer-token"])
        check("the importer can list all Services", importer_can("list", "services", "--all-namespaces"))

    def uninstall(self) -> None:
        self.pods.kill_all()
        before = secrets()
        helm("uninstall", "tagbahn")
        kinds = "all,pdb,networkpolicies,configmaps,serviceaccounts,clusterroles,clusterrolebindings,podmonitors"
        until("uninstalling removes the workloads", lambda: not names(kinds))
        check("the volumes stay", len(names("pvc", "tagbahn")) == 3)
        helm("install", "tagbahn", CHART, *IMPORT_ALL)
        check("a new installation finds the Secrets", secrets() == before)

    def upgrade_released_manifest(self) -> None:
        old = "released"
        create_restricted_namespace(old)
        for name, data in secrets().items():
            if name in ("tagbahn-keys", "tagbahn-tls"):
                secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data}
                kubectl("create", "-f", "-", namespace=old, stdin=json.dumps(secret))
        kubectl("apply", "-f", "-", namespace=old, stdin=run("git", "show", f"{RELEASED}:{MANIFEST}"))
        uid = get("statefulset", "tagbahn", old)["metadata"]["uid"]
        kubectl("apply", "--validate=strict", "-f", MANIFEST, namespace=old)
        adopt = ("install", "tagbahn", CHART, "--take-ownership", "--force-conflicts")
        refused = subprocess.run(["helm", "--namespace", old, *adopt], capture_output=True, text=True)
        check("the chart does not overwrite a user's certificate", "set tls.existingSecret" in refused.stderr)
        helm(*adopt, "--set", "keys.existingSecret=tagbahn-keys,tls.existingSecret=tagbahn-tls", namespace=old)
        kept = get("statefulset", "tagbahn", old)["metadata"]["uid"] == uid
        check("the released manifest upgrades in place to this one, and then to the chart", kept)


def main() -> None:
    with control_plane() as (work, pods):
        kubectl("create", "namespace", "shop")
        kubectl("apply", "-f", "-", namespace="shop", stdin=FIXTURES)
        test = ChartTest(work, pods)
        test.install()
        test.upgrade()
        test.route()
        test.query_dns_and_metrics()
        test.import_services()
        test.import_all_namespaces()
        test.uninstall()
        test.upgrade_released_manifest()


if __name__ == "__main__":
    main()
