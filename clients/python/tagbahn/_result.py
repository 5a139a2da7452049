# SPDX-License-Identifier: Apache-2.0
"""The results of lookups and watches. They are plain data, which can be pickled, copied and turned into JSON."""

import itertools
import random
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from typing import Any

from ._checks import Address
from ._errors import NoInstances

SHARED_LOCALITIES_MAX = 256


@dataclass(frozen=True)
class Locality:
    """Where a process runs."""

    node: str | None = None
    zone: str | None = None
    region: str | None = None

    def distance_to(self, other: "Locality") -> int:
        """Returns 0 for the same node, 1 for the same zone, 2 for the same region, and otherwise 3."""
        distance = 3
        if self.region and other.region:
            if self.region != other.region:
                return distance
            distance = 2
        if self.zone and other.zone:
            if self.zone != other.zone:
                return distance
            distance = 1
        return 0 if self.node and self.node == other.node else distance


_NOWHERE = Locality()
_shared_locality = lru_cache(SHARED_LOCALITIES_MAX)(Locality)


@dataclass(frozen=True)
class Instance:
    """One running copy of a service."""

    id: str
    service: str
    namespace: str
    host: str
    port: int
    weight: int
    locality: Locality
    named_ports: Mapping[str, int] = field(hash=False)
    metadata: Mapping[str, str] = field(hash=False)
    preferred: int
    """How many of a query's `prefer` terms the instance meets."""

    @property
    def address(self) -> str:
        """HOST:PORT, as in a URL."""
        return str(Address(self.host, self.port))


def can_take_calls(instance: Instance) -> bool:
    """Lookups return only instances that are up and pass their checks, so the weight decides."""
    return instance.weight > 0


def _new_instance(fields: dict[str, Any]) -> Instance:
    """Sets all fields at once. The constructor of a frozen dataclass takes several times as long."""
    instance = object.__new__(Instance)
    object.__setattr__(instance, "__dict__", fields)
    return instance


def _with_own_mappings(instance: Instance) -> Instance:
    mappings = {"named_ports": dict(instance.named_ports), "metadata": dict(instance.metadata)}
    return _new_instance(vars(instance) | mappings)


def instance_from_wire(wire: Any, preferred: int = 0) -> Instance:
    place = wire.locality
    return _new_instance(
        {
            "id": wire.id,
            "service": wire.serviceName,
            "namespace": wire.ns or "default",
            "host": wire.host,
            "port": wire.port,
            "weight": 100 if wire.weight is None else wire.weight,
            "locality": _shared_locality(place.node, place.zone, place.region) if place else _NOWHERE,
            "named_ports": wire.namedPorts or {},
            "metadata": wire.metadata or {},
            "preferred": preferred,
        }
    )


@dataclass(frozen=True)
class Result:
    """The instances that a lookup found, best match first."""

    instances: tuple[Instance, ...] = ()
    stale: bool = False
    """The result is from before an outage, or keeps instances that may not have registered again yet."""
    degraded: bool = False
    """The registry says that live instances may be missing, or dead ones included."""
    diagnostics: tuple[str, ...] = ()
    """The registry's hints, such as unknown terms."""
    _here: Locality = field(default=_NOWHERE, repr=False)

    def pick(self) -> Instance:
        """Chooses by weight among the nearest of the instances that meet the most `prefer` terms.

        Raises NoInstances if there is no instance with a weight above 0.
        """
        candidates, weight_sums = self._candidates
        if not candidates:
            raise NoInstances("; ".join(("no instance is available", *self.diagnostics)))
        return _with_own_mappings(random.choices(candidates, cum_weights=weight_sums)[0])

    @cached_property
    def _candidates(self) -> tuple[list[Instance], list[int]]:
        candidates = [instance for instance in self.instances if can_take_calls(instance)]
        most_preferred = max([instance.preferred for instance in candidates], default=0)
        if most_preferred:
            candidates = [instance for instance in candidates if instance.preferred == most_preferred]
        if self._here != _NOWHERE:
            distances = [self._here.distance_to(instance.locality) for instance in candidates]
            nearest = min(distances, default=0)
            candidates = [each for each, distance in zip(candidates, distances, strict=True) if distance == nearest]
        return candidates, list(itertools.accumulate([instance.weight for instance in candidates]))
