# SPDX-License-Identifier: Apache-2.0
"""The conformance scenario's service on the two files of integrations/python."""

import os
import ssl
import sys

from client import RegistryClient
from registry import types


def report(kind, result):
    ids = [peer.instance.id for match in result.matches for peer in match.peers]
    os.write(1, " ".join([kind, *ids]).encode() + b"\n")


name, lease_seconds = sys.argv[1:]
with RegistryClient(
    [os.environ["TAGBAHN_REGISTRY"]],
    namespace=os.environ["TAGBAHN_NAMESPACE"],
    token_file=os.environ["TAGBAHN_TOKEN_FILE"],
    tls=ssl.create_default_context(cafile=os.environ["TAGBAHN_TLS_CA"]),
) as registry:
    registry.watch(types.WatchTarget(semantic=types.SemanticQuery("payment")), lambda result: report("watch", result))
    instance = types.Instance(id=name, serviceName=name, host="127.0.0.1", port=9001)
    registry.keep_registered(instance, ["https://shop.example/ns#card-payment"], int(lease_seconds))
    for _ in sys.stdin:
        report("lookup", registry.semantic_discover("payment"))
