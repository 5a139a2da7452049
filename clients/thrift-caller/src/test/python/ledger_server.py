# SPDX-License-Identifier: Apache-2.0
"""The Python twin of LedgerServer.java. Arguments: NAME PORT JOURNAL SERVER WIRE [PEM-FILE]."""

import os
import ssl
import sys
import threading

from ledger import Ledger
from ledger.ttypes import Refused
from thrift.protocol import TBinaryProtocol, TCompactProtocol
from thrift.server import TServer
from thrift.TMultiplexedProcessor import TMultiplexedProcessor
from thrift.transport import TSocket, TSSLSocket, TTransport

name, port, journal, kind, wire, *pem = sys.argv[1:]


class Handler:
    def run(self, call_id: str, action: str) -> str | None:
        self.note(call_id)
        if action == "refuse":
            raise Refused("no")
        if action == "crash":
            raise RuntimeError("crash")
        if action == "die":
            os._exit(1)
        if action == "hang":
            threading.Event().wait()
        return None if action == "nothing" else name

    def echo(self, data: bytes) -> bytes:
        return data

    def note(self, call_id: str) -> None:
        with open(journal, "a", encoding="utf-8") as file:
            file.write(call_id + "\n")


if pem:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem[0])
    listener = TSSLSocket.TSSLServerSocket("127.0.0.1", int(port), ssl_context=context)
else:
    listener = TSocket.TServerSocket("127.0.0.1", int(port))
listener.listen()
listener.listen = lambda: None

processor = Ledger.Processor(Handler())
if "multiplexed" in wire:
    processor, ledger = TMultiplexedProcessor(), processor
    processor.registerProcessor("ledger", ledger)
server = getattr(TServer, kind)(
    processor,
    listener,
    TTransport.TFramedTransportFactory() if "framed" in wire else TTransport.TBufferedTransportFactory(),
    TCompactProtocol.TCompactProtocolFactory() if "compact" in wire else TBinaryProtocol.TBinaryProtocolFactory(),
)
if kind == "TThreadPoolServer":
    server.setNumThreads(2)
threading.Thread(target=server.serve, daemon=True).start()
print(listener.handle.getsockname()[1], flush=True)
sys.stdin.read()
os._exit(0)
