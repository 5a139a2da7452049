# SPDX-License-Identifier: Apache-2.0
"""Renews the certificates of the nodes and of a router, and rotates the cluster's keys, without a restart."""

import time
from pathlib import Path

import certificates
import machine
from callers import Caller, dns_name, get, router
from shop import Shop

ROUTER_PORT = 7443
# The issuer's clock is ahead, so the first attempts to load the certificates must fail.
VALID_IN_SECONDS = 10
RELOAD_SECONDS = 30
ROTATION_STEPS = 3


def renew(shop: Shop) -> None:
    """Comes before the rolling restart, which makes every caller and node connect with the new certificates."""
    registry = shop.registry
    shop.begin("certificates renewed")
    certificates.issue("router", ["127.0.0.1"])
    process = router("https", ROUTER_PORT, registry, "--listen-cert=router.crt", "--listen-key=router.key")
    caller = Caller("https", lambda target: get(ROUTER_PORT, "/", dns_name(target), registry.tls))
    flow = shop.add_flow(caller, "payment")

    hosts = [node.host for node in registry.nodes]
    for_nodes = certificates.issue("tls", hosts, VALID_IN_SECONDS)
    for_router = certificates.issue("router", ["127.0.0.1"], VALID_IN_SECONDS)
    valid = time.monotonic() + VALID_IN_SECONDS
    for _ in range(ROTATION_STEPS):
        _rotate_keys(shop)
    time.sleep(max(0, valid - time.monotonic()))
    for host in hosts:
        _await_certificate(shop, host, 21300, for_nodes)
        _await_certificate(shop, host, 8500, for_nodes)
    _await_certificate(shop, "127.0.0.1", ROUTER_PORT, for_router)

    shop.replace_instance()
    flow.stop()
    process.terminate()


def _await_certificate(shop: Shop, host: str, port: int, renewed: bytes) -> None:
    machine.wait_until(
        f"{host}:{port} serves the renewed certificate",
        lambda: certificates.served_at(host, port, shop.registry.tls) == renewed,
        RELOAD_SECONDS,
    )


def _rotate_keys(shop: Shop) -> None:
    def reloads() -> list[int]:
        return [Path(f"{node.name}.log").read_text().count("reloaded the keys") for node in shop.registry.nodes]

    before = reloads()
    machine.run([shop.registry.release, "keys", "rotate", "keys"])
    machine.wait_until(
        "every node has reloaded its keys",
        lambda: all(now > earlier for now, earlier in zip(reloads(), before, strict=True)),
        RELOAD_SECONDS,
    )
