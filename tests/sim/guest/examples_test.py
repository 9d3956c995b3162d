# SPDX-License-Identifier: Apache-2.0
"""The systems of examples/systems pass, and their controls fail."""

import os
import unittest

from systems import HERE, INVALID, SystemTest

EXAMPLES = HERE.parents[2] / "examples/systems"
SEEDS = os.environ.get("GUEST_SEEDS", "2")
LOSS = "appends survive|consistency of"
CONTROLS = {"sqlite_journal": LOSS, "sqlite_wal": LOSS, "rocksdb": LOSS, "lmdb": LOSS + "|do not crash|recover"}


class Examples(SystemTest):
    def test_each_passes_and_repeats(self):
        for name in CONTROLS:
            with self.subTest(name):
                said = self.play("--seeds", f"1..{SEEDS}", "--twice", system=EXAMPLES / f"{name}.toml")
                self.assertRegex(said, r"\(\d\d+ acknowledged")
                self.assertNotIn("not modelled", said)

    def test_each_control_is_found(self):
        for name, finding in CONTROLS.items():
            with self.subTest(name):
                self.assertRegex(self.play("--seeds", "1..50", code=INVALID, system=EXAMPLES / f"{name}_control.toml").splitlines()[0], finding)

    def test_leveldb_cannot_start_after_a_power_cut_on_the_weakest_disk(self):
        self.assertRegex(self.play("--seeds", "1..100", code=INVALID, system=EXAMPLES / "leveldb_posix.toml"), r"recover(.|\n)*open: ")


if __name__ == "__main__":
    unittest.main()
