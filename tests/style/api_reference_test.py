# SPDX-License-Identifier: Apache-2.0
"""The API reference builds, has every resource type, and refuses names without a comment.

ATOMIX_DOXYFILE names the settings of the target `docs`, and ATOMIX_TYPES the resource types.
"""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BARE_NAMES = """
void bare_function();
using bare_alias = int;
/// Text.
struct sample {
  int first;  ///< text
  int bare_field;
  void bare_method();
};
"""
NOT_REPORTED_BY_DOXYGEN = """
class bare_class {};
/// Text.
enum class sample { bare_enumerator };
template <class T>
concept bare_concept = true;
"""


class ApiReference(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))

    def build(self, settings: str = "") -> subprocess.CompletedProcess[str]:
        original = Path(os.environ["ATOMIX_DOXYFILE"]).read_text()
        (self.folder / "Doxyfile").write_text(f'{original}OUTPUT_DIRECTORY = "{self.folder}"\n{settings}\n')
        return subprocess.run([sys.executable, "cmake/doxygen/build.py", self.folder], cwd=ROOT, capture_output=True, text=True)

    def assert_refused(self, code: str, *kinds: str) -> None:
        header = self.folder / "sample.hpp"
        header.write_text(f"// SPDX-License-Identifier: Apache-2.0\n/// \\file Text.\n\nnamespace atomix {{{code}}}\n")
        done = self.build(f'INPUT += "{header}"\nGENERATE_HTML = NO')
        self.assertEqual(done.returncode, 1)
        for kind in kinds:
            self.assertRegex(done.stderr, rf"sample.hpp:\d+: .*bare_{kind}.* is not documented")

    def test_every_public_name_has_a_comment(self) -> None:
        done = self.build()
        self.assertEqual(done.returncode, 0, done.stderr)
        index = (self.folder / "html/index.html").read_text(encoding="utf-8")
        for name in os.environ["ATOMIX_TYPES"].split(","):
            self.assertIn(f">resources/{name}/{name}.hpp</a>", index)

    def test_a_name_without_a_comment_fails(self) -> None:
        self.assert_refused(BARE_NAMES, "function", "alias", "field", "method")

    def test_names_that_doxygen_does_not_report_fail_too(self) -> None:
        self.assert_refused(NOT_REPORTED_BY_DOXYGEN, "class", "enumerator", "concept")


if __name__ == "__main__":
    unittest.main()
