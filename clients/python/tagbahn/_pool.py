# SPDX-License-Identifier: Apache-2.0
"""Opens and keeps the connections to one address."""

import contextlib
import math
import queue
import random
import ssl
import threading
import time
from collections import deque
from collections.abc import Callable

from ._checks import Address
from ._connection import Connection
from ._host import Endpoint, Host, seconds_until

IDLE_CONNECTIONS_KEPT = 4
IDLE_SECONDS_MAX = 30.0
"""How long further connections are kept. Calls overlap when a node is slow, and new handshakes would slow it more."""
HANDSHAKE_SECONDS = 10.0
"""The time that a node allows for a handshake by default."""
RECONNECT_SECONDS_MIN = 0.05
RECONNECT_SECONDS_MAX = 1.0


class Handshake:
    """Runs a connection's handshake on a thread of its own, so that it can outlast the call that started it."""

    def __init__(self, connection: Connection, deadline: float, on_end: Callable[[Exception | None], object]) -> None:
        self.connection = connection
        self.error: Exception | None = None
        self.has_ended = False
        self._on_end = on_end
        self._ended: queue.SimpleQueue[None] = queue.SimpleQueue()
        own_deadline = max(deadline, time.monotonic() + HANDSHAKE_SECONDS)
        try:
            threading.Thread(target=self._run, args=(own_deadline,), name="tagbahn-connect", daemon=True).start()
        except RuntimeError:  # The interpreter is exiting, and starts no more threads.
            self._run(deadline)

    def wait(self, deadline: float) -> Connection:
        try:
            if not self.has_ended:
                self._ended.get(timeout=seconds_until(deadline))
        except queue.Empty:
            raise TimeoutError("timed out waiting for the handshake") from None
        if self.error:
            raise self.error
        return self.connection

    def _run(self, deadline: float) -> None:
        try:
            self.connection.handshake(deadline)
        except Exception as error:
            self.error = error
        self.has_ended = True
        self._on_end(self.error)
        self._ended.put(None)


class Pool:
    """Lends each connection to one thread at a time. It is thread-safe without locks; see `_wakeup`.

    A call that times out leaves its handshake to the next call, and a failed handshake delays the next one. A node that
    is short of CPU would otherwise spend it all on handshakes that its clients have abandoned.
    """

    def __init__(self, address: Address, tls: Callable[[], ssl.SSLContext | None], loopback_only: bool) -> None:
        self.host = Host(address)
        self.node_id = ""
        """The id of the node that the latest connection led to."""
        self._tls = tls
        self._loopback_only = loopback_only
        self._idle: deque[Connection] = deque()
        self._unclaimed: dict[Handshake, bool] = {}  # The thread that removes a handshake owns it.
        self._is_closed = False
        self._backoff_seconds = 0.0
        self._connect_at = -math.inf
        self._failure = ""

    def acquire(self, deadline: float) -> Connection:
        connection = self._take() or self.connect(deadline)
        self.node_id = connection.node_id
        return connection

    def take_if(self, condition: Callable[[Connection], bool]) -> Connection | None:
        for connection in filter(condition, self._idle.copy()):
            with contextlib.suppress(ValueError):  # Another thread has taken it.
                self._idle.remove(connection)
                return connection
        return None

    def release(self, connection: Connection) -> None:
        self._idle.append(connection)
        self._trim()

    def discard(self, connection: Connection) -> None:
        """Closes a connection that has failed, and the idle ones, which would probably fail too."""
        connection.close()
        connection.failed()
        self.close_idle()

    def close_idle(self) -> None:
        while connection := self._take():
            connection.close()

    def close(self) -> None:
        self._is_closed = True
        self.close_idle()

    def _trim(self) -> None:
        if self._is_closed:
            self.close_idle()
        with contextlib.suppress(IndexError):  # Other threads may have taken them all.
            while len(self._idle) > IDLE_CONNECTIONS_KEPT and self._idle[0].silent_seconds > IDLE_SECONDS_MAX:
                self._idle.popleft().close()

    def _take(self) -> Connection | None:
        for handshake in self._unclaimed.copy():
            if handshake.has_ended and self._unclaimed.pop(handshake, False) and not handshake.error:
                self._idle.appendleft(handshake.connection)
        try:
            return self._idle.pop()
        except IndexError:
            return None

    def connect(self, deadline: float) -> Connection:
        """Returns a new connection, even if others are idle."""

        def resume_or_start(endpoint: Endpoint, seconds: float) -> Handshake:
            for handshake in self._unclaimed.copy():
                fits = handshake.connection.endpoint == endpoint and not handshake.error
                if fits and self._unclaimed.pop(handshake, False):
                    return handshake
            connection = Connection(self.host, endpoint, self._tls(), seconds)
            if self._loopback_only:
                connection.require_loopback()
            return Handshake(connection, deadline, self._handshake_ended)

        if self._connect_at >= deadline:
            raise ConnectionError(self._failure)
        time.sleep(max(0, self._connect_at - time.monotonic()))
        handshake = self.host.connect(deadline, resume_or_start)
        try:
            return handshake.wait(deadline)
        except BaseException:
            handshake.connection.failed()
            self._unclaimed[handshake] = True
            self._trim()
            raise

    def _handshake_ended(self, error: Exception | None) -> None:
        if error:
            self._failure = str(error)
            self._backoff_seconds = min(RECONNECT_SECONDS_MAX, 2 * self._backoff_seconds or RECONNECT_SECONDS_MIN)
            self._connect_at = time.monotonic() + self._backoff_seconds * random.uniform(0.5, 1)
        else:
            self._backoff_seconds, self._connect_at = 0, -math.inf
        self._trim()
