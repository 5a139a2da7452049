# SPDX-License-Identifier: Apache-2.0
"""Keeps one instance registered."""

import contextlib
import copy
import math
import queue
import random
import threading
import time
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Literal, Self, TypedDict, Unpack

from . import _checks, ttypes
from ._descriptions import Descriptions
from ._errors import InvalidArgument, RegistryError, Retries, StaleGeneration, Unauthorized, Unavailable, log
from ._nodes import Nodes
from ._wakeup import Wakeup

State = Literal["registering", "registered", "superseded", "closed"]

GENERATION_RAISES_MAX = 3
RESOLVE_SECONDS_MAX = 5.0
EARLY_RENEWAL_SECONDS = 2.0
PROBE_GENERATION = 0
"""A heartbeat with this generation renews nothing, and is unknown only if the id is free."""


class Changes(TypedDict, total=False):
    """The parts of a registration that `update` can replace. The others keep their values."""

    description: str | bytes | None
    """None removes the description, and the name of its provider."""
    provider: str | None
    tags: Sequence[str]
    metadata: Mapping[str, str] | None
    named_ports: Mapping[str, int] | None
    weight: int
    draining: bool
    """Lookups do not return an instance that is draining."""


CHECKS: dict[str, Callable[[str, Any], object]] = {
    "description": _checks.optional_document,
    "provider": _checks.optional_text,
    "tags": _checks.texts,
    "metadata": lambda name, value: _checks.mapping(name, value, _checks.text),
    "named_ports": lambda name, value: _checks.mapping(name, value, _checks.port),
    "weight": lambda name, value: _checks.integer(name, value, 0, 65535),
    "draining": _checks.boolean,
}


def checked_changes(changes: Changes) -> dict[str, Any]:
    for name in changes.keys() - CHECKS.keys():
        raise TypeError(f"unknown option {name!r}; the options are {', '.join(CHECKS)}")
    checked = {name: CHECKS[name](name, value) for name, value in changes.items()}
    if "description" in checked and checked["description"] is None:
        checked.setdefault("provider", None)
    return checked


@dataclass(frozen=True)
class Content:
    """The parts of a registration that the application can change."""

    description: bytes | None
    provider: str | None
    tags: tuple[str, ...]
    metadata: dict[str, str]
    named_ports: dict[str, int]
    weight: int
    draining: bool = False


@dataclass(frozen=True)
class Grant:
    """A lease, and what was registered with it."""

    generation: int
    lease_seconds: float
    heartbeat_seconds: float
    content: Content
    description_tags: tuple[str, ...]
    concepts: tuple[str, ...]
    lacks_copies: bool


@dataclass(frozen=True)
class Update:
    changes: dict[str, Any]
    deadline: float
    refusal: queue.SimpleQueue[RegistryError | None] = field(default_factory=queue.SimpleQueue)


