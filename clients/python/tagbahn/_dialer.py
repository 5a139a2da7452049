# SPDX-License-Identifier: Apache-2.0
"""Looks for a majority behind one address, which may be that of a load balancer."""

import random
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field

from ._connection import Connection
from ._errors import RegistryError, log
from ._majority import CHECK_SECONDS, SEARCH_SECONDS
from ._pool import Pool
from ._wakeup import Wakeup

FIRST_ROUND_CONNECTIONS = 3
FIRST_ROUND_SECONDS_MAX = 1.0
PAUSE_SECONDS_MIN = 1.0
PAUSE_SECONDS_MAX = 30.0


@dataclass
class Search:
    node_id: str
    """The node that has no majority."""
    started_at: float
    first_round_ends_at: float
    wakeup: Wakeup = field(default_factory=Wakeup)


class Dialer:
    """Replaces the connections whose node has no majority. It is thread-safe without locks; see `_wakeup`.

    A search opens one connection at a time, however many threads need one. After a short first round it backs off,
    because the node may be the last survivor.
    """

    def __init__(self, pool: Pool, is_in_use: Callable[[Pool], bool], on_found: Callable[[], object]) -> None:
        self._pool = pool
        self._is_in_use = is_in_use
        self._on_found = on_found
        self._search = Search("", 0, 0)
        self._searching = threading.Lock()  # No thread waits for it.

    @property
    def current_since(self) -> float:
        """An older status must be read again. One from before a search may come from the node that has caused it."""
        return max(time.monotonic() - self._pool.host.pace.interval_seconds, self._search.started_at)

    def replacement(self, connection: Connection, wait_until: float) -> Connection | None:
        """Lends a connection to a node with a majority, if this one's node has none. Waits only for a first round."""
        if connection.node_has_majority or not connection.node_is_ready:
            if connection.node_id == self._search.node_id and connection.status_at > self._search.started_at:
                self.stop()
            return None
        while not (found := self._pool.take_if(lambda other: self._can_replace(connection, other))):
            self._start(connection)
            if not self._is_in_use(self._pool) or time.monotonic() >= min(wait_until, self._search.first_round_ends_at):
                return None
            time.sleep(CHECK_SECONDS)
        log.info("moving a connection to %s to node %s, which has a majority", self._pool.host.address, found.node_id)
        self._on_found()
        return found

    def stop(self) -> None:
        if not self._search.wakeup.is_stopped:
            self._search.wakeup.stop()

    def _can_replace(self, stranded: Connection, other: Connection) -> bool:
        is_same_node = other.node_id == stranded.node_id
        since = stranded.status_at if is_same_node else time.monotonic() - self._pool.host.pace.timeout_seconds
        return other.node_is_ready and other.node_has_majority and other.status_at > since

    def _start(self, stranded: Connection) -> None:
        if self._searching.acquire(blocking=False):
            stranded.failed()
            now = time.monotonic()
            self._search = Search(stranded.node_id, now, now + FIRST_ROUND_SECONDS_MAX)
            try:
                threading.Thread(target=self._run, args=(self._search,), name="tagbahn-search", daemon=True).start()
            except RuntimeError:  # The interpreter is exiting, and starts no more threads.
                self._search.first_round_ends_at = 0
                self._searching.release()

    def _run(self, search: Search) -> None:
        misses, pause = 0, PAUSE_SECONDS_MIN
        try:
            while self._is_in_use(self._pool) and not search.wakeup.is_stopped and not self._dial():
                misses += 1
                if misses >= FIRST_ROUND_CONNECTIONS or time.monotonic() >= search.first_round_ends_at:
                    search.first_round_ends_at = 0
                    search.wakeup.wait(random.uniform(pause / 2, pause))
                    pause = min(PAUSE_SECONDS_MAX, 2 * pause)
        finally:
            self._searching.release()

    def _dial(self) -> bool:
        """Opens a connection, and leaves it in the pool if its node has a majority."""
        try:
            candidate = self._pool.connect(time.monotonic() + SEARCH_SECONDS)
        except (OSError, RegistryError):
            return False
        if not (candidate.node_is_ready and candidate.node_has_majority):
            candidate.close()
            candidate.failed()
            return False
        self._pool.release(candidate)
        self._on_found()
        return True
