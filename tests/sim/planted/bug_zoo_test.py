# SPDX-License-Identifier: Apache-2.0
"""tools/dev/bug_zoo: what it stores, when its replay hunts, and what it does not count as finding a bug."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
TOOL = ROOT / "tools/dev/bug_zoo"
PROGRAM = os.environ["ATOMIX_PROGRAM"]
EASY = "M47"  # the first seeds find it, but only with calls
RARE = "M51"  # it needs a lock, and a client with too many calls


class BugZoo(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.scenario = self.folder / f"{EASY}.json"

    def run_tool(self, *flags: str, code: int) -> str:
        command = [sys.executable, "-B", str(TOOL), "--binary", PROGRAM, "--scenarios", str(self.folder),
                   "--time", "3s", "--jobs", "1", "--seeds", "20", "--shrink-tries", "40", *flags]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def replay(self, *flags: str, code: int) -> str:
        return self.run_tool("--replay", "--only", EASY, *flags, code=code)

    def write_scenario(self, bug: str = EASY, **changes: object) -> None:
        fields = json.loads((HERE / f"{EASY}.json").read_text(encoding="utf-8"))
        (self.folder / f"{bug}.json").write_text(json.dumps({**fields, **changes}), encoding="utf-8")

    def program_that(self, pattern: str, action: str) -> str:
        """The simulator, but for arguments that match the shell's `pattern`."""
        path = self.folder / "program"
        path.write_text(f'#!/bin/sh\ncase "$*" in {pattern}) {action};; esac\nexec {shlex.quote(PROGRAM)} "$@"\n', encoding="utf-8")
        path.chmod(0o755)
        return str(path)

    def test_a_scenario_that_no_longer_fails_is_hunted_and_the_printed_command_replaces_it(self) -> None:
        self.write_scenario(calls=[])
        stale = self.scenario.read_bytes()
        output = self.replay(code=0)
        self.assertRegex(output, rf"{EASY} \S+ +hunt +(handles|liveness)")
        self.assertEqual(list(self.folder.iterdir()), [self.scenario])
        self.assertEqual(self.scenario.read_bytes(), stale)

        command = re.findall(r"Store a new one: tools/dev/bug_zoo (.*)", output)
        self.assertEqual(len(command), 1, output)
        self.assertIn(f"stored: {self.scenario}", self.run_tool(*shlex.split(command[0]), code=0))
        check = json.loads(self.scenario.read_bytes())["check"]
        self.assertIn(check, ("handles", "liveness"))
        no_hunt = self.program_that("*--seeds*", "exit 255")
        self.assertRegex(self.replay("--binary", no_hunt, code=0), rf"{EASY} \S+ +replay +{check}")

    def test_a_bug_that_neither_its_scenario_nor_the_hunt_finds_fails(self) -> None:
        self.write_scenario(RARE, calls=[])
        output = self.run_tool("--replay", "--only", RARE, "--seeds", "2", "--time", "1s", code=1)
        self.assertIn("its scenario no longer fails, and 2 seeds do not find it", output)

    def test_a_bug_without_a_scenario_fails(self) -> None:
        self.assertIn("it has no scenario. Store one: tools/dev/bug_zoo", self.replay(code=1))

    def test_a_scenario_without_a_bug_fails(self) -> None:
        self.write_scenario()
        self.replay(code=0)
        shutil.copy(self.scenario, self.folder / "M37.json")
        self.assertIn("M37.json belongs to no bug", self.replay(code=1))

    def test_a_violation_without_the_bug_fails(self) -> None:
        self.write_scenario()
        program = self.program_that("*--replay*", r"printf 'seed 1: VIOLATION\n  1.0 n1: recovery: lost\n'; exit 1")
        self.assertIn("fails without the bug: n1: recovery: lost", self.replay("--binary", program, code=1))

    def test_a_hunt_whose_seed_also_fails_without_the_bug_fails(self) -> None:
        self.write_scenario(calls=[])
        program = self.program_that("*'--seed '*", r"printf 'seed 1: VIOLATION\n  1.0 n1: recovery: lost\n'; exit 1")
        self.assertRegex(self.replay("--binary", program, code=1), r"seed \d+ fails without the bug")

    def test_a_scenario_that_cannot_be_read_fails(self) -> None:
        self.write_scenario(replicas=0)
        self.assertIn("the simulator ended with 254", self.replay(code=1))

    def test_a_crash_does_not_count_as_finding_the_bug(self) -> None:
        self.write_scenario()
        for action, code in (("kill -KILL $$", -9), ("exit 1", 1)):
            program = self.program_that("*'--bug '*", action)
            self.assertIn(f"the simulator ended with {code}", self.replay("--binary", program, code=1))
            self.assertIn(f"the simulator ended with {code}", self.run_tool("--binary", program, "--only", EASY, code=1))

    def test_a_shrunk_scenario_that_does_not_fail_is_not_stored(self) -> None:
        program = self.program_that("*--replay*", "exit 0")
        self.assertIn("does not fail with the bug", self.run_tool("--binary", program, "--store", "--only", EASY, code=1))
        self.assertFalse(self.scenario.exists())

    def test_the_plain_hunt_needs_no_scenario_and_stores_none(self) -> None:
        output = self.run_tool("--only", EASY, code=0)
        self.assertRegex(output, rf"{EASY} \S+ +yes ")
        self.assertRegex(output, r"\(none planted\) +clean ")
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_a_bug_that_no_campaign_finds_is_reported_with_the_test_that_plants_it(self) -> None:
        for output in (self.run_tool("--only", "M34", code=0), self.run_tool("--only", "M34", "--replay", code=0)):
            tests = re.findall(r"^M34 \S+ +test .*: (\S+) plants it$", output, re.M)
            self.assertEqual(len(tests), 1, output)
            self.assertIn("bug::old_snapshot_installed", (ROOT / tests[0]).read_text(encoding="utf-8"))

    def test_shrinking_ends_after_the_given_number_of_tries(self) -> None:
        command = [PROGRAM, "sim", "--seeds", "1..20", "--time", "3s", "--bug", EASY, "--stop-at-first",
                   "--shrink", "--shrink-tries", "3", "--out", str(self.folder)]
        self.assertIn(", 3 tries, ", subprocess.run(command, capture_output=True, text=True, check=False).stdout)

    def test_a_bug_that_is_not_in_the_catalogue_is_a_usage_error(self) -> None:
        for name in ("M37", "damaged-snapshot-resent"):
            self.assertIn(f"no bug {name}", self.run_tool("--only", name, code=2))
            done = subprocess.run([PROGRAM, "sim", "--bug", name], capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 254)
            self.assertIn(f"'{name}' cannot be planted; --list-bugs lists those that can", done.stderr)


if __name__ == "__main__":
    unittest.main()
