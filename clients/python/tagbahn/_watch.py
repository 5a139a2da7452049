# SPDX-License-Identifier: Apache-2.0
"""Keeps the result of a lookup current with long polls."""

import inspect
import itertools
import re
import threading
from collections.abc import Callable
from dataclasses import replace
from typing import Any, Self

from . import ttypes
from ._errors import InvalidArgument, RegistryError, Retries, Unavailable, backoff, log
from ._lookup import Lookup
from ._nodes import Nodes
from ._result import Instance, Locality, Result
from ._target import Target, rows_of
from ._wakeup import Wakeup

WAIT_MILLIS = 30_000
RECHECK_MILLIS = 1000
PAUSE_SECONDS = 0.05
"""The shortest time between polls. Changes within it arrive together."""
TERM_FIELD = re.compile(r"pattern|(all|any|not|prefer)\[\d+\]")
"""The fields that the registry refuses while an ontology is not loaded yet."""


class Watch:
    """A lookup whose result stays current until the watch or its client is closed. `Client.watch` creates it."""

    def __init__(
        self,
        target: Target,
        nodes: Nodes,
        here: Locality,
        on_change: Callable[[Result], object] | None,
        on_close: Callable[["Watch"], object],
    ) -> None:
        self._target = target
        self._nodes = nodes
        self._lookup = Lookup(target, nodes, here)
        self._on_change = on_change
        self._on_close = on_close
        self._retries = Retries(f"watch {target}")
        self._stop = Wakeup()
        self._result = Result(stale=True)
        self._listener = Wakeup()
        self._healthy = False
        self._failed_polls = 0
        self._wants_delta = True
        self._token: str | None = None
        self._rows: list[Instance] = []
        self._response: Any = None

    @property
    def result(self) -> Result:
        """The current result. While the watch fails, it is stale, and its diagnostics say why."""
        self._nodes.check_process()
        return replace(self._result, stale=True) if self._stop.is_stopped else self._result

    def pick(self) -> Instance:
        """Chooses an instance of the current result, without a call to the registry. See `Result.pick`."""
        self._nodes.check_process()
        return self._result.pick()

    def close(self) -> None:
        """Ends the watch. Its last result stays available, marked as stale."""
        self._stop.stop()
        self._listener.stop()
        self._on_close(self)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _start(self) -> None:
        try:
            pause = self._poll()
        except RegistryError as error:
            if isinstance(error, InvalidArgument) and not TERM_FIELD.fullmatch(error.field):
                raise
            pause = self._failed(error)
        threading.Thread(target=self._run, args=(pause,), name="tagbahn-watch", daemon=True).start()
        if self._on_change:
            threading.Thread(target=self._deliver, args=(self._on_change,), name="tagbahn-notify", daemon=True).start()

    def _run(self, pause: float) -> None:
        while self._stop.wait(pause):
            try:
                pause = self._poll()
            except RegistryError as error:
                if not self._stop.is_stopped:
                    pause = self._failed(error)

    def _poll(self) -> float:
        """Polls once, and returns the pause before the next poll."""
        request = ttypes.WatchQuery(self._target.as_watch(), self._token, waitMillis=0, delta=self._wants_delta)
        if self._healthy:
            request.waitMillis = RECHECK_MILLIS if self._lookup.needs_recheck else WAIT_MILLIS
            update = self._nodes.poll(request, self._stop)
            self._failed_polls = 0
        else:
            # The node answers at once, so that the recovery is known even if nothing has changed.
            update = self._nodes.call("watch", request)
        if update.changed:
            response = update.tags or update.semantic or update.query
            self._rows = self._apply(update.delta, rows_of(response)) if update.delta else rows_of(response)
            self._response = response
        self._token = update.token
        self._wants_delta = True
        self._result = self._lookup.accept(self._rows, self._response)
        self._listener.wake()
        self._healthy = True
        self._retries.succeeded()
        return PAUSE_SECONDS

    def _apply(self, delta: Any, changed_rows: list[Instance]) -> list[Instance]:
        """A delta describes the new result as ranges of the old rows, followed by the changed ones."""
        pool = self._rows + changed_rows
        ranges = [(each.start, each.start + each.count) for each in delta.ranges]
        fits = all(0 <= start < end <= len(pool) for start, end in ranges)
        if not fits or delta.base != self._token or delta.baseRows != len(self._rows):
            self._wants_delta = False
            raise Unavailable("the node sent changes to another result")
        return list(itertools.chain.from_iterable(pool[start:end] for start, end in ranges))

    def _failed(self, error: RegistryError) -> float:
        stale = self._lookup.failed()
        if self._healthy:
            # The loss of one node is no outage, so try the others before reporting it.
            self._healthy = False
            self._failed_polls += 1
            return backoff(error, self._failed_polls)
        # During an outage, each node fails with another message, which should not wake the listener.
        reason = "the registry is unavailable" if stale and isinstance(error, Unavailable) else str(error)
        last = stale or Result(stale=True)
        self._result = replace(last, diagnostics=(*last.diagnostics, reason))
        if stale:
            self._listener.wake()
        return self._retries.failed(error)

    def _deliver(self, on_change: Callable[[Result], object]) -> None:
        """Calls the listener with one result at a time. A slow listener skips to the latest result."""
        delivered = None
        while self._listener.wait():
            if (result := self._result) != delivered:
                delivered = result
                try:
                    if inspect.iscoroutine(returned := on_change(result)):
                        returned.close()
                        log.error(
                            "the listener of the watch of %s returned a coroutine, which never runs; "
                            "pass it to asyncio.run_coroutine_threadsafe",
                            self._target,
                        )
                except Exception:
                    log.exception("the listener of the watch of %s failed", self._target)
