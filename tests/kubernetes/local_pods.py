# SPDX-License-Identifier: Apache-2.0
"""Runs the chart's pods as local processes, in place of a kubelet.

A pod's arguments, variables and files come from the API server. Mount paths are changed to point into a directory,
and 0.0.0.0 becomes the pod's own loopback address. The JVMs resolve the cluster's DNS names through a hosts file.
"""

import base64
import os
import re
import socket
import ssl
import subprocess
import urllib.error
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]


@dataclass
class Container:
    """A container's command line and environment on this machine."""

    arguments: list[str]
    variables: dict[str, str]
    translate: Callable[[str], str]


@dataclass
class RunningPod:
    spec: Json
    address: str
    container: Container
    process: subprocess.Popen[bytes]


class LocalPods:
    def __init__(self, launcher: Path, directory: Path, namespace: str, get: Callable[[str, str], Json]) -> None:
        self.launcher = launcher
        self.directory = directory
        self.namespace = namespace
        self.get = get
        self.running: dict[str, RunningPod] = {}
        self.network = f"127.{os.getpid() % 200 + 20}.0"
        self.addresses = {f"tagbahn-{i}": f"{self.network}.{i + 1}" for i in range(5)}
        hosts = [f"127.0.0.1 localhost {socket.gethostname()}"]
        for name, address in self.addresses.items():
            hosts.append(f"{address} {name}.tagbahn-nodes.{namespace}.svc.cluster.local")
            hosts.append(f"{address} tagbahn.{namespace}.svc")
        directory.mkdir()
        (directory / "hosts").write_text("\n".join(hosts) + "\n")

    def start(self, name: str, *extra_arguments: str) -> None:
        """Runs the pod's init containers to their end, and starts its container."""
        pod = self.get("pod", name)
        address = self.addresses.setdefault(name, f"{self.network}.{len(self.addresses) + 1}")
        volumes = {volume["name"]: self.write_volume(name, volume) for volume in pod["spec"]["volumes"]}
        with (self.directory / f"{name}.log").open("ab") as log:
            for spec in pod["spec"].get("initContainers", []):
                init = self.container(pod, spec, volumes, address)
                subprocess.run([self.launcher, *init.arguments], env=init.variables, stdout=log, stderr=log, check=True)
            spec = pod["spec"]["containers"][0]
            container = self.container(pod, spec, volumes, address)
            command = [str(self.launcher), *container.arguments, *extra_arguments]
            process = subprocess.Popen(command, env=container.variables, stdout=log, stderr=log)
        self.running[name] = RunningPod(spec, address, container, process)

    def stop(self, name: str) -> None:
        process = self.running[name].process
        process.terminate()
        process.wait(timeout=120)
        del self.running[name]

    def kill_all(self) -> None:
        for pod in self.running.values():
            pod.process.kill()
            pod.process.wait()
        self.running.clear()

    def execute(self, name: str, command: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        """Does what `kubectl exec -i NAME -- tagbahn COMMAND` does."""
        container = self.running[name].container
        line = [str(self.launcher), *map(container.translate, command.split())]
        return subprocess.run(line, env=container.variables, input=stdin, capture_output=True, text=True, timeout=120)

    def passes_probes(self, name: str) -> bool:
        pod = self.running[name]
        if pod.process.poll() is not None:
            raise AssertionError(f"{name} exited with {pod.process.returncode}")
        ports = {port["name"]: port["containerPort"] for port in pod.spec["ports"]}
        # The kubelet does not verify certificates either.
        context = ssl.create_default_context()
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        for kind in ("livenessProbe", "readinessProbe"):
            probe = pod.spec[kind]["httpGet"]
            url = f"{probe['scheme'].lower()}://{pod.address}:{ports[probe['port']]}{probe['path']}"
            if fetch(url, context)[0] != 200:
                return False
        return True

    def write_volume(self, pod: str, volume: Json) -> Path:
        directory: Path = self.directory / pod / volume["name"]
        directory.mkdir(parents=True, exist_ok=True)
        if "secret" in volume:
            data = self.get("secret", volume["secret"]["secretName"])["data"]
            for item in volume["secret"].get("items", [{"key": key, "path": key} for key in data]):
                (directory / item["path"]).write_bytes(base64.b64decode(data[item["key"]]))
        elif "configMap" in volume:
            for key, text in self.get("configmap", volume["configMap"]["name"])["data"].items():
                (directory / key).write_text(text)
        return directory

    def container(self, pod: Json, spec: Json, volumes: dict[str, Path], address: str) -> Container:
        mounts = {mount["mountPath"]: str(volumes[mount["name"]]) for mount in spec["volumeMounts"]}
        fields = {
            "metadata.name": pod["metadata"]["name"],
            "metadata.namespace": self.namespace,
            "spec.nodeName": "machine-1",
            "metadata.labels['topology.kubernetes.io/zone']": f"zone-{address.rpartition('.')[2]}",
            "metadata.labels['topology.kubernetes.io/region']": "",
        }
        variables: dict[str, str] = {}

        def translate(text: str) -> str:
            text = re.sub(r"\$\$|\$\((\w+)\)", lambda match: variables[match[1]] if match[1] else "$", text)
            text = re.sub("|".join(mounts), lambda match: mounts[match[0]], text)
            return text.replace("0.0.0.0", address)

        for variable in spec.get("env", []):
            source = variable.get("valueFrom")
            value = fields[source["fieldRef"]["fieldPath"]] if source else translate(variable["value"])
            variables[variable["name"]] = value
        variables |= {key: os.environ[key] for key in ("PATH", "JAVA_HOME") if key in os.environ}
        variables["HOME"] = str(self.directory)
        options = f" -Djdk.net.hosts.file={self.directory}/hosts -XX:TieredStopAtLevel=1"
        limit = spec["resources"]["limits"]["memory"].removesuffix("i")
        variables["TAGBAHN_JVM_OPTS"] = variables.get("TAGBAHN_JVM_OPTS", "") + f"{options} -XX:MaxRAM={limit}"
        return Container([translate(argument) for argument in spec["args"]], variables, translate)


def fetch(url: str, context: ssl.SSLContext | None = None, token: str = "") -> tuple[int, str]:
    """Returns the status and the body of a GET, or the status 0 if there was no response."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    request = urllib.request.Request(url, headers={"Authorization": f"Bearer {token}"} if token else {})
    try:
        with opener.open(request, timeout=10) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()
    except OSError as error:
        return 0, str(error)
