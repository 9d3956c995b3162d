# SPDX-License-Identifier: Apache-2.0
"""What tools/sim_coverage makes of the reports of gcov."""

import runpy
import unittest
from pathlib import Path

TOOL = runpy.run_path(str(Path(__file__).resolve().parents[2] / "tools/sim_coverage"))
Coverage, RealWorld = TOOL["Coverage"], TOOL["RealWorld"]


def source(path, **functions):
    """Each function maps its lines to their counts."""
    return {
        "file": path,
        "functions": [{"name": f"_Z{name}", "demangled_name": f"atomix::{name}()"} for name in functions],
        "lines": [{"line_number": number, "count": count, "function_name": f"_Z{name}"}
                  for name, lines in functions.items() for number, count in lines.items()],
    }


def sample():
    coverage = Coverage(Path("/project"))
    for files in (
        [source("/project/raft/core/core.cpp", step={10: 4, 11: 0, 14: 0, 15: 4}, listen={20: 0}),
         source("../../resources/map/map.hpp", get={5: 0, 6: 0}),
         source("/project/sim/resources/map.cpp", call={1: 0}),
         source("/usr/include/vector", size={1: 0})],
        [source("/project/resources/map/map.hpp", get={5: 1, 6: 0})],
    ):
        coverage.add({"current_working_directory": "/project/build/coverage", "files": files})
    return coverage


class SimCoverage(unittest.TestCase):
    def test_a_line_has_run_if_it_ran_in_any_object_file(self):
        self.assertEqual(sample().missed(), {"raft/core/core.cpp": [(11, 14), (20, 20)], "resources/map/map.hpp": [(6, 6)]})

    def test_the_listing_has_ranges_by_file_and_totals_by_folder(self):
        rows = [" ".join(row.split()) for row in sample().listing().splitlines()]
        self.assertEqual(rows, ["raft/core/core.cpp: 11-14 20", "resources/map/map.hpp: 6", "", "FOLDER LINES NEVER RAN RAN",
                                "raft/core 5 3 40.0 %", "resources/map 2 1 50.0 %", "all 7 4 42.9 %"])

    def test_code_of_the_real_world_is_left_out(self):
        coverage = sample()
        self.assertEqual(coverage.leave_out([RealWorld("raft/*", "listen", "sockets"), RealWorld("*/map.hpp", "", "threads")]), [])
        self.assertEqual(coverage.missed(), {"raft/core/core.cpp": [(11, 14)]})
        self.assertEqual(coverage.totals()["all"], (5, 2))

    def test_lines_with_only_closing_braces_are_left_out(self):
        coverage = sample()
        coverage.leave_out_braces(lambda file: "call();\n" * 19 + "  });\n")
        self.assertEqual(coverage.missed()["raft/core/core.cpp"], [(11, 14)])

    def test_entries_that_match_nothing_are_returned(self):
        entries = [RealWorld("raft/gone.cpp", "", "files"), RealWorld("raft/*", "accept", "sockets")]
        self.assertEqual(sample().leave_out(entries), entries)


if __name__ == "__main__":
    unittest.main()
