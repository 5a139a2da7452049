# SPDX-License-Identifier: Apache-2.0
"""Projects outside the checkout. Those in Python use one of the runtimes that install-tools provides."""

from pathlib import Path

from programs import ROOT

TESTS = Path(__file__).resolve().parent
RUNTIMES = ROOT / "target/runtimes"


def python_project(work, name, runtime, source):
    """Installs the package in a virtual environment, and returns its Python. The runtime has the dependencies."""
    work.run([RUNTIMES / runtime / "bin/python", "-m", "venv", "--system-site-packages", "--without-pip", name])
    python = work.path / name / "bin/python"
    options = ["--disable-pip-version-check", "--no-index", "--no-build-isolation", "--no-cache-dir"]
    work.run([python, "-m", "pip", "install", *options, source])
    return python


def node_project(work, name, commands):
    """Runs the shell commands that install the package, and returns the directory."""
    directory = work.path / name
    directory.mkdir()
    (directory / "package.json").write_text("{}")
    variables = {"npm_config_prefer_offline": "true", "npm_config_audit": "false"}
    work.run(["bash", "-ec", commands], variables, name)
    return directory
