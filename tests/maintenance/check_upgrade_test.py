# SPDX-License-Identifier: Apache-2.0
"""tools/check_upgrade, from the present program to itself. `tools/test --full` upgrades from earlier releases."""

import os
import re
import unittest

from scratch_project import output_of, run_script, scratch_project

PROGRAM = os.environ["ATOMIX_PROGRAM"]


class CheckUpgrade(unittest.TestCase):
    def test_each_member_is_replaced_and_goes_back_under_load(self):
        said = output_of("check_upgrade", "--old", PROGRAM, "--new", PROGRAM)
        self.assertEqual(re.findall(r"^(\w+ n\d): ", said, re.M), [f"{step} n{n}" for step in ("upgrade", "back") for n in (1, 2, 3)])
        self.assertRegex(said, r"\n[1-9]\d* additions acknowledged, .* the lock is held\nnothing was lost\n$")

    def test_a_program_that_does_not_start_is_reported_with_its_log(self):
        broken = scratch_project(self, (), {"atomix": "#!/bin/sh\necho cannot start >&2\nexit 3\n"}) / "atomix"
        done = run_script("check_upgrade", "--old", broken, "--new", PROGRAM)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, r"^check_upgrade: n\d ended with 3:\ncannot start")


if __name__ == "__main__":
    unittest.main()
