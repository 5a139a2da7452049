#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints the Maven options that select the Java tests of a stage's short form.

usage: .ci/short_tests.py STAGE
"""

import fnmatch
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
TEST_CLASSES = ["*/src/test/*Test.java", "*/src/test/*IT.java"]
BENCHMARK_TEST = re.compile(r".*Bench.*IT|ChaosIT")


def test_files(*command: str) -> list[Path]:
    output = subprocess.check_output([*command, *TEST_CLASSES], cwd=ROOT, text=True)
    return [ROOT / line for line in output.splitlines()]


def listed_tests(stage: str) -> set[str]:
    """Maven ignores a name that matches nothing, so a renamed test would leave the gate unnoticed."""
    text = re.sub(r"(?m)^#.*", "", (ROOT / ".ci/short-tests.txt").read_text())
    names = set(text.split(f"[{stage}]")[1].split("[")[0].split())
    files = test_files("git", "ls-files", "--cached", "--others", "--exclude-standard")
    for name in names:
        pattern, _, method = name.partition("#")
        sources = [file.read_text("utf-8") for file in files if fnmatch.fnmatchcase(file.stem, pattern)]
        if not any(not method or f" {method}(" in source for source in sources):
            raise SystemExit(f"There is no test {name}. Correct its name in .ci/short-tests.txt.")
    return names


def changed_tests(stage: str) -> set[str]:
    return {
        file.stem
        for file in test_files(".ci/changed-files")
        if stage == ("benchmark-tests" if BENCHMARK_TEST.fullmatch(file.stem) else "slow-tests")
    }


def main(stage: str) -> None:
    changed = changed_tests(stage)
    tests = changed | {name for name in listed_tests(stage) if name.partition("#")[0] not in changed}
    integration_tests = {name for name in tests if name.partition("#")[0].endswith("IT")}
    plugins = [("surefire", "test", tests - integration_tests), ("failsafe", "it.test", integration_tests)]
    for plugin, option, names in plugins:
        # An empty list would select every test.
        print(f"-D{option}={','.join(sorted(names)) or 'None'} -D{plugin}.failIfNoSpecifiedTests=false")


if __name__ == "__main__":
    main(sys.argv[1])
