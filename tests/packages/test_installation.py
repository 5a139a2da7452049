# SPDX-License-Identifier: Apache-2.0
"""Installs the packages in every documented way, and runs them against the cluster of the secure-cluster guide."""

import json
import os
import re
import shutil
import socketserver
import tarfile
import threading
import unittest
import zipfile
from email import message_from_bytes

from fake_nodes import SEED, GarblingNode, RestartingNode, StatusOnlyNode
from programs import LAUNCHER, ROOT, Node, Workspace, code_block, eventually, package
from runtimes import RUNTIMES, TESTS, node_project, python_project


def start_guides_cluster(work):
    """Runs the guide's commands up to the first token, on free ports. Returns the shell and two addresses."""
    blocks = re.findall(r"(?ms)^```sh\n(.*?)^```$", (ROOT / "docs/guides/secure-cluster.md").read_text())
    last = next(index for index, block in enumerate(blocks) if "token bootstrap" in block)
    script = "".join(blocks[: last + 1])
    addresses = {old: work.free_address(ports=2) for old in re.findall(r"127\.0\.0\.1:\d+", script)}
    script = re.sub(r"127\.0\.0\.1:\d+", lambda old: addresses[old[0]], script)
    # The clients share the machine with the nodes, and their load is not what is tested.
    script = script.replace("tagbahn serve ", "tagbahn serve --set admission.mode=observe ")
    variables = {
        "PATH": f"{LAUNCHER.parent}{os.pathsep}{os.environ['PATH']}",
        "TMPDIR": str(work.path),
        "TAGBAHN_REGISTRY": addresses["127.0.0.1:21300"],
    }
    script = f"set -e; trap 'kill -9 $(jobs -p)' EXIT\n{{\n{script}\n}} >&2\npwd > '{work.path}/started'; wait"
    shell = work.start("guide", ["bash", "-c", script], variables, ROOT)
    return shell, addresses["127.0.0.1:21300"], addresses["127.0.0.1:8500"]


class InstallationTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        print(f"SEED={SEED}")
        work = cls.work = cls.enterClassContext(Workspace())
        shell, cls.registry, http = start_guides_cluster(work)
        cls.addClassCleanup(shell.wait)
        cls.addClassCleanup(shell.terminate)
        cls.lone = Node(work, "lone", ["access.mode=open"])
        cls.lone.start()
        cls.commit_sources()

        def started():
            assert shell.poll() is None and (directory := (work.path / "started").read_text().strip())
            return work.path / directory

        cls.guide = eventually(started, 300)
        cls.lone.await_ready()
        operator = (cls.guide / "operator.token").read_text().strip()
        node = Node(work, "first", ca=cls.guide / "ca.pem")
        node.url = f"https://{http}"
        eventually(lambda: node.load_shop(operator))
        for namespace, fallback in {"shared": [], "prod": ["shared"], "readme": []}.items():
            body = {"fallback": fallback}
            eventually(lambda path=f"/v1/namespaces/{namespace}", body=body: node.request("PUT", path, operator, body))
        eventually(lambda: node.create_token(operator, work.path / "service.token", ["*"]))
        rule = {"scopes": ["register"], "limits": {"namespaces": ["prod"]}}
        created = eventually(lambda: node.request("POST", "/v1/tokens", operator, {"rules": [rule]}))
        (work.path / "register.token").write_text(created["token"])
        shutil.copy(cls.guide / "tls.crt", work.path / "node.pem")
        work.run(
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
            " -subj /CN=another -out another.pem -keyout another.key".split()
        )

    @classmethod
    def commit_sources(cls):
        """Makes a repository of the packages' folders alone, so that nothing else in the checkout can help."""
        cls.repository = cls.work.path / "tagbahn"
        for name in ("python", "node"):
            shutil.copytree(ROOT / "clients" / name, cls.repository / "clients" / name)
        shutil.copy(ROOT / ".gitignore", cls.repository)
        identity = "-c user.name=test -c user.email=test@shop.example -c commit.gpgsign=false"
        for command in ("init", "add .", f"{identity} commit --message=sources", "clean -dfx"):
            cls.work.run(["git", *command.split()], directory="tagbahn")

    def variables(self, namespace):
        return {
            "TAGBAHN_REGISTRY": self.registry,
            "TAGBAHN_NAMESPACE": namespace,
            "TAGBAHN_TOKEN_FILE": str(self.work.path / "service.token"),
            "TAGBAHN_TLS_CA": str(self.guide / "ca.pem"),
        }

    def serve(self, handler):
        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), handler)
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def run_suite(self, *command):
        status_only, garbling, restarting = map(self.serve, (StatusOnlyNode, GarblingNode, RestartingNode))
        restarting.script = iter(RestartingNode.SCRIPT)
        fakes = {"STATUS_ONLY_NODE": status_only, "GARBLING_NODE": garbling, "RESTARTING_NODE": restarting}
        variables = {name: f"127.0.0.1:{server.server_address[1]}" for name, server in fakes.items()}
        variables |= {"LONE_NODE": self.lone.address, "LONE_NODE_PID": str(self.lone.process.pid), "SEED": str(SEED)}
        return self.work.run(command, self.variables("prod") | variables, seconds=600)

    def check_python(self, name, runtime, source):
        python = python_project(self.work, name, runtime, source)
        self.check_readme([python, "-c", code_block(ROOT / "clients/python/README.md", "python")])
        return python

    def check_python_suites(self, python):
        output = self.run_suite(python, "-B", "-m", "unittest", "discover", "-s", TESTS, "-p", "python_*.py")
        self.assertRegex(output, r"Ran [1-9]\d* tests")

    def check_node(self, name, commands):
        project = node_project(self.work, name, commands)
        (project / "example.mjs").write_text(code_block(ROOT / "clients/node/README.md", "js"))
        self.check_readme(["node", project / "example.mjs"])
        return project

    def check_node_suites(self, project):
        tap = ["node", "--test-reporter=tap"]
        self.assertRegex(self.run_suite(*tap, shutil.copy(TESTS / "node-client.test.mjs", project)), r"# pass [1-9]")
        for name in ("node-protocol.test.cjs", "node-recovery.test.cjs"):
            self.assertRegex(self.work.run([*tap, shutil.copy(TESTS / name, project)]), r"# pass [1-9]")
        jest = ["node", RUNTIMES / "jest/node_modules/jest/bin/jest.js", "--no-cache", "--runInBand"]
        test = shutil.copy(TESTS / "jest.test.cjs", project)
        self.assertRegex(self.work.run([*jest, test], self.variables("readme"), project.name), r"Tests: +1 passed")

    def check_readme(self, command):
        self.assertEqual("checkout at 127.0.0.1:9001\n", self.work.run(command, self.variables("readme")))

    def test_oldest_python_from_the_archive(self):
        self.check_python_suites(self.check_python("archive-python", "python-oldest", package("*.whl")))

    def test_newest_python_from_git(self):
        url = f"git+file://{self.repository}#subdirectory=clients/python"
        self.check_python_suites(self.check_python("git-python", "python-newest", url))

    def test_node_from_the_archive(self):
        self.check_node_suites(self.check_node("archive-node", f"npm install '{package('*.tgz')}'"))

    def test_node_from_git(self):
        commands = code_block(ROOT / "clients/node/README.md", "sh", "git clone")
        self.check_node_suites(self.check_node("git-node", f"URL={self.repository.as_uri()}\n{commands}"))

    def test_both_from_their_folders(self):
        self.check_python("folder-python", "python-oldest", self.repository / "clients/python")
        self.check_node("folder-node", "npm install --install-links ../tagbahn/clients/node")

    def test_the_archive_has_what_pip_and_npm_would_pack(self):
        python = RUNTIMES / "python-newest/bin/python"
        options = ["--no-index", "--no-deps", "--no-build-isolation", "--no-cache-dir"]
        self.work.run([python, "-m", "pip", "wheel", *options, self.repository / "clients/python"])
        self.work.run(["npm", "pack", self.repository / "clients/node"])
        for pattern, read in (("*.whl", read_wheel), ("*.tgz", read_tarball)):
            (packed,) = self.work.path.glob(pattern)
            self.assertEqual(read(package(pattern)), read(packed))

    def test_the_generated_code_is_current(self):
        self.work.run(["java", "clients/Generate.java", "--check"], directory=ROOT)

    def test_the_guides_certificates_pass_strict_verification(self):
        for ca, certificate in (("ca.pem", "tls.crt"), ("keys/every-node/ca.pem", "keys/every-node/node.pem")):
            self.work.run(["openssl", "verify", "-x509_strict", "-CAfile", ca, certificate], directory=self.guide)


def read_wheel(file):
    """Returns the code, and the metadata that decides what pip installs."""
    with zipfile.ZipFile(file) as wheel:
        content = {name: wheel.getinfo(name).CRC for name in wheel.namelist() if ".dist-info/" not in name}
        (name,) = (name for name in wheel.namelist() if name.endswith("/METADATA"))
        metadata = message_from_bytes(wheel.read(name))
    fields = {field: metadata.get_all(field) for field in ("Name", "Requires-Python", "Requires-Dist")}
    return content | fields | {"Version": metadata["Version"].removesuffix(".dev0")}


def read_tarball(file):
    with tarfile.open(file) as tarball:
        content = {member.name: tarball.extractfile(member).read() for member in tarball}
    manifest = json.loads(content.pop("package/package.json").replace(b"-SNAPSHOT", b""))
    return {name: hash(data) for name, data in content.items()} | manifest
