# SPDX-License-Identifier: Apache-2.0
"""The client's errors, and how background work reports them."""

import contextlib
import logging
import random
import re
from typing import Any

from . import ttypes

BACKOFF_SECONDS_MAX = 5.0
TOKEN = re.compile(r"(tgb_[a-zA-Z0-9]{1,16}_)[a-zA-Z0-9]{16,}")
"""Also matches a token that was mistyped or cut short, as long as half of its secret is left."""


class GuardedLogger(logging.LoggerAdapter[logging.Logger]):
    """Ignores errors of the application's handlers and filters, which would end a background thread."""

    def log(self, *arguments: Any, **options: Any) -> None:
        with contextlib.suppress(Exception):
            super().log(*arguments, stacklevel=2, **options)


log = GuardedLogger(logging.getLogger("tagbahn"))


class RegistryError(Exception):
    """The base class of the client's errors."""

    def __init__(self, *texts: object) -> None:
        # A message may quote a token that was given in place of a file name, an address or another value.
        super().__init__(*(TOKEN.sub(r"\1...", text) if isinstance(text, str) else text for text in texts))


class InvalidArgument(RegistryError, ValueError):
    """An option or argument is invalid. `field` names it."""

    def __init__(self, field: str, reason: str) -> None:
        super().__init__(field, reason)
        self.field = field

    def __str__(self) -> str:
        return f"{self.field}: {self.args[1]}"


class Unauthorized(RegistryError):
    """The token is missing, invalid or lacks permission."""

    denial = "NOT_ALLOWED"
    """NO_TOKEN, BAD_TOKEN or NOT_ALLOWED."""


class NotFound(RegistryError):
    """The namespace does not exist."""


class Unavailable(RegistryError):
    """No node gave a result in time. The nodes may be unreachable, starting or overloaded."""

    signal = "TRY_ELSEWHERE"
    """The registry's advice: TRY_ELSEWHERE, RETRY_AFTER or STOP."""
    retry_after_seconds = 0.0


class NoInstances(RegistryError):
    """There is no instance to pick."""


class StaleGeneration(RegistryError):
    """The registry knows a newer registration of the instance. This error does not leave the package."""

    current = 0


def from_wire(error: Any) -> RegistryError:
    """Converts an exception that the IDL declares."""
    match error:
        case ttypes.InvalidArgument(field="context.ns") | ttypes.NotFound():
            return NotFound(error.message)
        case ttypes.InvalidArgument():
            return InvalidArgument(error.field, error.message)
        case ttypes.InvalidServiceName():
            return InvalidArgument("service", error.message)
        case ttypes.NoPeersAvailable():
            return NoInstances(error.message)
        case ttypes.Unauthorized():
            unauthorized = Unauthorized(error.message)
            unauthorized.denial = ttypes.Denial._VALUES_TO_NAMES.get(error.denial, "NOT_ALLOWED")
            return unauthorized
        case ttypes.StaleGeneration():
            stale = StaleGeneration(error.message)
            stale.current = error.current
            return stale
    unavailable = Unavailable(error.message or "the registry is overloaded")
    if isinstance(error, ttypes.Overloaded):
        unavailable.signal = ttypes.Signal._VALUES_TO_NAMES.get(error.signal, "STOP")
    unavailable.retry_after_seconds = (error.retryAfterMillis or 0) / 1000
    return unavailable


def backoff(error: RegistryError, failures: int, seconds_max: float = BACKOFF_SECONDS_MAX) -> float:
    """Returns an exponential backoff with jitter, on top of the time that the registry asked for."""
    seconds = min(seconds_max, 0.05 * 2 ** min(failures, 16))
    asked = error.retry_after_seconds if isinstance(error, Unavailable) else 0.0
    return asked + random.uniform(seconds / 2, seconds)


class Retries:
    """Paces the retries of one background task, and logs each new reason for them once."""

    def __init__(self, task: str) -> None:
        self._task = task
        self._failures = 0
        self._reason = ""

    def failed(self, error: RegistryError, pause_seconds_max: float = BACKOFF_SECONDS_MAX) -> float:
        """Returns the seconds to wait before the next attempt."""
        # During an outage, each node fails with another message.
        reason = "unavailable" if isinstance(error, Unavailable) else str(error)
        if reason != self._reason:
            log.warning("cannot %s; retrying: %s", self._task, error)
        self._reason = reason
        self._failures += 1
        return backoff(error, self._failures, pause_seconds_max)

    def succeeded(self) -> None:
        if self._failures:
            log.info("can %s again", self._task)
        self._failures = 0
        self._reason = ""
