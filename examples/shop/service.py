# SPDX-License-Identifier: Apache-2.0
"""A web service that registers itself, renews its lease, and responds with its name and version.

Usage: python3 service.py REGISTRY_URL NAME VERSION HOST:PORT [TAGS-FILE]

TAGS-FILE holds a description, as `tagbahn to-tags` prints it.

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
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import Request, urlopen

registry, name, version, address, *tags_files = sys.argv[1:]
tags = [tag for file in tags_files for tag in Path(file).read_text("utf-8").splitlines()]
host, port = address.rsplit(":", 1)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{name}-v{version}\n".encode())

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", "0")))
        self.do_GET()


def put(path: str, body: str = "") -> bytes:
    token = Path(os.environ["TAGBAHN_TOKEN_FILE"]).read_text().strip()
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    with urlopen(Request(registry + path, body.encode(), headers, method="PUT"), timeout=30) as response:
        return bytes(response.read())


server = ThreadingHTTPServer((host, int(port)), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()

address = f"{host}:{server.server_port}"
instance = "/v1/instances/" + quote(f"{name}/{address}", safe="")
metadata = {"version": version}
registration = {"service": name, "host": host, "port": server.server_port, "tags": tags, "metadata": metadata}
generation: int | None = None  # None until it has registered, and 0 while another process holds the id
interval = 1.0
while True:
    try:
        if generation is None:
            grant = json.loads(put(instance, json.dumps(registration)))
            generation, interval = grant["generation"], grant["heartbeatMillis"] / 1000
            print("registered at", address, flush=True)
        else:
            put(f"{instance}/lease?generation={generation}")
    except HTTPError as error:
        if error.code == 409:
            generation = 0
            print("another process has registered this id; standing by", flush=True)
        elif error.code == 404 and generation is not None:  # The id is free.
            generation = None
        elif error.code not in (429, 503):
            raise
    time.sleep(interval)
