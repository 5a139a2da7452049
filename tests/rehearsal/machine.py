# SPDX-License-Identifier: Apache-2.0
"""Runs programs in private Linux namespaces, where loopback is the only network and every address and port is free."""

import contextlib
import os
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

Command = Sequence[str | Path]
Process = subprocess.Popen[bytes]

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
SMALL_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
PATIENCE_SECONDS = 300


def isolated(command: Command) -> Command:
    """Wraps a command so that it gets its own namespaces. When it ends, the kernel kills all that it has started."""
    user = [] if os.geteuid() == 0 else ["--map-root-user"]
    return ["unshare", *user, "--net", "--mount", "--uts", "--pid", "--mount-proc", "--kill-child", *command]


def configure(nameservers: Sequence[str]) -> None:
    """Sets up the namespaces of `isolated`, so that the C libraries ask only these name servers."""
    _require_isolation()
    for name in list(os.environ):
        if name.startswith(("TAGBAHN_", "CONSUL_")) or name.lower().endswith("_proxy"):
            del os.environ[name]
    os.environ["PATH"] += f":/usr/sbin:{HERE}/target/programs/bin"
    socket.sethostname("localhost")
    run(["ip", "link", "set", "lo", "up"])
    resolver = "".join(f"nameserver {host}\n" for host in nameservers)
    for name, text in {"resolv.conf": resolver, "nsswitch.conf": "hosts: files dns\n"}.items():
        run(["mount", "--no-mtab", "--bind", write(name, text), f"/etc/{name}"])


def stop_all() -> None:
    """Kills the programs in the namespaces of `isolated`. Their CPU time is counted only if they are awaited."""
    _require_isolation()
    with contextlib.suppress(ProcessLookupError, ChildProcessError):
        while True:
            os.kill(-1, signal.SIGKILL)
            os.wait()


def _require_isolation() -> None:
    if os.getpid() != 1:
        raise RuntimeError("this process has no namespaces of its own; start it with tests/rehearsal/run")


def write(name: str, text: str) -> Path:
    file = Path(name).resolve()
    file.write_text(text)
    return file


def run(command: Command, variables: Mapping[str, str] | None = None) -> str:
    """Runs a command to its end, and returns its output."""
    environment = {**os.environ, **(variables or {})}
    pipe = subprocess.PIPE
    with subprocess.Popen(command, env=environment, stdout=pipe, stderr=pipe, start_new_session=True) as process:
        # An operator works on another machine. Here, the callers could starve a command until its requests time out.
        prefer(process)
        try:
            output, errors = (stream.decode() for stream in process.communicate(timeout=PATIENCE_SECONDS))
        finally:
            process.kill()
    if process.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))} exited with {process.returncode}: {output}{errors}")
    return output


def start(name: str, command: Command, variables: Mapping[str, str] | None = None) -> Process:
    """Starts a program, and appends its output to NAME.log."""
    with open(f"{name}.log", "a") as log:
        environment = {**os.environ, **(variables or {})}
        # Linux shares the CPU equally among sessions, so a JVM that starts does not starve the other programs.
        return subprocess.Popen(
            command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
        )


def prefer(process: Process) -> None:
    """Gives a program's session three times the usual share of the CPU. Only root may do that."""
    with contextlib.suppress(OSError):
        Path(f"/proc/{process.pid}/autogroup").write_text("-5")


def holds_within(seconds: float, condition: Callable[[], object]) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.1)
    return True


def wait_until(description: str, condition: Callable[[], object], seconds: float = PATIENCE_SECONDS) -> None:
    if not holds_within(seconds, condition):
        raise RuntimeError(f"timed out after {seconds} s of waiting until {description}")
