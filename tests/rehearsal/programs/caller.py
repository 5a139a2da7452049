# SPDX-License-Identifier: Apache-2.0
"""Answers /call/TARGET by calling an instance that the wheel picks. It also keeps instances of stock registered."""

import os
import sys
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import tagbahn

port, *stock = sys.argv[1:]
lease_seconds = float(os.environ["LEASE_SECONDS"])
registry = tagbahn.Client(caller="python")
for address in stock:
    registry.register("stock", address, tags=[os.environ["STOCK_TAG"]], lease_seconds=lease_seconds)
payments = registry.watch(concept="payment")


class Call(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        try:
            instance = payments.pick() if self.path == "/call/payment" else registry.discover("cards").pick()
            with urllib.request.urlopen(f"http://{instance.address}/") as response:
                status, body = 200, response.read()
        except Exception as error:
            status, body = 502, repr(error).encode()
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("127.0.0.1", int(port)), Call).serve_forever()
