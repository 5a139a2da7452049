#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Scales, upgrades and rolls back the Helm chart under the real controller manager, and applies its renderings.

A majority of the nodes must be up at every step. Needs what test-chart.py needs, except dig.
"""

import json
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from chart_testing import (
    CHART,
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
from local_pods import Json, LocalPods

RELEASED = "f1ad5ac"
RELEASED_CHART_PATH = "cli/src/main/dist/share/helm/tagbahn"
PARTS = ("--set", "router.enabled=true,importer.enabled=true,metrics.enabled=true")


def is_up(pod: Json) -> bool:
    conditions = {each["type"]: each["status"] for each in pod["status"].get("conditions", [])}
    return conditions.get("Ready") == "True" and "deletionTimestamp" not in pod["metadata"]


def version(pod: Json) -> str:
    return str(pod["spec"]["containers"][0]["image"].partition(":")[2])


class Kubelet:
    """Starts and stops the nodes' pods, and reports their readiness.

    A pod changes only when the kubelet syncs, so the kubelet sees the fewest pods that are ever up.
    """

    def __init__(self, processes: LocalPods) -> None:
        self.processes: LocalPods | None = processes
        self.is_sick: Callable[[Json], bool] = lambda _: False
        self.pods: dict[str, Json] = {}
        self.stopping: set[str] = set()

    def stop_running_processes(self) -> None:
        """From now on, a pod is only a status."""
        if self.processes:
            self.processes.kill_all()
        self.processes = None

    def sync(self) -> int:
        """Takes each pod one step further, and returns how many were up before."""
        listed = json.loads(kubectl("get", "pods", "-l", "app.kubernetes.io/name=tagbahn", "--output=json"))
        self.pods = {pod["metadata"]["name"]: pod for pod in listed["items"]}
        for name, pod in self.pods.items():
            if "deletionTimestamp" in pod["metadata"]:
                self.terminate(name)
            elif "nodeName" not in pod["spec"]:
                self.start(name)
            else:
                ready = not self.is_sick(pod) and (not self.processes or self.processes.passes_probes(name))
                if ready != is_up(pod):
                    status = {"phase": "Running", "conditions": [{"type": "Ready", "status": str(ready)}]}
                    kubectl("patch", "pod", name, "--subresource=status", "--patch", json.dumps({"status": status}))
        return sum(map(is_up, self.pods.values()))

    def start(self, name: str) -> None:
        # Only a pod that is bound to a machine is deleted gracefully.
        binding = {"apiVersion": "v1", "kind": "Binding", "metadata": {"name": name}, "target": {"name": "machine-1"}}
        kubectl("create", "--raw", f"/api/v1/namespaces/{NAMESPACE}/bindings", "-f", "-", stdin=json.dumps(binding))
        if self.processes:
            self.processes.start(name)

    def terminate(self, name: str) -> None:
        if self.processes:
            process = self.processes.running[name].process
            if name not in self.stopping:
                self.stopping.add(name)
                process.terminate()
            if process.poll() is None:
                return
            self.stopping.remove(name)
            del self.processes.running[name]
        kubectl("delete", "pod", name, "--force", "--grace-period=0", "--wait=false")

    def settle(self, description: str, up_min: int, expected: list[str]) -> None:
        """Waits until each pod has the expected version, or is "down", and the controller leaves it at that."""
        since = time.monotonic()

        def has_settled() -> bool:
            nonlocal since
            up = self.sync()
            assert up >= up_min, f"only {up} pods are up: {description}"
            if [version(pod) if is_up(pod) else "down" for pod in self.pods.values()] != expected:
                since = time.monotonic()
            return time.monotonic() - since > 1

        until(description, has_settled)

    def uids(self) -> list[str]:
        return [pod["metadata"]["uid"] for pod in self.pods.values()]


def upgrade(values: str) -> None:
    helm("upgrade", "tagbahn", CHART, "--reuse-values", "--set", values)


def is_refused(values: str, reason: str) -> bool:
    command = ["helm", "--namespace", NAMESPACE, "upgrade", "tagbahn", CHART, "--reuse-values", "--set", values]
    result = subprocess.run(command, capture_output=True, text=True)
    return result.returncode != 0 and reason in result.stderr


def set_update_strategy(kind: str) -> None:
    patch = {"spec": {"updateStrategy": {"type": kind, "rollingUpdate": None}}}
    kubectl("patch", "statefulset", "tagbahn", "--patch", json.dumps(patch))


def install_and_scale(work: Path, kubelet: Kubelet, processes: LocalPods) -> None:
    run("git", "archive", "--output", work / "released.tar", RELEASED, RELEASED_CHART_PATH)
    run("tar", "-xf", work / "released.tar", "-C", work)
    helm("install", "tagbahn", str(work / RELEASED_CHART_PATH), "--set", "image.tag=v1,metrics.enabled=true")
    kubelet.settle("the released chart starts three nodes", 0, ["v1"] * 3)
    token = processes.execute("tagbahn-0", "token bootstrap --data-dir /var/lib/tagbahn").stdout
    keys, first = secrets(), kubelet.uids()[0]

    def accepts_a_durable_change() -> bool:
        command = "register --persistent --name books --address 192.0.2.7:8080 --token-file /dev/stdin"
        return processes.execute("tagbahn-0", command, token).returncode == 0

    for before, after in ((3, 3), (3, 5), (5, 3), (3, 1), (1, 3), (3, 2), (2, 3)):
        upgrade(f"nodes.replicas={after}")
        kubelet.settle(f"from {before} to {after} nodes, no other pod stops", min(before, after), ["v1"] * after)
        until("the token works, and a majority accepts a change", accepts_a_durable_change)
    check("the first pod and the released keys are still in use", kubelet.uids()[0] == first and secrets() == keys)


def upgrade_with_a_sick_pod(kubelet: Kubelet) -> None:
    kubelet.is_sick = lambda pod: pod["metadata"]["name"] == "tagbahn-0" and version(pod) == "v1"
    kubelet.settle("the first pod falls sick", 2, ["down", "v1", "v1"])
    check("a rollout is refused", is_refused("image.tag=v2", "not ready: tagbahn-0"))
    check("so is removing a healthy node", is_refused("nodes.replicas=2", "not ready: tagbahn-0"))
    upgrade("networkPolicy.enabled=true")
    set_update_strategy("OnDelete")
    upgrade("image.tag=v2")
    kubelet.settle("upgrades that restart no pod are allowed", 2, ["down", "v1", "v1"])
    kubectl("delete", "pod", "tagbahn-0", "--wait=false")
    kubelet.settle("the sick pod gets the fix first", 2, ["v2", "v1", "v1"])
    set_update_strategy("RollingUpdate")
    kubelet.settle("the others follow one at a time", 2, ["v2"] * 3)
    check("a rollout with fewer nodes is refused", is_refused("image.tag=v3,nodes.replicas=2", "keep nodes.replicas=3"))


def roll_back(kubelet: Kubelet) -> None:
    kubelet.is_sick = lambda pod: version(pod) == "broken"
    upgrade("image.tag=broken")
    kubelet.settle("a broken version stops the rollout", 2, ["v2", "v2", "down"])
    helm("rollback", "tagbahn")
    kubelet.settle("a rollback replaces the broken pod", 2, ["v2"] * 3)
    upgrade("image.tag=broken")
    kubelet.settle("the broken version is installed again", 2, ["v2", "v2", "down"])
    upgrade("image.tag=v3")
    kubelet.settle("another upgrade replaces it too", 2, ["v3"] * 3)
    helm("rollback", "tagbahn")
    kubelet.settle("a rollback to it stops at one pod", 2, ["v3", "v3", "down"])


def apply(*options: str, release: str = "tagbahn", namespace: str = NAMESPACE) -> None:
    rendering = helm("template", release, CHART, *options, namespace=namespace)
    kubectl("apply", "--server-side", "--force-conflicts", "-f", "-", namespace=namespace, stdin=rendering)


def apply_renderings(kubelet: Kubelet) -> None:
    keys = secrets()
    apply("--set", "image.tag=v4,metrics.enabled=true")
    kubelet.settle("a plain rendering takes over from Helm", 2, ["v4"] * 3)
    generation = get("statefulset", "tagbahn")["metadata"]["generation"]
    apply("--set", "image.tag=v4,metrics.enabled=true")
    check("a second rendering restarts no node", get("statefulset", "tagbahn")["metadata"]["generation"] == generation)
    check("neither replaces a key or a token", secrets() == keys)

    namespace, release = "rendered", "x" * 44
    create_restricted_namespace(namespace)
    create_secrets = (*PARTS, "--dry-run=server", "--take-ownership", "--show-only=templates/secrets.yaml")
    apply(*create_secrets, release=release, namespace=namespace)
    keys = secrets(namespace)
    apply(*PARTS, release=release, namespace=namespace)
    apply(*create_secrets, release=release, namespace=namespace)
    check("a new installation creates its Secrets once", len(keys) == 6 and secrets(namespace) == keys)
    until("the longest release name gets all its pods", lambda: len(names("pods", namespace=namespace)) == 6)


def install_as_a_dependency(work: Path) -> None:
    parent = work / "shop"
    (parent / "charts").mkdir(parents=True)
    (parent / "charts/tagbahn").symlink_to(CHART)
    dependency = {"name": "tagbahn", "version": "*", "condition": "tagbahn.enabled"}
    chart = {"apiVersion": "v2", "name": "shop", "version": "1.0.0", "dependencies": [dependency]}
    (parent / "Chart.yaml").write_text(json.dumps(chart))
    helm("install", "shop", str(parent), "--create-namespace", "--set", "tagbahn.enabled=true", namespace="shop")
    check("a parent chart installs it into a new namespace, with keys", "shop-tagbahn-keys" in secrets("shop"))
    helm("upgrade", "shop", str(parent), "--set", "tagbahn.enabled=false", namespace="shop")
    until("and can turn it off", lambda: not names("statefulsets", namespace="shop"))


def main() -> None:
    with control_plane() as (work, processes):
        kubelet = Kubelet(processes)
        install_and_scale(work, kubelet, processes)
        kubelet.stop_running_processes()
        upgrade_with_a_sick_pod(kubelet)
        roll_back(kubelet)
        apply_renderings(kubelet)
        install_as_a_dependency(work)


if __name__ == "__main__":
    main()
