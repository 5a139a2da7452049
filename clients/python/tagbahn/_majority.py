# SPDX-License-Identifier: Apache-2.0
"""Looks for a node that reaches a majority of its cluster, after the node in use has lost its own."""

import math
import threading
import time
from collections.abc import Callable, Sequence

from ._checks import Address

SEARCH_SECONDS = 2.0
"""How long each node has to respond, and how often the nodes are asked."""
CHECK_SECONDS = 0.01


class MajoritySearch:
    """Asks all other nodes at once, because some may be silent. Thread-safe without locks: a race repeats a round.

    Calls wait only for the first round, because the node in use may be the last survivor.
    """

    def __init__(self, has_majority: Callable[[Address], bool], on_found: Callable[[Address, Address], object]) -> None:
        self._has_majority = has_majority
        self._on_found = on_found
        self._started_at = -math.inf
        self._awaited: set[Address] = set()

    def look_for_replacement(self, address: Address, others: Sequence[Address], wait_until: float) -> None:
        if time.monotonic() - self._started_at >= SEARCH_SECONDS:
            pending = set(others)
            if self._started_at == -math.inf:
                self._awaited = pending
            self._started_at = time.monotonic()
            for other in others:
                arguments = (address, other, pending)
                try:
                    threading.Thread(target=self._ask, args=arguments, name="tagbahn-search", daemon=True).start()
                except RuntimeError:  # The interpreter is exiting, and starts no more threads.
                    pending.discard(other)
        while self._awaited and time.monotonic() < wait_until:
            time.sleep(CHECK_SECONDS)

    def end(self) -> None:
        self._started_at = -math.inf
        self._awaited.clear()

    def _ask(self, address: Address, other: Address, pending: set[Address]) -> None:
        if self._has_majority(other):
            self._on_found(address, other)
            self.end()
        pending.discard(other)
