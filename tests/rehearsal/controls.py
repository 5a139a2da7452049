# SPDX-License-Identifier: Apache-2.0
"""Shows, without Tagbahn, which requests the callers lose by their own design."""

import json
import socket
import struct
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import machine
from callers import ADDRESSES, CALLERS, Caller, Needs, by_path, example, haproxy
from registry import Registry

NOERROR, SERVFAIL = 0, 2
TYPE_A, TYPE_SRV = 1, 33
QUESTION_NAME = b"\xc0\x0c"
SRV_TARGET = b"\4stub\7tagbahn\0"
RECORD_DATA = {TYPE_A: socket.inet_aton("127.0.0.1"), TYPE_SRV: struct.pack("!3H", 0, 100, 8080) + SRV_TARGET}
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
            record_type = int.from_bytes(question[-4:-2])
            found = self.code == NOERROR and record_type in RECORD_DATA
            answers = [_record(QUESTION_NAME, record_type)] if found else []
            additional = [_record(SRV_TARGET, TYPE_A)] if found and record_type == TYPE_SRV else []
            header = query[:2] + struct.pack("!5H", 0x8580 | self.code, 1, len(answers), 0, len(additional))
            self._socket.sendto(b"".join([header, question, *answers, *additional]), client)


def _start_consul(servers: list[NameServer]) -> None:
    """Stands in for the balancer: lists one instance of every service, unless all name servers fail."""
    instance = {"Node": {}, "Service": {"ID": "stub", "Address": "127.0.0.1", "Port": 8080}, "Checks": []}

    class Consul(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response_only(200 if any(server.code == NOERROR for server in servers) else 503)
            self.end_headers()
            self.wfile.write(json.dumps([instance] if self.path.startswith("/v1/health/") else {}).encode())

        def do_PUT(self) -> None:
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            self.do_GET()

    stub = ThreadingHTTPServer((ADDRESSES["spring-consul"], 8500), Consul)
    threading.Thread(target=stub.serve_forever, daemon=True).start()


def _record(name: bytes, record_type: int) -> bytes:
    data = RECORD_DATA[record_type]
    return name + struct.pack("!2HIH", record_type, 1, 1, len(data)) + data


def run(registry: Registry) -> tuple[str, bool]:
    """Puts name servers at the nodes' addresses. Returns the report, and whether each caller needs what it claims."""
    servers = [NameServer(node.host) for node in registry.nodes]
    threading.Thread(target=ThreadingHTTPServer(("127.0.0.1", 8080), Service).serve_forever, daemon=True).start()
    _start_consul(servers)
    callers = [caller for caller in CALLERS.values() if caller.needs is not Needs.NOTHING]
    for caller in callers:
        caller.start(registry)
        caller.await_target("cards")
    with_hold = _start_haproxy("with-hold", 7201, registry, {})
    without_hold = _start_haproxy("without-hold", 7202, registry, {"hold other .*": ""})

    lines, passed = [f"controls: failures in {REQUESTS} requests, with stub servers in place of the nodes"], True
    for failing in 0, 1, len(servers):
        for server in servers[:failing]:
            server.code = SERVFAIL
        lost = {caller.name: 0 for caller in callers}
        for _ in range(REQUESTS):
            time.sleep(2)  # nginx keeps an answer for up to a second beyond its TTL
            for caller in callers:
                lost[caller.name] += not caller.reaches("cards")
        counts = ", ".join(f"{name} {count}" for name, count in lost.items())
        lines.append(f"Errors from {failing} of {len(servers)} servers: {counts}")
        for caller in callers:
            if caller.needs.is_met(len(servers) - failing, len(servers)) == bool(lost[caller.name]):
                lines.append(f"FAILED: that contradicts {caller.needs} of {caller.name}")
                passed = False

    machine.wait_until("HAProxy without 'hold other' drops its servers", lambda: not without_hold.reaches("payment"))
    if machine.holds_within(10, lambda: not with_hold.reaches("payment")):
        lines.append("FAILED: HAProxy dropped its servers despite 'hold other'")
        passed = False
    else:
        lines.append("Lasting SERVFAIL: HAProxy kept its servers only with 'hold other'")
    return "\n".join([*lines, ""]), passed


def _start_haproxy(name: str, port: int, registry: Registry, changes: dict[str, str]) -> Caller:
    over_udp = f"nameserver stub {registry.nodes[-1].host}:53"
    haproxy(name, example("haproxy.cfg", {"nameserver node1 .*": over_udp, ":8080": f":{port}", **changes}))
    caller = Caller(name, by_path(port))
    caller.await_target("payment")
    return caller
