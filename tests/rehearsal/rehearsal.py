# SPDX-License-Identifier: Apache-2.0
"""Takes real nodes through their bad days while real callers send requests, and prints the requests that failed."""

import argparse
import dataclasses
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import build
import machine
from callers import CALLERS
from report import LEGEND
from stage import EVENTS, Plan

STAGES = {
    # One open node has no certificates or tokens. Its rolling restart is a whole restart, and its power cut is a crash.
    "single": [event for event in EVENTS if event not in ("renewal", "releases", "rolling-restart", "power-cut")],
    "cluster": list(EVENTS),
    "controls": [],
}
SHORT_EVENTS = ["crash", "rolling-restart", "selection"]


def launcher(text: str) -> Path:
    if not Path(text).is_file():
        raise argparse.ArgumentTypeError(f"{text} is not a file; give the bin/tagbahn of a built distribution")
    return Path(text).resolve()


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/rehearsal/run", description=__doc__)
    parser.add_argument(
        "--short",
        action="store_true",
        help="strike one node instead of each in turn, and shorten the procedures; by default, run only the stage"
        f" cluster with the events {', '.join(SHORT_EVENTS)}",
    )
    for option, names in ("--stages", STAGES), ("--events", EVENTS), ("--callers", CALLERS):
        parser.add_argument(option, nargs="+", choices=list(names), metavar="NAME", help="select from: %(choices)s")
    parser.add_argument(
        "--launcher",
        type=launcher,
        default=os.environ.get("TAGBAHN", str(machine.ROOT / "cli/target/tagbahn/bin/tagbahn")),
        help="the bin/tagbahn to test (default: $TAGBAHN, or this checkout's)",
    )
    parser.add_argument(
        "--previous",
        type=launcher,
        help=f"the bin/tagbahn to upgrade from (default: build {build.PREVIOUS_RELEASE} from git)",
    )
    return parser.parse_args()


def make_plans(options: argparse.Namespace) -> list[Plan]:
    stages = options.stages or (["cluster"] if options.short else STAGES)
    selected = options.events or (SHORT_EVENTS if options.short else EVENTS)
    callers = [name for name in CALLERS if name in (options.callers or CALLERS)]
    plans = []
    for stage in dict.fromkeys(stages):
        events = [event for event in STAGES[stage] if event in selected]
        previous = (options.previous or build.previous_release()) if "upgrade" in events else ""
        if events or not options.events:
            plans.append(Plan(stage, events, callers, options.short, str(options.launcher), str(previous)))
    if not plans:
        raise SystemExit("None of these events runs on these stages. The stage cluster has every event.")
    return plans


def perform(plans: list[Plan]) -> bool:
    """Runs the stages at the same time, because they mostly wait."""
    processes = []
    try:
        for plan in plans:
            Path(plan.stage).mkdir()
            machine.write(f"{plan.stage}/plan.json", json.dumps(dataclasses.asdict(plan)))
            command = machine.isolated([sys.executable, "-B", machine.HERE / "stage.py"])
            processes.append(subprocess.Popen(command, cwd=plan.stage))
        return not any([process.wait() for process in processes])
    finally:
        for process in processes:
            process.kill()


def main() -> int:
    options = parse_options()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    began = time.monotonic()
    plans = make_plans(options)
    directory = tempfile.mkdtemp(prefix="tagbahn-rehearsal-")
    print(f"The logs are in {directory}, and stay there if the rehearsal fails.", flush=True)
    os.chdir(directory)
    build.programs(options.launcher)
    # A launcher's first run creates its class archive. Nodes that start together would each do that.
    machine.run([options.launcher, "--version"])
    passed = perform(plans)

    print("\nFailed requests by event and caller\n")
    for plan in plans:
        report = Path(plan.stage, "report.txt")
        print(report.read_text() if report.exists() else f"FAILED {plan.stage}: see the error above\n")
    print(f"{LEGEND}\n\nThe rehearsal {'passed' if passed else 'FAILED'} in {time.monotonic() - began:.0f} s.")
    if passed:
        shutil.rmtree(directory)
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
