# SPDX-License-Identifier: Apache-2.0
"""Selectors that a node runs: their values as Turtle terms, and their results."""

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Any

from . import _checks, ttypes
from ._errors import InvalidArgument
from ._result import Instance, Locality, Result, instance_from_wire

XSD = "http://www.w3.org/2001/XMLSchema#"
NOT_IN_IRI = re.compile(r'[\x00-\x20<>"{}|^`\\]')
EXPONENT_MAX = 400


@dataclass(frozen=True)
class Iri:
    """A value that is a full IRI, such as `Iri("https://shop.example/ns#EUR")`. A plain string is a literal."""

    value: str


SelectorValue = Iri | str | bool | int | float | Decimal | date


@dataclass(frozen=True)
class Provider:
    """A provider that a selector has found, with those of its instances that can take calls."""

    row: Mapping[str, str] = field(hash=False)
    """An IRI or the lexical form of a literal, for each selected variable that has a value."""
    backup: bool
    """Call a backup only if the providers before it fail."""
    instances: tuple[Instance, ...]
    _here: Locality = field(repr=False)

    def pick(self) -> Instance:
        """Chooses by weight among the nearest instances."""
        return Result(self.instances, _here=self._here).pick()


@dataclass(frozen=True)
class Selection:
    """The selected providers and then their backups, best first."""

    providers: tuple[Provider, ...]
    degraded: bool
    """The registry says that live instances may be missing, or dead ones included."""
    diagnostics: tuple[str, ...]
    explanation: tuple[str, ...]
    """The sentences that `why` has asked for."""
    _here: Locality = field(repr=False)

    def pick(self) -> Instance:
        """Chooses by weight among the nearest instances of the selected providers, or raises NoInstances."""
        selected = tuple(each for provider in self.providers if not provider.backup for each in provider.instances)
        return Result(selected, diagnostics=self.diagnostics, _here=self._here).pick()


def turtle(name: str, value: object) -> str:
    """Returns one Turtle term. Errors do not show the value, which may be private."""
    match value:
        case Iri():
            if NOT_IN_IRI.search(_checks.text(name, value.value)):
                raise InvalidArgument(name, "has a character that no IRI may have; percent-encode it")
            return f"<{value.value}>"
        case str():
            return json.dumps(_checks.text(name, value), ensure_ascii=False)  # Turtle has all of JSON's escapes.
        case bool():
            return "true" if value else "false"
        case int() | float() | Decimal():
            number = Decimal(repr(float(value)) if isinstance(value, float) else value)
            if not number.is_finite() or abs(number.adjusted()) > EXPONENT_MAX:
                raise InvalidArgument(name, f"must be a finite number with an exponent of at most {EXPONENT_MAX}")
            return f"{number:f}"
        case datetime():
            if value.utcoffset() is None:
                raise InvalidArgument(name, "must have a time zone")
            return f'"{value.astimezone(UTC).isoformat()}"^^<{XSD}dateTime>'
        case date():
            return f'"{value.isoformat()}"^^<{XSD}date>'
    raise InvalidArgument(name, f"must be an Iri, a string, a number, a bool or a date, got {type(value).__name__}")


def request_of(query: str, values: Mapping[str, SelectorValue] | None, with_ties: bool, why: str | None) -> Any:
    return ttypes.SelectQuery(
        query=_checks.text("query", query),
        values=_checks.mapping("values", values, turtle),
        withTies=_checks.boolean("with_ties", with_ties),
        why=_checks.optional_text("why", why),
    )


def selection_from_wire(response: Any, here: Locality) -> Selection:
    providers = tuple(
        Provider(each.row, each.backup, tuple(map(instance_from_wire, each.instances)), here)
        for each in response.providers
    )
    return Selection(providers, response.degraded, tuple(response.diagnostics), tuple(response.explanation), here)
