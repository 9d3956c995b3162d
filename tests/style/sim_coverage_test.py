# SPDX-License-Identifier: Apache-2.0
"""tools/dev/sim_coverage on a tiny project, with the real compiler options, g++ and gcov."""

import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "dev"))
from scratch_project import cmake_project, output_of  # noqa: E402

TARGETS = """include_directories(.)
add_library(product raft/core.cpp net/tcp.cpp server/etcd/kv.cpp empty.cpp)
link_libraries(product)
add_executable(atomix-sim sim/main.cpp)
add_executable(unit tests/unit.cpp)
set_target_properties(atomix-sim PROPERTIES RUNTIME_OUTPUT_DIRECTORY tools)
enable_testing()
add_test(NAME unit COMMAND unit)
"""
SOURCES = {
    "raft/core.cpp": """volatile int term;
void step(char seed) {
  if (seed == '2') {
    term = 2;
    // A line without code does not end a range.
    term = 3;
  }
  if (seed == 't')
    term = 4;
}
""",
    "resources/map.hpp": """inline int get(int key) {
  if (key == 0)
    return 7;
  return key;
}
""",
    "net/tcp.cpp": "int dial() { return 1; }\n",  # no program contains it
    "server/etcd/kv.cpp": '#include "resources/map.hpp"\nint range() { return get(0); }\n',
    "empty.cpp": "",
    "actors/forgotten.cpp": "int in_no_target() { return 1; }\n",
    # Its arguments are: sim --seeds A..B
    "sim/main.cpp": '#include "resources/map.hpp"\nvoid step(char);\nint range();\nint main(int n, char** a) { range(); step(a[3][0]); return get(n) - n; }\n',
    "tests/unit.cpp": "void step(char);\nint main() { step('t'); }\n",
}


def rows(text):
    return [" ".join(row.split()) for row in text.splitlines()]


class SimCoverage(unittest.TestCase):
    def test_random_runs_then_all_tests_then_more_seeds(self):
        root = cmake_project(self, "dev/sim_coverage", TARGETS, SOURCES)
        self.assertEqual(rows(output_of("dev/sim_coverage", "--seeds=1..1", root=root)), [
            "Not reached by random runs:", "net/tcp.cpp: 1", "raft/core.cpp: 4-6 9", "",
            "Sources without counters:", "actors/forgotten.cpp", "",
            "FOLDER LINES RANDOM RUNS", "net 1 0 0.0 %", "raft 6 3 50.0 %", "resources 3 3 100.0 %", "server/etcd 1 1 100.0 %",
            "all 11 7 63.6 %"])

        both = rows(output_of("dev/sim_coverage", "--seeds=1..1", "--tests", root=root))
        self.assertEqual(both[4:7], ["Not reached by all tests:", "net/tcp.cpp: 1", "raft/core.cpp: 4-6"])
        self.assertEqual(both[-1], "all 11 7 63.6 % 4 36.4 %")

        more = rows(output_of("dev/sim_coverage", "--seeds=2..2", "--add", root=root))
        self.assertIn("raft/core.cpp: 9", more, "what the tests reached is not added")
        self.assertEqual(more[-1], "all 11 9 81.8 %")


if __name__ == "__main__":
    unittest.main()
