# SPDX-License-Identifier: Apache-2.0
"""tools/dev/fuzz, with clang and libFuzzer."""

import re
import unittest

from scratch_project import cmake_project, output_of, run_script

TARGETS = "add_subdirectory(tests/fuzz)\n"
FUZZERS = """foreach(name sound faulty)
  add_executable(fuzz_${name} ${name}.cpp)
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
endforeach()
"""
PARSER = """// SPDX
// A parser.
extern "C" int LLVMFuzzerTestOneInput(const char* data, unsigned long size) {
  for (unsigned long i = 0; i < size; ++i)
    if (data[i] == '!' && %s) *static_cast<volatile int*>(nullptr) = 1;
  return 0;
}
"""


class TinyProject(unittest.TestCase):
    def test_a_crash_is_found_and_made_small(self):
        root = cmake_project(self, "dev/fuzz", TARGETS, {
            "tests/fuzz/CMakeLists.txt": FUZZERS, "tests/fuzz/sound.cpp": PARSER % "false", "tests/fuzz/faulty.cpp": PARSER % "true",
            "tests/fuzz/corpus/sound/first": "ab!", "tests/fuzz/corpus/faulty/first": "ab!"})
        done = run_script("dev/fuzz", "--time=1s", root=root)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertRegex(done.stdout, r"sound: 1 of 1 s, [1-9][\d,]* runs, .* nothing found")
        self.assertRegex(done.stdout, r"faulty: .* FOUND")
        self.assertEqual((root / re.search(r"  input +(\S+)", done.stdout)[1]).read_bytes(), b"!")


class ThisProject(unittest.TestCase):
    def test_one_parser(self):
        self.assertRegex(output_of("dev/fuzz", "address", "--time=1s"), r"address: 1 of 1 s, [1-9][\d,]* runs, .* nothing found")


if __name__ == "__main__":
    unittest.main()
