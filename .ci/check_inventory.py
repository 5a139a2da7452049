# SPDX-License-Identifier: Apache-2.0
"""Checks that a distribution's licences, their texts and its bill of materials cover exactly its third-party jars."""

import json
import re
import sys
import zipfile
from pathlib import Path


def has_licence_text(home: Path, licences: str, group: str, name: str, version: str) -> bool:
    """The text of the Apache licence is in LICENSE. Any other must be in the jar, or in the directory licenses."""
    if re.search(r"\((The )?Apache[^)]*2\.0\)|\(Apache 2\)", licences):
        return True
    with zipfile.ZipFile(home / f"lib/{name}-{version}.jar") as jar:
        if any(entry.startswith("META-INF/LICENSE") for entry in jar.namelist()):
            return True
    text = home / f"licenses/{group}.{name}.txt"
    return text.exists() and all(part in text.read_text("utf-8") for part in ("Copyright", '"AS IS"'))


def main(home: Path) -> None:
    jars = [jar.stem for jar in home.glob("lib/*.jar") if not jar.name.startswith("tagbahn")]
    # The jars of a native library, one for each platform, share their coordinates and their licence.
    shipped = {re.sub(r"-(linux|osx|windows)-\w+$", "", jar) for jar in jars}
    components = json.loads((home / "sbom.cdx.json").read_text("utf-8"))["components"]
    licensed = re.findall(r"(.*) \(([\w.-]+):([\w.-]+):([\w.-]+) - ", (home / "THIRD-PARTY.txt").read_text("utf-8"))
    lists = {
        "sbom.cdx.json": {f"{each['name']}-{each['version']}" for each in components if each["group"] != "io.tagbahn"},
        "THIRD-PARTY.txt": {f"{name}-{version}" for _, _, name, version in licensed},
    }
    for file, listed in lists.items():
        if listed != shipped:
            sys.exit(f"{file} lacks {sorted(shipped - listed)}, and wrongly lists {sorted(listed - shipped)}.")
    lacking = [library[2] for library in licensed if not has_licence_text(home, *library)]
    if lacking:
        sys.exit(f"The licence texts of {lacking} are missing. Add them to the execution licence-texts in cli/pom.xml.")
    print(f"The licences and the bill of materials cover all {len(jars)} third-party jars.")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
