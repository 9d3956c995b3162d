# SPDX-License-Identifier: Apache-2.0
"""Programs replace only their own table of a document."""

import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools/benchmarks"))

from doc_tables import as_markdown, with_table  # noqa: E402

PAGE = "# Speed\n\n<!-- table: speed -->\n| old |\n|---|\n| 1 |\n\n| another |\n"


class DocTables(unittest.TestCase):
    def test_only_the_named_table_is_replaced(self):
        table = as_markdown(["type", "rate"], [["map", "7"], ["a|b", "8"]])
        self.assertEqual(
            with_table(PAGE, "speed", table),
            "# Speed\n\n<!-- table: speed -->\n| type | rate |\n| --- | --- |\n| map | 7 |\n| a\\|b | 8 |\n\n| another |\n")

    def test_a_table_that_is_missing_is_an_error(self):
        with self.assertRaisesRegex(ValueError, "needs one line '<!-- table: size -->', and has 0"):
            with_table(PAGE, "size", [])


if __name__ == "__main__":
    unittest.main()
