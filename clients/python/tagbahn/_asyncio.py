# SPDX-License-Identifier: Apache-2.0
"""The asyncio interface. It runs the calls of `Client` on threads, so that none of them blocks the event loop."""

import asyncio
import contextlib
import functools
import inspect
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from concurrent.futures import Executor, Future, ThreadPoolExecutor
from typing import Any, Self, TypedDict, TypeVar, Unpack

from ._access import File
from ._client import Client
from ._errors import InvalidArgument, log
from ._registration import Changes, Registration, State
from ._result import Instance, Locality, Result
from ._selection import Selection, SelectorValue
from ._target import Conditions
from ._watch import Watch

Value = TypeVar("Value")
Handle = TypeVar("Handle", Registration, Watch)

LOOKUPS_IN_FLIGHT_MAX = 32
"""Further lookups wait for their turn."""


class ClientOptions(TypedDict, total=False):
    """The keyword arguments of `Client`."""

    namespace: str | None
    token: str | None
    token_file: File | None
    tls: bool | None
    tls_ca: File | None
    tls_cert: File | None
    tls_key: File | None
    locality: Locality | None
    caller: str | None
    timeout_seconds: float


class RegisterOptions(TypedDict, total=False):
    """The keyword arguments of `Client.register`."""

    description: str | bytes | None
    provider: str | None
    concepts: Sequence[str]
    tags: Sequence[str]
    id: str | None
    metadata: Mapping[str, str] | None
    named_ports: Mapping[str, int] | None
    weight: int
    lease_seconds: float


class SelectOptions(TypedDict, total=False):
    """The keyword arguments of `Client.select`."""

    with_ties: bool
    why: str | None


class AsyncClient:
    """`Client` for asyncio, with the same options, results and errors. Use it with `async with`.

    Heartbeats and watches run on threads, so a busy event loop does not cost the instance its lease.
    """

    def __init__(self, registry: str | Sequence[str] | None = None, **options: Unpack[ClientOptions]) -> None:
        self._client = Client(registry, **options)
        # An outage must not fill the loop's default executor, on which the application resolves host names.
        self._lookups: Executor = ThreadPoolExecutor(LOOKUPS_IN_FLIGHT_MAX, "tagbahn-lookup")
        self._watches: set[AsyncWatch] = set()

    async def register(self, service: str, address: str, **options: Unpack[RegisterOptions]) -> "AsyncRegistration":
        """See `Client.register`. If the call is cancelled, the instance is deregistered."""
        return AsyncRegistration(await opened(lambda: self._client.register(service, address, **options)))

    async def discover(self, service: str | None = None, **conditions: Unpack[Conditions]) -> Result:
        """See `Client.discover`."""
        lookup = self._client._lookup(service, conditions)
        if stale := lookup.during_outage():
            return stale
        return await asyncio.wrap_future(submit(self._lookups, lookup.fetch))

    async def select(
        self, query: str, values: Mapping[str, SelectorValue] | None = None, **options: Unpack[SelectOptions]
    ) -> Selection:
        """See `Client.select`."""
        select = functools.partial(self._client.select, query, values, **options)
        return await asyncio.wrap_future(submit(self._lookups, select))

    async def watch(
        self,
        service: str | None = None,
        *,
        on_change: Callable[[Result], object] | None = None,
        **conditions: Unpack[Conditions],
    ) -> "AsyncWatch":
        """See `Client.watch`. `on_change` runs on the event loop, and may be `async def`."""
        if on_change is not None and not callable(on_change):
            raise InvalidArgument("on_change", f"must be a function, got {on_change!r}")
        watch = AsyncWatch(self._watches.discard)
        await watch._start(functools.partial(self._client.watch, service, **conditions), on_change)
        self._watches.add(watch)
        return watch

    async def close(self) -> None:
        """See `Client.close`. If the call is cancelled, closing goes on in the background.

        `atexit` awaits nothing, so register `lambda: asyncio.run(client.close())` there.
        """
        for watch in list(self._watches):
            watch.close()
        await to_completion(self._close)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def _close(self) -> None:
        self._client.close()
        self._lookups.shutdown(wait=False)


