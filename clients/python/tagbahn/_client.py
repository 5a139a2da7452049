# SPDX-License-Identifier: Apache-2.0
"""The entry point of the package."""

import contextlib
import functools
import inspect
import re
import threading
import time
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from typing import Self, Unpack

from . import _checks, ttypes
from ._access import File, is_tls_off, tls_source, token_source, variable
from ._descriptions import Descriptions
from ._errors import InvalidArgument, RegistryError
from ._lookup import Lookup
from ._nodes import Nodes
from ._registration import Changes, Content, Registration, checked_changes
from ._result import Locality, Result
from ._selection import Selection, SelectorValue, request_of, selection_from_wire
from ._target import Conditions, Target
from ._watch import Watch

DEREGISTERING_MAX = 8
LOOKUPS_MAX = 1000
NAMESPACE = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")


class Client:
    """A client of a Tagbahn cluster. It is thread-safe, so use one per process. It connects at the first call.

    Args:
        registry: HOST:PORT of one or more nodes, as a list or separated by commas. The client learns the other nodes.
            Default: TAGBAHN_REGISTRY, or 127.0.0.1:21300.
        namespace: Default: TAGBAHN_NAMESPACE, or the token's only namespace, or `default`.
        token: Default: TAGBAHN_TOKEN.
        token_file: A file with the token, which is reloaded when it changes. Default: TAGBAHN_TOKEN_FILE.
        tls: Whether to use TLS. Default: TAGBAHN_TLS, or True if a TLS file is given. Without TLS, a token is sent
            beyond loopback only if this or TAGBAHN_TLS is explicitly false.
        tls_ca: A PEM file of the CAs to trust. Default: TAGBAHN_TLS_CA, or the system's CAs.
        tls_cert: A PEM client certificate.
        tls_key: The unencrypted PEM key of the client certificate.
        locality: Where this process runs. Default: TAGBAHN_NODE, TAGBAHN_ZONE and TAGBAHN_REGION.
        caller: The name in `tagbahn callers`. Clients that are given the same name share a quota.
            Default: the first service that this client registers.
        timeout_seconds: The deadline of one call to the registry, including its retries.
    """

    def __init__(
        self,
        registry: str | Sequence[str] | None = None,
        *,
        namespace: str | None = None,
        token: str | None = None,
        token_file: File | None = None,
        tls: bool | None = None,
        tls_ca: File | None = None,
        tls_cert: File | None = None,
        tls_key: File | None = None,
        locality: Locality | None = None,
        caller: str | None = None,
        timeout_seconds: float = 5.0,
    ) -> None:
        self._here = checked_locality(locality)
        seeds = checked_seeds(registry)
        current_token = token_source(token, token_file)
        current_tls = tls_source(tls, tls_ca, tls_cert, tls_key)
        loopback_only = bool(current_token()) and not current_tls() and not is_tls_off(tls)
        self._nodes = Nodes(
            seeds,
            current_token,
            current_tls,
            loopback_only,
            checked_namespace(namespace),
            _checks.optional_text("caller", caller),
            _checks.seconds("timeout_seconds", timeout_seconds),
            self._here,
            self._restarted,
        )
        self._descriptions = Descriptions(self._nodes)
        self._lookup_of = functools.lru_cache(LOOKUPS_MAX)(lambda target: Lookup(target, self._nodes, self._here))
        # No lock guards these, so that a signal handler can close the client; see `_wakeup`.
        self._closing = False
        self._registrations: dict[str, Registration] = {}
        self._watches: set[Watch] = set()

    def register(
        self,
        service: str,
        address: str,
        *,
        description: str | bytes | None = None,
        provider: str | None = None,
        concepts: Sequence[str] = (),
        tags: Sequence[str] = (),
        id: str | None = None,
        metadata: Mapping[str, str] | None = None,
        named_ports: Mapping[str, int] | None = None,
        weight: int = 100,
        lease_seconds: float = 30.0,
    ) -> Registration:
        """Registers an instance at HOST:PORT, and keeps it registered in the background.

        A description is an RDF document, such as Turtle or JSON-LD, whose statements are registered beside the tags.
        `provider` names the resource that it describes. The default is `<>`, or else the document's only root.

        Concepts are names or IRIs. A name is added as soon as an ontology defines it. The default id is
        SERVICE/HOST:PORT. Several processes may register one id: one of them holds it, and the others stand by.

        Returns after the first attempt. It raises InvalidArgument for bad input, and Unauthorized if the token is
        missing or does not allow this instance. Any other failure is logged and retried.
        """
        self._nodes.check_usable()
        location = _checks.address("address", address)
        instance = ttypes.Instance(
            serviceName=_checks.text("service", service),
            id=f"{service}/{location}" if id is None else _checks.text("id", id),
            host=location.host,
            port=location.port,
            locality=ttypes.Locality(self._here.node, self._here.zone, self._here.region),
        )
        content = Changes(
            description=description,
            provider=provider,
            tags=tags,
            metadata=metadata,
            named_ports=named_ports,
            weight=weight,
        )
        registration = Registration(
            self._nodes,
            self._descriptions,
            instance,
            Content(**checked_changes(content)),
            _checks.texts("concepts", concepts),
            _checks.seconds("lease_seconds", lease_seconds),
            self._forget,
        )
        if self._registrations.setdefault(registration.id, registration) is not registration:
            raise InvalidArgument("id", f"this client has already registered {registration.id}; close that first")
        self._start(registration)
        self._nodes.identify_as(service)
        return registration

    def discover(self, service: str | None = None, **conditions: Unpack[Conditions]) -> Result:
        """Finds the instances of a service, or those that meet the conditions. The result may be empty.

        During an outage it returns the last result of the same lookup, marked as stale, or raises Unavailable if there
        is none. Only the call that finds an outage waits for the timeout. It raises InvalidArgument for an unknown
        concept, NotFound for an unknown namespace, and Unauthorized.
        """
        return self._lookup(service, conditions).fetch()

    def select(
        self,
        query: str,
        values: Mapping[str, SelectorValue] | None = None,
        *,
        with_ties: bool = False,
        why: str | None = None,
    ) -> Selection:
        """Has a node run a SPARQL selector. ORDER BY without LIMIT selects the best provider, and ten backups.

        A value cannot change the query. A string is a literal, so wrap an IRI in `Iri`. `with_ties` also selects the
        providers that tie with the last one. `why` names a service, and the result's `explanation` then says why each
        of its instances is selected or not. If the result has no providers, its `diagnostics` say why.

        It keeps no result, so it raises Unavailable during an outage. It raises InvalidArgument for a bad query or
        value, and Unauthorized unless the token may read the whole namespace.
        """
        self._nodes.check_usable()
        return selection_from_wire(self._nodes.call("select", request_of(query, values, with_ties, why)), self._here)

    def watch(
        self,
        service: str | None = None,
        *,
        on_change: Callable[[Result], object] | None = None,
        **conditions: Unpack[Conditions],
    ) -> Watch:
        """Keeps the result of a lookup current, and calls `on_change` with each new one on a separate thread.

        A slow listener does not delay the watch, and skips to the latest result. It must not be `async def`.

        Returns after the first attempt. It raises InvalidArgument for bad input. Any other failure, such as a concept
        that is not loaded yet, is logged and retried.
        """
        self._nodes.check_usable()
        if on_change is not None:
            check_listener(on_change)
        watch = Watch(Target.of(service, conditions), self._nodes, self._here, on_change, self._watches.discard)
        self._watches.add(watch)
        self._start(watch)
        return watch

    def close(self) -> None:
        """Deregisters this client's instances, ends its watches and closes its connections.

        It returns within `timeout_seconds`, and may be called from a signal handler.
        """
        deadline = time.monotonic() + self._nodes.timeout_seconds
        self._closing = True
        for watch in self._watches.copy():
            watch.close()
        close_all(deque(self._registrations.copy().values()), deadline)
        self._nodes.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _lookup(self, service: str | None, conditions: Conditions) -> Lookup:
        self._nodes.check_usable()
        return self._lookup_of(Target.of(service, conditions))

    def _start(self, task: Registration | Watch) -> None:
        try:
            self._check_open()  # `close` may have run without seeing this task.
            task._start()
            self._check_open()
        except BaseException:
            task.close()
            raise

    def _restarted(self) -> None:
        """Renews the leases at once, since the registry may have lost them, and ends the pauses of the watches."""
        for registration in self._registrations.copy().values():
            registration._wakeup.wake()
        for watch in self._watches.copy():
            watch._stop.wake()

    def _check_open(self) -> None:
        if self._closing:
            raise RegistryError("the client is closed")

    def _forget(self, registration: Registration) -> None:
        if self._registrations.get(registration.id) is registration:
            self._registrations.pop(registration.id, None)


