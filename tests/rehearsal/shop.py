# SPDX-License-Identifier: Apache-2.0
"""A registry, the services that register with it, and the callers that send them requests."""

import itertools
import time
import urllib.parse
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass

import machine
from callers import Caller, start_balancer, start_clients
from registry import LEASE_SECONDS, Registry
from report import Row, clock
from traffic import LOOKUPS, Flow, Probe, since

# Traefik backs off for up to 90 seconds after a long outage.
FOLLOW_SECONDS = 100
CHECKPOINT_SECONDS = 6
# A caller has stopped calling an instance once this many answers in a row have come from others.
QUIET_ANSWERS = 20
NAMESPACE_IRI = "https://shop.example/ns#"
RDF_TYPE = "http://www.w3.org/1999/02/22-rdf-syntax-ns#type"


@dataclass(frozen=True)
class Instance:
    id: str
    name: str
    """What it answers. Unlike an id, a name is never used again."""
    process: machine.Process

    @property
    def path(self) -> str:
        return f"/v1/instances/{urllib.parse.quote(self.id, safe='')}"


class Shop:
    def __init__(self, name: str, registry: Registry, callers: Sequence[Caller], short: bool) -> None:
        self.name = name
        self.registry = registry
        self.callers = callers
        self.short = short
        self.victims = registry.nodes[:1] if short else registry.nodes
        """The nodes that an event strikes in turn."""
        self.cards: list[Instance] = []
        self.exchanges: list[Instance] = []
        """The first providers of programs/cheapest.rq, in the order of their fees."""
        self.flows: list[Flow] = []
        self.probes: list[Probe] = []
        self.rows: list[Row] = []
        self._numbers = itertools.count(1)
        self._stuck: set[Flow] = set()

    def open(self) -> None:
        registry = self.registry
        registry.install()
        registry.operate("ontology", "put", machine.ROOT / "examples/shop/shop.yaml")
        # Nobody renews this lease, so it stays in doubt after a restart. That must not affect other namespaces.
        registry.operate("namespace", "create", "batch")
        registry.operate(*"register --namespace batch --once --ttl 1h --name reports --address 127.0.4.1:8080".split())
        self.cards = [self.deploy("cards"), self.deploy("cards")]
        self.exchanges = [self.deploy_exchange("app", "0.25"), self.deploy_exchange("bank", "0.40")]
        start_balancer(registry)
        start_clients(registry)
        for caller in self.callers:
            caller.start(registry)
        pairs = [(caller, target) for caller in self.callers for target in caller.targets]
        for caller, target in pairs:
            caller.await_target(target)
        self.flows = [Flow(caller, target) for caller, target in pairs]
        self.probes = [Probe(registry, node) for node in registry.nodes]
        machine.wait_until("every node lists all of stock", lambda: not self._incomplete_nodes(0, LOOKUPS))
        time.sleep(CHECKPOINT_SECONDS)

    def begin(self, step: str) -> None:
        """Begins a row of the report."""
        self.rows.append(Row(step))
        print(f"{clock(time.monotonic())} {self.name}: {step}", flush=True)

    def fail(self, problem: str) -> None:
        self.rows[-1].problems.append(problem)

    def add_flow(self, caller: Caller, target: str) -> Flow:
        """Waits until the caller has started and found the target. From then on, its requests count."""
        caller.await_target(target)
        self.flows.append(Flow(caller, target))
        return self.flows[-1]

    def flows_to(self, *targets: str) -> list[Flow]:
        return [flow for flow in self.flows if flow.is_running() and flow.target in targets]

    def deploy(
        self, service: str, version: int = 1, host: str = "", token_file: str = "shop.token", tags: Sequence[str] = ()
    ) -> Instance:
        """Starts an instance with a new address and id, or on the given host with the default id."""
        number = next(self._numbers)
        name = f"{service}-{number}"
        id_and_host = ["", host] if host else [name, f"127.0.2.{number}"]
        tags = _payment_facts(name) if service in ("cards", "wallet") else tags
        command = ["node", "../service.mjs", service, name, *id_and_host, str(version), *tags]
        process = machine.start(name, command, self.registry.variables(token_file))
        instance = Instance(f"{service}/{host}:8080" if host else name, name, process)
        self.registry.await_status(self.registry.nodes[0], instance.path, 200, seconds=FOLLOW_SECONDS)
        return instance

    def deploy_exchange(self, provider: str, fee: str) -> Instance:
        """Starts an instance with a description, which only the callers of the target "cheapest" select."""
        facts = f":{provider} a :currency-exchange ; :offers [ :currency :EUR ; :fee {fee} ] ."
        description = machine.write(f"{provider}.ttl", f"@prefix : <{NAMESPACE_IRI}> .\n{facts}\n")
        tags = machine.run([self.registry.release, "to-tags", description]).splitlines()
        # The providers share a service, because Traefik watches every service and would keep the last instance of each.
        return self.deploy("exchange", tags=tags)

    def deregister(self, instance: Instance) -> None:
        instance.process.terminate()
        self.registry.await_status(self.registry.nodes[0], instance.path, 404)

    def withdraw(self, old: Sequence[Instance], new: Instance) -> None:
        """Deregisters instances, and stops them once the callers have moved to another."""
        for instance in old:
            self.deregister(instance)
        self.await_move(old, new)
        for instance in old:
            instance.process.kill()

    def await_flows(self, flows: Collection[Flow], expectation: str, holds: Callable[[list[str]], bool]) -> None:
        """Waits until each flow's answers from now on meet the expectation. A flow can delay the run only once."""
        began = time.monotonic()

        def lagging() -> list[Flow]:
            return [flow for flow in flows if not holds(flow.answers(began))]

        machine.holds_within(FOLLOW_SECONDS, lambda: self._stuck.issuperset(lagging()))
        self._stuck = set(lagging())
        for flow in self._stuck:
            self.fail(f"{flow} did not {expectation}")

    def await_calls(self, instance: Instance) -> None:
        flows = self.flows_to("cards", "payment")
        self.await_flows(flows, f"call {instance.name}", lambda answers: instance.name in answers)

    def await_move(self, old: Sequence[Instance], new: Instance) -> None:
        names = {instance.name for instance in old}

        def moved(answers: list[str]) -> bool:
            return new.name in answers and len(answers) >= QUIET_ANSWERS and names.isdisjoint(answers[-QUIET_ANSWERS:])

        began = time.monotonic()
        flows = self.flows_to("cards", "payment")
        self.await_flows(flows, f"move from {', '.join(sorted(names))} to {new.name}", moved)
        for flow in flows:
            delays = [request.began - began for request in since(began, flow.outcomes) if request.answer in names]
            if delays and delays[-1] > LEASE_SECONDS:
                self.rows[-1].notes.append(f"{flow} used a withdrawn instance for {delays[-1]:.0f} s")

    def replace_instance(self, complete_by: Collection[str] = tuple(LOOKUPS)) -> None:
        """Proves that every caller still follows changes, and waits until the registry has recovered.

        The old instance deregisters first, so a caller that has found the new one knows of both changes.
        """
        old = self.cards.pop(0)
        self.deregister(old)
        self.cards.append(self.deploy("cards"))
        # By then a lease that is no longer renewed has expired, and the checkpoints have the replacement.
        settled = time.monotonic() + LEASE_SECONDS
        self.await_move([old], self.cards[-1])
        old.process.kill()
        settled = max(settled, time.monotonic() + 2)
        if not machine.holds_within(FOLLOW_SECONDS, lambda: not self._incomplete_nodes(settled, complete_by)):
            self.fail(f"no complete result from {', '.join(self._incomplete_nodes(settled, complete_by))}")
        for caller in self.callers:
            if caller.registers:
                path = f"/v1/services/{caller.name}/instances"
                self.registry.await_status(self.registry.nodes[0], path, 200, seconds=FOLLOW_SECONDS)

    def _incomplete_nodes(self, moment: float, kinds: Collection[str]) -> list[str]:
        return [
            f"{probe.node.name} by {kind}"
            for probe in self.probes
            for kind in kinds
            if not any(lookup.answer == "complete" for lookup in since(moment, probe.lookups[kind]))
        ]


def _payment_facts(name: str) -> list[str]:
    """Returns tags from which only a reasoner can tell that the instance offers a fast payment."""
    subject = f"<{NAMESPACE_IRI}{name}>"
    one = '"1"^^<http://www.w3.org/2001/XMLSchema#integer>'
    return [f"{subject} <{RDF_TYPE}> <{NAMESPACE_IRI}payment>", f"{subject} <{NAMESPACE_IRI}settlementDays> {one}"]
