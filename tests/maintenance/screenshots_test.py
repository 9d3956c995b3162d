# SPDX-License-Identifier: Apache-2.0
"""tools/screenshots, in a folder of its own so that docs/images stays as it is."""

import os
import struct
import unittest

from scratch_project import output_of, scratch_project


class Screenshots(unittest.TestCase):
    def test_both_pictures_are_written(self):
        root = scratch_project(self, ("tools/screenshots", "tests/tools/cluster.py", "tests/sim/report/webdriver.py"), {})
        (root / "docs").mkdir()
        output_of("screenshots", os.environ["ATOMIX_PROGRAM"], root=root)
        pictures = {file.name: file.read_bytes() for file in (root / "docs/images").iterdir()}
        sizes = {name: struct.unpack(">II", png[16:24]) for name, png in pictures.items()}
        self.assertEqual(sizes, {"timeline.png": (1440, 760), "cluster.png": (1100, 610)})
        for name, png in pictures.items():
            self.assertGreater(len(png), 20_000, f"{name} is blank")


if __name__ == "__main__":
    unittest.main()
