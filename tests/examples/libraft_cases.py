# SPDX-License-Identifier: Apache-2.0
"""The tests of examples/libraft. For installed_test.py."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

REPROS = Path(__file__).resolve().parents[2] / "examples/libraft/repros"
LIBRARY_BUGS = ("commits_an_entry_of_an_earlier_term", "acknowledges_stale_entries")
LOST_ENTRY = '"(servers apply the same commands|libraft does not shut itself down|linearizability of register)" is violated'
VERSION = subprocess.run(["pkg-config", "--modversion", "raft"], capture_output=True, text=True, check=True).stdout.strip()


@unittest.skipUnless(VERSION == "0.15.0", f"the example is for libraft 0.15.0, and this system has {VERSION}")
class Case(unittest.TestCase):
    program = ""

    def output_of(self, test, exit_code, **variables):
        with tempfile.TemporaryDirectory(prefix="atomix-test-") as folder:
            done = subprocess.run([self.program, "--gtest_also_run_disabled_tests", f"--gtest_filter=*{test}"], cwd=folder,
                                  env={**os.environ, **variables}, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, exit_code, done.stdout + done.stderr)
        return done.stdout


class Libraft(Case):
    def test_the_correct_adapter_passes(self):
        self.assertIn("[  PASSED  ] 1 test", self.output_of("survives_faults", 0, ATOMIX_RUNS="30"))

    def test_both_wrong_adapters_are_found_and_shrunk(self):
        for test, claim in (("confirms_before_sync", LOST_ENTRY), ("forgets_its_vote", '"one leader per term" is violated')):
            with self.subTest(test):
                self.assertRegex(self.output_of(test, 1, ATOMIX_RUNS="200"), f"(?s){claim}.*shrunk to")

    def test_the_stored_runs_show_the_bugs_of_the_library(self):
        """If the simulator has changed, run the test without ATOMIX_REPLAY, and store the file that it leaves."""
        for test in LIBRARY_BUGS:
            with self.subTest(test):
                self.assertRegex(self.output_of(test, 1, ATOMIX_REPLAY=str(REPROS / f"{test}.json")), LOST_ENTRY)


class Campaign(Case):
    def test_the_correct_adapter_passes_2000_seeds(self):
        self.assertIn("[  PASSED  ] 1 test", self.output_of("survives_faults", 0, ATOMIX_RUNS="2000", ATOMIX_JOBS="all"))

    def test_seeds_find_the_bugs_of_the_library(self):
        for test in LIBRARY_BUGS:
            with self.subTest(test):
                self.assertRegex(self.output_of(test, 1), f"(?s){LOST_ENTRY}.*shrunk to")
