# SPDX-License-Identifier: Apache-2.0
"""tools/benchmarks/run costs, and the counts that do not depend on timing."""

import os
import re
import subprocess
import sys
import unittest

from cluster import PROGRAM

TOOL = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "tools", "benchmarks", "run")


def count_costs(*arguments):
    environment = {**os.environ, "LSAN_OPTIONS": "detect_leaks=0"}  # the search for leaks does not work under strace
    return subprocess.run([sys.executable, "-B", TOOL, "costs", "--program", PROGRAM, *arguments], env=environment,
                          capture_output=True, text=True, check=False)


class Costs(unittest.TestCase):
    def test_a_write_takes_one_sync_and_a_read_none(self):
        done = count_costs("--only=strace", "--cases=write:1,read:1", "--seconds=3", "--largest=20")
        if "ptrace_scope" in done.stderr:
            self.skipTest("strace may not attach here")
        self.assertEqual(done.returncode, 0, done.stderr)
        calls = {part.split(": ")[0]: {name: float(count) for count, name in re.findall(r"([\d.]+)  (\w+)", part)}
                 for part in done.stdout.split("\n\n")}
        self.assertEqual(round(calls["write:1, leader"]["fdatasync"]), 1, done.stdout)
        self.assertEqual(round(calls["read:1, leader"].get("fdatasync", 0)), 0, done.stdout)
        self.assertEqual(round(calls["read:1, client"]["sendto"]), 1, done.stdout)

    def test_a_wrong_case_is_explained(self):
        done = count_costs("--cases=scan:1")
        self.assertEqual(done.returncode, 2)
        self.assertIn("write:1,read:64", done.stderr)


if __name__ == "__main__":
    unittest.main()
