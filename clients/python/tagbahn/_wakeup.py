# SPDX-License-Identifier: Apache-2.0
"""Wakes a background thread without taking a lock.

Python runs a signal handler on the main thread, between any two instructions. If the handler needed a lock that the
interrupted code holds, it would wait for ever. So the code that an application's thread runs in this package takes no
lock, not even the one inside `threading.Event`. It relies on `SimpleQueue`, and on single operations on dictionaries
and deques, which are atomic.
"""

import contextlib
import queue


class Wakeup:
    """Any thread may wake or stop the one thread that waits."""

    def __init__(self) -> None:
        self.is_stopped = False
        self._calls: queue.SimpleQueue[None] = queue.SimpleQueue()

    def wake(self) -> None:
        if self._calls.empty():
            self._calls.put(None)

    def stop(self) -> None:
        self.is_stopped = True
        self.wake()

    def wait(self, seconds: float | None = None) -> bool:
        """Waits for a wakeup, or until the time is over. Returns False once it is stopped."""
        if not self.is_stopped:
            with contextlib.suppress(queue.Empty):
                self._calls.get(timeout=seconds)
        return not self.is_stopped
