# SPDX-License-Identifier: Apache-2.0
"""Checks that a distribution's list of licences and its bill of materials name exactly its third-party jars."""

import json
import re
import sys
from pathlib import Path


def main(home: Path) -> None:
    shipped = {jar.stem for jar in home.glob("lib/*.jar") if not jar.name.startswith("tagbahn")}
    components = json.loads((home / "sbom.cdx.json").read_text("utf-8"))["components"]
    licensed = re.findall(r"\([\w.-]+:([\w.-]+):([\w.-]+) - ", (home / "THIRD-PARTY.txt").read_text("utf-8"))
    lists = {
        "sbom.cdx.json": {f"{each['name']}-{each['version']}" for each in components if each["group"] != "io.tagbahn"},
        "THIRD-PARTY.txt": {f"{name}-{version}" for name, version in licensed},
    }
    for file, listed in lists.items():
        if listed != shipped:
            sys.exit(f"{file} lacks {sorted(shipped - listed)}, and wrongly lists {sorted(listed - shipped)}.")
    print(f"The licences and the bill of materials cover all {len(shipped)} third-party jars.")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
