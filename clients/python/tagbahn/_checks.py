# SPDX-License-Identifier: Apache-2.0
"""Checks of the caller's arguments. The registry checks their meaning; these make sure that they can be sent."""

import re
from collections.abc import Callable, Iterable, Mapping
from typing import NamedTuple, TypeVar

from ._errors import InvalidArgument

Value = TypeVar("Value")

ADDRESS = re.compile(r"(?:\[([0-9A-Fa-f:.]+)\]|([\w.-]+)):(\d{1,5})", re.ASCII)


class Address(NamedTuple):
    host: str
    port: int

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


def address(field: str, value: object) -> Address:
    parts = ADDRESS.fullmatch(text(field, value).strip())
    if not parts or not 1 <= int(parts[3]) <= 65535:
        raise InvalidArgument(field, f"must be HOST:PORT with a port from 1 to 65535, got {value!r}")
    return Address(parts[1] or parts[2], int(parts[3]))


def text(field: str, value: object) -> str:
    if not isinstance(value, str):
        raise InvalidArgument(field, f"must be a string, got {type(value).__name__}")
    try:
        value.encode()
    except UnicodeEncodeError:
        raise InvalidArgument(field, "must be valid Unicode") from None
    return value


def optional_text(field: str, value: object) -> str | None:
    return None if value is None else text(field, value)


def optional_document(field: str, value: object) -> bytes | None:
    if value is None or isinstance(value, bytes):
        return value
    if not isinstance(value, str):
        raise InvalidArgument(field, f"must be the document itself, as a string or bytes, got {type(value).__name__}")
    return text(field, value).encode()


def texts(field: str, values: object) -> tuple[str, ...]:
    if isinstance(values, str | Mapping) or not isinstance(values, Iterable):
        raise InvalidArgument(field, f"must be a list of strings, got {values!r}")
    return tuple(text(f"{field}[{index}]", value) for index, value in enumerate(values))


def mapping(field: str, values: object, check: Callable[[str, object], Value]) -> dict[str, Value]:
    if values is None:
        return {}
    if not isinstance(values, Mapping):
        raise InvalidArgument(field, f"must be a dictionary, got {values!r}")
    return {text(field, key): check(f"{field}.{key}", value) for key, value in values.items()}


def integer(field: str, value: object, least: int, most: int) -> int:
    if isinstance(value, bool) or not isinstance(value, int) or not least <= value <= most:
        raise InvalidArgument(field, f"must be an integer from {least} to {most}, got {value!r}")
    return value


def boolean(field: str, value: object) -> bool:
    if not isinstance(value, bool):
        raise InvalidArgument(field, f"must be True or False, got {value!r}")
    return value


def port(field: str, value: object) -> int:
    return integer(field, value, 1, 65535)


def seconds(field: str, value: object) -> float:
    if isinstance(value, bool) or not isinstance(value, int | float) or not 0.001 <= value <= 86400:
        raise InvalidArgument(field, f"must be a number from 0.001 to 86400, got {value!r}")
    return value
