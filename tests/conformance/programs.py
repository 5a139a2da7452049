# SPDX-License-Identifier: Apache-2.0
"""Runs the distribution's nodes, its client packages and other programs in a temporary directory, on loopback ports."""

import contextlib
import json
import os
import random
import re
import shutil
import socket
import ssl
import subprocess
import tempfile
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, Self, TypeVar

Value = TypeVar("Value")
Command = Sequence[str | Path]

ROOT = Path(__file__).resolve().parents[2]
HOME = ROOT if (ROOT / "bin/tagbahn").exists() else ROOT / "cli/target/tagbahn"
LAUNCHER = Path(os.environ.get("TAGBAHN", HOME / "bin/tagbahn")).resolve()
DISTRIBUTION = LAUNCHER.parents[1]
PATIENCE_SECONDS = 120


def eventually(attempt: Callable[[], Value], seconds: float = PATIENCE_SECONDS) -> Value:
    """Repeats a function until it passes its assertions and reaches its server."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return attempt()
        except (AssertionError, OSError):
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)


def code_block(page: Path, language: str, containing: str = "") -> str:
    """Returns the first example in that language that contains the text."""
    blocks: list[str] = re.findall(rf"(?ms)^```{language}\n(.*?)^```$", page.read_text())
    matching = [block for block in blocks if containing in block]
    assert matching, f"{page} has no such {language} block"
    return matching[0]


class Workspace:
    """A directory and the processes that run in it. On exit they are killed, and the logs stay only after a failure."""

    def __init__(self) -> None:
        self.path = Path(tempfile.mkdtemp(prefix="tagbahn-clients-"))
        self._processes: list[subprocess.Popen[str]] = []
        self._ports: set[int] = set()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        for process in self._processes:
            process.kill()
            process.wait()
        if failure:
            print(f"The logs are in {self.path}")
        else:
            shutil.rmtree(self.path)

    def free_address(self, ports: int = 1) -> str:
        """Picks consecutive ports below the ephemeral range, so that no connection takes one during a restart."""
        while True:
            first = random.randrange(10_000, 20_000)
            wanted = range(first, first + ports)
            with contextlib.suppress(OSError):
                for port in wanted:
                    socket.create_server(("127.0.0.1", port)).close()
                if self._ports.isdisjoint(wanted):
                    self._ports.update(wanted)
                    return f"127.0.0.1:{first}"

    def run(
        self,
        command: Command,
        variables: Mapping[str, str] | None = None,
        directory: str | Path = ".",
        seconds: float = PATIENCE_SECONDS,
    ) -> str:
        done = subprocess.run(
            command,
            cwd=self.path / directory,
            env=environment(variables),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=seconds,
        )
        assert done.returncode == 0, f"{command} exited with {done.returncode}:\n{done.stdout}"
        return done.stdout

    def start(
        self, name: str, command: Command, variables: Mapping[str, str] | None = None, directory: Path | None = None
    ) -> subprocess.Popen[str]:
        with open(self.path / f"{name}.log", "a") as log:
            process = subprocess.Popen(
                command,
                cwd=directory or self.path,
                env=environment(variables),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
            )
        self._processes.append(process)
        return process

    def install_wheel(self) -> Path:
        """Installs the wheel in a virtual environment, and returns its Python. Debian's thrift saves a download."""
        has_thrift = Path("/usr/lib/python3/dist-packages/thrift").exists()
        options = ["--system-site-packages", "--without-pip"] if has_thrift else []
        self.run(["/usr/bin/python3" if has_thrift else "python3", "-m", "venv", *options, "venv"])
        python = self.path / "venv/bin/python"
        self.run([python, "-m", "pip", "install", "--disable-pip-version-check", package("*.whl")])
        return python

    def install_npm_package(self) -> None:
        (self.path / "package.json").write_text("{}")
        self.run(["npm", "install", "--prefer-offline", "--no-audit", "--no-fund", package("*.tgz")])


def package(pattern: str) -> Path:
    files = list((DISTRIBUTION / "share/clients").glob(pattern))
    assert len(files) == 1, f"expected one share/clients/{pattern} in {DISTRIBUTION}; run ./mvnw clean package"
    return files[0]


