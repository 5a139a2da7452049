# SPDX-License-Identifier: Apache-2.0
"""The client of the Tagbahn service registry. Start with `Client`, or with `AsyncClient` under asyncio."""

from ._asyncio import AsyncClient, AsyncRegistration, AsyncWatch
from ._client import Client
from ._errors import InvalidArgument, NoInstances, NotFound, RegistryError, Unauthorized, Unavailable
from ._registration import Changes, Registration
from ._result import Instance, Locality, Result
from ._selection import Iri, Provider, Selection
from ._target import Conditions
from ._watch import Watch

__all__ = [
    "AsyncClient",
    "AsyncRegistration",
    "AsyncWatch",
    "Changes",
    "Client",
    "Conditions",
    "Instance",
    "InvalidArgument",
    "Iri",
    "Locality",
    "NoInstances",
    "NotFound",
    "Provider",
    "Registration",
    "RegistryError",
    "Result",
    "Selection",
    "Unauthorized",
    "Unavailable",
    "Watch",
]
