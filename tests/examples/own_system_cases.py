# SPDX-License-Identifier: Apache-2.0
"""docs/learn/own_system.md with examples/primary_backup: the bug, its fix, and real processes. For installed_test.py."""

import os
import re
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from cluster import Process, call, free_ports, wait_until
from commands import run

ROOT = Path(__file__).resolve().parents[2]
EXAMPLE = ROOT / "examples/primary_backup"
PAGE = ROOT / "docs/learn/own_system.md"
MENDED_TARGET = "add_executable(mended mended.cpp)\ntarget_link_libraries(mended PRIVATE atomix::testing)\n"


def blocks(language):
    return re.findall(rf"^```{language}\n(.*?)^```$", PAGE.read_text(encoding="utf-8"), re.S | re.M)


def sources():
    return {path.name: path.read_text(encoding="utf-8") for path in EXAMPLE.iterdir() if path.is_file()}


def project():
    """The example's files, and a second simulation whose protocol has the page's fix."""
    files = sources()
    (fix,) = blocks("diff")
    before, after = ("".join(line[1:] for line in fix.splitlines(True) if line[0] != left_out) for left_out in "+-")
    files["mended.hpp"] = files["protocol.hpp"].replace(before, after)
    files["mended.cpp"] = files["simulate.cpp"].replace("protocol.hpp", "mended.hpp")
    files["CMakeLists.txt"] += MENDED_TARGET
    return files


class OwnSystem(unittest.TestCase):
    built = ""

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))

    def test_the_page_shows_the_example(self):
        files = sources()
        self.assertEqual(blocks("cmake"), [files["CMakeLists.txt"]])
        for piece in blocks("cpp"):
            self.assertIn(piece, "".join(files.values()))

    def test_the_bug_is_found_and_its_fix_passes_as_the_page_says(self):
        for shown, program in zip(blocks("console"), ("simulate", "mended"), strict=True):
            page = self.folder / "page.md"
            page.write_text(f"```console\n{shown.replace('build/simulate', f'{self.built}/{program}')}```\n", encoding="utf-8")
            run(sys.executable, "-B", str(ROOT / "tests/docs/run_readme.py"), str(page), f"{self.built}/{program}")

    def test_the_demo(self):
        demo = [ROOT / "tools/demo", "own-system", "--binary"]
        self.assertIn("shrunk to", run(*map(str, demo), f"{self.built}/simulate"))
        without_a_bug = subprocess.run([*demo, f"{self.built}/mended"], env={**os.environ, "ATOMIX_RUNS": "2"},
                                       capture_output=True, text=True, check=False)
        self.assertEqual(without_a_bug.returncode, 1, without_a_bug.stdout)

    def test_real_processes_leave_a_valid_history(self):
        addresses = [f"127.0.0.1:{port}" for port in free_ports(2)]
        nodes = [self.enterContext(Process("env", "-C", self.folder, f"{self.built}/node", role, *addresses))
                 for role in ("backup", "primary", "user")]
        history = self.folder / "history.edn"
        wait_until(lambda: history.exists() and history.read_text(encoding="utf-8").count(":ok") >= 6, "six calls")
        for node in reversed(nodes):
            node.signal(signal.SIGINT)
            self.assertEqual(node.wait(), 0)
        self.assertRegex((self.folder / "data/backup/record").read_text(encoding="utf-8"), r"^version [1-9]")
        self.assertEqual(call("check", history, "--model", "register", "--init", "0").returncode, 0)
