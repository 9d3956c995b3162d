# SPDX-License-Identifier: Apache-2.0
"""What tools/sim_coverage makes of the reports of gcov."""

import runpy
import unittest
from pathlib import Path

TOOL = runpy.run_path(str(Path(__file__).resolve().parents[2] / "tools/sim_coverage"))
Coverage, Rule = TOOL["Coverage"], TOOL["Rule"]
# The text of each file: `listen` begins in line 19.
TEXT = "void step() {\n" + "  call();\n" * 16 + "}\nvoid listen() {\n  call();\n"


def source(path, counts):
    return {"file": path, "lines": [{"line_number": number, "count": count} for number, count in counts.items()]}


def sample():
    coverage = Coverage(Path("/project"))
    for files in (
        [source("/project/raft/core/core.cpp", {10: 4, 11: 0, 14: 0, 15: 4, 20: 0}),
         source("../../resources/map/map.hpp", {5: 0, 6: 0}),
         source("/project/sim/resources/map.cpp", {1: 0}),
         source("/usr/include/vector", {1: 0})],
        [source("/project/resources/map/map.hpp", {5: 1, 6: 0})],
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
        self.assertEqual(coverage.leave_out([Rule("raft/*", "listen", "sockets"), Rule("*/map.hpp", "", "threads")], lambda file: TEXT), [])
        self.assertEqual(coverage.missed(), {"raft/core/core.cpp": [(11, 14)]})
        self.assertEqual(coverage.totals()["all"], (5, 2))

    def test_lines_with_only_closing_braces_are_left_out(self):
        coverage = sample()
        coverage.leave_out([], lambda file: "call();\n" * 19 + "  });\n")
        self.assertEqual(coverage.missed()["raft/core/core.cpp"], [(11, 14)])

    def test_rules_that_match_nothing_are_returned(self):
        rules = [Rule("raft/gone.cpp", "", "files"), Rule("raft/*", "accept", "sockets")]
        self.assertEqual(sample().leave_out(rules, lambda file: TEXT), rules)

    def test_a_rule_selects_a_line_and_the_deeper_ones_after_it(self):
        text = ["void f() {", "  if (a) {", "    b();", "", "    c();", "  } else {", "    d();", "  }", "}"]
        self.assertEqual(Rule("*", r"if \(a", "").select(text), {2, 3, 4, 5})

    def test_real_code_beside_a_planted_bug_is_not_left_out(self):
        rule = next(rule for rule in TOOL["LEFT_OUT"] if "planted" in rule.start)
        for condition, is_planted in {"planted(bug::a)": True, "b && planted(bug::a)": True, "!planted(bug::a)": False,
                                      "b || planted(bug::a)": False, "!(b && planted(bug::a))": False}.items():
            self.assertEqual(bool(rule.select([f"  if ({condition})", "    call();"])), is_planted, condition)


if __name__ == "__main__":
    unittest.main()
