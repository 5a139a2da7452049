# SPDX-License-Identifier: Apache-2.0
"""Servers that misbehave in ways that a node of this build cannot be made to."""

import contextlib
import os
import random
import socketserver
import struct

SEED = int(os.environ.get("SEED", "1"))


class StatusOnlyNode(socketserver.StreamRequestHandler):
    """Knows only `status`."""

    STATUS = b"\x0c\0\0" + b"\x0b\0\x01\0\0\0\x03old" + b"\x0a\0\x08" + bytes(8) + b"\0\0"
    UNKNOWN_METHOD = b"\x0b\0\x01\0\0\0\x0eunknown method" + b"\x08\0\x02\0\0\0\x01" + b"\0"

    def handle(self):
        with contextlib.suppress(OSError):
            while size := self.rfile.read(4):
                request = self.rfile.read(*struct.unpack("!I", size))
                (name_bytes,) = struct.unpack_from("!I", request, 4)
                method = request[8 : 8 + name_bytes].decode()
                reply = self.reply(method, request[4 : 12 + name_bytes])
                self.wfile.write(struct.pack("!I", len(reply)) + reply)

    def reply(self, method, name_and_sequence):
        if method == "status":
            return b"\x80\x01\0\x02" + name_and_sequence + self.STATUS
        return b"\x80\x01\0\x03" + name_and_sequence + self.UNKNOWN_METHOD


class GarblingNode(StatusOnlyNode):
    """Cuts its responses short, and sometimes appends random bytes."""

    randomness = random.Random(SEED)

    def reply(self, method, name_and_sequence):
        reply = super().reply(method, name_and_sequence)
        kept = reply[: self.randomness.randrange(len(reply) + 20)]
        return kept + self.randomness.randbytes(self.randomness.randrange(9))


class RestartingNode(StatusOnlyNode):
    """Lists an instance, restarts empty, lists the instance again, refuses a lookup, and then lists nothing."""

    INSTANCE = b"\x0b\0\x01\0\0\0\x04lost\x0b\0\x02\0\0\0\x05cards\x0b\0\x03\0\0\0\x01h\x08\0\x04\0\0\0\x01\0"
    PEER = b"\x0c\0\x01\x08\0\x01\x7f\0\0\x01\0" + b"\x08\0\x02\0\0\0\x01" + b"\x0c\0\x03" + INSTANCE + b"\0"
    LISTED = b"\x0c\0\0" + b"\x0d\0\x01\x0b\x0f\0\0\0\x01" + b"\0\0\0\x05cards" + b"\x0c\0\0\0\x01" + PEER + b"\0\0"
    NO_PEERS = b"\x0c\0\x01" + b"\x0b\0\x01\0\0\0\x01-\x0b\0\x02\0\0\0\x01-" + b"\0\0"
    INVALID_ARGUMENT = b"\x0c\0\x02" + NO_PEERS[3:]
    SCRIPT = (LISTED, None, NO_PEERS, LISTED, INVALID_ARGUMENT, NO_PEERS)

    def reply(self, method, name_and_sequence):
        if method != "tagDiscover":
            return super().reply(method, name_and_sequence)
        result = next(self.server.script)
        if result is None:
            raise ConnectionResetError
        return b"\x80\x01\0\x02" + name_and_sequence + result


class SlowNode(StatusOnlyNode):
    """Answers lookups only once the server's barrier is full, and records the connections that sent them."""

    NO_MEMBERS = b"\x0f\0\0" + b"\x0c\0\0\0\0" + b"\0"

    def reply(self, method, name_and_sequence):
        if method == "members":
            return b"\x80\x01\0\x02" + name_and_sequence + self.NO_MEMBERS
        if method != "tagDiscover":
            return super().reply(method, name_and_sequence)
        self.server.connections.add(self)
        self.server.barrier.wait()
        return b"\x80\x01\0\x02" + name_and_sequence + RestartingNode.LISTED

    def finish(self):
        super().finish()
        self.server.closed.add(self)
