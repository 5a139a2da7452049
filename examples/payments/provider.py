# SPDX-License-Identifier: Apache-2.0
"""A payment provider like Provider.java. The node converts its description, so it needs no Java."""

import os
import signal
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

import tagbahn

if len(sys.argv) != 5:
    sys.exit("usage: provider.py REGISTRY NAME DESCRIPTION-FILE PORT")
registry_address, name, description, port = sys.argv[1:]


class Charge(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"  # Keeps connections alive.
    disable_nagle_algorithm = True

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", "0")))
        url = urlsplit(self.path)
        if url.path != "/charge":
            self.send_error(404)
            return
        receipt = f"paid {name} in {dict(parse_qsl(url.query)).get('currency', '')}".encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(receipt)))
        self.end_headers()
        self.wfile.write(receipt)


stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
host = os.environ.get("LISTEN_HOST", "127.0.0.1")
server = ThreadingHTTPServer((host, int(port)), Charge)
threading.Thread(target=server.serve_forever, daemon=True).start()
address = f"{host}:{server.server_port}"

with tagbahn.Client(registry_address) as registry:
    registry.register(name, address, description=Path(description).read_text("utf-8"))
    print("ready", address, flush=True)
    stopping.wait()
time.sleep(5)  # Keep serving until the callers have noticed, and the longest charge has ended.