def environment(variables: Mapping[str, str] | None) -> dict[str, str]:
    """Leaves out the caller's registry and credentials."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("TAGBAHN_")}
    return {**inherited, "TAGBAHN_JVM_OPTS": "-Xmx512m -XX:TieredStopAtLevel=1", **(variables or {})}


class Node:
    """A node that requires tokens, unless a setting says otherwise. It keeps its addresses across restarts."""

    def __init__(self, workspace: Workspace, name: str, settings: Sequence[str] = (), ca: Path | None = None) -> None:
        self.name = name
        self.address = workspace.free_address()
        self.data = workspace.path / name
        http = workspace.free_address()
        self.url = f"https://{http}" if ca else f"http://{http}"
        self._workspace = workspace
        defaults = [
            f"node.listen={self.address}",
            f"http.listen={http}",
            f"cluster.listen={workspace.free_address()}",
            "cluster.plain=true",
            "access.mode=tokens",
            # The clients share the machine with the nodes, and their load is not what is tested.
            "admission.mode=observe",
            "lease.checkpoint=false",  # so that clients must register again after a restart of all nodes
        ]
        self._settings = list({setting.partition("=")[0]: setting for setting in [*defaults, *settings]}.values())
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=ca))
        self._opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), tls)

    def start(self, seeds: Sequence["Node"] = ()) -> None:
        settings = [*self._settings, f"cluster.seeds={','.join(seed.address for seed in seeds)}"]
        options = [f"--set={setting}" for setting in settings]
        self.process = self._workspace.start(
            self.name, [LAUNCHER, "serve", "--id", self.name, "--data-dir", self.data, *options]
        )

    def await_ready(self) -> None:
        eventually(lambda: self.request("GET", "/health/ready"))

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def bootstrap_token(self, file: str) -> str:
        self._workspace.run([LAUNCHER, "token", "bootstrap", "--data-dir", self.data, "--out", file])
        token = (self._workspace.path / file).read_text().strip()
        eventually(lambda: self.request("GET", "/v1/members", token))
        return token

    def request(self, method: str, path: str, token: str = "", body: object = None, absent_ok: bool = False) -> Any:
        """Sends bytes as YAML, and any other body as JSON."""
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        headers["Content-Type"] = "application/yaml" if isinstance(body, bytes) else "application/json"
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        request = urllib.request.Request(self.url + path, data, headers, method=method)
        try:
            with self._opener.open(request, timeout=15) as response:
                return json.load(response) if "json" in response.headers.get("Content-Type", "") else None
        except urllib.error.HTTPError as error:
            assert absent_ok and error.code == 404, f"{method} {path}: {error.code} {error.read().decode()}"
            return None

    def load_shop(self, token: str = "") -> None:
        taxonomy = (ROOT / "examples/shop/shop.yaml").read_bytes()
        self.request("PUT", "/v1/ontologies/-?iri=https://shop.example/ns", token, taxonomy)

    def create_token(self, operator: str, file: Path, namespaces: Sequence[str]) -> str:
        """Puts a new token for services into the file, and returns its id."""
        rule = {"scopes": ["read", "register"], "limits": {"namespaces": namespaces}}
        created = self.request("POST", "/v1/tokens", operator, {"rules": [rule]})
        file.with_suffix(".new").write_text(created["token"] + "\n")
        file.with_suffix(".new").replace(file)
        return str(created["info"]["id"])


class Service:
    """A program that follows the protocol of docs/reference/client-conformance.md."""

    def __init__(self, name: str, process: subprocess.Popen[str]) -> None:
        self.name = name
        self.process = process
        self._printed: dict[str, set[str]] = {}
        threading.Thread(target=self._read, daemon=True).start()

    def expect(self, kind: str, ids: set[str]) -> None:
        if self.process.poll() is not None:
            raise RuntimeError(f"{self.name} exited with {self.process.returncode}")
        printed = self._printed.get(kind)
        assert printed == ids, f"the {kind} of {self.name} has {printed}, not {ids}"

    def expect_lookup(self, ids: set[str]) -> None:
        assert self.process.stdin
        self._printed.pop("lookup", None)
        print("lookup", file=self.process.stdin, flush=True)
        eventually(lambda: self.expect("lookup", ids), 30)

    def stop(self) -> None:
        assert self.process.stdin
        self.process.stdin.close()
        assert self.process.wait(30) == 0, f"{self.name} exited with {self.process.returncode}"

    def _read(self) -> None:
        for line in self.process.stdout or ():
            kind, *ids = line.split() or [""]
            self._printed[kind] = set(ids)
