# SPDX-License-Identifier: Apache-2.0
"""Sends requests through the callers, probes the nodes, and records the outcomes."""

import bisect
import threading
import time
from collections.abc import Sequence
from dataclasses import dataclass

from callers import STOCK, Caller
from machine import wait_until
from registry import Connection, Node, Registry

INTERVAL_SECONDS = 0.5


@dataclass(frozen=True)
class Outcome:
    began: float
    ended: float
    answer: str = ""
    error: str = ""


def since(moment: float, outcomes: Sequence[Outcome]) -> list[Outcome]:
    """Returns the outcomes of the requests that began at that moment or later."""
    return list(outcomes[bisect.bisect_left(outcomes, moment, key=lambda outcome: outcome.began) :])


class Flow:
    """A steady series of requests from one caller to one target."""

    def __init__(self, caller: Caller, target: str) -> None:
        self.caller = caller
        self.target = target
        self.outcomes: list[Outcome] = []
        self._burst = 0
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._send, daemon=True)
        self._thread.start()

    def __str__(self) -> str:
        return f"{self.caller.name} calling {self.target}"

    def answers(self, moment: float) -> list[str]:
        """Returns the ids of the instances that have answered since that moment."""
        return [outcome.answer for outcome in since(moment, self.outcomes) if not outcome.error]

    def burst(self, requests: int) -> None:
        """Sends that many requests without an interval, and waits for them."""
        self._burst = requests
        wait_until(f"{self} has sent {requests} requests", lambda: not self._burst)

    def is_running(self) -> bool:
        return not self._stopped.is_set()

    def stop(self) -> None:
        self._stopped.set()
        self._thread.join()

    def _send(self) -> None:
        while not self._stopped.wait(0 if self._burst else INTERVAL_SECONDS):
            began, answer, error = time.monotonic(), "", ""
            try:
                answer = self.caller.call(self.target)
            except OSError as failure:
                error = str(failure) or repr(failure)
            self.outcomes.append(Outcome(began, time.monotonic(), answer, error))
            if self._burst:
                self._burst -= 1


class Probe:
    """Keeps asking a node whether it is ready, and for the instances of stock."""

    def __init__(self, registry: Registry, node: Node) -> None:
        self.node = node
        self.readiness: list[Outcome] = []
        self.lookups: list[Outcome] = []
        """The answers are "complete", "marked" or "refused". An unmarked result that lacks instances is an error."""
        self._connection = Connection(registry, node, registry.token)
        threading.Thread(target=self._ask, daemon=True).start()

    def was_ready_during(self, request: Outcome) -> bool:
        """Judges by the probes from the last one before the request to the first one after it."""
        first = bisect.bisect(self.readiness, request.began, key=lambda probe: probe.ended) - 1
        last = bisect.bisect(self.readiness, request.ended, key=lambda probe: probe.began)
        return not any(probe.error for probe in self.readiness[max(0, first) : last + 1])

    def _ask(self) -> None:
        while True:
            began = time.monotonic()
            status, body = self._connection.request("/health/ready")
            error = "" if status == 200 else f"{self.node.name} is not ready: {body}"
            self.readiness.append(Outcome(began, time.monotonic(), error=error))
            self._look_up()
            time.sleep(INTERVAL_SECONDS)

    def _look_up(self) -> None:
        began, answer, error = time.monotonic(), "", ""
        status, body = self._connection.request("/v1/services/stock/instances")
        if status == 0:
            self.readiness.append(Outcome(began, time.monotonic(), error=f"{self.node.name} did not respond: {body}"))
        if status not in (200, 404):
            answer = "refused"
        elif body.get("degraded") and body.get("degradedReason") != "EXPIRY_PAUSED":
            answer = "marked"
        elif (count := len(body.get("instances", []))) == len(STOCK):
            answer = "complete"
        else:
            error = f"{self.node.name} listed {count} of {len(STOCK)} instances without the mark INCOMPLETE"
        self.lookups.append(Outcome(began, time.monotonic(), answer, error))


def is_excused(caller: Caller, request: Outcome, probes: Sequence[Probe]) -> bool:
    """Tells whether a request failed while the nodes that its caller needs were not ready."""
    ready = sum(probe.was_ready_during(request) for probe in probes)
    return not caller.needs.is_met(ready, len(probes))
