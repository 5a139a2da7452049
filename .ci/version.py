#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that the whole project has one version, which is newer than every release. Given a version, sets it first."""

import argparse
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
RELEASES = "tests/compatibility/releases.txt"
VERSION = r"\d+\.\d+\.\d+"

# The files that state the version, as Git pathspecs, and the text that precedes it in them.
MAVEN = r"<artifactId>tagbahn[\w-]*</artifactId>\s*<version>"
PLACES = (
    ("*pom.xml", MAVEN),
    ("tests/frameworks/*/pom.xml", "<tagbahn.version>"),
    ("clients/python/pyproject.toml", '^version = "'),
    ("clients/node/package.json", '^  "version": "'),
    ("registry-server/*/gossip/Release.java", 'String VERSION = "'),
    ("deploy/helm/tagbahn/Chart.yaml", "^version: "),
    ("deploy/helm/tagbahn/Chart.yaml", "^appVersion: "),
    ("deploy/kubernetes/tagbahn.yaml", 'image: "tagbahn:'),
    ("*.md", rf"{MAVEN}|io\.tagbahn:[\w-]+:|/tagbahn-"),
)


def places() -> Iterator[tuple[Path, re.Pattern[str]]]:
    for pathspec, before in PLACES:
        pattern = re.compile(f"({before})({VERSION}(?:-SNAPSHOT)?)", re.MULTILINE)
        names = subprocess.check_output(["git", "ls-files", pathspec], cwd=ROOT, text=True).splitlines()
        files = [ROOT / name for name in names if pattern.search((ROOT / name).read_text("utf-8"))]
        if not files:
            sys.exit(f"{pathspec} has no version after {before}. Correct the file, or PLACES in {__file__}.")
        yield from ((file, pattern) for file in files)


def numbers(version: str) -> list[int]:
    if not re.fullmatch(VERSION, version):
        sys.exit(f"The version must have three numbers, such as 1.2.0, but is '{version}'.")
    return [int(number) for number in version.split(".")]


def require_unreleased(version: str) -> None:
    for line in reversed((ROOT / RELEASES).read_text("utf-8").splitlines()):
        if line and not line.startswith("#"):
            commit, released = line.split()
            if numbers(version) <= numbers(released):
                sys.exit(f"The version {version} must be newer than {released}, the version of the release {commit}.")


def set_version(version: str) -> None:
    require_unreleased(version)
    for file, pattern in list(places()):
        file.write_text(pattern.sub(rf"\g<1>{version}", file.read_text("utf-8")), "utf-8")
    # The manifest has a checksum that depends on the version.
    if subprocess.run([ROOT / ".ci/check-chart", "--write"]).returncode != 0:
        sys.exit("The Kubernetes manifest may be out of date. Fix the error above, and run this command again.")


def check() -> None:
    stated = [(file, match[2]) for file, pattern in places() for match in pattern.finditer(file.read_text("utf-8"))]
    version = dict(stated)[ROOT / "pom.xml"]
    different = [f"{file.relative_to(ROOT)} has {other}" for file, other in stated if other != version]
    if different:
        sys.exit(f"pom.xml has the version {version}, but {', '.join(different)}. Run .ci/version.py VERSION.")
    require_unreleased(version)
    print(f"The version is {version} in all {len(stated)} places.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", nargs="?", help="the version to set, such as 1.2.0")
    version = parser.parse_args().version
    if version is not None:
        set_version(version)
    check()


if __name__ == "__main__":
    main()
