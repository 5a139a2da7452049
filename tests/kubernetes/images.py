# SPDX-License-Identifier: Apache-2.0
"""Gives containerd the test's images. Each is the saved Tagbahn image, with at most one further layer."""

import copy
import hashlib
import json
import shutil
import subprocess
from pathlib import Path

from chart_testing import ROOT, Json, run

REGISTRY = "registry.shop.example"
EXAMPLE = ROOT / "examples/payments"


class Images:
    def __init__(self, saved: Path, directory: Path) -> None:
        self.directory = directory
        self.archive = directory / "archive"
        self.root = directory / "root"
        self.archive.mkdir(parents=True)
        self.root.mkdir()
        run("tar", "--extract", "--file", saved, "--directory", self.archive)
        base = json.loads((self.archive / "manifest.json").read_text())[0]
        self.layers: list[str] = base["Layers"]
        self.config: Json = json.loads((self.archive / base["Config"]).read_text())
        self.manifest: list[Json] = []
        for layer in self.layers:
            run("tar", "--extract", "--file", self.archive / layer, "--directory", self.root)

    def add(self, name: str, layer: Path | None = None, **settings: object) -> None:
        """Adds an image whose last layer is the directory opt in the given one."""
        config, layers, file = copy.deepcopy(self.config), list(self.layers), name.replace(":", "-")
        config["config"] |= settings
        if layer:
            run("tar", "--create", "--file", self.archive / f"{file}.tar", "--directory", layer, "opt")
            digest = hashlib.sha256((self.archive / f"{file}.tar").read_bytes()).hexdigest()
            config["rootfs"]["diff_ids"].append(f"sha256:{digest}")
            config["history"].append({"created_by": name})
            layers.append(f"{file}.tar")
        (self.archive / f"{file}.json").write_text(json.dumps(config))
        self.manifest.append({"Config": f"{file}.json", "RepoTags": [f"{REGISTRY}/{name}"], "Layers": layers})

    def add_build(self, name: str, distribution: Path) -> None:
        """Replaces the distribution, and creates its caches as the Dockerfile does."""
        home, layer = self.root / "opt/tagbahn", self.directory / name.replace(":", "-")
        shutil.rmtree(home)
        shutil.copytree(distribution, home, ignore=shutil.ignore_patterns("*.jsa", "*.aot"))
        train = 'mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && exec chroot "$0" env -i "$@"'
        commands = "TAGBAHN_CDS=aot tagbahn --version && tagbahn route --help && ls /opt/tagbahn/cache/*.aot"
        run("unshare", "--mount", "sh", "-c", train, self.root, *self.config["config"]["Env"], "sh", "-c", commands)
        shutil.copytree(home, layer / "opt/tagbahn")
        (layer / "opt/tagbahn/.wh..wh..opq").touch()  # Hides the files of the lower layers.
        self.add(name, layer)

    def add_payments(self, name: str) -> None:
        """Copies what the example's Dockerfile copies. The distribution's libraries stand in for Maven's."""
        context, layer = self.directory / "context", self.directory / "payments"
        shutil.copytree(EXAMPLE, context, ignore=shutil.ignore_patterns("target"))
        shutil.copytree(self.root / "opt/tagbahn/lib", context / "target/dependency")
        options = ("--release", "25", "-proc:none", "-cp", f"{context}/target/dependency/*")
        run("javac", *options, "-d", context / "target/classes", *context.glob("src/main/java/**/*.java"))
        for line in (context / "Dockerfile").read_text().splitlines():
            if line.startswith("COPY "):
                *patterns, destination = (word for word in line.split()[1:] if not word.startswith("--"))
                target = layer / destination.lstrip("/")
                target.mkdir(parents=True, exist_ok=True)
                for source in (found for pattern in patterns for found in context.glob(pattern)):
                    run("cp", "--recursive", f"{source}/." if source.is_dir() else source, target)
        self.add(name, layer)

    def load(self) -> None:
        (self.archive / "manifest.json").write_text(json.dumps(self.manifest))
        files = {file for image in self.manifest for file in (image["Config"], *image["Layers"])}
        command = ["tar", "--create", "--dereference", "--hard-dereference", "manifest.json", *files]
        with subprocess.Popen(command, cwd=self.archive, stdout=subprocess.PIPE) as tar:
            load = ["ctr", "--namespace", "k8s.io", "images", "import", "-"]
            subprocess.run(load, stdin=tar.stdout, stdout=subprocess.DEVNULL, check=True)
        shutil.rmtree(self.directory)


def load_images(work: Path) -> None:
    images = Images(work / "image.tar", work / "images")
    images.add("pause:1", Entrypoint=["sleep", "infinity"], Cmd=[])
    if (work / "builds/current").exists():
        images.add_build("tagbahn:current", work / "builds/current")
    else:
        images.add("tagbahn:current")
    images.add_payments("payments:1")
    if (work / "builds/previous").exists():
        images.add_build("tagbahn:previous", work / "builds/previous")
    images.load()