class Registration:
    """An instance that stays registered until this object or its client is closed. `Client.register` creates it.

    If another process registers the same id, this registration stands by, and registers again once the id is free.
    """

    def __init__(
        self,
        nodes: Nodes,
        descriptions: Descriptions,
        instance: Any,
        content: Content,
        concepts: Sequence[str],
        lease_seconds: float,
        on_end: Callable[["Registration"], object],
    ) -> None:
        self._nodes = nodes
        self._descriptions = descriptions
        self._instance = instance
        self._lease_millis = round(lease_seconds * 1000)
        self._on_end = on_end
        self._wakeup = Wakeup()
        self._updates: deque[Update] = deque()
        self._released = False  # Whether a deregistration has got its response, or has given up.
        # After the first step, only the registration's own thread changes the fields below.
        self._content = content
        self._concepts = tuple(filter(is_iri, concepts))
        self._pending = {name: Retries(f"offer the concept {name}") for name in concepts if not is_iri(name)}
        self._retries = Retries(f"keep {self.id} registered")
        self._conversion_retries = Retries(f"convert the description of {self.id}")
        self._phase: State = "registering"
        self._generation = 0  # The highest one that was sent.
        self._grant: Grant | None = None
        self._warnings: list[str] = []  # Those of the last grant.
        self._expires_at = 0.0

    @property
    def id(self) -> str:
        return str(self._instance.id)

    @property
    def state(self) -> State:
        """`registering` while the instance has no lease; `superseded` while another process holds its id."""
        self._nodes.check_process()
        if self._wakeup.is_stopped:
            return "closed"
        return "registering" if self._phase == "registered" and time.monotonic() >= self._expires_at else self._phase

    def update(self, **changes: Unpack[Changes]) -> None:
        """Replaces the given parts of the registration, and waits for one attempt within the client's timeout.

        If the registry refuses the change, this raises InvalidArgument or Unauthorized, and the previous values stay.
        After any other failure, and while the registration is superseded, the change is sent as soon as possible.
        """
        self._nodes.check_usable()
        update = Update(checked_changes(changes), time.monotonic() + self._nodes.timeout_seconds)
        if self._wakeup.is_stopped:
            raise RegistryError(f"the registration of {self.id} is closed")
        self._updates.append(update)
        self._wakeup.wake()
        with contextlib.suppress(queue.Empty):
            if refusal := update.refusal.get(timeout=self._nodes.timeout_seconds):
                raise refusal

    def drain(self) -> None:
        """Takes the instance out of lookups, but keeps its lease. `update(draining=False)` brings it back."""
        self.update(draining=True)

    def close(self) -> None:
        """Deregisters the instance. If the registry cannot be told, that is logged, and the lease expires."""
        self._close(time.monotonic() + self._nodes.timeout_seconds)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _close(self, deadline: float) -> None:
        """Does not wait for another call that is closing, because a signal handler may have interrupted that call."""
        self._wakeup.stop()
        if self._generation and self._phase != "superseded" and not self._released and not self._nodes.is_forked():
            # With the highest generation, a registration that is still in flight cannot revive the instance.
            request = ttypes.DeregisterQuery(ttypes.LeaseRef(self.id, self._generation))
            try:
                self._nodes.call("deregister", request, deadline - time.monotonic())
            except StaleGeneration:
                log.info("%s now belongs to another process, and stays registered", self.id)
            except RegistryError as error:
                if not self._released:
                    log.warning("cannot deregister %s; its lease will expire: %s", self.id, error)
            self._released = True
        self._on_end(self)

    def _start(self) -> None:
        try:
            pause = self._step()
        except RegistryError as error:
            if self._is_mistake(error):
                self._released = True
                raise
            pause = self._retries.failed(error)
        threading.Thread(target=self._run, args=(pause,), name="tagbahn-lease", daemon=True).start()

    def _is_mistake(self, error: RegistryError) -> bool:
        """An unknown token may be restored or rotated, and a token may allow an instance only with its concepts."""
        if isinstance(error, Unauthorized):
            return error.denial == "NO_TOKEN" or (error.denial == "NOT_ALLOWED" and not self._pending)
        return isinstance(error, InvalidArgument)

    def _run(self, pause: float) -> None:
        while self._wakeup.wait(0 if self._updates else pause):
            before = self._content
            update = self._take_update()
            refusal = None
            try:
                pause = self._step()
                self._retries.succeeded()
            except RegistryError as error:
                refusal = error if self._is_mistake(error) else None
                previous = self._grant.content if self._grant and self._phase != "superseded" else before
                if refusal and self._content != previous:
                    log.warning("the update of %s was refused, and its previous values stay: %s", self.id, error)
                    self._content = previous
                    pause = 0
                elif not self._wakeup.is_stopped:
                    pause = self._retries.failed(error, self._interval() / 2)
            if update:
                update.refusal.put(refusal)
        for update in self._updates.copy():
            update.refusal.put(None)

    def _take_update(self) -> Update | None:
        """Applies updates up to the first one whose caller still waits, and returns that one."""
        while self._updates:
            update = self._updates.popleft()
            self._content = replace(self._content, **update.changes)
            if time.monotonic() < update.deadline:
                return update
        return None

    def _interval(self) -> float:
        return self._grant.heartbeat_seconds if self._grant else self._lease_millis / 3000

    def _step(self) -> float:
        """Renews the lease, stands by or registers, and returns the pause before the next step."""
        if self._grant and self._phase == "registered":
            self._renew(self._grant)
            if self.state == "registering":
                # After a restart of the registry, all clients get here together.
                return random.uniform(0, min(1.0, self._interval() / 10))
        elif self._phase == "superseded" and self._is_free():
            self._phase = "registering"
        if self._phase != "superseded":
            self._resolve_concepts()
        content, description_tags = self._convert()
        granted = self._grant and (self._grant.content, self._grant.concepts)
        if self._phase == "registering" or (self._phase == "registered" and granted != (content, self._concepts)):
            # If the replicas keep missing a registration, early renewals must not become a loop.
            is_repeat = self._phase == "registering" and self._grant and self._grant.lacks_copies
            self._register(content, description_tags)
            if self._grant and self._grant.lacks_copies and not is_repeat:
                return min(self._interval(), EARLY_RENEWAL_SECONDS) * random.uniform(0.5, 0.9)
        is_complete = not self._pending and content is self._content
        pause = self._interval() if is_complete else min(self._interval(), RESOLVE_SECONDS_MAX)
        # The rest of the interval is the time in which to register again, if the next heartbeat finds the id free.
        return pause * random.uniform(0.75, 0.85)

    def _heartbeat(self, generation: int) -> Any:
        request = ttypes.HeartbeatQuery([ttypes.LeaseRef(self.id, generation)])
        return self._nodes.call("heartbeat", request, self._interval())

    def _is_free(self) -> bool:
        return bool(self._heartbeat(PROBE_GENERATION).unknown)

    def _renew(self, grant: Grant) -> None:
        sent_at = time.monotonic()
        response = self._heartbeat(grant.generation)
        if response.superseded and grant.generation == self._generation:
            self._stand_by()
        elif response.unknown or response.superseded:
            # A newer generation may be this client's own, from a call whose response was lost.
            if not self._wakeup.is_stopped:
                log.warning("lost the lease of %s; registering again", self.id)
            self._phase = "registering"
        else:
            self._expires_at = sent_at + grant.lease_seconds

    def _resolve_concepts(self) -> None:
        for name, retries in list(self._pending.items()):
            # A token without the scope read may send only this form of the search.
            search = ttypes.ConceptSearch(concept=name, counts=False, limit=1)
            try:
                found = self._nodes.call("concepts", search, self._interval())
            except RegistryError as error:
                if isinstance(error, Unavailable) and self._phase == "registering":
                    raise
                retries.failed(error)
            else:
                self._concepts += tuple(concept.iri for concept in found.concepts)
                del self._pending[name]

    def _convert(self) -> tuple[Content, tuple[str, ...]]:
        """Returns the content that can be registered now, and the tags of its description.

        While no node converts a new description, the previous tags stay. The instance can still drain, or register
        again after it has lost its lease.
        """
        content, grant = self._content, self._grant
        if grant and (grant.content.description, grant.content.provider) == (content.description, content.provider):
            return content, grant.description_tags
        timeout_seconds = self._interval() if grant else math.inf  # The next heartbeat must be in time.
        try:
            tags = self._descriptions.tags(content.description, content.provider, timeout_seconds)
        except Unavailable as error:
            if not grant:
                raise
            self._conversion_retries.failed(error)
            old = grant.content
            content = replace(content, description=old.description, provider=old.provider, tags=old.tags)
            return content, grant.description_tags
        self._conversion_retries.succeeded()
        return content, tags

    def _register(self, content: Content, description_tags: tuple[str, ...]) -> None:
        # A starting process replaces any registration of its id. Later generations only count up from the first, so
        # that this process cannot displace a successor.
        floor = 0 if self._grant else int(time.time() * 1000)
        for _ in range(GENERATION_RAISES_MAX):
            # `_close` stops before it reads the generation, so it either sees this one or keeps it from being sent.
            self._generation = max(self._generation + 1, floor)
            if self._wakeup.is_stopped:
                return
            sent_at = time.monotonic()
            try:
                lease = self._nodes.call("advertise", self._request(content, description_tags))
                self._granted(lease, content, description_tags, sent_at)
                return
            except StaleGeneration as stale:
                # The newer generation may belong to a successor that has ended since.
                if self._grant and stale.current > self._generation and not self._is_free():
                    self._stand_by()
                    return
                floor = stale.current + 1
        raise Unavailable("another process keeps registering the same id")

    def _request(self, content: Content, description_tags: tuple[str, ...]) -> Any:
        instance = copy.copy(self._instance)
        instance.metadata = content.metadata
        instance.namedPorts = content.named_ports
        instance.weight = content.weight
        instance.status = ttypes.InstanceStatus.DRAINING if content.draining else None
        tags = [*content.tags, *description_tags, *self._concepts]
        # A registry that has lost the instance does not check it again, unless it is marked as new.
        accepted = self._grant and (self._grant.content.tags, self._grant.description_tags)
        is_new = accepted != (content.tags, description_tags)
        return ttypes.RegisterQuery(instance, tags, self._lease_millis, generation=self._generation, newProcess=is_new)

    def _granted(self, lease: Any, content: Content, description_tags: tuple[str, ...], sent_at: float) -> None:
        seconds, heartbeat_seconds = lease.leaseMillis / 1000, lease.heartbeatMillis / 1000
        lacks_copies = lease.copiesMade < lease.copiesWanted
        self._grant = Grant(
            lease.generation, seconds, heartbeat_seconds, content, description_tags, self._concepts, lacks_copies
        )
        self._expires_at = sent_at + self._grant.lease_seconds
        self._phase = "registered"
        log.info("registered %s", self.id)
        # The registry repeats its warnings whenever the same tags are registered, for example with another weight.
        logged, self._warnings = self._warnings, [f"{each.tag}: {each.message}" for each in lease.warnings or ()]
        for warning in self._warnings:
            if warning not in logged:
                log.warning("%s: %s", self.id, warning)

    def _stand_by(self) -> None:
        log.info("another process has registered %s; standing by", self.id)
        self._phase = "superseded"


def is_iri(concept: str) -> bool:
    return concept.startswith(("<", "urn:")) or "://" in concept
