# SPDX-License-Identifier: Apache-2.0
"""Calls to the registry as a whole: deadlines, failover, and learning the cluster's nodes."""

import contextlib
import copy
import math
import os
import random
import ssl
import threading
import time
from collections import deque
from collections.abc import Callable, Sequence
from typing import Any

from . import _checks, ttypes
from ._checks import Address
from ._connection import CannotRun, Connection
from ._errors import InvalidArgument, RegistryError, Unavailable, log
from ._host import Host
from ._result import Locality
from ._wakeup import Wakeup

ATTEMPTS_MIN = 3
IDLE_CONNECTIONS_KEPT = 4
IDLE_SECONDS_MAX = 30.0
"""How long further connections are kept. Calls overlap when a node is slow, and new handshakes would slow it more."""
NODES_MAX = 16
REFRESH_SECONDS_MIN = 2.0
REFRESH_SECONDS_MAX = 30.0
LEASE_METHODS = ("advertise", "heartbeat", "deregister")


class Nodes:
    """Sends all calls to one node, because another node may lag behind.

    Each client has its own order of the nodes. It moves on if its node fails, and returns once that node has recovered,
    so that the clients stay spread over the nodes.

    It is thread-safe without locks; see `_wakeup`. A race on the order of the addresses costs at most one attempt.
    """

    def __init__(
        self,
        seeds: Sequence[Address],
        token: Callable[[], str | None],
        tls: Callable[[], ssl.SSLContext | None],
        namespace: str | None,
        caller: str | None,
        timeout_seconds: float,
        here: Locality,
        on_restart: Callable[[], object],
    ) -> None:
        self.timeout_seconds = timeout_seconds
        self.node_started_at = -math.inf
        """The latest start of a node that this client has called."""
        self.is_silent = False
        """Whether a call has got no response from any node, and none has responded since."""
        self._responses = 0
        self._responded_at = math.inf
        self._hosts = {seed: Host(seed) for seed in seeds}
        self._seeds = sorted(seeds, key=lambda seed: self._hosts[seed].rank)
        self._here = here
        self._on_restart = on_restart
        self._token = token
        self._tls = tls
        self._namespace = namespace
        self._caller = caller
        self._service: str | None = None
        self._process = os.getpid()
        self._follower = Wakeup()
        self._follower_started = threading.Lock()  # The first thread that acquires it keeps it; none waits for it.
        self._addresses = list(self._seeds)  # The first one is in use.
        self._node_ids: dict[Address, str] = {}
        self._idle: dict[Address, deque[Connection]] = {}

    def call(self, method: str, request: Any, timeout_seconds: float = math.inf, namespace: str | None = None) -> Any:
        """Calls a method, and retries within one deadline while another attempt can help."""
        deadline = time.monotonic() + min(timeout_seconds, self.timeout_seconds)
        if timeout_seconds <= 0:
            raise Unavailable("the deadline has passed")
        attempts = max(ATTEMPTS_MIN, len(self._addresses))
        attempt = 0
        responses_before = self._responses
        reasons: list[str] = []
        while True:
            is_last = attempt + 1 == attempts
            # An attempt leaves half of the time to the next ones, in case its node is frozen.
            seconds = (deadline - time.monotonic()) / (1 if is_last else 2)
            try:
                return self._attempt(method, request, self._context(method, seconds, attempt, namespace))
            except Unavailable as error:
                pause = random.uniform(0, 0.05)
                if error.signal == "RETRY_AFTER":
                    pause += error.retry_after_seconds
                if is_last or error.signal == "STOP" or time.monotonic() + pause >= deadline:
                    if self._responses == responses_before and not self.is_silent:
                        self.is_silent = True
                        self._follower.wake()
                    # The last node may be dead, while another one has said why it is not ready.
                    error.args = ("; ".join(dict.fromkeys([str(error), *reasons])),)
                    raise
                reasons.append(str(error))
                time.sleep(pause)
            attempt += 1

    def poll(self, request: Any, stop: Wakeup) -> Any:
        """Makes one attempt at a watch's long poll."""
        seconds = request.waitMillis / 1000 + self.timeout_seconds
        return self._attempt("watch", request, self._context("watch", seconds, 0, None), stop)

    def identify_as(self, service: str) -> None:
        """Names the calls after the first service that the client registers, unless it was given a name."""
        self._service = self._service or service

    def is_forked(self) -> bool:
        return os.getpid() != self._process

    def check_process(self) -> None:
        if self.is_forked():
            raise RegistryError("the client belongs to another process; create it after the fork")

    def check_usable(self) -> None:
        self.check_process()
        if self._follower.is_stopped:
            raise RegistryError("the client is closed")

    def close(self) -> None:
        self._follower.stop()
        for address in list(self._idle):
            self._close_idle(address)

    def _context(self, method: str, seconds: float, attempt: int, namespace: str | None) -> Any:
        return ttypes.CallContext(
            deadlineMillis=max(1, int(seconds * 1000)),
            criticality=ttypes.Criticality.CRITICAL if method in LEASE_METHODS else ttypes.Criticality.NORMAL,
            caller=self._caller or self._service,
            callerKind=ttypes.CallerKind.AUTOMATIC if self._service and not self._caller else None,
            token=self._token(),
            attempt=attempt,
            ns=namespace or self._namespace,
        )

    def _attempt(self, method: str, request: Any, context: Any, stop: Wakeup | None = None) -> Any:
        """Sends a request with its context. Without a request, the context is the method's argument."""
        self.check_usable()
        deadline = time.monotonic() + context.deadlineMillis / 1000
        address = self._addresses[0]
        # No ping reveals a frozen node before a long poll has begun, so the calls before it get the usual time.
        ready_seconds = max(self.timeout_seconds / 2, self._host(address).pace.busy_silence_seconds)
        ready_by = time.monotonic() + ready_seconds if stop else deadline
        argument = context
        if request is not None:
            argument = copy.copy(request)
            argument.context = context
        connection = None
        try:
            connection = self._take(address) or self._connect(address, ready_by)
            check_namespaces(connection, context, ready_by)
            self._connected(connection)
            if stop:
                response = connection.poll(method, argument, deadline, stop)
            else:
                response = connection.call(method, argument, deadline)
        except RegistryError as error:
            if connection:
                self._responded()
                self._release(address, connection)
            if isinstance(error, Unavailable) and error.signal == "TRY_ELSEWHERE":
                if self._host(address).has_several_endpoints:
                    self._disconnect(address, connection)
                self._move_on_from(address)
            raise
        except BaseException as error:
            if connection:
                connection.close()
            if not isinstance(error, OSError):
                raise
            if isinstance(error, CannotRun):
                self._responded()
            if not (stop and stop.is_stopped):
                self._disconnect(address, connection)
                self._move_on_from(address)
            raise Unavailable(f"{address}: {error}") from None
        self._responded()
        self._release(address, connection)
        return response

    def _responded(self) -> None:
        self._responses += 1
        self._responded_at = time.monotonic()
        self.is_silent = False

    def _host(self, address: Address) -> Host:
        return self._hosts.get(address) or self._hosts.setdefault(address, Host(address))

    def _connect(self, address: Address, deadline: float) -> Connection:
        connection = Connection(self._host(address), self._tls(), deadline)
        self._node_ids[address] = connection.node_id
        return connection

    def _take(self, address: Address) -> Connection | None:
        try:
            return self._idle[address].pop()
        except LookupError:
            return None

    def _release(self, address: Address, connection: Connection) -> None:
        idle = self._idle.setdefault(address, deque())
        idle.append(connection)
        if self._follower.is_stopped:
            self._close_idle(address)
        with contextlib.suppress(IndexError):  # Other threads may have taken them all.
            while len(idle) > IDLE_CONNECTIONS_KEPT and idle[0].silent_seconds > IDLE_SECONDS_MAX:
                idle.popleft().close()

    def _close_idle(self, address: Address) -> None:
        while connection := self._take(address):
            connection.close()

    def _disconnect(self, address: Address, failed: Connection | None) -> None:
        if failed:
            failed.failed()
        self._close_idle(address)

    def _move_on_from(self, address: Address) -> None:
        first, *others = self._addresses
        if first == address:
            self._addresses = [*others, first]

    def _connected(self, connection: Connection) -> None:
        self.node_started_at = max(self.node_started_at, connection.node_started_at)
        if connection.node_started_at > self._responded_at:
            self._responded_at = time.monotonic()
            self._on_restart()
        if self._follower_started.acquire(blocking=False):
            # The interpreter starts no thread once it is exiting, but a deregistration must still go out.
            with contextlib.suppress(RuntimeError):
                threading.Thread(target=self._follow_members, name="tagbahn-members", daemon=True).start()

    def _follow_members(self) -> None:
        """Learns the cluster's nodes. During an outage, its calls also find out when a node responds again."""
        pause = 0.0
        while self._follower.wait(random.uniform(pause / 2, pause)):
            try:
                self._learn(self.call("members", None))
                # A node that has just started may not have met the others yet.
                pause = min(REFRESH_SECONDS_MAX, max(REFRESH_SECONDS_MIN, time.monotonic() - self.node_started_at))
            except RegistryError as error:
                log.debug("cannot list the registry's nodes: %s", error)
                pause = REFRESH_SECONDS_MIN if self.is_silent else 2 * REFRESH_SECONDS_MIN

    def _learn(self, members: list[Any]) -> None:
        wanted = list(self._seeds)
        seed_ids = {self._node_ids.get(seed) for seed in self._seeds}
        for member in random.sample(members, len(members)):
            if member.state in (ttypes.MemberState.ALIVE, ttypes.MemberState.SUSPECT) and member.id not in seed_ids:
                with contextlib.suppress(InvalidArgument, OSError):
                    address = _checks.address("address", member.address)
                    if len(wanted) < NODES_MAX and address not in wanted and self._leads_to(address, member.id):
                        wanted.append(address)
        kept = [address for address in self._addresses if address in wanted]
        self._addresses = kept + [address for address in wanted if address not in kept]
        for address in self._hosts.copy().keys() - wanted:
            self._node_ids.pop(address, None)
            self._hosts.pop(address, None)
            self._close_idle(address)
        self._return_to_favourite({member.id: member for member in members if member.state == ttypes.MemberState.ALIVE})

    def _return_to_favourite(self, alive: dict[str, Any]) -> None:
        """Moves to the nearest node that is ready, and among those to the first in this client's order."""

        def order(address: Address) -> tuple[int, float]:
            place = getattr(alive.get(self._node_ids.get(address, "")), "locality", None)
            there = Locality(place.node, place.zone, place.region) if place else Locality()
            return self._here.distance_to(there), self._host(address).rank

        ordered = sorted(self._addresses, key=order)
        for address in ordered:
            if address == self._addresses[0] or self._is_ready(address, alive):
                self._addresses = [address, *(other for other in ordered if other != address)]
                for other in self._addresses[1:]:
                    self._close_idle(other)
                return

    def _is_ready(self, address: Address, alive: dict[str, Any]) -> bool:
        try:
            connection = self._connect(address, time.monotonic() + self.timeout_seconds / 2)
        except (OSError, RegistryError):
            return False
        connection.close()
        return connection.node_is_ready and connection.node_id in alive

    def _leads_to(self, address: Address, node_id: str) -> bool:
        """An advertised address may be unreachable from here, or lead to another host. The check sends no token."""
        if self._node_ids.get(address) != node_id:
            self._connect(address, time.monotonic() + self.timeout_seconds).close()
        return self._node_ids[address] == node_id


def check_namespaces(connection: Connection, context: Any, deadline: float) -> None:
    """Fails for a node of a release without namespaces, which would ignore the namespace and use `default`."""
    if context.ns not in (None, "default") and not connection.knows_namespaces:
        # Only a node that has the method can send one of its errors.
        with contextlib.suppress(RegistryError):
            connection.call("listNamespaces", ttypes.ListNamespacesQuery(context=context), deadline)
        connection.knows_namespaces = True
