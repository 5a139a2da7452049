# SPDX-License-Identifier: Apache-2.0
"""The installed wheel and npm package still have every name that a release had."""

import json
import unittest
from pathlib import Path

from programs import ROOT, Workspace

HERE = Path(__file__).resolve().parent
TSC = ROOT / ".ci/tools/node_modules/.bin/tsc"


def released(name):
    lines = [line for line in (HERE / name).read_text().splitlines() if line and not line.startswith("#")]
    assert lines, f"{name} is empty"
    return lines


class WheelTest(unittest.TestCase):
    def test_every_released_name_exists(self):
        with Workspace() as work:
            missing = work.run([work.install_wheel(), "-I", HERE / "missing_names.py", *released("python-names.txt")])
        self.assertEqual(missing.splitlines(), [], "released in python-names.txt, but missing from the wheel")


class NpmPackageTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.work = cls.enterClassContext(Workspace())
        cls.work.install_npm_package()
        cls.names = [line.split() for line in released("npm-names.txt")]

    def test_every_released_class_and_method_exists(self):
        paths = [name.replace(".", "?.prototype.") for kind, name in self.names if kind == "value"]
        checks = "".join(f"if (tagbahn.{path} === undefined) console.log({json.dumps(path)});" for path in paths)
        for kind, load in {"commonjs": "require('tagbahn')", "module": "await import('tagbahn')"}.items():
            with self.subTest(kind):
                missing = self.work.run(["node", f"--input-type={kind}", "-e", f"const tagbahn = {load}; {checks}"])
                self.assertEqual(missing.splitlines(), [], "released in npm-names.txt, but missing from the package")

    def test_every_released_name_is_declared(self):
        lines = ["import type * as tagbahn from 'tagbahn';"]
        for number, (_, name) in enumerate(self.names):
            owner, _, member = name.partition(".")
            lines.append(f"export type Name{number} = tagbahn.{owner}" + (f"['{member}'];" if member else ";"))
        (self.work.path / "released.mts").write_text("\n".join(lines))
        self.work.run([TSC, "--noEmit", "--strict", "--skipLibCheck", "--module", "nodenext", "released.mts"])


if __name__ == "__main__":
    unittest.main()
