# SPDX-License-Identifier: Apache-2.0
"""tools/dev/check_upgrade, from the present program to itself. `tools/test --full upgrade` upgrades from the last release."""

import contextlib
import os
import re
import signal
import sys
import unittest
from pathlib import Path

from scratch_project import ROOT, output_of, run_script, scratch_project

sys.path.insert(0, str(ROOT / "tests/tools"))
from cluster import Process  # noqa: E402

PROGRAM = os.environ["ATOMIX_PROGRAM"]


def servers_in(folder):
    """The IDs of the processes whose arguments name `folder`."""
    found = []
    for arguments in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):  # the process has ended
            if bytes(folder) in arguments.read_bytes():
                found.append(int(arguments.parent.name))
    return found


class CheckUpgrade(unittest.TestCase):
    def test_each_member_is_replaced_and_goes_back_under_load(self):
        said = output_of("dev/check_upgrade", "--old", PROGRAM, "--new", PROGRAM)
        self.assertEqual(re.findall(r"^([\w ]+ n\d): ", said, re.M),
                         [f"{step} n{n}" for step in ("upgrade", "back", "upgrade again") for n in (1, 2, 3)])
        self.assertIn("n3 is old, and follows\nn3 is old, and leads\n", said)
        self.assertIn("the upgrade is finished; new features: none\n", said)
        self.assertRegex(said, r"\n[1-9]\d* additions acknowledged, .* the lock is held\nnothing was lost\n$")

    def test_a_program_that_does_not_start_is_reported_with_its_log(self):
        broken = scratch_project(self, (), {"atomix": "#!/bin/sh\necho cannot start >&2\nexit 3\n"}) / "atomix"
        done = run_script("dev/check_upgrade", "--old", broken, "--new", PROGRAM)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, r"^check_upgrade: n\d ended with 3:\ncannot start")


class Stopping(unittest.TestCase):
    def test_a_signal_ends_the_servers_and_removes_their_data(self):
        folder = scratch_project(self, (), {})
        command = ROOT / "tools/dev/check_upgrade", "--old", PROGRAM, "--new", PROGRAM
        with Process(*command, env={"TMPDIR": str(folder), "PYTHONDONTWRITEBYTECODE": "1"}) as script:
            script.line_with("upgrade n1", patience=60)
            self.assertTrue(servers_in(folder))
            script.signal(signal.SIGTERM)
            code = script.wait()
            for server in (left := servers_in(folder)):
                os.kill(server, signal.SIGKILL)
            self.assertEqual((code, left, list(folder.iterdir())), (1, [], []))
            script.line_with("check_upgrade: stopped")


if __name__ == "__main__":
    unittest.main()
