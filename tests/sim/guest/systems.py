# SPDX-License-Identifier: Apache-2.0
"""Writes system files, and plays them."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

SIM = os.environ["ATOMIX_SIM"]
PROGRAM = os.environ.get("GUEST_PROGRAM", "")
HERE = Path(__file__).resolve().parent
VALID, INVALID, UNKNOWN, BAD_ARGUMENTS = 0, 1, 2, 254
CALM = 'time = "100ms"\nfaults = "none"\n'


class SystemTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-guest-")))

    def write(self, command, more="", head=CALM):
        shown = json.dumps([PROGRAM, str(HERE)])
        (self.folder / "system.toml").write_text(f"{head}[role.db]\ncommand = {json.dumps(command)}\nshow = {shown}\n{more}\n")

    def play(self, *flags, code=VALID, system="system.toml"):
        done = subprocess.run([SIM, "sim", "--system", system, *map(str, flags)], cwd=self.folder, capture_output=True, text=True, timeout=900)
        self.assertEqual(done.returncode, code, (done.stdout + done.stderr)[-4000:])
        return done.stdout + done.stderr

    def output_of(self, command, *flags, more="", head=CALM):
        """Runs the command once, in /data."""
        self.write(f"cd /data; {command}; echo END; sleep 1000", f'ready = "^END"\n{more}', head)
        lines = re.findall(r"(?m)^\S+ db1 +log +(.*)", self.play("--trace", *flags))
        return lines[1:lines.index("END")]
