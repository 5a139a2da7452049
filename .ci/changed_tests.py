#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints the Maven options that select a stage's test classes that have changed since the last release.

It prints one option on each line, or nothing if no class has changed.

usage: .ci/changed_tests.py slow-tests|benchmark-tests
"""

import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
TEST_CLASSES = ["*/src/test/*Test.java", "*/src/test/*IT.java"]
BENCHMARK_TEST = re.compile(r".*Bench.*IT|ChaosIT")
NOT_CODE = re.compile(r"\s*(@[\w.]*(Tag|Seeds)\(|/?\*|//)|import ")


def code_of(source: str) -> list[str]:
    """Editing a comment, or moving a test to another suite, does not change what it checks."""
    return [line for line in source.splitlines() if not NOT_CODE.match(line)]


def has_new_code(path: str, release: str) -> bool:
    released = subprocess.run(
        ["git", "show", f"{release}:{path}"], cwd=ROOT, capture_output=True, encoding="utf-8", check=False
    )
    return code_of(released.stdout) != code_of((ROOT / path).read_text("utf-8"))


def changed_classes() -> set[str]:
    release = (ROOT / "tests/compatibility/releases.txt").read_text("utf-8").splitlines()[-1].split()[0]
    paths = subprocess.check_output([".ci/changed-files", *TEST_CLASSES], cwd=ROOT, text=True).splitlines()
    return {Path(path).stem for path in paths if has_new_code(path, release)}


def main(stage: str) -> None:
    tests = {name for name in changed_classes() if bool(BENCHMARK_TEST.fullmatch(name)) == (stage == "benchmark-tests")}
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
