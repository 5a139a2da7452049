# SPDX-License-Identifier: Apache-2.0
"""Kills one of three secured nodes that are short of CPU. No live lease may be lost, and heartbeats must recover."""

import argparse
import contextlib
import re
import signal
import ssl
import subprocess
import threading
import time
from collections.abc import Iterator, Sequence
from http.client import HTTPSConnection
from pathlib import Path

from programs import DISTRIBUTION, LAUNCHER, Command, Node, Workspace, eventually

CLIENTS = 48
LEASE_SECONDS = 10
OUTAGE_SECONDS = 45
"""This is longer than self-preservation can keep a lease."""
PERIOD_SECONDS = 0.1
PROGRAMS = Path(__file__).resolve().parent / "clients"


def cpu_seconds(process: subprocess.Popen[str]) -> float:
    """Reads the clock that Linux's clock_getcpuclockid returns, which Python does not wrap."""
    return time.clock_gettime(~process.pid << 3 | 2)


def throttle(process: subprocess.Popen[str], cores: float, ended: threading.Event) -> None:
    """Stops a process whenever it has used its quota of a period, as a container's CPU limit does."""
    quota = cores * PERIOD_SECONDS
    with contextlib.suppress(OSError):  # The process has been killed.
        allowed, refilled_at, was_stopped = cpu_seconds(process), time.monotonic(), False
        while not ended.wait(PERIOD_SECONDS / 20):
            used = cpu_seconds(process)
            if time.monotonic() >= refilled_at:
                allowed = min(allowed, used) + quota
                refilled_at += PERIOD_SECONDS
            if (used >= allowed) != was_stopped:
                was_stopped = not was_stopped
                process.send_signal(signal.SIGSTOP if was_stopped else signal.SIGCONT)
        process.send_signal(signal.SIGCONT)


@contextlib.contextmanager
def cpu_limit(nodes: Sequence[Node], cores: float) -> Iterator[None]:
    ended = threading.Event()
    for node in nodes:
        threading.Thread(target=throttle, args=(node.process, cores, ended)).start()
    try:
        yield
    finally:
        ended.set()


def start_cluster(workspace: Workspace, certificate: Path) -> list[Node]:
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=node -keyout node.key"
    workspace.run([*request.split(), "-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate])
    workspace.run([LAUNCHER, "keys", "init", "keys"])
    settings = [f"tls.cert={certificate}", "tls.key=node.key", "cluster.keys-dir=keys/every-node"]
    defaults = ["cluster.plain=false", "admission.mode=enforce", "lease.checkpoint=true"]
    nodes = [Node(workspace, f"node-{number}", settings + defaults, certificate) for number in (1, 2, 3)]
    for node in nodes:
        node.start(seeds=nodes)
    for node in nodes:
        node.await_ready()
    return nodes


def expired_leases(node: Node, certificate: Path, token: str) -> int:
    tls = ssl.create_default_context(cafile=certificate)
    with contextlib.closing(HTTPSConnection(node.url.removeprefix("https://"), timeout=15, context=tls)) as connection:
        connection.request("GET", "/metrics", headers={"Authorization": f"Bearer {token}"})
        metric = re.search(rb"(?m)^tagbahn_leases_expired_total (\d+)", connection.getresponse().read())
    assert metric, f"{node.name} does not report its expired leases"
    return int(metric[1])


def fleet_command(workspace: Workspace, language: str) -> Command:
    if language == "python":
        return [workspace.install_wheel(), PROGRAMS / "fleet.py"]
    return ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{DISTRIBUTION}/lib/*", PROGRAMS / "Fleet.java"]


def confirmed_leases(fleet: subprocess.Popen[str]) -> int:
    """Returns the number of clients that have had a response to a renewal within their lease."""
    assert fleet.stdin and fleet.stdout
    print(file=fleet.stdin, flush=True)
    return int(fleet.stdout.readline())


def expect_all_confirmed(fleet: subprocess.Popen[str]) -> None:
    assert confirmed_leases(fleet) == CLIENTS, "some clients have not registered"


def measure(workspace: Workspace, language: str, cores: float) -> None:
    certificate = workspace.path / "node.crt"
    nodes = start_cluster(workspace, certificate)
    token = nodes[0].bootstrap_token("operator.token")
    variables = {
        "TAGBAHN_REGISTRY": ",".join(node.address for node in nodes),
        "TAGBAHN_TLS_CA": str(certificate),
        "TAGBAHN_TOKEN_FILE": "operator.token",
    }
    fleet = workspace.start("fleet", [*fleet_command(workspace, language), str(CLIENTS), str(LEASE_SECONDS)], variables)
    eventually(lambda: expect_all_confirmed(fleet))
    time.sleep(LEASE_SECONDS / 2)

    confirmed = []
    with cpu_limit(nodes, cores):
        time.sleep(LEASE_SECONDS / 2)
        nodes[0].kill()
        for _ in range(OUTAGE_SECONDS):
            time.sleep(1)
            confirmed.append(confirmed_leases(fleet))

    expired = eventually(lambda: [expired_leases(node, certificate, token) for node in nodes[1:]])
    held = any("self-preservation started" in log.read_text() for log in workspace.path.glob("node-*.log"))
    print(f"{CLIENTS} {language} clients, {cores} cores for each node")
    print("clients with a confirmed lease, each second after the crash:", *confirmed)
    print("leases that expired on each survivor:", *expired)
    print("self-preservation", "held leases" if held else "did not start")
    if any(expired):
        raise SystemExit("FAILED: live leases were lost")
    if min(confirmed[-LEASE_SECONDS:]) < CLIENTS:
        raise SystemExit("FAILED: heartbeats did not recover while the limit lasted")


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/overload", description=__doc__)
    parser.add_argument("language", choices=["python", "java"], help="the client library")
    parser.add_argument("--cores", type=float, default=0.08, help="the CPU limit of each node (default: %(default)s)")
    arguments = parser.parse_args()
    if not arguments.cores > 0:
        parser.error(f"--cores must be positive, got {arguments.cores}")
    with Workspace() as workspace:
        measure(workspace, arguments.language, arguments.cores)


if __name__ == "__main__":
    main()
