# SPDX-License-Identifier: Apache-2.0
"""Has the registry convert descriptions to tags."""

import functools

from . import ttypes
from ._errors import InvalidArgument, log
from ._nodes import Nodes

DESCRIPTIONS_MAX = 32


class Descriptions:
    """Remembers the tags of the descriptions that a client has used last. It is thread-safe without locks."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        # An entry is empty until its document has been converted.
        self._entry_of = functools.lru_cache(DESCRIPTIONS_MAX)(lambda _document, _provider: list[str]())

    def tags(self, document: bytes | None, provider: str | None, timeout_seconds: float) -> tuple[str, ...]:
        if document is None:
            if provider is not None:
                raise InvalidArgument("provider", "needs a description")
            return ()
        entry = self._entry_of(document, provider)
        if not entry:
            try:
                result = self._nodes.call("toTags", ttypes.ToTagsQuery(document, provider=provider), timeout_seconds)
            except InvalidArgument as error:
                field = "description" if error.field == "document" else error.field
                raise InvalidArgument(field, error.args[1]) from None
            for warning in result.warnings:
                log.warning("description: %s", warning)
            entry[:] = result.tags
        return tuple(entry)
