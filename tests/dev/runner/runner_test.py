# SPDX-License-Identifier: Apache-2.0
"""tools/test, on a small project with the real CMake and CTest."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tools/dev/runner"))
from inputs import Inputs  # noqa: E402

# Notes that it ran, and then does what the file `orders/NAME` says.
CASE = """import pathlib, signal, sys
import shared
name = sys.argv[1]
root = pathlib.Path(__file__).parents[1]
with open(root / "build/ran", "a") as log:
    print(name, file=log)
order = root / "build/orders" / name
if order.exists():
    exec(order.read_text())
"""
FILES = {
    "CMakeLists.txt": """cmake_minimum_required(VERSION 4.4)
project(small NONE)
enable_testing()
add_custom_target(atomix_generated_code)
function(case name label)
  add_test(NAME ${name} COMMAND python3 -B "${PROJECT_SOURCE_DIR}/tests/case.py" ${name} ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS ${label} SKIP_RETURN_CODE 77 TIMEOUT 60)
endfunction()
add_subdirectory(tests/one)
add_subdirectory(tests/two)
""",
    "tests/one/CMakeLists.txt": """add_custom_command(OUTPUT program DEPENDS source.txt
                   COMMAND cp "${CMAKE_CURRENT_SOURCE_DIR}/source.txt" program)
add_custom_target(program_of_one ALL DEPENDS program)
case(waits_a e2e)
case(program unit "${CMAKE_CURRENT_BINARY_DIR}/program")
case(data slow)
""",
    "tests/two/CMakeLists.txt": """case(waits_b e2e)
