# SPDX-License-Identifier: Apache-2.0
"""examples/compose: the search finds its bug, and its fix passes. It needs Docker Compose, or micromamba to get it."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from systems import BAD_ARGUMENTS, HERE, SIM, VALID

SHOP = HERE.parents[2] / "examples/compose"


class Shop(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.work = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="atomix-shop-")))
        cls.enterClassContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=str(cls.work),
                                              PATH=f"{os.environ['PATH']}:{cls.work}/compose/bin"))
        if not shutil.which("docker-compose"):
            subprocess.run(["micromamba", "create", "-q", "-y", "-p", cls.work / "compose", "-c", "conda-forge", "docker-compose"],
                           check=True)
        subprocess.run([sys.executable, "-B", SHOP / "make_images.py", cls.work / "images"], check=True)

    def run_shop(self, *flags, code):
        done = subprocess.run([SIM, "sim", "--compose", SHOP / "compose.yaml", "--images", "images", *flags], cwd=self.work,
                              capture_output=True, text=True)
        self.assertEqual(done.returncode, code, (done.stdout + done.stderr)[-4000:])
        return done.stdout + done.stderr

    def test_the_json_is_that_of_the_yaml(self):
        written = subprocess.run(["docker-compose", "-f", SHOP / "compose.yaml", "config", "--format", "json"], capture_output=True,
                                 check=True)
        self.assertEqual(json.loads(written.stdout), json.loads((SHOP / "compose.json").read_text()))

    def test_settings_that_compose_would_drop_are_refused(self):
        (self.work / "more.yaml").write_text("services:\n  api:\n    x-atomix: {never: Traceback}\n")
        self.assertIn("as services.NAME", self.run_shop("--compose", "more.yaml", code=BAD_ARGUMENTS))

    def test_the_search_finds_the_second_charge(self):
        subprocess.run([SHOP.parents[1] / "tools/demo", "compose", "--binary", SIM], check=True)

    def test_the_fix_passes_and_its_runs_repeat(self):
        self.run_shop("--compose", SHOP / "fixed.json", "--seeds", "1..30", "--twice", "--jobs", "2", code=VALID)


if __name__ == "__main__":
    unittest.main()
