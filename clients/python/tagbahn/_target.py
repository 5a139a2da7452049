# SPDX-License-Identifier: Apache-2.0
"""What a lookup or watch asks for, and its three forms on the wire: a tag, a concept or a query."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, TypedDict

from . import _checks, ttypes
from ._errors import InvalidArgument
from ._result import Instance, instance_from_wire

LIMIT_MAX = 100_000


class Conditions(TypedDict, total=False):
    """The conditions of a lookup. A term is a concept, a statement, a plain tag or a service name."""

    concept: str
    """An instance must offer this concept, or a kind of it."""
    all_of: Sequence[str]
    any_of: Sequence[str]
    none_of: Sequence[str]
    prefer: Sequence[str]
    """An instance ranks higher for each of these terms that it meets."""
    where: Mapping[str, str]
    """Exact values of zone, region, node, service, tag or metadata.KEY."""
    limit: int


@dataclass(frozen=True)
class Target:
    service: str | None
    concept: str | None = None
    all_of: tuple[str, ...] = ()
    any_of: tuple[str, ...] = ()
    none_of: tuple[str, ...] = ()
    prefer: tuple[str, ...] = ()
    where: tuple[tuple[str, str], ...] = ()
    limit: int = LIMIT_MAX

    @staticmethod
    def of(service: str | None, conditions: Conditions) -> "Target":
        known = Conditions.__annotations__
        for name in conditions.keys() - known.keys():
            raise TypeError(f"unknown option {name!r}; the options are service, {', '.join(known)}")
        target = Target(
            _checks.optional_text("service", service),
            _checks.optional_text("concept", conditions.get("concept")),
            _checks.texts("all_of", conditions.get("all_of", ())),
            _checks.texts("any_of", conditions.get("any_of", ())),
            _checks.texts("none_of", conditions.get("none_of", ())),
            _checks.texts("prefer", conditions.get("prefer", ())),
            tuple(sorted(_checks.mapping("where", conditions.get("where"), _checks.text).items())),
            _checks.integer("limit", conditions.get("limit", LIMIT_MAX), 1, LIMIT_MAX),
        )
        if not (target.service or target.concept or target.all_of or target.any_of):
            raise InvalidArgument("service", "a lookup needs a service, a concept, all_of or any_of")
        if service is not None and "service" in dict(target.where):
            raise InvalidArgument("where.service", "cannot be used together with service")
        return target

    def __str__(self) -> str:
        return ", ".join(filter(None, (self.service, self.concept, *self.all_of, *self.any_of)))

    @property
    def is_name(self) -> bool:
        return self == Target(self.service)

    @property
    def is_concept(self) -> bool:
        return self == Target(None, self.concept)

    def as_query(self) -> Any:
        return ttypes.InstanceQuery(
            allOf=[*self.all_of, *(term for term in (self.service, self.concept) if term is not None)],
            anyOf=self.any_of,
            noneOf=self.none_of,
            prefer=self.prefer,
            where=dict(self.where) | ({"service": self.service} if self.service else {}),
            limit=self.limit,
        )

    def as_lookup(self) -> tuple[str, Any]:
        """Returns the method and its request."""
        if self.is_name:
            return "tagDiscover", ttypes.TagDiscoveryQuery(serviceTags=[self.service])
        if self.is_concept:
            return "semanticDiscover", ttypes.SemanticQuery(pattern=self.concept, limit=LIMIT_MAX)
        return "query", self.as_query()

    def as_watch(self) -> Any:
        _, request = self.as_lookup()
        if self.is_name:
            return ttypes.WatchTarget(serviceTags=request.serviceTags)
        return ttypes.WatchTarget(semantic=request) if self.is_concept else ttypes.WatchTarget(query=request)


def rows_of(response: Any) -> list[Instance]:
    """Flattens the response to any of the three forms. An instance has one row for each tag under which it matches."""
    if isinstance(response, ttypes.QueryResult):
        return [instance_from_wire(ranked.peer.instance, ranked.preferred) for ranked in response.instances]
    if isinstance(response, ttypes.SemanticResult):
        return [instance_from_wire(peer.instance) for match in response.matches for peer in match.peers]
    return [instance_from_wire(peer.instance) for peers in response.peers.values() for peer in peers]
