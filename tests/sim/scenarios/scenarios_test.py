# SPDX-License-Identifier: Apache-2.0
"""Each stored scenario is valid, and still reaches the situation for which it is kept: see situations.toml."""

import os
import re
import subprocess
import tomllib
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
SITUATIONS = tomllib.loads((HERE / "situations.toml").read_text(encoding="utf-8"))
# How the output shows each kind of evidence.
PATTERNS = {
    "probes": r"(?m)^ +1 +\d+  {}:",
    "exempt": r"(?m)^ +\d +\d+ +[1-9]\d*  {}:",
    "mattered": r"(?m)^  faults .*\d {} \([1-9]\d* mattered\)",
    "trace": r"(?m)^[\d.]+s .*{}",
}


class Scenarios(unittest.TestCase):
    def test_each_file_names_its_situation(self):
        self.assertEqual({path.stem for path in HERE.glob("*.json")}, set(SITUATIONS))
        for name, evidence in SITUATIONS.items():
            self.assertTrue(evidence and all(evidence.values()) and set(evidence) <= set(PATTERNS), name)

    def test_each_run_is_valid_and_reaches_its_situation(self):
        for name, evidence in SITUATIONS.items():
            with self.subTest(name):
                command = [os.environ["ATOMIX_SIM"], "sim", "--replay", HERE / f"{name}.json", "--trace", "--checks", "--probes"]
                done = subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)
                verdict = re.search(r"(?m)^seed \d+: .*\n.*", done.stdout)
                self.assertEqual(done.returncode, 0, verdict[0] if verdict else done.stderr)
                missing = [f"{kind}: {each}" for kind, wanted in evidence.items() for each in wanted
                           if not re.search(PATTERNS[kind].format(each), done.stdout)]
                self.assertEqual(missing, [], "the scenario misses its situation: store a new one, or delete it")


if __name__ == "__main__":
    unittest.main()
