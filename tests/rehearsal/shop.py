# SPDX-License-Identifier: Apache-2.0
"""A registry, the services that register with it, and the callers that send them requests."""

import itertools
import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass

import machine
from callers import Caller, start_balancer, start_clients
from registry import LEASE_SECONDS, Registry
from report import Row, clock
from traffic import Flow, Probe, since

# Traefik backs off for up to 90 seconds after a long outage.
FOLLOW_SECONDS = 100
CHECKPOINT_SECONDS = 6
# A caller has stopped calling an instance once this many answers in a row have come from others.
QUIET_ANSWERS = 20


@dataclass(frozen=True)
class Instance:
    id: str
    process: machine.Process


class Shop:
    def __init__(self, name: str, registry: Registry, callers: Sequence[Caller], short: bool) -> None:
        self.name = name
        self.registry = registry
        self.callers = callers
        self.victims = registry.nodes[:1] if short else registry.nodes
        """The nodes that an event strikes in turn."""
        self.cards: list[Instance] = []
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
        start_balancer(registry)
        start_clients(registry)
        for caller in self.callers:
            caller.start(registry)
        pairs = [(caller, target) for caller in self.callers for target in caller.targets]
        for caller, target in pairs:
            caller.await_target(target)
        self.flows = [Flow(caller, target) for caller, target in pairs]
        self.probes = [Probe(registry, node) for node in registry.nodes]
        machine.wait_until("every node lists all of stock", lambda: not self._incomplete_nodes(0))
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

    def deploy(self, service: str, version: int = 1) -> Instance:
        number = next(self._numbers)
        name = f"{service}-{number}"
        command = ["node", "../service.mjs", service, name, f"127.0.2.{number}", str(version)]
        instance = Instance(name, machine.start(name, command, self.registry.variables()))
        self.registry.await_status(self.registry.nodes[0], f"/v1/instances/{name}", 200)
        return instance

    def deregister(self, instance: Instance) -> None:
        instance.process.terminate()
        self.registry.await_status(self.registry.nodes[0], f"/v1/instances/{instance.id}", 404)

    def await_flows(self, flows: Collection[Flow], expectation: str, holds: Callable[[list[str]], bool]) -> None:
        """Waits until each flow's answers from now on meet the expectation. A flow can delay the run only once."""
        began = time.monotonic()

        def lagging() -> list[Flow]:
            return [flow for flow in flows if not holds(flow.answers(began))]

        machine.holds_within(FOLLOW_SECONDS, lambda: self._stuck.issuperset(lagging()))
        self._stuck = set(lagging())
        for flow in self._stuck:
            self.fail(f"{flow} did not {expectation}")

    def stop_when_unused(self, old: Instance, new: Instance) -> None:
        """Stops a deregistered instance once the callers have moved to another."""

        def moved(answers: list[str]) -> bool:
            return new.id in answers and len(answers) >= QUIET_ANSWERS and old.id not in answers[-QUIET_ANSWERS:]

        began = time.monotonic()
        flows = self.flows_to("cards", "payment")
        self.await_flows(flows, f"move from {old.id} to {new.id}", moved)
        old.process.kill()
        for flow in flows:
            delays = [request.began - began for request in since(began, flow.outcomes) if request.answer == old.id]
            if delays and delays[-1] > LEASE_SECONDS:
                self.rows[-1].notes.append(f"{flow} used the deregistered instance for {delays[-1]:.0f} s")

    def replace_instance(self) -> None:
        """Proves that every caller still follows changes, and waits until the registry has recovered.

        The old instance deregisters first, so a caller that has found the new one knows of both changes.
        """
        old = self.cards.pop(0)
        self.deregister(old)
        self.cards.append(self.deploy("cards"))
        # By then a lease that is no longer renewed has expired, and the checkpoints have the replacement.
        settled = time.monotonic() + LEASE_SECONDS
        self.stop_when_unused(old, self.cards[-1])
        settled = max(settled, time.monotonic() + 2)
        if not machine.holds_within(FOLLOW_SECONDS, lambda: not self._incomplete_nodes(settled)):
            self.fail(f"no complete result from {', '.join(self._incomplete_nodes(settled))}")

    def _incomplete_nodes(self, moment: float) -> list[str]:
        return [
            probe.node.name
            for probe in self.probes
            if not any(lookup.answer == "complete" for lookup in since(moment, probe.lookups))
        ]
