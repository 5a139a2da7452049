# SPDX-License-Identifier: Apache-2.0
"""The last good result of one target, which bridges outages and restarts of the registry."""

import contextlib
import math
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from . import ttypes
from ._errors import NoInstances, RegistryError, Unavailable
from ._nodes import Nodes
from ._result import Instance, Locality, Result, can_take_calls
from ._target import Target, rows_of

GRACE_SECONDS = 30.0
"""One default lease, within which every live instance registers again."""
WITHDRAWN_IDS_MAX = 1000


@dataclass(frozen=True)
class Memory:
    result: Result
    retained_until: Mapping[str, float]
    answered_at: float
    failed_at: float = -math.inf

    def is_recent(self) -> bool:
        """Failures keep a result recent throughout an outage, but do not make an old result recent again."""
        return time.monotonic() - max(self.answered_at, self.failed_at) <= 2 * GRACE_SECONDS


def limited(instances: tuple[Instance, ...], limit: int) -> tuple[Instance, ...]:
    """Returns the first instances up to a limit. If only later ones can take calls, it returns the first of those."""
    first = instances[:limit]
    return first if any(map(can_take_calls, first)) else tuple(filter(can_take_calls, instances))[:limit] or first


class Lookup:
    """Turns the registry's responses for one target into results. Thread-safe: the last response wins.

    A restarted registry knows only the instances that have registered again. So an instance that is missing after a
    failure, after a restart or from an incomplete response is retained for a while, unless it was deregistered.
    """

    def __init__(self, target: Target, nodes: Nodes, here: Locality) -> None:
        self.needs_recheck = False
        """Whether the result can change although the response does not."""
        self._target = target
        self._nodes = nodes
        self._here = here
        self._memory: Memory | None = None
        self._incomplete_since = math.inf

    def during_outage(self) -> Result | None:
        """Returns the last result, marked as stale, if the registry is known not to respond. It makes no call."""
        return self.failed() if self._nodes.is_silent else None

    def fetch(self) -> Result:
        if stale := self.during_outage():
            return stale
        try:
            response = self._nodes.call(*self._target.as_lookup())
            return self.accept(rows_of(response), response)
        except NoInstances:
            return self.accept([], ttypes.TagDiscoveryResult())
        except RegistryError as error:
            stale = self.failed()
            if stale is None or not isinstance(error, Unavailable):
                raise
            return stale

    def failed(self) -> Result | None:
        """Records a failed request, and returns the last result, marked as stale."""
        memory = self._memory
        if memory is None:
            return None
        if memory.is_recent():
            self._memory = replace(memory, failed_at=time.monotonic())
        return replace(memory.result, stale=True)

    def accept(self, rows: Sequence[Instance], response: Any) -> Result:
        service = self._target.service
        listed = {row.id: row for row in rows if service is None or row.service == service}
        # A plain tag that is spelled like the service keeps the tag lookup from using the namespace's fallback list.
        shadowed = not any(map(can_take_calls, listed.values())) and any(row.id not in listed for row in rows)
        if shadowed:
            response = self._nodes.call("query", self._target.as_query())
            listed = {row.id: row for row in rows_of(response)}
        retained = self._retained(listed, response)
        result = Result(
            instances=limited((*listed.values(), *retained), self._target.limit),
            stale=bool(retained),
            degraded=bool(response.degraded),
            diagnostics=tuple(getattr(response, "diagnostics", None) or ()),
            _here=self._here,
        )
        self._memory = Memory(result, {row.id: until for row, until in retained.items()}, time.monotonic())
        self.needs_recheck = shadowed or bool(retained)
        return result

    def _retained(self, listed: Mapping[str, Instance], response: Any) -> dict[Instance, float]:
        """Returns the missing instances to keep, each with the end of its grace period."""
        memory = self._memory
        now = time.monotonic()
        incomplete = response.degraded and response.degradedReason != ttypes.DegradedReason.EXPIRY_PAUSED
        self._incomplete_since = min(self._incomplete_since, now) if incomplete else math.inf
        if memory is None or not memory.is_recent():
            return {}
        # A mark that lasts, as on a node without a majority, explains no new absence.
        newly_incomplete = incomplete and now - self._incomplete_since < GRACE_SECONDS
        suspect = newly_incomplete or max(memory.failed_at, self._nodes.node_started_at) > memory.answered_at
        if not suspect and not memory.retained_until:
            return {}
        namespace = next((instance.namespace for instance in listed.values()), None)
        retained = {}
        for instance in memory.result.instances:
            until = memory.retained_until.get(instance.id, now + GRACE_SECONDS if suspect else now)
            if instance.id not in listed and until > now and namespace in (None, instance.namespace):
                retained[instance] = until
        withdrawn = self._withdrawn(list(retained))
        return {instance: until for instance, until in retained.items() if instance.id not in withdrawn}

    def _withdrawn(self, missing: Sequence[Instance]) -> set[str]:
        """Asks which of these instances of one namespace were deregistered or drained, rather than lost."""
        withdrawn: set[str] = set()
        with contextlib.suppress(RegistryError):
            for start in range(0, len(missing), WITHDRAWN_IDS_MAX):
                request = ttypes.WithdrawnQuery([each.id for each in missing[start : start + WITHDRAWN_IDS_MAX]])
                withdrawn.update(self._nodes.call("findWithdrawn", request, namespace=missing[0].namespace))
        return withdrawn
