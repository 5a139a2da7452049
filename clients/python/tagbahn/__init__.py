# SPDX-License-Identifier: Apache-2.0
"""The client of the Tagbahn service registry. Start with `Client`."""

from ._client import Client
from ._errors import InvalidArgument, NoInstances, NotFound, RegistryError, Unauthorized, Unavailable
from ._registration import Registration
from ._result import Instance, Locality, Result
from ._target import Conditions
from ._watch import Watch

__all__ = [
    "Client",
    "Conditions",
    "Instance",
    "InvalidArgument",
    "Locality",
    "NoInstances",
    "NotFound",
    "Registration",
    "RegistryError",
    "Result",
    "Unauthorized",
    "Unavailable",
    "Watch",
]