class AsyncRegistration:
    """`Registration` for asyncio. `AsyncClient.register` creates it."""

    def __init__(self, registration: Registration) -> None:
        self._registration = registration

    @property
    def id(self) -> str:
        return self._registration.id

    @property
    def state(self) -> State:
        """See `Registration.state`."""
        return self._registration.state

    async def update(self, **changes: Unpack[Changes]) -> None:
        """See `Registration.update`."""
        await to_completion(lambda: self._registration.update(**changes))

    async def drain(self) -> None:
        """See `Registration.drain`."""
        await to_completion(self._registration.drain)

    async def close(self) -> None:
        """See `Registration.close`."""
        await to_completion(self._registration.close)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


class AsyncWatch:
    """`Watch` for asyncio. `AsyncClient.watch` creates it.

    `async for result in watch` gives the current result, and then each new one until the watch is closed. A slow loop
    skips to the latest result.
    """

    _watch: Watch

    def __init__(self, on_close: Callable[["AsyncWatch"], object]) -> None:
        self._on_close = on_close
        self._loop = asyncio.get_running_loop()
        self._latest: Result | None = None
        self._changed = asyncio.Event()
        self._closed = False
        self._listener: asyncio.Task[None] | None = None  # The loop holds only a weak reference to a task.

    @property
    def result(self) -> Result:
        """See `Watch.result`."""
        return self._watch.result

    def pick(self) -> Instance:
        """See `Watch.pick`."""
        return self._watch.pick()

    def close(self) -> None:
        """Ends the watch, and the loops over it. Its last result stays available, marked as stale."""
        self._closed = True
        self._watch.close()
        with contextlib.suppress(RuntimeError):  # The readers' loop has ended.
            self._changed.set()
        self._on_close(self)

    async def __aiter__(self) -> AsyncIterator[Result]:
        delivered = None
        while not self._closed:
            if self._latest is None or self._latest is delivered:
                await self._changed.wait()
            else:
                delivered = self._latest
                yield delivered

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.close()

    async def _start(self, start: Callable[..., Watch], on_change: Callable[[Result], object] | None) -> None:
        self._watch = await opened(lambda: start(on_change=self._hand_to_loop))
        if on_change:
            self._listener = asyncio.create_task(self._deliver(on_change))

    def _hand_to_loop(self, result: Result) -> None:
        self._latest = result
        with contextlib.suppress(RuntimeError):  # The loop has ended.
            self._loop.call_soon_threadsafe(self._wake_readers)

    def _wake_readers(self) -> None:
        self._changed.set()
        self._changed = asyncio.Event()

    async def _deliver(self, on_change: Callable[[Result], object]) -> None:
        async for result in self:
            try:
                if inspect.isawaitable(returned := on_change(result)):
                    await returned
            except Exception:
                log.exception("the listener of the watch of %s failed", self._watch._target)


def submit(executor: Executor, call: Callable[[], Value]) -> Future[Value]:
    """Runs a call on the executor. Once the interpreter is exiting, executors accept no work, so it runs here."""
    try:
        return executor.submit(call)
    except RuntimeError:
        future: Future[Value] = Future()
        future.set_result(call())
        return future


def on_own_thread(call: Callable[[], Value]) -> Future[Value]:
    """Runs a rare call without making it wait behind lookups."""
    executor = ThreadPoolExecutor(1, "tagbahn-call")
    future = submit(executor, call)
    executor.shutdown(wait=False)
    return future


async def to_completion(call: Callable[[], Value]) -> Value:
    """Awaits a call that goes on even if the caller is cancelled."""
    return await asyncio.shield(asyncio.wrap_future(on_own_thread(call)))


async def opened(start: Callable[[], Handle]) -> Handle:
    """Awaits a registration or watch. If the caller is cancelled, it gets no handle, so the handle is closed."""

    def close(started: Future[Any]) -> None:
        if not started.cancelled() and not started.exception():
            on_own_thread(started.result().close)

    future = on_own_thread(start)
    try:
        return await asyncio.wrap_future(future)
    except asyncio.CancelledError:
        future.add_done_callback(close)
        raise
