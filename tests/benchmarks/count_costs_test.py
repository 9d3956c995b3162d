# SPDX-License-Identifier: Apache-2.0
"""tools/benchmarks/run costs with callgrind. tests/tools/costs_test.py runs it with strace."""

import os
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "dev"))
from scratch_project import output_of  # noqa: E402


class CountCosts(unittest.TestCase):
    def test_instructions_and_allocations_of_a_write(self):
        said = output_of("benchmarks/run", "costs", "--program", os.environ["ATOMIX_PROGRAM"], "--only=valgrind",
                         "--cases=write:1", "--seconds=2")
        for role in ("leader", "follower", "client"):
            self.assertRegex(said, rf"\| write \| 1 \| {role} \|  \| [1-9][\d,]+ \| [\d.]+ \|")


if __name__ == "__main__":
    unittest.main()