def close_all(registrations: deque[Registration], deadline: float) -> None:
    """Closes the registrations on this thread and on as many helpers as can be started."""

    def close_some() -> None:
        with contextlib.suppress(IndexError):
            while True:
                registrations.popleft()._close(deadline)

    helpers = []
    with contextlib.suppress(RuntimeError):  # The interpreter starts no thread once it is exiting.
        for _ in range(min(len(registrations), DEREGISTERING_MAX) - 1):
            helper = threading.Thread(target=close_some, name="tagbahn-close", daemon=True)
            helper.start()
            helpers.append(helper)
    close_some()
    for helper in helpers:
        helper.join(max(0, deadline - time.monotonic()))


def check_listener(on_change: object) -> None:
    if not callable(on_change):
        raise InvalidArgument("on_change", f"must be a function, got {on_change!r}")
    for is_deferred in (inspect.iscoroutinefunction, inspect.isasyncgenfunction, inspect.isgeneratorfunction):
        if is_deferred(on_change) or is_deferred(type(on_change).__call__):
            raise InvalidArgument(
                "on_change",
                "must not be async or a generator; pass a plain function, or use AsyncClient",
            )


def checked_seeds(registry: str | Sequence[str] | None) -> list[_checks.Address]:
    if registry is None:
        registry = variable("REGISTRY") or "127.0.0.1:21300"
    texts = registry.split(",") if isinstance(registry, str) else _checks.texts("registry", registry)
    seeds = {_checks.address("registry", text) for text in texts if text.strip()}
    if not seeds:
        raise InvalidArgument("registry", "must have at least one HOST:PORT")
    return list(seeds)


def checked_namespace(namespace: str | None) -> str | None:
    if namespace is None:
        namespace = variable("NAMESPACE")
    if namespace is None:
        return None
    name = _checks.text("namespace", namespace).lower()
    if not NAMESPACE.fullmatch(name):
        raise InvalidArgument("namespace", f"must be a DNS label such as 'prod', got {namespace!r}")
    return name


def checked_locality(locality: Locality | None) -> Locality:
    if locality is None:
        return Locality(variable("NODE"), variable("ZONE"), variable("REGION"))
    if not isinstance(locality, Locality):
        raise InvalidArgument("locality", f"must be a tagbahn.Locality, got {locality!r}")
    for name, value in vars(locality).items():
        _checks.optional_text(f"locality.{name}", value)
    return locality
