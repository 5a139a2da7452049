# SPDX-License-Identifier: Apache-2.0
"""The installed wheel and npm package still have every name that a release had, and upgrade the last one."""

import json
import unittest
from pathlib import Path

from programs import ROOT, Workspace, package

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


class UpgradeTest(unittest.TestCase):
    """Packs the last release's packages from the Git history, and installs this build's over them."""

    @classmethod
    def setUpClass(cls):
        work = cls.work = cls.enterClassContext(Workspace())
        commit, cls.old = released("releases.txt")[-1].split()
        cls.new = json.loads((ROOT / "clients/node/package.json").read_text())["version"]
        work.run(["git", "-C", ROOT, "archive", "--prefix=released/", f"--output={work.path}/released.tar", commit])
        work.run(["tar", "-xf", "released.tar"])
        work.run(["java", "released/clients/Build.java", "released", cls.old, "old"])

    def test_pip(self):
        self.work.run(["/usr/bin/python3", "-m", "venv", "--system-site-packages", "--without-pip", "venv"])
        pip = ["venv/bin/python", "-m", "pip", "--disable-pip-version-check", "install", "--no-index"]
        self.work.run([*pip, f"old/tagbahn-{self.old}-py3-none-any.whl"])
        output = self.work.run([*pip, package("*.whl")])
        self.assertIn(f"Successfully uninstalled tagbahn-{self.old}", output)
        self.assertIn(f"Successfully installed tagbahn-{self.new}", output)

    def test_npm(self):
        (self.work.path / "package.json").write_text("{}")
        for file, version in ((f"./old/tagbahn-{self.old}.tgz", self.old), (package("*.tgz"), self.new)):
            self.work.run(["npm", "install", "--prefer-offline", "--no-audit", "--no-fund", file])
            installed = json.loads((self.work.path / "node_modules/tagbahn/package.json").read_text())
            self.assertEqual(version, installed["version"])


if __name__ == "__main__":
    unittest.main()
