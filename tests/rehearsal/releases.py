# SPDX-License-Identifier: Apache-2.0
"""A team releases three versions in a row on the same two addresses, with a token that is limited to its service."""

import json
from typing import Any

import machine
from registry import Connection
from shop import NAMESPACE_IRI, Instance, Shop

HOSTS = ["127.0.6.1", "127.0.6.2"]
TOKEN_FILE = "team.token"
RULE = f"read,register,operate name=cards concept=payment tag-prefix=<{NAMESPACE_IRI}cards-"
ROLLED_BACK_VERSION = 3
REPLICATION_SECONDS = 5


def releases(shop: Shop) -> None:
    """The instances have default ids, so version 3 gets the id of version 1, and version 4 that of version 3."""
    shop.begin("version 1 deployed")
    if shop.registry.secured:
        shop.registry.create_token(TOKEN_FILE, RULE)
    busy_host, free_host = HOSTS
    stable_version, stable = 1, shop.deploy("cards", 1, busy_host, TOKEN_FILE)
    shop.withdraw(shop.cards, stable)

    for version in 2, 3, 4:
        shop.begin(f"version {version} {'rolled back' if version == ROLLED_BACK_VERSION else 'released'}")
        _set_weight(shop, stable_version, 1900)
        canary = shop.deploy("cards", version, free_host, TOKEN_FILE)
        _check_overrides(shop, {stable.id: 1900})
        _set_weight(shop, version, 1900)
        shop.await_calls(canary)
        if version == ROLLED_BACK_VERSION:
            _finish(shop, version, canary, stable)
        else:
            _finish(shop, stable_version, stable, canary)
            stable_version, stable = version, canary
            busy_host, free_host = free_host, busy_host

    shop.cards = [shop.deploy("cards"), shop.deploy("cards")]
    shop.withdraw([stable], shop.cards[1])


def _finish(shop: Shop, old_version: int, old: Instance, remaining: Instance) -> None:
    """Stops one version, and clears the overrides when its instance is no longer listed."""
    _set_weight(shop, old_version, 0)
    shop.await_move([old], remaining)
    shop.deregister(old)
    old.process.kill()
    old.process.wait()
    _check_overrides(shop, {old.id: 0, remaining.id: 1900})
    _run(shop, "set-weight", "--service", "cards", "--clear")
    _check_overrides(shop, {})


def _check_overrides(shop: Shop, expected: dict[str, int]) -> None:
    """Also asks every node as the operator, because an override that the team cannot see would still apply."""
    registry = shop.registry
    connections = [Connection(registry, node, registry.operator_token) for node in registry.nodes]

    def nodes_agree() -> bool:
        responses = [connection.request("/v1/overrides") for connection in connections]
        return all(status == 200 and _weights(body["overrides"]) == expected for status, body in responses)

    machine.wait_until(f"every node lists the overrides {expected}", nodes_agree, REPLICATION_SECONDS)
    if not expected:
        return  # The command exits with 1 if it finds none.
    listed = _weights(json.loads(_run(shop, "overrides", "--service", "cards", "--json")))
    if listed != expected:
        shop.fail(f"the team sees the overrides {listed}, not {expected}")


def _weights(overrides: Any) -> dict[str, int | None]:
    return {override["id"]: override.get("weight") for override in overrides}


def _set_weight(shop: Shop, version: int, weight: int) -> None:
    _run(shop, "set-weight", "--service", "cards", "--where", f"metadata.version={version}", str(weight))


def _run(shop: Shop, *arguments: str) -> str:
    return shop.registry.operate(*arguments, token_file=TOKEN_FILE)
