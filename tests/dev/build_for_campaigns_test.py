# SPDX-License-Identifier: Apache-2.0
"""tools/dev/build_for_campaigns, with g++ and its profiles."""

import unittest

from scratch_project import cmake_project, output_of, run_script

TARGETS = """add_executable(atomix-sim main.cpp)
set_target_properties(atomix-sim PROPERTIES RUNTIME_OUTPUT_DIRECTORY tools)
target_compile_definitions(atomix-sim PRIVATE PROFILE="${ATOMIX_PROFILE}")
"""
READY = "build/campaign/tools/atomix-sim is ready"


class TinyProject(unittest.TestCase):
    def project(self, trace_hash):
        main = f'extern "C" int puts(const char*);\nint main() {{ puts("  trace hash  " {trace_hash}); }}\n'
        return cmake_project(self, "dev/build_for_campaigns", TARGETS, {"main.cpp": main, "tools/setup": "#!/bin/sh\n"})

    def test_the_second_build_has_the_profile_of_the_first(self):
        root = self.project('"1234"')
        self.assertIn(READY, output_of("dev/build_for_campaigns", root=root))
        self.assertEqual([file.name for file in root.rglob("*.gcda")], ["main.cpp.gcda"])
        self.assertIn("-fprofile-use", (root / "build/campaign/build.ninja").read_text(encoding="utf-8"))

    def test_a_build_that_plays_other_runs_is_refused(self):
        done = run_script("dev/build_for_campaigns", root=self.project("PROFILE"))
        self.assertEqual(done.returncode, 1)
        self.assertIn("trace hash use instead of record", done.stderr)


class ThisProject(unittest.TestCase):
    def test_the_simulator(self):
        self.assertIn(READY, output_of("dev/build_for_campaigns"))


if __name__ == "__main__":
    unittest.main()
