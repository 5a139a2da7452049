# SPDX-License-Identifier: Apache-2.0
"""The conformance scenario's service on the Python package."""

import logging
import os
import sys

import tagbahn


def report(kind: str, result: tagbahn.Result) -> None:
    sys.stdout.write(" ".join([kind, *(instance.id for instance in result.instances)]) + "\n")
    sys.stdout.flush()


name, lease_seconds = sys.argv[1:]
logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
with tagbahn.Client(locality=tagbahn.Locality(zone=os.environ.get("ZONE"))) as registry:
    registry.register(name, "127.0.0.1:9001", id=name, concepts=["card-payment"], lease_seconds=int(lease_seconds))
    registry.watch(concept="payment", on_change=lambda result: report("watch", result))
    for _ in sys.stdin:
        report("lookup", registry.discover(concept="payment"))
