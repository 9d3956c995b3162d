# SPDX-License-Identifier: Apache-2.0
"""tools/dev/screenshots, in a folder of its own so that docs/images stays as it is."""

import os
import struct
import subprocess
import unittest

from scratch_project import output_of, run_script, scratch_project

PROGRAM = os.environ["ATOMIX_PROGRAM"]


class Screenshots(unittest.TestCase):
    def test_both_pictures_are_written(self):
        root = scratch_project(self, ("tools/dev/screenshots", "tests/tools/cluster.py", "tests/sim/report/webdriver.py"), {})
        (root / "docs").mkdir()
        # Any report will do: that of the demo needs a build of its own.
        subprocess.run([PROGRAM, "sim", "--seed", "1", "--time", "2s", "--faults", "none", "--report", root / "store"],
                       capture_output=True, check=True)
        output_of("dev/screenshots", PROGRAM, "--report", root / "store/latest/timeline.html", root=root)
        pictures = {file.name: file.read_bytes() for file in (root / "docs/images").iterdir()}
        sizes = {name: struct.unpack(">II", png[16:24]) for name, png in pictures.items()}
        self.assertEqual(sizes, {"timeline.png": (1440, 900), "cluster.png": (1100, 610)})
        for name, png in pictures.items():
            self.assertGreater(len(png), 20_000, f"{name} is blank")

    def test_a_missing_report_names_the_demo(self):
        done = run_script("dev/screenshots", PROGRAM, "--report", "no-such-report.html")
        self.assertEqual(done.returncode, 2)
        self.assertIn("tools/demo own-system", done.stderr)


if __name__ == "__main__":
    unittest.main()
