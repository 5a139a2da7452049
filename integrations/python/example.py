# SPDX-License-Identifier: Apache-2.0
"""A service and its caller: registers under two tags, keeps the lease, puts an ontology, finds the service by name, by tag
and by what it means, watches it come and go, and leaves.

    ./tagbahn serve &          a node on 127.0.0.1:21300
    cp -r ../../thrift/target/clients/python gen
    python3 example.py
"""

import os
import ssl
import threading
import time

from client import RegistryClient
from registry import types

BOOK = "http://example.org/obras#Livro"
WORK = "http://example.org/obras#Obra"
HORROR_BOOK = f"<{BOOK}> <http://example.org/obras#temUmGenero> <http://example.org/obras#Terror>"
ONTOLOGY = f"<{BOOK}> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <{WORK}> ."
AUTHORITY = os.environ.get("TAGBAHN_TLS_CA")


def addresses(peers):
    return ", ".join(f"{peer.instance.host}:{peer.port}" for peer in peers)


with RegistryClient(
    os.environ.get("TAGBAHN_REGISTRY", "127.0.0.1:21300").split(","),
    tls=ssl.create_default_context(cafile=AUTHORITY) if AUTHORITY else None,
    caller="python-example",
    token=os.environ.get("TAGBAHN_TOKEN"),
) as registry:
    lease = registry.keep_registered(
        types.Instance(serviceName="bookshop", host="10.0.0.5", port=8080, locality=types.Locality(zone="z1")),
        [BOOK, HORROR_BOOK],
        lease_seconds=3,
        on_event=lambda event: print("lease:", event),
    )
    print(f"registered {lease.grant.instanceId}, heartbeat every {lease.grant.heartbeatMillis} ms")

    receipt = registry.put_ontology("http://example.org/obras", ONTOLOGY.encode(), "text/turtle")
    print(f"loaded an ontology with {receipt.info.triples} triples")

    print("bookshop at", addresses(registry.discover("bookshop").peers))
    for tag, peers in registry.tag_discover([HORROR_BOOK]).peers.items():
        print(tag, "at", addresses(peers))
    for match in registry.semantic_discover(WORK, explain=True).matches:
        print(match.tag, "because of", *match.explanation)

    gone = threading.Event()

    def changed(answer):
        peers = answer.peers.get("bookshop", [])
        print("watch update:", len(peers), "instances")
        if not peers:
            gone.set()

    stop = registry.watch(types.WatchTarget(serviceTags=["bookshop"]), changed)
    time.sleep(lease.grant.heartbeatMillis / 1000 * 2)
    lease.close()
    gone.wait()
    stop()
    try:
        registry.discover("bookshop")
    except types.NoPeersAvailable:
        print("deregistered: no instances available")
    registry.remove_ontology("http://example.org/obras")
