# SPDX-License-Identifier: Apache-2.0
"""Calls to the registry as a whole: deadlines, failover, and learning the cluster's nodes."""

import contextlib
import copy
import functools
import math
import os
import random
import ssl
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from . import _checks, ttypes
from ._checks import Address
from ._connection import CannotRun, Connection, Moved, Unencrypted
from ._dialer import Dialer
from ._errors import InvalidArgument, RegistryError, Unavailable, log
from ._majority import SEARCH_SECONDS, MajoritySearch
from ._pool import Pool
from ._result import Locality
from ._wakeup import Wakeup

ATTEMPTS_MIN = 3
NODES_MAX = 16
REFRESH_SECONDS_MIN = 2.0
REFRESH_SECONDS_MAX = 30.0
LIVE_STATES = (ttypes.MemberState.ALIVE, ttypes.MemberState.SUSPECT)
LEASE_METHODS = ("advertise", "heartbeat", "deregister")


class Nodes:
    """Sends all calls to one node, because another node may lag behind.

    Each client has its own order of the nodes. It moves on if its node fails, and returns once that node has recovered,
    so that the clients stay spread over the nodes. It also leaves a node without a majority, if another node has one.

    It is thread-safe without locks; see `_wakeup`. A race on the order of the addresses costs at most one attempt.
    """

    def __init__(
        self,
        seeds: Sequence[Address],
        token: Callable[[], str | None],
        tls: Callable[[], ssl.SSLContext | None],
        loopback_only: bool,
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
        self._pools = {seed: Pool(seed, tls, loopback_only) for seed in seeds}
        self._seeds = sorted(seeds, key=lambda seed: self._pools[seed].host.rank)
        self._here = here
        self._on_restart = on_restart
        self._token = token
        self._tls = tls
        self._loopback_only = loopback_only
        self._unencrypted: set[Address] = set()  # The addresses that may not get the token.
        self._namespace = namespace
        self._caller = caller
        self._service: str | None = None
        self._process = os.getpid()
        self._follower = Wakeup()
        self._follower_started = threading.Lock()  # The first thread that acquires it keeps it; none waits for it.
        self._addresses = list(self._seeds)  # The first one is in use.
        self._search = MajoritySearch(lambda address: self._has_majority(address, SEARCH_SECONDS), self._move)
        self._dialers = {seed: Dialer(self._pools[seed], self._is_in_use, on_restart) for seed in seeds}

    def call(self, method: str, request: Any, timeout_seconds: float = math.inf, namespace: str | None = None) -> Any:
        """Calls a method, and retries within one deadline while another attempt can help."""
        deadline = time.monotonic() + min(timeout_seconds, self.timeout_seconds)
        if timeout_seconds <= 0:
            raise Unavailable("the deadline has passed")
        attempts = max(ATTEMPTS_MIN, len(self._addresses))
        attempt = 0
        responses_before = self._responses
        reasons: list[str] = []
        failed: set[Address] = set()
        while True:
            is_last = attempt + 1 == attempts
            # An attempt leaves half of the time to the next ones, in case its node is frozen.
            seconds = (deadline - time.monotonic()) / (1 if is_last else 2)
            try:
                return self._attempt(method, request, self._context(method, seconds, attempt, namespace), failed)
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
        return self._attempt("watch", request, self._context("watch", seconds, 0, None), set(), stop)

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
        for dialer in self._dialers.values():
            dialer.stop()
        for pool in self._pools.copy().values():
            pool.close()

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

    def _attempt(
        self, method: str, request: Any, context: Any, failed: set[Address], stop: Wakeup | None = None
    ) -> Any:
        """Sends a request with its context. Without a request, the context is the method's argument.

        `failed` collects the nodes that have failed this call. They come last, because other calls move the client too.
        """
        self.check_usable()
        deadline = time.monotonic() + context.deadlineMillis / 1000
        address = min(self._addresses, key=failed.__contains__)
        # No ping reveals a frozen node before a long poll has begun, so the calls before it get the usual time.
        ready_seconds = max(self.timeout_seconds / 2, self._pool(address).host.pace.busy_silence_seconds)
        ready_by = time.monotonic() + ready_seconds if stop else deadline
        argument = context
        if request is not None:
            argument = copy.copy(request)
            argument.context = context
        try:
            address = self._prefer_majority(address, ready_by, stop)
            with self._connection(address, ready_by, stop, seeks_majority=True) as connection:
                self._connected(connection)
                if stop:
                    has_moved = functools.partial(self._poll_moves, address, connection)
                    response = connection.poll(method, argument, deadline, stop, has_moved)
                else:
                    response = connection.call(method, argument, deadline)
        except RegistryError as error:
            self._responded()
            if is_refusal_of_one_node(error):
                self._move_on_from(address, failed)
            raise
        except OSError as error:
            if isinstance(error, CannotRun):
                self._responded()
            if not (isinstance(error, Moved) or (stop and stop.is_stopped)):
                self._move_on_from(address, failed)
            if isinstance(error, Unencrypted):
                self._unencrypted.add(address)
                if self._unencrypted.issuperset(self._seeds):
                    raise InvalidArgument("tls", f"{address}: {error}") from None
            raise Unavailable(f"{address}: {error}") from None
        self._responded()
        return response

    def _prefer_majority(self, address: Address, deadline: float, stop: Wakeup | None) -> Address:
        """Returns the address to call, which is another one if this node turns out to have no majority."""
        if len(self._addresses) == 1:
            return address
        with self._connection(address, deadline, stop) as connection:
            connection.refresh_status(deadline, since=time.monotonic() - self._pool(address).host.pace.interval_seconds)
        return self._addresses[0] if self._leaves(address, connection, (time.monotonic() + deadline) / 2) else address

    def _leaves(self, address: Address, connection: Connection, wait_until: float = -math.inf) -> bool:
        """Returns True if the connection's node has no majority, and the client has moved to another one."""
        first, *others = self._addresses
        if first == address and connection.node_has_majority:
            self._search.end()
        elif first == address and others:
            self._search.look_for_replacement(address, others, wait_until)
        return not connection.node_has_majority and self._addresses[0] != address

    def _poll_moves(self, address: Address, connection: Connection) -> bool:
        if self._leaves(address, connection):
            return True
        if address in self._dialers and (found := self._dialers[address].replacement(connection, -math.inf)):
            self._pool(address).release(found)
            return True
        return False

    def _is_in_use(self, pool: Pool) -> bool:
        return pool.host.address == self._addresses[0] and not self._follower.is_stopped

    def _has_majority(self, address: Address, seconds: float | None = None) -> bool:
        probed = self._probe(address, seconds or self.timeout_seconds / 2)
        return probed is not None and probed.node_is_ready and probed.node_has_majority

    def _move(self, address: Address, replacement: Address) -> None:
        first, *others = self._addresses
        if first == address:
            log.info("registry node %s reaches no majority of its cluster; moving to %s", address, replacement)
            self._addresses = [replacement, *(other for other in others if other != replacement), address]
            self._on_restart()  # The majority has missed the latest heartbeats.

    @contextlib.contextmanager
    def _connection(
        self, address: Address, deadline: float, stop: Wakeup | None = None, seeks_majority: bool = False
    ) -> Iterator[Connection]:
        """Lends a connection, and keeps it afterwards if it is still of use. Only a long poll has a `stop`."""
        pool = self._pool(address)
        connection = pool.acquire(deadline)
        try:
            if seeks_majority and address in self._dialers:
                connection.refresh_status(deadline, since=self._dialers[address].current_since)
                if found := self._dialers[address].replacement(connection, (time.monotonic() + deadline) / 2):
                    connection.close()
                    connection = found
            yield connection
        except RegistryError as error:
            if is_refusal_of_one_node(error) and pool.host.has_several_endpoints:
                pool.discard(connection)
            else:
                pool.release(connection)
            raise
        except BaseException as error:
            if not isinstance(error, OSError) or isinstance(error, Moved) or (stop and stop.is_stopped):
                connection.close()
            elif isinstance(error, TimeoutError) and not stop and connection.node_may_be_busy:
                pool.release(connection)
            else:
                pool.discard(connection)
            raise
        pool.release(connection)

    def _responded(self) -> None:
        self._responses += 1
        self._responded_at = time.monotonic()
        self.is_silent = False

    def _pool(self, address: Address) -> Pool:
        pool = self._pools.get(address)
        if pool is None:
            pool = self._pools.setdefault(address, Pool(address, self._tls, self._loopback_only))
        if self._follower.is_stopped:
            pool.close()
        return pool

    def _move_on_from(self, address: Address, failed: set[Address]) -> None:
        failed.add(address)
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
                source = self._addresses[0]
                self._learn(self.call("members", None), source)
                # A node that has just started may not have met the others yet.
                pause = min(REFRESH_SECONDS_MAX, max(REFRESH_SECONDS_MIN, time.monotonic() - self.node_started_at))
            except RegistryError as error:
                log.debug("cannot list the registry's nodes: %s", error)
                pause = REFRESH_SECONDS_MIN if self.is_silent else 2 * REFRESH_SECONDS_MIN

    def _learn(self, members: list[Any], source: Address) -> None:
        """Only a node that has a majority can tell that a member is gone. After a failover, the source is unknown."""
        is_trusted = source == self._addresses[0] and self._has_majority(source)
        wanted = list(self._seeds if is_trusted else self._addresses)
        states = LIVE_STATES if is_trusted else (*LIVE_STATES, ttypes.MemberState.DEAD)
        listed = set()
        seed_ids = {self._pool(seed).node_id for seed in self._seeds}
        for member in random.sample(members, len(members)):
            if member.state in states and member.id not in seed_ids:
                with contextlib.suppress(InvalidArgument):
                    address = _checks.address("address", member.address)
                    listed.add(address)
                    if len(wanted) < NODES_MAX and address not in wanted and self._leads_to(address, member.id):
                        wanted.append(address)
        kept = [address for address in self._addresses if address in wanted]
        self._addresses = kept + [address for address in wanted if address not in kept]
        for address in self._pools.copy().keys() - wanted:
            if address in listed:
                self._pool(address).close_idle()  # Its handshake may just be slow.
            else:
                self._pools.pop(address).close()
        self._return_to_favourite({member.id: member for member in members if member.state == ttypes.MemberState.ALIVE})

    def _return_to_favourite(self, alive: dict[str, Any]) -> None:
        """Moves to the nearest node that is ready and has a majority, and among those to the client's favourite."""

        def order(address: Address) -> tuple[int, float]:
            place = getattr(alive.get(self._pool(address).node_id), "locality", None)
            there = Locality(place.node, place.zone, place.region) if place else Locality()
            return self._here.distance_to(there), self._pool(address).host.rank

        ordered = sorted(self._addresses, key=order)
        for address in ordered:
            if address == self._addresses[0] or (self._has_majority(address) and self._pool(address).node_id in alive):
                self._addresses = [address, *(other for other in ordered if other != address)]
                for other in self._addresses[1:]:
                    self._pool(other).close_idle()
                return

    def _leads_to(self, address: Address, node_id: str) -> bool:
        """An advertised address may be unreachable from here, or lead to another host. The check sends no token."""
        if self._pool(address).node_id != node_id:
            self._probe(address, self.timeout_seconds)
        return self._pool(address).node_id == node_id

    def _probe(self, address: Address, seconds: float) -> Connection | None:
        """Returns a connection from which to read the node's current status, or None if the node does not respond."""
        began = time.monotonic()
        with contextlib.suppress(OSError, RegistryError), self._connection(address, began + seconds) as connection:
            connection.refresh_status(began + seconds, since=began)
            return connection
        return None


def is_refusal_of_one_node(error: RegistryError) -> bool:
    return isinstance(error, Unavailable) and error.signal == "TRY_ELSEWHERE"
