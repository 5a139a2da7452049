# SPDX-License-Identifier: Apache-2.0
"""A carrier like Provider.java. It reads the registry's address from TAGBAHN_REGISTRY."""

import signal
import sys
import threading
import time
from pathlib import Path

import tagbahn
from shipping import Carrier  # type: ignore[import-not-found]
from shipping.ttypes import Booking, Shipment, Undeliverable  # type: ignore[import-not-found]
from thrift.protocol.TBinaryProtocol import TBinaryProtocolFactory
from thrift.server.TServer import TThreadedServer
from thrift.transport.TSocket import TServerSocket
from thrift.transport.TTransport import TBufferedTransportFactory

if len(sys.argv) != 4:
    sys.exit("usage: provider.py NAME DESCRIPTION-FILE PORT")
name, description, port = sys.argv[1:]


class Handler:
    def book(self, shipment: Shipment) -> Booking:
        if shipment.destination == "Atlantis":
            raise Undeliverable("no route to Atlantis")
        return Booking(name)


listener = TServerSocket("127.0.0.1", int(port))
listener.listen()  # The port must be open before the registration.
listener.listen = lambda: None  # Otherwise serve() would open it again.
transports, protocols = TBufferedTransportFactory(), TBinaryProtocolFactory()
server = TThreadedServer(Carrier.Processor(Handler()), listener, transports, protocols, daemon=True)
threading.Thread(target=server.serve, daemon=True).start()
address = f"127.0.0.1:{listener.handle.getsockname()[1]}"

stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
with tagbahn.Client() as registry:
    registry.register(name, address, description=Path(description).read_text("utf-8"))
    print("ready", address, flush=True)
    stopping.wait()
time.sleep(5)  # Keep serving until the callers have noticed, and the longest call has ended.
