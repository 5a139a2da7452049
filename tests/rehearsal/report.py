# SPDX-License-Identifier: Apache-2.0
"""The table of failed requests by event and caller."""

import time
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial

from traffic import Flow, Outcome, Probe, is_excused

LEGEND = """\
(N)      requests that failed because the rehearsal had stopped or paused the nodes that they need: all nodes for musl,
         glibc and spring-consul, any node for nginx, and the node that was asked for lookups and ready;
         also the first requests to a provider that it has killed
dnsmasq  nginx behind that DNS cache
lookups  direct lookups by name, tag and concept that were refused, or lacked an instance without the mark INCOMPLETE
ready    readiness checks"""


@dataclass
class Row:
    """One step of the rehearsal. It counts the requests that end before the next row begins."""

    name: str
    began: float = field(default_factory=time.monotonic)
    problems: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


def render(title: str, rows: Sequence[Row], flows: Sequence[Flow], probes: Sequence[Probe]) -> tuple[str, bool]:
    """Returns the report, and whether the rehearsal has passed."""
    series: list[tuple[str, Sequence[Outcome], Callable[[Outcome], bool]]] = [
        *((flow.caller.name, flow.outcomes, partial(_has_cause, flow, probes)) for flow in flows),
        *(("lookups", lookups, probe.is_excused) for probe in probes for lookups in probe.lookups.values()),
        *(("ready", probe.readiness, probe.is_excused) for probe in probes),
    ]
    columns = list(dict.fromkeys(name for name, _, _ in series))
    table = [[title, "seconds", "requests", *columns]]
    notes: list[str] = []
    problems: list[str] = []
    for row, ended in zip(rows, [*(row.began for row in rows[1:]), time.monotonic()], strict=True):
        sent: Counter[str] = Counter()
        excused: Counter[str] = Counter()
        failed: dict[str, list[Outcome]] = {name: [] for name in columns}
        for name, outcomes, has_cause in series:
            for request in _between(row.began, ended, outcomes):
                sent[name] += 1
                if request.error and has_cause(request):
                    excused[name] += 1
                elif request.error:
                    failed[name].append(request)
        cells = [_cell(sent[name], len(failed[name]), excused[name]) for name in columns]
        table.append([row.name, f"{ended - row.began:.0f}", str(sent.total()), *cells])

        losses = [f"{name}: {describe(requests)}" for name, requests in failed.items() if requests]
        problems += [f"FAILED {row.name}: {problem}" for problem in [*losses, *row.problems]]
        notes += [f"{row.name}: {note}" for note in row.notes]
    return "\n".join([*_align(table), *notes, *problems, ""]), not problems


def describe(failures: Sequence[Outcome]) -> str:
    """Gives the times of day, to compare with the logs, and the first error."""
    first = min(failures, key=lambda failure: failure.began)
    ended = max(failure.ended for failure in failures)
    return f"{len(failures)} from {clock(first.began)} to {clock(ended)}, first: {first.error[:400]}"


def clock(moment: float) -> str:
    return time.strftime("%T", time.localtime(time.time() - time.monotonic() + moment))


def _has_cause(flow: Flow, probes: Sequence[Probe], request: Outcome) -> bool:
    return request in flow.excused or is_excused(flow.caller, request, probes)


def _between(began: float, ended: float, outcomes: Sequence[Outcome]) -> list[Outcome]:
    return [outcome for outcome in outcomes if began <= outcome.ended < ended]


def _cell(sent: int, failed: int, excused: int) -> str:
    if not sent:
        return "-"
    return f"{failed} ({excused})" if excused else str(failed)


def _align(table: list[list[str]]) -> list[str]:
    first, *others = (max(map(len, column)) for column in zip(*table, strict=True))
    return ["  ".join([name.ljust(first), *map(str.rjust, cells, others)]) for name, *cells in table]
