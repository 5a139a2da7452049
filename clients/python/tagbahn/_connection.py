# SPDX-License-Identifier: Apache-2.0
"""Framed binary Thrift over one socket. The Thrift library only encodes, because its transports have no deadlines."""

import ipaddress
import math
import socket
import ssl
import struct
import time
from collections.abc import Callable
from typing import Any

from thrift.protocol.TBinaryProtocol import TBinaryProtocol
from thrift.Thrift import TApplicationException, TMessageType
from thrift.transport.TTransport import TMemoryBuffer

from . import Discovery, ttypes
from ._errors import from_wire
from ._host import Endpoint, Host, seconds_until
from ._wakeup import Wakeup

FRAME_BYTES_MAX = 16_384_000
CHECK_SECONDS = 1.0
"""How often a long poll checks whether it was stopped, and whether a ping is due or late."""


class CannotRun(ConnectionError):
    """The node responded, but does not know the method or failed in it."""


class Moved(ConnectionError):
    """A long poll was given up, because the client has found a node with a majority."""


class Unencrypted(ConnectionError):
    """The token may not be sent to this node."""


class Connection:
    """A connection to one node, for one thread at a time. Deadlines are times of `time.monotonic`.

    A method raises RegistryError if the node refused the call. After an OSError, the connection must be closed,
    unless the error is a timeout and `node_may_be_busy` holds.
    """

    def __init__(self, host: Host, endpoint: Endpoint, tls: ssl.SSLContext | None, connect_seconds: float) -> None:
        self.endpoint = endpoint
        self.node_is_ready = False
        self.node_has_majority = True
        self.status_at = -math.inf
        self._host = host
        self._tls = tls
        self._socket = host.open(endpoint, connect_seconds)
        self._received = bytearray()
        self._sequence = 0
        self._heard_at = 0.0
        self._unanswered_since = math.inf
        self._is_sending = False
        self._ping: int | None = None  # The sequence number of the ping whose response is awaited.
        self._pinged_at = time.monotonic()

    def require_loopback(self) -> None:
        """Closes the connection, before anything is sent, if it leads beyond loopback."""
        try:
            peer = ipaddress.ip_address(self._socket.getpeername()[0])
            if not (getattr(peer, "ipv4_mapped", None) or peer).is_loopback:
                raise Unencrypted(
                    "the connection is unencrypted, so others on the network could read the token; use TLS (tls_ca or"
                    " TAGBAHN_TLS_CA), or turn it off explicitly with tls=False or TAGBAHN_TLS=false"
                )
        except OSError:
            self.close()
            self.failed()
            raise

    def handshake(self, deadline: float) -> None:
        """Sets up TLS, and asks for the node's status. It sends no token."""
        host, tls = self._host, self._tls
        try:
            self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if tls:
                self._socket.settimeout(seconds_until(deadline))
                self._socket = tls.wrap_socket(self._socket, server_hostname=host.address.host)
            status = self.call("status", ttypes.CallContext(), deadline)
        except BaseException as error:
            self.close()
            self.failed()
            if isinstance(error, TimeoutError):
                host.pace.timed_out(time.monotonic() - self._pinged_at)
            if not tls and isinstance(error, ConnectionError):
                raise ConnectionError(f"{error} (if it uses TLS, set tls_ca or TAGBAHN_TLS_CA)") from error
            raise
        self._ping_answered(status)
        self.node_id: str = status.id
        self.node_started_at: float = time.monotonic() - status.uptimeMillis / 1000

    @property
    def silent_seconds(self) -> float:
        return time.monotonic() - self._heard_at

    @property
    def node_may_be_busy(self) -> bool:
        """Whether the node's load explains a timeout. A new connection would then only add to that load."""
        is_in_time = max(0, time.monotonic() - self._unanswered_since) < self._host.pace.busy_silence_seconds
        return is_in_time and not self._is_sending and not self._host.has_several_endpoints

    def call(self, method: str, request: Any, deadline: float) -> Any:
        return self._receive(method, self._send(method, request, deadline), deadline)

    def refresh_status(self, deadline: float, since: float) -> None:
        """Asks for the node's status, unless it has sent one since that time."""
        if self.status_at < since:
            self._pinged_at = time.monotonic()
            self._ping_answered(self.call("status", ttypes.CallContext(), deadline))

    def poll(self, method: str, request: Any, deadline: float, stop: Wakeup, has_moved: Callable[[], bool]) -> Any:
        """Makes a long poll. A frozen node looks like one with nothing to report, so the node is pinged meanwhile."""
        sequence = self._send(method, request, deadline)
        self._pinged_at = time.monotonic()
        pace = self._host.pace
        try:
            while True:
                try:
                    return self._receive(method, sequence, min(deadline, time.monotonic() + CHECK_SECONDS))
                except TimeoutError:
                    now = time.monotonic()
                    if stop.is_stopped or now >= deadline:
                        raise
                    if has_moved():
                        raise Moved("the node reaches no majority of its cluster") from None
                    if self._ping is None and now - self._pinged_at >= pace.interval_seconds:
                        self._ping, self._pinged_at = self._send("status", ttypes.CallContext(), deadline), now
                    elif self._ping is not None and now - max(self._pinged_at, self._heard_at) >= pace.timeout_seconds:
                        pace.timed_out(now - self._pinged_at)
                        raise
        finally:
            self._ping = None  # Its response may now lie unread for a while, which says nothing about the node.

    def failed(self) -> None:
        """Makes the next connection try the host's other IP addresses first."""
        self._host.failed(self.endpoint)

    def close(self) -> None:
        self._socket.close()

    def _ping_answered(self, status: Any) -> None:
        self._ping = None
        if status:
            self.status_at, self.node_is_ready = time.monotonic(), status.ready
            self.node_has_majority = status.hasMajority is not False  # Earlier releases do not tell.
        requested_millis = getattr(status, "pingMillis", None) or 0
        self._host.pace.responded(time.monotonic() - self._pinged_at, requested_millis / 1000)

    def _send(self, method: str, request: Any, deadline: float) -> int:
        self._sequence = (self._sequence + 1) % 2**31
        buffer = TMemoryBuffer()
        protocol = TBinaryProtocol(buffer)
        protocol.writeMessageBegin(method, TMessageType.CALL, self._sequence)
        getattr(Discovery, f"{method}_args")(request).write(protocol)
        message = buffer.getvalue()
        self._socket.settimeout(seconds_until(deadline))
        self._unanswered_since = min(self._unanswered_since, time.monotonic())
        self._is_sending = True
        self._socket.sendall(struct.pack("!I", len(message)) + message)
        self._is_sending = False
        return self._sequence

    def _receive(self, method: str, sequence: int, deadline: float) -> Any:
        result = None
        while result is None:
            frame = self._read_frame(deadline)
            if self._ping is not None and (pong := decode(frame, "status", self._ping)) is not None:
                self._ping_answered(getattr(pong, "success", None))
            else:
                result = decode(frame, method, sequence)
        if isinstance(result, TApplicationException):
            raise CannotRun(f"the node cannot run {method}: {result.message}")
        for field, value in vars(result).items():
            if field != "success" and value is not None:
                raise from_wire(value)
        if getattr(result, "success", True) is None:
            raise ConnectionError(f"the response to {method} has no result")
        return getattr(result, "success", None)

    def _read_frame(self, deadline: float) -> bytes:
        self._fill(4, deadline)
        (size,) = struct.unpack_from("!I", self._received)
        if size > FRAME_BYTES_MAX:
            raise ConnectionError("the response is not a Thrift frame; check the port and the TLS settings")
        self._fill(4 + size, deadline)
        frame = bytes(self._received[4 : 4 + size])
        del self._received[: 4 + size]
        return frame

    def _fill(self, size: int, deadline: float) -> None:
        while len(self._received) < size:
            self._socket.settimeout(seconds_until(deadline))
            data = self._socket.recv(65536)
            if not data:
                raise ConnectionError("the node closed the connection")
            self._received += data
            self._heard_at = time.monotonic()
            self._unanswered_since = math.inf


def decode(frame: bytes, method: str, sequence: int) -> Any:
    """Returns the result of the call with this sequence number, or None if the frame answers another call."""
    # Not the accelerated protocol: before Thrift 0.25, deep nesting makes it crash the process (CVE-2026-66858).
    protocol = TBinaryProtocol(TMemoryBuffer(frame), string_length_limit=len(frame), container_length_limit=len(frame))
    try:
        _, kind, answered = protocol.readMessageBegin()
        if answered != sequence:
            return None
        result = TApplicationException() if kind == TMessageType.EXCEPTION else getattr(Discovery, f"{method}_result")()
        result.read(protocol)
    except Exception as error:  # The library's errors have no common type.
        raise ConnectionError(f"the response is malformed: {error!r}") from error
    return result
