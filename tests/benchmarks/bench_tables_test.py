# SPDX-License-Identifier: Apache-2.0
"""tools/benchmarks/run tables: a row of each table, with little data."""

import os
import re
import runpy
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "dev"))
from scratch_project import ROOT, output_of  # noqa: E402

sys.path.insert(0, str(ROOT / "tools/benchmarks"))
import restart_times  # noqa: E402
import transfer_times  # noqa: E402

PROGRAM = os.environ["ATOMIX_PROGRAM"]
TOOL = runpy.run_path(str(ROOT / "tools/benchmarks/bench_tables.py"))


class Rows(unittest.TestCase):
    def test_fail_over(self):
        said = output_of("benchmarks/run", "tables", "--program", PROGRAM, "--only=fail-over", "--trials=1")
        for signal in ("TERM", "KILL", "STOP"):
            self.assertRegex(said, rf"\| SIG{signal} \| 1( \| \d+ ms){{4}} \|")

    def test_transfer(self):
        self.assertRegex("|".join(transfer_times.row(PROGRAM, 2)), r"^2 MB(\|[\d.]+ s, \d+ MB/s){2}$")

    def test_restart(self):
        with restart_times.Server(PROGRAM) as server:
            server.write(keys=100, size=10, seconds=0.1)
            row = restart_times.row(server, "small")
            self.assertEqual(server.output("map", "size", "bench"), "100\n")
        self.assertRegex("|".join(row), r"^small\|[1-9][\d,]*\|\d+ MB\|[1-9]\d* MB\|[\d.]+ s$")


class RowsUnderFullLoad(unittest.TestCase):
    def test_all_tables_of_the_page(self):
        said = output_of("benchmarks/run", "tables", "--program", PROGRAM, "--build", Path(PROGRAM).parents[1], "--scale=0.05")
        for name in TOOL["WRITES"]:
            self.assertRegex(said, rf"\| `{name}` \| .* \| [1-9][\d,]* \| [\d.]+ \|")
        page = (ROOT / "docs/operate/performance.md").read_text(encoding="utf-8")
        headers = re.findall(r"<!-- table: .* -->\n(.*)", page)
        self.assertCountEqual(re.findall(r"(.*)\n\| --- ", said), headers)


if __name__ == "__main__":
    unittest.main()
