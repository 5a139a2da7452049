# SPDX-License-Identifier: Apache-2.0
"""Opens sockets to a host name, whose IP addresses may lead to different nodes."""

import contextlib
import ipaddress
import math
import queue
import random
import socket
import threading
import time
from collections.abc import Callable
from typing import Any, TypeVar

from ._checks import Address
from ._pace import PingPace

NEXT_ADDRESS_SECONDS_MAX = 2.0

Opened = TypeVar("Opened")
Endpoint = tuple[Any, ...]
"""An entry of the list that `socket.getaddrinfo` returns."""


class Host:
    """Tries the IP addresses of one HOST:PORT in turn. Those that failed most recently come last. Thread-safe."""

    def __init__(self, address: Address) -> None:
        self.address = address
        self.pace = PingPace()
        self.rank = random.random()
        """This client's fixed order among equally near nodes."""
        self._failed_at: dict[Endpoint, float] = {}

    @property
    def has_several_endpoints(self) -> bool:
        return len(self._failed_at) > 1

    def failed(self, endpoint: Endpoint) -> None:
        self._failed_at[endpoint] = time.monotonic()

    def connect(self, deadline: float, open_within: Callable[[Endpoint, float], Opened]) -> Opened:
        """The addresses share the time, because some may be silent."""
        known = {endpoint: self._failed_at.get(endpoint, -math.inf) for endpoint in self._resolve(deadline)}
        *others, last = sorted(known, key=known.__getitem__)
        self._failed_at = known
        for tried, endpoint in enumerate(others):
            share = seconds_until(deadline) / (len(others) + 1 - tried)
            with contextlib.suppress(OSError):
                return open_within(endpoint, min(share, NEXT_ADDRESS_SECONDS_MAX))
        return open_within(last, seconds_until(deadline))

    def open(self, endpoint: Endpoint, seconds: float) -> socket.socket:
        family, kind, protocol, _, address = endpoint
        with contextlib.ExitStack() as on_failure:
            on_failure.callback(self.failed, endpoint)
            opened = on_failure.enter_context(socket.socket(family, kind, protocol))
            opened.settimeout(seconds)
            opened.connect(address)
            on_failure.pop_all()
        return opened

    def _resolve(self, deadline: float) -> list[Endpoint]:
        """The system's resolver takes no deadline, so it gets a thread of its own."""
        outcomes: queue.SimpleQueue[list[Endpoint] | OSError] = queue.SimpleQueue()

        def resolve() -> None:
            try:
                outcomes.put(list(socket.getaddrinfo(*self.address, type=socket.SOCK_STREAM)))
            except OSError as error:
                outcomes.put(error)
            except UnicodeError:
                outcomes.put(ConnectionError("the host name is invalid"))

        if is_ip_address(self.address.host):
            resolve()
        else:
            try:
                threading.Thread(target=resolve, name="tagbahn-resolve", daemon=True).start()
            except RuntimeError:  # The interpreter is exiting, and starts no more threads.
                resolve()
        try:
            outcome = outcomes.get(timeout=seconds_until(deadline))
        except queue.Empty:
            raise TimeoutError("resolving the host name timed out") from None
        if isinstance(outcome, OSError):
            raise outcome
        return outcome


def is_ip_address(host: str) -> bool:
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True


def seconds_until(deadline: float) -> float:
    seconds = deadline - time.monotonic()
    if seconds <= 0:
        raise TimeoutError("timed out")
    return seconds
