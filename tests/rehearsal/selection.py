# SPDX-License-Identifier: Apache-2.0
"""Kills, drains and deploys providers, while Spring and the router select the cheapest one with SPARQL."""

import machine
from registry import Connection
from retirement import objectors
from shop import FOLLOW_SECONDS, Instance, Shop

# A caller reports a new selection within a second. The rest is for a busy machine.
REPORT_SECONDS = 10
SETTLED_ANSWERS = 4
# A kill may lose the request that is in flight. Spring also loses the one from which it learns that the port is closed.
LOST_TO_A_KILL = {"router": 1, "spring": 2}


def selection(shop: Shop) -> None:
    callers = {flow.caller.name for flow in shop.flows_to("cheapest")}
    cheapest, second = shop.exchanges

    shop.begin("cheapest killed")
    _kill(shop, shop.deploy_exchange("kiosk", "0.10"), cheapest)

    shop.begin("cheapest drained")
    _await_only(shop, cheapest)
    _drain(shop, cheapest, second)
    if (stranded := _objectors_to_removing(shop, second) & callers) != callers:
        shop.fail(f"the last provider is kept by {sorted(stranded)}, not by {sorted(callers)}")

    shop.begin("new facts deployed")
    # The new version is dearer, so the query's LIMIT hides it until the old one is drained.
    successor = shop.deploy_exchange("bank", "0.45")
    machine.holds_within(REPORT_SECONDS, lambda: not _objectors_to_removing(shop, second))
    _drain(shop, second, successor)
    # An override outlives its instance, and later events expect none.
    shop.registry.operate("set-status", "--service", "exchange", "up")


def _kill(shop: Shop, victim: Instance, backup: Instance) -> None:
    """A caller that waited for the victim's lease to end would lose a dozen requests."""
    _await_only(shop, victim)
    flows = shop.flows_to("cheapest")
    finished = {flow: len(flow.outcomes) for flow in flows}
    victim.process.kill()
    _await_only(shop, backup)
    for flow in flows:
        lost = [request for request in flow.outcomes[finished[flow] :] if request.error]
        flow.excused.update(lost[: LOST_TO_A_KILL[flow.caller.name]])
    shop.registry.await_status(shop.registry.nodes[0], victim.path, 404, seconds=FOLLOW_SECONDS)


def _drain(shop: Shop, old: Instance, new: Instance) -> None:
    """A refusal ends the rehearsal. Earlier crashes have left gaps in the record, but known callers still count."""
    shop.registry.operate("set-status", old.id, "draining", "--if-safe", "--allow-incomplete")
    _await_only(shop, new)
    _check_callers_are_met(shop)
    shop.deregister(old)
    old.process.kill()
    _await_only(shop, new)
    _check_callers_are_met(shop)


def _await_only(shop: Shop, instance: Instance) -> None:
    expected = [instance.name] * SETTLED_ANSWERS
    flows = shop.flows_to("cheapest")
    shop.await_flows(flows, f"call only {instance.name}", lambda answers: answers[-SETTLED_ANSWERS:] == expected)


def _objectors_to_removing(shop: Shop, instance: Instance) -> set[str]:
    registry = shop.registry
    connection = Connection(registry, registry.nodes[-1], registry.operator_token)
    status, verdict = connection.request(f"{instance.path}?dryRun=true&allowIncomplete=true", "DELETE")
    if status != 200:
        raise RuntimeError(f"the dry run for {instance.name} failed: {status} {verdict}")
    return objectors(verdict)


def _check_callers_are_met(shop: Shop) -> None:
    """An unmet caller is what raises the alert TagbahnCallersUnmet."""
    registry = shop.registry
    for node in registry.nodes:
        status, body = Connection(registry, node, registry.operator_token).request("/v1/callers?unmet=true")
        if status != 200 or body["callers"]:
            shop.fail(f"{node.name} would page somebody: {status} {body}")
