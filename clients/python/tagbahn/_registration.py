# SPDX-License-Identifier: Apache-2.0
"""Keeps one instance registered."""

import random
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any, Literal, Self

from . import ttypes
from ._errors import InvalidArgument, RegistryError, Retries, StaleGeneration, Unauthorized, Unavailable, log
from ._nodes import Nodes

State = Literal["registering", "registered", "superseded", "closed"]

GENERATION_RAISES_MAX = 3
RESOLVE_SECONDS_MAX = 5.0


class Registration:
    """An instance that stays registered until this object or its client is closed. `Client.register` creates it."""

    def __init__(
        self,
        nodes: Nodes,
        instance: Any,
        tags: Sequence[str],
        concepts: Sequence[str],
        lease_seconds: float,
        on_end: Callable[["Registration"], object],
    ) -> None:
        self._nodes = nodes
        self._instance = instance
        self._tags = [*tags, *filter(is_iri, concepts)]
        self._pending = {name: Retries(f"offer the concept {name}") for name in concepts if not is_iri(name)}
        self._lease_millis = round(lease_seconds * 1000)
        self._on_end = on_end
        self._retries = Retries(f"keep {self.id} registered")
        self._stop = threading.Event()
        self._lock = threading.Lock()  # Orders the end of the registration with the next generation.
        self._closing = threading.RLock()  # Reentrant, because a signal handler may close the client.
        self._ended: State | None = None
        self._generation = 0  # The highest one that was sent.
        self._grant: Any = None
        self._granted_tags: list[str] = []
        self._known = False
        self._expires_at = 0.0

    @property
    def id(self) -> str:
        return str(self._instance.id)

    @property
    def state(self) -> State:
        """`registering` while the instance has no lease; `superseded` once another process has registered its id."""
        self._nodes.check_process()
        return self._ended or ("registered" if self._known and time.monotonic() < self._expires_at else "registering")

    def close(self) -> None:
        """Deregisters the instance. If the registry cannot be told, that is logged, and the lease expires."""
        if not self._nodes.is_forked():
            # The client's close waits here for a deregistration that another thread has begun.
            with self._closing:
                self._deregister()
        self._on_end(self)

    def _deregister(self) -> None:
        if self._end("closed") and self._generation:
            try:
                # With the highest generation, a registration that is still in flight cannot revive the instance.
                self._nodes.call("deregister", ttypes.DeregisterQuery(ttypes.LeaseRef(self.id, self._generation)))
            except StaleGeneration:
                log.info("%s now belongs to another process, and stays registered", self.id)
            except RegistryError as error:
                log.warning("cannot deregister %s; its lease will expire: %s", self.id, error)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _start(self) -> None:
        try:
            pause = self._step()
        except RegistryError as error:
            if self._is_mistake(error):
                self._end("closed")
                raise
            pause = self._retries.failed(error)
        threading.Thread(target=self._run, args=(pause,), name="tagbahn-lease", daemon=True).start()

    def _is_mistake(self, error: RegistryError) -> bool:
        """An unknown token may be restored or rotated, and a token may allow an instance only with its concepts."""
        if isinstance(error, Unauthorized):
            return error.denial == "NO_TOKEN" or (error.denial == "NOT_ALLOWED" and not self._pending)
        return isinstance(error, InvalidArgument)

    def _run(self, pause: float) -> None:
        while not self._stop.wait(pause):
            try:
                pause = self._step()
                self._retries.succeeded()
            except RegistryError as error:
                if not self._stop.is_set():
                    pause = self._retries.failed(error, self._interval() / 2)

    def _interval(self) -> float:
        return float(self._grant.heartbeatMillis if self._grant else self._lease_millis / 3) / 1000

    def _step(self) -> float:
        """Renews the lease or registers, and returns the pause before the next step."""
        if self._known:
            self._renew()
            if not self._known:
                # After a restart of the registry, all clients get here together.
                return random.uniform(0, min(1.0, self._interval()))
        self._resolve_concepts()
        if not self._known or self._tags != self._granted_tags:
            self._register()
        pause = min(self._interval(), RESOLVE_SECONDS_MAX) if self._pending else self._interval()
        return pause * random.uniform(0.8, 1.0)

    def _renew(self) -> None:
        sent_at = time.monotonic()
        lease = ttypes.LeaseRef(self.id, self._grant.generation)
        response = self._nodes.call("heartbeat", ttypes.HeartbeatQuery([lease]), self._interval())
        if response.superseded and lease.generation == self._generation:
            self._superseded()
        elif response.unknown or response.superseded:
            # A newer generation may be this client's own, from a call whose response was lost.
            log.warning("lost the lease of %s; registering again", self.id)
            self._known = False
        else:
            self._expires_at = sent_at + self._grant.leaseMillis / 1000

    def _resolve_concepts(self) -> None:
        for name, retries in list(self._pending.items()):
            # A token without the scope read may send only this form of the search.
            search = ttypes.ConceptSearch(concept=name, counts=False, limit=1)
            try:
                found = self._nodes.call("concepts", search, self._interval())
            except RegistryError as error:
                if isinstance(error, Unavailable) and not self._known:
                    raise
                retries.failed(error)
            else:
                self._tags += [concept.iri for concept in found.concepts]
                del self._pending[name]

    def _register(self) -> None:
        # A starting process replaces any registration of its id. Later generations only count up from the first, so
        # that this process cannot displace a successor.
        floor = 0 if self._grant else int(time.time() * 1000)
        for _ in range(GENERATION_RAISES_MAX):
            with self._lock:
                if self._ended:
                    return
                self._generation = max(self._generation + 1, floor)
            request = ttypes.RegisterQuery(self._instance, self._tags, self._lease_millis, generation=self._generation)
            sent_at = time.monotonic()
            try:
                self._granted(self._nodes.call("advertise", request), sent_at)
                return
            except StaleGeneration as stale:
                if self._grant and stale.current > self._generation:
                    self._superseded()
                    return
                floor = stale.current + 1
        raise Unavailable("another process keeps registering the same id")

    def _granted(self, grant: Any, sent_at: float) -> None:
        log.info("registered %s", self.id)
        for warning in grant.warnings or ():
            log.warning("%s: %s: %s", self.id, warning.tag, warning.message)
        self._grant = grant
        self._granted_tags = list(self._tags)
        self._expires_at = sent_at + grant.leaseMillis / 1000
        self._known = True

    def _superseded(self) -> None:
        self._known = False
        if self._end("superseded"):
            self._on_end(self)
            log.warning("%s was superseded by another process", self.id)

    def _end(self, state: State) -> bool:
        with self._lock:
            if self._ended:
                return False
            self._ended = state
        self._stop.set()
        return True


def is_iri(concept: str) -> bool:
    return concept.startswith(("<", "urn:")) or "://" in concept
