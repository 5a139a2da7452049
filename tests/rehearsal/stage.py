# SPDX-License-Identifier: Apache-2.0
"""Runs one part of the rehearsal inside its namespaces. It reads plan.json and writes report.txt."""

import contextlib
import fcntl
import json
import subprocess
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import controls
import events
import machine
import procedures
import releases
import renewal
import report
import retirement
import selection
from callers import CALLERS
from registry import HOSTS, Registry
from shop import Shop

EVENTS: dict[str, Callable[[Shop], None]] = {
    "upgrade": events.upgrade,
    "crash": events.crash,
    "pause": events.pause,
    "renewal": renewal.renew,
    "rolling-restart": events.rolling_restart,
    "whole-restart": events.whole_restart,
    "power-cut": events.power_cut,
    "selection": selection.selection,
    "releases": releases.releases,
    "canary": procedures.canary,
    "move-concept": procedures.move_concept,
    "migration": procedures.migration,
    "retire": retirement.retire,
    "upload": events.upload,
}
RESTARTS = {"upgrade", "crash", "rolling-restart", "whole-restart", "power-cut"}


@dataclass(frozen=True)
class Plan:
    stage: str
    events: list[str]
    callers: list[str]
    short: bool
    launcher: str
    previous_launcher: str


def perform(plan: Plan) -> tuple[str, bool]:
    hosts = HOSTS["single" if plan.stage == "single" else "cluster"]
    machine.configure(hosts)
    registry = Registry(hosts, Path(plan.launcher), Path(plan.previous_launcher) if "upgrade" in plan.events else None)
    if plan.stage == "controls":
        return controls.run(registry)
    shop = Shop(plan.stage, registry, [CALLERS[name] for name in plan.callers], plan.short)
    with _turn():
        shop.open()
    _await_other_shop()
    try:
        for event in plan.events:
            with _turn() if event in RESTARTS else contextlib.nullcontext():
                EVENTS[event](shop)
    except (RuntimeError, subprocess.TimeoutExpired) as error:
        shop.fail(f"the rehearsal stopped here: {error}")
    for flow in shop.flows:
        flow.stop()
    return report.render(plan.stage, shop.rows, shop.flows, shop.probes)


@contextlib.contextmanager
def _turn() -> Iterator[None]:
    """Starting JVMs takes all of a small machine, so the stages take turns at it."""
    with open("../turn.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _await_other_shop() -> None:
    """Starting a shop takes all of a small machine, so no event begins before the other stage has started its own."""
    Path("opened").touch()
    stages = [path for name in HOSTS if (path := Path("..", name)).is_dir()]
    machine.holds_within(machine.PATIENCE_SECONDS, lambda: all((stage / "opened").exists() for stage in stages))


if __name__ == "__main__":
    text, passed = perform(Plan(**json.loads(Path("plan.json").read_text())))
    machine.write("report.txt", text)
    machine.stop_all()
    sys.exit(0 if passed else 1)
