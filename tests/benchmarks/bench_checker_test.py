# SPDX-License-Identifier: Apache-2.0
"""tools/benchmarks/run checker, at a small size."""

import os
import subprocess
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "tools/benchmarks/run"


class BenchChecker(unittest.TestCase):
    def test_it_prints_a_row_for_each_size(self):
        table = subprocess.check_output([SCRIPT, "checker", "--binary", os.environ["ATOMIX_PROGRAM"], "1000", "2000"],
                                        text=True, timeout=100)
        self.assertRegex(table, r"\| 1,000 \|.* MB \|\n\| 2,000 \|")


if __name__ == "__main__":
    unittest.main()
