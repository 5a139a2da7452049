# SPDX-License-Identifier: Apache-2.0
"""A lab with a running container leaves nothing behind, however it ends."""

import contextlib
import hashlib
import os
import signal
import subprocess
import unittest
from pathlib import Path

LAB = Path(__file__).with_name("lab")
# Starts a container and a stray process, prints the lab's directory and its PID namespace, and then runs its argument.
SCRIPT = """
docker run --detach --memory 64m busybox:1.38 sleep 3600 >/dev/null
setsid --fork sleep 3600
echo "$LAB $(readlink /proc/self/ns/pid)"
eval "$0"
"""


def processes_in(namespace):
    found = []
    for link in Path("/proc").glob("[0-9]*/ns/pid"):
        with contextlib.suppress(OSError):
            if os.readlink(link) == namespace:
                found.append(str(link))
    return found


def parts_of(directory, namespace):
    name = "tagbahn-lab-" + hashlib.sha256(f"{directory}\n".encode()).hexdigest()[:12]
    groups = Path("/sys/fs/cgroup")
    mounts = Path("/proc/self/mounts").read_text().splitlines()
    return {
        "processes": processes_in(namespace),
        "namespaces": list(Path("/run/netns").glob(f"{name}-*")),
        "control groups": [*groups.glob(name), *groups.glob(f"*/{name}")],
        "mounts": [line for line in mounts if name in line or directory in line],
        "files": list(Path(directory).glob("*")),
    }


class LabTest(unittest.TestCase):
    def start(self, ending):
        command = [LAB, "with", "--", "sh", "-ec", SCRIPT, ending]
        # unittest omits a test's own cleanups if it is interrupted.
        lab = unittest.enterModuleContext(subprocess.Popen(command, stdout=subprocess.PIPE, text=True, process_group=0))
        unittest.addModuleCleanup(lab.terminate)
        directory, namespace = lab.stdout.readline().split()
        return lab, lambda: {kind: parts for kind, parts in parts_of(directory, namespace).items() if parts}

    def test_the_command_succeeds_or_fails(self):
        for status in (0, 3):
            lab, parts = self.start(f"exit {status}")
            self.assertEqual(status, lab.wait(120))
            self.assertEqual({}, parts())

    def test_two_labs_run_at_once_and_end_on_signals(self):
        (first, parts_of_first), (second, parts_of_second) = self.start("sleep 3600"), self.start("sleep 3600")

        os.killpg(first.pid, signal.SIGINT)  # as Ctrl-C does
        self.assertEqual(130, first.wait(120))
        self.assertEqual({}, parts_of_first())
        self.assertEqual({"processes", "namespaces", "control groups", "mounts", "files"}, set(parts_of_second()))

        second.terminate()
        self.assertEqual(143, second.wait(120))
        self.assertEqual({}, parts_of_second())


if __name__ == "__main__":
    # A background job ignores SIGINT, and the labs would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        unittest.main()
    finally:
        unittest.doModuleCleanups()
