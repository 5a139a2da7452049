# SPDX-License-Identifier: Apache-2.0
"""The token and the TLS settings, which come from options or the environment, and follow changes to their files."""

import base64
import math
import os
import re
import ssl
import time
from collections.abc import Callable
from typing import Generic, TypeVar

from . import _checks
from ._errors import InvalidArgument, log

File = str | os.PathLike[str]
Value = TypeVar("Value")

TOKEN_FILE_BYTES_MAX = 64 * 1024
RELOAD_SECONDS = 1.0
CERTIFICATE = re.compile(rb"-----BEGIN CERTIFICATE-----([^-]+)-----END")
# The ssl module does not expose a local certificate's validity, which is its first sequence of two times (RFC 5280).
VALIDITY = re.compile(rb"\x30[\x1e\x20\x22]" + 2 * rb"(?:\x17\x0d|\x18\x0f)(\d{12}|\d{14})Z")


def variable(name: str) -> str | None:
    """Reads TAGBAHN_<name>. An empty value counts as unset."""
    return os.environ.get(f"TAGBAHN_{name}", "").strip() or None


class Reloaded(Generic[Value]):
    """A value from files. If a reload fails, it keeps the last good value, logs the cause once and tries again."""

    def __init__(self, name: str, read: Callable[[], Value], interval_seconds: float) -> None:
        self._name, self._read, self._interval_seconds = name, read, interval_seconds
        self._value = read()
        self._read_at = -math.inf
        self._failure: str | None = None

    def current(self) -> Value:
        if time.monotonic() - self._read_at >= self._interval_seconds:
            self._read_at = time.monotonic()
            try:
                self._value = self._read()
                self._failure = None
            except InvalidArgument as error:
                failure = str(error)
                if failure != self._failure:
                    self._failure = failure
                    log.warning("cannot reload %s; keeping the last good version and retrying: %s", self._name, error)
        return self._value


def token_source(token: str | None, token_file: File | None) -> Callable[[], str | None]:
    if token is not None and token_file is not None:
        raise InvalidArgument("token", "cannot be used together with token_file")
    if token is None and token_file is None:
        token = variable("TOKEN")
        token_file = None if token else variable("TOKEN_FILE")
    if token_file is not None:
        file = os.path.abspath(token_file)
        return Reloaded("the token", lambda: read_token(file), RELOAD_SECONDS).current
    fixed = (_checks.optional_text("token", token) or "").strip() or None
    return lambda: fixed


def read_token(path: str) -> str:
    try:
        with open(path, "rb") as file:
            content = file.read(TOKEN_FILE_BYTES_MAX + 1)
    except OSError as error:
        raise InvalidArgument("token_file", f"cannot read {path}: {error.strerror}") from None
    lines = [line.strip() for line in content.decode("utf-8-sig", "replace").splitlines()]
    tokens = [line for line in lines if line and not line.startswith("#")]
    if len(content) > TOKEN_FILE_BYTES_MAX or len(tokens) != 1 or not re.fullmatch("[!-~]+", tokens[0]):
        raise InvalidArgument("token_file", f"{path} must hold exactly one token, in at most 64 KiB")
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
    if not (tls or ca or cert or tls_variable()):
        return lambda: None
    return Reloaded("the TLS files", TlsFiles(ca, cert, key).read, interval_seconds=0).current


def is_tls_off(tls: bool | None) -> bool:
    """Whether the user has turned TLS off explicitly. It is asked only if TLS is not in use."""
    return tls is False or tls_variable() is False


def tls_variable() -> bool | None:
    """Refuses other words, because taking one for "off" would send the token unencrypted."""
    word = (variable("TLS") or "").lower()
    if not word:
        return None
    if word not in ("true", "yes", "on", "1", "false", "no", "off", "0"):
        raise InvalidArgument("TAGBAHN_TLS", f"must be true or false, got {word!r}")
    return word in ("true", "yes", "on", "1")


class TlsFiles:
    """Creates the TLS context for each new connection. Only a valid certificate replaces a valid one."""

    def __init__(self, ca: File | None, cert: File | None, key: File | None) -> None:
        self._ca, self._cert, self._key = (os.path.abspath(file) if file else None for file in (ca, cert, key))
        self._chain: bytes | None = None

    def read(self) -> ssl.SSLContext:
        try:
            context = ssl.create_default_context(cafile=self._ca)
        except OSError as error:
            raise InvalidArgument("tls_ca", f"cannot read PEM certificates from {self._ca}: {error}") from None
        try:
            if self._cert:
                # Without a password, OpenSSL would ask for that of an encrypted key on the terminal.
                context.load_cert_chain(self._cert, self._key, password="")
                self._check_renewal(self._cert)
        except (OSError, ValueError) as error:
            raise InvalidArgument("tls_cert", f"cannot use {self._cert} with {self._key}: {error}") from None
        return context

    def _check_renewal(self, path: str) -> None:
        with open(path, "rb") as file:
            chain = file.read()
        if self._chain is not None and is_valid_now(self._chain) and not is_valid_now(chain):
            raise ValueError("a certificate has expired or is not valid yet")
        self._chain = chain


def is_valid_now(chain: bytes) -> bool:
    now = time.strftime("%Y%m%d%H%M%S", time.gmtime()).encode()
    periods = (VALIDITY.search(base64.b64decode(block)) for block in CERTIFICATE.findall(chain))
    return all(with_century(period[1]) <= now <= with_century(period[2]) for period in periods if period)


def with_century(digits: bytes) -> bytes:
    """In a certificate, a year of two digits lies between 1950 and 2049."""
    if len(digits) == len("YYYYMMDDhhmmss"):
        return digits
    return (b"20" if digits < b"50" else b"19") + digits