case(undeclared unit)
case(alone e2e)
set_tests_properties(alone PROPERTIES RUN_SERIAL ON)
case(rules style)
case(long scripts CONFIGURATIONS Full)
""",
    "tests/inputs.toml": '[groups]\nall_data = ["data"]\n[tests]\n"waits_*" = []\nalone = []\nprogram = []\ndata = ["all_data"]\n',
    "tests/one/source.txt": "1",
    "tests/case.py": CASE,
    "tests/shared.py": "import deeper\n",
    "tests/deeper.py": "",
    "data/a.txt": "1",
    "tools/setup": "#!/bin/sh\n",
    "tools/dev/lint": "#!/bin/sh\nexec python3 -B tests/case.py lint\n",
    "CMakePresets.json": json.dumps({
        "version": 6,
        "configurePresets": [{"name": "release", "generator": "Ninja", "binaryDir": "${sourceDir}/build/release"}],
        "buildPresets": [{"name": "release", "configurePreset": "release"}],
        "testPresets": [{"name": "release", "configurePreset": "release", "output": {"outputOnFailure": True}}]}),
}
PRODUCT = {"alone", "waits_a", "waits_b", "program", "data", "undeclared"}


class Runner(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix test ")))
        shutil.copytree(ROOT / "tools/dev/runner", self.root / "tools/dev/runner")
        shutil.copy(ROOT / "tools/test", self.root / "tools")
        for name, text in FILES.items():
            self.write(name, text)

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)

    def run_tool(self, *arguments, code=0, **variables):
        """The names of the tests that ran, in their order. `self.said` is the output."""
        self.write("build/ran", "")
        done = subprocess.run([self.root / "tools/test", *arguments], env={**os.environ, **variables}, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True,
                              preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
        self.said = done.stdout
        self.assertEqual(done.returncode, code, self.said)
        return (self.root / "build/ran").read_text().split()

    def test_only_tests_with_changed_inputs_run_again(self):
        self.assertCountEqual(self.run_tool(), PRODUCT)
        self.assertRegex(self.said, r"(?s)== Phases.*Build release.*== Slowest tests.*\n6 passed, 0 failed, 0 skipped\n$")
        self.assertEqual(self.run_tool(), [])
        for changed, repeated in (("tests/one/source.txt", {"program"}), ("data/a.txt", {"data"}), ("data/new.txt", {"data"}),
                                  ("README.md", set()), ("tests/deeper.py", PRODUCT)):
            self.write(changed, "2")
            self.assertCountEqual(self.run_tool(), repeated | {"undeclared"}, changed)
        self.assertCountEqual(self.run_tool("--again"), PRODUCT)
        self.assertCountEqual(self.run_tool(RC_PARAMS="seed=1"), PRODUCT)

    def test_a_test_that_did_not_pass_runs_again(self):
        self.write("build/orders/program", "print('1/1 Test #3: other ....   Passed    0.01 sec'); sys.exit(1)")
        self.write("build/orders/data", "signal.raise_signal(signal.SIGKILL)")
        self.write("build/orders/waits_b", "sys.exit(77)")
        self.assertCountEqual(self.run_tool(code=1), PRODUCT)
        self.assertIn("3 passed, 2 failed, 1 skipped", self.said)
        self.assertCountEqual(self.run_tool(code=1), {"program", "data", "waits_b"})
        shutil.rmtree(self.root / "build/orders")
        self.write("tests/deeper.py", "2")
        self.assertCountEqual(self.run_tool("--failed"), {"program", "data"})
        self.assertEqual(self.run_tool("--failed"), [])

    def test_results_survive_an_interruption(self):
        self.write("build/orders/waits_a", "import os; os.killpg(os.getsid(0), signal.SIGINT)")
        self.run_tool(code=130)
        shutil.rmtree(self.root / "build/orders")
        self.assertEqual(set(self.run_tool()) | {"waits_b"}, {"waits_a", "waits_b", "alone"})

    def test_waiting_tests_overlap_after_the_others(self):
        os.mkfifo(self.root / "meeting")  # opening it waits for the other end
        self.write("build/orders/waits_a", "open(root / 'meeting', 'w')")
        self.write("build/orders/waits_b", "open(root / 'meeting')")
        self.assertCountEqual(self.run_tool()[-3:-1], {"waits_a", "waits_b"})

    def test_style_comes_first_and_a_finding_ends_the_run(self):
        self.write("build/orders/rules", "sys.exit(1)")
        self.assertEqual(self.run_tool("--style", code=1), ["rules"])
        self.assertFalse((self.root / "build/release/tests/one/program").exists())

    def test_a_finding_of_lint_is_printed_and_fails_the_run(self):
        self.write("build/orders/lint", "sys.exit('a finding')")
        self.assertCountEqual(self.run_tool("--style", code=1), PRODUCT | {"rules", "lint"})
        self.assertRegex(self.said, r"(?s)\n== Lint[^\n]*\na finding\n.*\nLint[^\n]* FAILED\n")

    def test_lint_runs_at_the_lowest_priority_beside_all_tests_but_those_that_run_alone(self):
        os.mkfifo(self.root / "meeting")
        self.write("build/orders/waits_a", "open(root / 'meeting', 'w')")
        self.write("build/orders/lint", "import os; open(root / 'meeting'); (root / 'lint_id').write_text(str(os.getpid())); assert os.nice(0) == 19")
        self.write("build/orders/alone", "assert not pathlib.Path('/proc', (root / 'lint_id').read_text()).exists()")
        self.assertEqual(self.run_tool("--style")[-1], "alone")

    def test_an_interruption_ends_lint(self):
        os.mkfifo(self.root / "meeting")
        self.write("build/orders/lint", "import os; (root / 'meeting').write_text(str(os.getpid())); signal.alarm(60); signal.pause()")
        self.write("build/orders/waits_a", "import os; (root / 'lint_id').write_text((root / 'meeting').read_text());"
                                           "os.killpg(os.getsid(0), signal.SIGINT)")
        self.run_tool("--style", code=130)
        self.assertFalse(Path("/proc", (self.root / "lint_id").read_text()).exists())

    def test_full_goes_on_after_a_part_that_fails(self):
        self.write("build/orders/lint", "sys.exit(1)")
        self.assertEqual(self.run_tool("--full", "style", "scripts", code=1), ["rules", "lint", "long"])
        self.assertRegex(self.said, re.compile(r"^Lint .* FAILED$", re.M))

    def test_a_failed_build_runs_no_test(self):
        (self.root / "tests/one/source.txt").unlink()
        self.assertEqual(self.run_tool(code=1), [])

    def test_a_choice_of_tests(self):
        self.assertCountEqual(self.run_tool("tests/one/", "--quick"), {"waits_a", "program"})
        self.run_tool("three", code=2)
        self.assertIn("choose from one, two", self.said)


class Table(unittest.TestCase):
    def test_each_path_names_a_file(self):
        self.assertEqual(Inputs(ROOT, Path(os.environ["ATOMIX_BUILD"])).unused_paths(), [])


if __name__ == "__main__":
    unittest.main()
