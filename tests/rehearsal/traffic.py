# SPDX-License-Identifier: Apache-2.0
"""Sends requests through the callers, probes the nodes, and records the outcomes."""

import bisect
import threading
import time
import urllib.parse
from collections.abc import Sequence
from dataclasses import dataclass

from callers import STOCK, STOCK_TAG, Caller
from machine import wait_until
from registry import Connection, Node, Registry

INTERVAL_SECONDS = 0.5
LOOKUPS = {
    "name": "/v1/services/stock/instances",
    "tag": f"/v1/lookups?{urllib.parse.urlencode({'tag': STOCK_TAG})}",
    "concept": "/v1/matches?concept=product-search",
}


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
        self.excused: set[Outcome] = set()
        """The requests that may fail because the rehearsal has killed their provider."""
        self._burst = 0
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._send, daemon=True)
        self._thread.start()

    def __str__(self) -> str:
        return f"{self.caller.name} calling {self.target}"

    def answers(self, moment: float) -> list[str]:
        """Returns the names of the instances that have answered since that moment."""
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
    """Keeps asking a node whether it is ready, and for the instances of stock by name, by tag and by concept."""

    def __init__(self, registry: Registry, node: Node) -> None:
        self.node = node
        self.readiness: list[Outcome] = []
        self.lookups: dict[str, list[Outcome]] = {kind: [] for kind in LOOKUPS}
        """The answers are "complete", "marked", "refused" or "wrong". The last two come with an error."""
        self._connection = Connection(registry, node, registry.token)
        threading.Thread(target=self._ask, daemon=True).start()

    def is_excused(self, request: Outcome) -> bool:
        return request.answer == "refused" and self.node.outages.overlap(request.began, request.ended)

    def _ask(self) -> None:
        while True:
            self.readiness.append(self._check_readiness())
            for kind, outcomes in self.lookups.items():
                outcomes.append(self._look_up(kind))
            time.sleep(INTERVAL_SECONDS)

    def _check_readiness(self) -> Outcome:
        began = time.monotonic()
        status, body = self._connection.request("/health/ready")
        if status == 200:
            return Outcome(began, time.monotonic())
        return Outcome(began, time.monotonic(), "refused", f"{self.node.name} is not ready: {body}")

    def _look_up(self, kind: str) -> Outcome:
        began = time.monotonic()
        status, body = self._connection.request(LOOKUPS[kind])
        ended = time.monotonic()
        if status not in (200, 404):
            return Outcome(began, ended, "refused", f"{self.node.name} refused a lookup by {kind}: {status} {body}")
        if body.get("degraded") and body.get("degradedReason") != "EXPIRY_PAUSED":
            return Outcome(began, ended, "marked")
        groups = [body, *body.get("tags", []), *body.get("matches", [])]
        count = sum(len(group.get("instances", [])) for group in groups)
        if count == len(STOCK):
            return Outcome(began, ended, "complete")
        error = f"{self.node.name} listed {count} of {len(STOCK)} instances by {kind}, without the mark INCOMPLETE"
        return Outcome(began, ended, "wrong", error)


def is_excused(caller: Caller, request: Outcome, probes: Sequence[Probe]) -> bool:
    """Tells whether a request failed during an outage of the nodes that its caller needs."""
    began = request.began - caller.recovery_seconds
    available = sum(not probe.node.outages.overlap(began, request.ended) for probe in probes)
    return not caller.needs.is_met(available, len(probes))
