# SPDX-License-Identifier: Apache-2.0
"""A web service that registers itself, renews its lease, and responds with its name and version.

Usage: python3 service.py REGISTRY_URL NAME VERSION HOST:PORT

It uses the registry's HTTP API so that the guides need nothing installed. In a real service, use a client library,
which also survives an outage of the registry.
"""

import json
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import quote
from urllib.request import Request, urlopen

registry, name, version, address = sys.argv[1:]
host, port = address.rsplit(":", 1)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{name}-v{version}\n".encode())


def put(path: str, body: str = "") -> bytes:
    token = Path(os.environ["TAGBAHN_TOKEN_FILE"]).read_text().strip()
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    with urlopen(Request(registry + path, body.encode(), headers, method="PUT"), timeout=30) as response:
        return bytes(response.read())


server = ThreadingHTTPServer((host, int(port)), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()

instance = "/v1/instances/" + quote(f"{name}/{address}", safe="")
registration = {"service": name, "host": host, "port": int(port), "metadata": {"version": version}}
grant = json.loads(put(instance, json.dumps(registration)))
print("registered", flush=True)
while True:
    time.sleep(grant["heartbeatMillis"] / 1000)
    put(f"{instance}/lease?generation={grant['generation']}")
