#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints the Maven options that select a stage's test classes that are new since the last release.

It prints one option on each line, or nothing if no class is new.

usage: .ci/new_tests.py slow-tests|benchmark-tests
"""

import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
TEST_CLASSES = ["*/src/test/*Test.java", "*/src/test/*IT.java"]
BENCHMARK_TEST = re.compile(r".*Bench.*IT|ChaosIT")


def class_names(*command: str) -> set[str]:
    return {Path(path).stem for path in subprocess.check_output(command, cwd=ROOT, text=True).splitlines()}


def new_classes() -> set[str]:
    release = (ROOT / "tests/compatibility/releases.txt").read_text("utf-8").splitlines()[-1].split()[0]
    changed = class_names(".ci/changed-files", *TEST_CLASSES)
    return changed - class_names("git", "ls-tree", "-r", "--name-only", release)


def main(stage: str) -> None:
    tests = {name for name in new_classes() if bool(BENCHMARK_TEST.fullmatch(name)) == (stage == "benchmark-tests")}
    if not tests:
        return
    integration_tests = {name for name in tests if name.endswith("IT")}
    plugins = [("surefire", "test", tests - integration_tests), ("failsafe", "it.test", integration_tests)]
    for plugin, option, names in plugins:
        # An empty list would select every test.
        print(f"-D{option}={','.join(sorted(names)) or 'None'}")
        print(f"-D{plugin}.failIfNoSpecifiedTests=false")


if __name__ == "__main__":
    main(sys.argv[1])
