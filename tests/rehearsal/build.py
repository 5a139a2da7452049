# SPDX-License-Identifier: Apache-2.0
"""Builds the programs of the rehearsal in the working directory, while the network is still available."""

import shutil
import subprocess
import zipfile
from pathlib import Path

from machine import HERE, ROOT, SMALL_JVM, run, write

PREVIOUS_RELEASE = (ROOT / "tests/compatibility/releases.txt").read_text().splitlines()[-1].split()[0]


def programs(launcher: Path) -> None:
    subprocess.run([HERE / "install-tools"], check=True)
    distribution = launcher.parents[1]
    shutil.copytree(HERE / "programs", ".", dirs_exist_ok=True)
    run(["musl-gcc", "-static", "-o", "musl", "fetch.c"])
    run(["gcc", "-o", "glibc", "fetch.c"])

    packages = distribution / "share/clients"
    with zipfile.ZipFile(_newest(packages, "*.whl")) as wheel:
        wheel.extractall()
    write("package.json", "{}")
    run(["npm", "install", "--prefer-offline", "--no-audit", "--no-fund", _newest(packages, "*.tgz")])

    names = ("tagbahn-model", "tagbahn-ontology", "commons-io")
    client = [_library("java"), *(_newest(distribution / "lib", f"{name}-*.jar") for name in names)]
    _write_class_path("java", [*client, _library("grpc")])
    _write_class_path("spring", [*client, _library("spring-cloud")])
    _write_class_path("spring-jena", [*client, _library("spring-cloud")])
    _write_class_path("eureka", [])
    _write_class_path("consul", [])
    shutil.copytree(distribution / "lib", "lib")
    write("jena.args", f'-cp "{":".join(map(str, [Path.cwd() / "classes", *Path.cwd().glob("lib/*.jar")]))}"')
    javac = ["javac", *(f"-J{option}" for option in SMALL_JVM), "-proc:none", "-d", "classes"]
    run([*javac, "@java.args", "Callers.java"])
    run([*javac, "@jena.args", "JenaCaller.java"])
    run([*javac, "@eureka.args", ROOT / "tests/third-party/spring/apps/SpringApp.java"])


def previous_release() -> Path:
    """Builds the previous release from git, unless an earlier run has done so, and returns its launcher."""
    checkout = HERE / "target" / PREVIOUS_RELEASE
    if not checkout.exists():
        run(["git", "clone", "--quiet", "--no-checkout", ROOT, checkout])
    run(["git", "-C", checkout, "checkout", "--quiet", "--detach", PREVIOUS_RELEASE])
    subprocess.run([checkout / "tagbahn", "--version"], check=True)
    return checkout / "cli/target/tagbahn/bin/tagbahn"


def _write_class_path(name: str, jars: list[Path]) -> None:
    """Copies the jars, because a build may replace them during the rehearsal."""
    copies = [shutil.copy(jar, Path.cwd()) for jar in jars]
    entries = [Path.cwd() / "classes", *copies, (HERE / f"target/{name}.classpath").read_text()]
    write(f"{name}.args", f'-cp "{":".join(map(str, entries))}"')


def _library(module: str) -> Path:
    return _newest(ROOT / "clients" / module / "target", "tagbahn-*.jar")


def _newest(directory: Path, pattern: str) -> Path:
    files = [file for file in directory.glob(pattern) if not file.stem.endswith(("-sources", "-javadoc", "-tests"))]
    if not files:
        raise SystemExit(f"{directory} has no {pattern}; run ./mvnw package -DskipTests -Pintegrations")
    return max(files, key=lambda file: file.stat().st_mtime)
