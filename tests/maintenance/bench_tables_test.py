# SPDX-License-Identifier: Apache-2.0
"""tools/bench_tables: a row of each table, with little data."""

import os
import runpy
import sys
import unittest

from scratch_project import ROOT, output_of

sys.path.insert(0, str(ROOT / "tools"))
import restart_times  # noqa: E402
import transfer_times  # noqa: E402

PROGRAM = os.environ["ATOMIX_PROGRAM"]
TOOL = runpy.run_path(str(ROOT / "tools/bench_tables"))


class Rows(unittest.TestCase):
    def test_fail_over(self):
        said = output_of("bench_tables", "--program", PROGRAM, "--only=fail-over", "--trials=1")
        for signal in ("TERM", "KILL", "STOP"):
            self.assertRegex(said, rf"\| SIG{signal}( \| \d+ ms){{4}} \|")

    def test_transfer(self):
        self.assertRegex("|".join(transfer_times.row(PROGRAM, 2)), r"^2 MB(\|[\d.]+ s, \d+ MB/s){2}$")

    def test_restart(self):
        with restart_times.Server(PROGRAM) as server:
            server.write(keys=100, size=10, seconds=0.1)
            row = restart_times.row(server, "small")
            self.assertEqual(server.output("map", "size", "bench"), "100\n")
        self.assertRegex("|".join(row), r"^small\|[\d.]+ million\|[1-9][\d,]*\|\d+ MB\|[1-9]\d* MB\|[\d.]+ to [\d.]+ s$")


class RowsUnderFullLoad(unittest.TestCase):
    def test_resource_types(self):
        said = output_of("bench_tables", "--program", PROGRAM, "--only=resource types", "--seconds=1")
        for name in TOOL["WRITES"]:
            self.assertRegex(said, rf"\| `{name}` \| .* \| [1-9][\d,]* \| [\d.]+ \|")

    def test_snapshots(self):
        row = TOOL["snapshot_row"](PROGRAM, "small", "1", "--keys=100000", "--time=3s", "--warmup=0s", "--server-flag=--segment-size=1MiB")
        self.assertRegex("|".join(row), r"^small\|1(\|[\d.]+ ms){4}$")


if __name__ == "__main__":
    unittest.main()
