# SPDX-License-Identifier: Apache-2.0
"""The token and the TLS settings, which come from options or the environment, and follow changes to their files."""

import math
import os
import re
import ssl
import time
from collections.abc import Callable

from . import _checks
from ._errors import InvalidArgument, log

File = str | os.PathLike[str]

TOKEN_FILE_BYTES_MAX = 64 * 1024
RELOAD_SECONDS = 1.0


def variable(name: str) -> str | None:
    """Reads TAGBAHN_<name>. An empty value counts as unset."""
    return os.environ.get(f"TAGBAHN_{name}", "").strip() or None


def token_source(token: str | None, token_file: File | None) -> Callable[[], str | None]:
    if token is not None and token_file is not None:
        raise InvalidArgument("token", "cannot be used together with token_file")
    if token is None and token_file is None:
        token = variable("TOKEN")
        token_file = None if token else variable("TOKEN_FILE")
    if token_file is not None:
        return TokenFile(token_file).current
    fixed = (_checks.optional_text("token", token) or "").strip() or None
    return lambda: fixed


class TokenFile:
    """Reads its file again at most once a second. If that fails, the previous token stays in use."""

    def __init__(self, file: File) -> None:
        self._file = os.path.abspath(file)
        self._token = self._read()
        self._read_at = -math.inf

    def current(self) -> str:
        if time.monotonic() - self._read_at >= RELOAD_SECONDS:
            self._read_at = time.monotonic()
            try:
                self._token = self._read()
            except InvalidArgument as error:
                log.debug("keeping the previous token: %s", error)
        return self._token

    def _read(self) -> str:
        try:
            with open(self._file, "rb") as file:
                content = file.read(TOKEN_FILE_BYTES_MAX + 1)
        except OSError as error:
            raise InvalidArgument("token_file", f"cannot read {self._file}: {error.strerror}") from None
        lines = [line.strip() for line in content.decode("utf-8-sig", "replace").splitlines()]
        tokens = [line for line in lines if line and not line.startswith("#")]
        if len(content) > TOKEN_FILE_BYTES_MAX or len(tokens) != 1 or not re.fullmatch("[!-~]+", tokens[0]):
            raise InvalidArgument("token_file", f"{self._file} must hold exactly one token, in at most 64 KiB")
        return tokens[0]


def tls_source(
    tls: bool | None, ca: File | None, cert: File | None, key: File | None
) -> Callable[[], ssl.SSLContext | None]:
    if tls is not None:
        _checks.boolean("tls", tls)
    if (cert is None) != (key is None):
        raise InvalidArgument("tls_cert", "must be given together with tls_key")
    if tls is False:
        if ca or cert:
            raise InvalidArgument("tls", "cannot be False together with tls_ca or tls_cert")
        return lambda: None
    ca = ca or variable("TLS_CA")
    return TlsFiles(ca, cert, key).current if tls or ca or cert or tls_variable() else lambda: None


def tls_variable() -> bool:
    """Refuses other words, because taking one for "off" would send the token unencrypted."""
    word = (variable("TLS") or "false").lower()
    if word not in ("true", "yes", "on", "1", "false", "no", "off", "0"):
        raise InvalidArgument("TAGBAHN_TLS", f"must be true or false, got {word!r}")
    return word in ("true", "yes", "on", "1")


class TlsFiles:
    """Reads its files again for each new connection. If that fails, the previous certificates stay in use."""

    def __init__(self, ca: File | None, cert: File | None, key: File | None) -> None:
        self._ca, self._cert, self._key = (os.path.abspath(file) if file else None for file in (ca, cert, key))
        self._context = self._read()

    def current(self) -> ssl.SSLContext:
        try:
            self._context = self._read()
        except InvalidArgument as error:
            log.warning("keeping the previous certificates: %s", error)
        return self._context

    def _read(self) -> ssl.SSLContext:
        try:
            context = ssl.create_default_context(cafile=self._ca)
        except OSError as error:
            raise InvalidArgument("tls_ca", f"cannot read PEM certificates from {self._ca}: {error}") from None
        try:
            if self._cert:
                # Without a password, OpenSSL would ask for that of an encrypted key on the terminal.
                context.load_cert_chain(self._cert, self._key, password="")
        except OSError as error:
            raise InvalidArgument("tls_cert", f"cannot use {self._cert} with {self._key}: {error}") from None
        return context
