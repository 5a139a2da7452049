# SPDX-License-Identifier: Apache-2.0
"""What happens to the registry. Each sleep is the duration of a fault."""

import time
from signal import SIGKILL, SIGTERM

import machine
from registry import LEASE_SECONDS, Connection
from report import clock
from shop import Shop
from traffic import since

PAST_A_LEASE_SECONDS = LEASE_SECONDS + 2
PAST_SELF_PRESERVATION_SECONDS = 3 * LEASE_SECONDS + 2
LARGE_TAXONOMY_CONCEPTS = 16_000


def upgrade(shop: Shop) -> None:
    """Comes first, because the nodes must have begun with the previous release."""
    registry = shop.registry
    previous = registry.nodes[0].launcher
    for step, launcher in ("upgrade", registry.release), ("rollback", previous), ("upgrade again", registry.release):
        for node in registry.nodes:
            node.launcher = launcher
        _restart_each(shop, step)


def crash(shop: Shop) -> None:
    shop.begin("crash")
    for node in shop.victims:
        shop.registry.stop([node], SIGKILL)
        time.sleep(PAST_A_LEASE_SECONDS)
        shop.registry.start([node])
    shop.replace_instance()


def pause(shop: Shop) -> None:
    shop.begin("pause")
    alone = len(shop.registry.nodes) == 1
    for node in shop.victims:
        shop.registry.pause(node, PAST_SELF_PRESERVATION_SECONDS if alone else PAST_A_LEASE_SECONDS)
    shop.replace_instance()


def rolling_restart(shop: Shop) -> None:
    _restart_each(shop, "rolling restart")
    for probe in shop.probes:
        for kind, lookups in probe.lookups.items():
            if marked := [lookup for lookup in since(shop.rows[-1].began, lookups) if lookup.answer == "marked"]:
                shop.fail(f"{probe.node.name} marked {len(marked)} lookups by {kind}, from {clock(marked[0].began)}")


def _restart_each(shop: Shop, step: str) -> None:
    shop.begin(step)
    for node in shop.registry.nodes:
        shop.registry.stop([node], SIGTERM)
        shop.registry.start([node])
    shop.replace_instance()


def whole_restart(shop: Shop) -> None:
    shop.begin("whole restart")
    shop.registry.stop(shop.registry.nodes, SIGTERM)
    shop.registry.start(shop.registry.nodes)
    shop.replace_instance()


def power_cut(shop: Shop) -> None:
    registry = shop.registry
    for first in shop.victims:
        shop.begin(f"power cut, {first.name} first")
        registry.stop(registry.nodes, SIGKILL)
        first.start()
        registry.await_status(first, "/health/live", 200)
        time.sleep(PAST_SELF_PRESERVATION_SECONDS)
        registry.start([node for node in registry.nodes if node is not first])
        shop.replace_instance()


def upload(shop: Shop) -> None:
    """Comes last, because the third node never catches up with this taxonomy of 1 MB. The second is only late."""
    iri = "https://shop.example/products"
    concepts = "".join(
        f"  product-{number}: {{is-a: product-{number // 10}, label: Product number {number}}}\n"
        for number in range(1, LARGE_TAXONOMY_CONCEPTS)
    )
    header = f"ontology: {iri}\nprefix: products\nconcepts:\n  product-0: {{label: Any product}}\n"
    registry = shop.registry
    connection = Connection(registry, registry.nodes[0], registry.operator_token, machine.PATIENCE_SECONDS)

    shop.begin("large upload")
    status, response = connection.request(f"/v1/ontologies/-?iri={iri}", "PUT", header + concepts)
    if status // 100 != 2:
        shop.fail(f"the upload failed: {status} {response}")
    shop.replace_instance(complete_by=["name", "tag"])
