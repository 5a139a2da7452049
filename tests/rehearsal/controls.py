# SPDX-License-Identifier: Apache-2.0
"""Shows, without Tagbahn, that the losses which the report excuses come from the callers' own design."""

import socket
import struct
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from callers import CALLERS, Needs
from registry import Registry

NOERROR, SERVFAIL = 0, 2
TYPE_A = b"\0\1"
REQUESTS = 6


class Service(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response_only(200)
        self.end_headers()


class NameServer:
    """Resolves every name to 127.0.0.1 with a TTL of one second, unless its response code is set to an error."""

    def __init__(self, host: str) -> None:
        self.code = NOERROR
        self._socket = socket.socket(type=socket.SOCK_DGRAM)
        self._socket.bind((host, 53))
        threading.Thread(target=self._serve, daemon=True).start()

    def _serve(self) -> None:
        while True:
            query, client = self._socket.recvfrom(512)
            question = query[12 : query.index(0, 12) + 5]
            answers = int(self.code == NOERROR and question[-4:-2] == TYPE_A)
            header = query[:2] + struct.pack("!5H", 0x8580 | self.code, 1, answers, 0, 0)
            record = struct.pack("!3HIH4B", 0xC00C, 1, 1, 1, 4, 127, 0, 0, 1)
            self._socket.sendto(header + question + record * answers, client)


def run(registry: Registry) -> tuple[str, bool]:
    """Puts name servers at the nodes' addresses. Returns the report, and whether each caller needs what it claims."""
    servers = [NameServer(node.host) for node in registry.nodes]
    threading.Thread(target=ThreadingHTTPServer(("127.0.0.1", 8080), Service).serve_forever, daemon=True).start()
    callers = [caller for caller in CALLERS.values() if caller.needs is not Needs.NOTHING]
    for caller in callers:
        caller.start(registry)
        caller.await_target("cards")

    lines, passed = [f"controls: failures in {REQUESTS} requests, with stub name servers in place of the nodes"], True
    for failing in 0, 1, len(servers):
        for server in servers[:failing]:
            server.code = SERVFAIL
        lost = {caller.name: 0 for caller in callers}
        for _ in range(REQUESTS):
            time.sleep(2)  # nginx keeps an answer for up to a second beyond its TTL
            for caller in callers:
                lost[caller.name] += not caller.reaches("cards")
        counts = ", ".join(f"{name} {count}" for name, count in lost.items())
        lines.append(f"SERVFAIL from {failing} of {len(servers)} servers: {counts}")
        for caller in callers:
            if caller.needs.is_met(len(servers) - failing, len(servers)) == bool(lost[caller.name]):
                lines.append(f"FAILED: that contradicts {caller.needs} of {caller.name}")
                passed = False
    return "\n".join([*lines, ""]), passed
