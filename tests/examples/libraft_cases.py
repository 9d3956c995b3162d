# SPDX-License-Identifier: Apache-2.0
"""The tests of examples/libraft. For installed_test.py."""

import os
import subprocess
import tempfile
import unittest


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


class Campaign(Case):
    def test_the_correct_adapter_passes_2000_seeds(self):
        self.assertIn("[  PASSED  ] 1 test", self.output_of("survives_faults", 0, ATOMIX_RUNS="2000"))
