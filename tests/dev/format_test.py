# SPDX-License-Identifier: Apache-2.0
"""tools/dev/format and tools/dev/check_style.py see a contributor's new files before `git add`, and leave the user's own files alone."""

import subprocess
import unittest

from scratch_project import output_of, run_script, scratch_project

COPIES = ("tools/dev/format", "tools/dev/check_style.py", "tools/dev/draw_order.py", "tools/dev/project_files.py",
          ".clang-format", ".gitignore")
UNTIDY, TIDY = "int  x ;\n", "int x;\n"


class Files(unittest.TestCase):
    def project(self, tracked, untracked):
        root = scratch_project(self, COPIES, dict.fromkeys((*tracked, *untracked), UNTIDY))
        if tracked:
            subprocess.run(["git", "init", "--quiet"], cwd=root, check=True)
            subprocess.run(["git", "add", *COPIES, *tracked], cwd=root, check=True)
        return root

    def formatted(self, root):
        output_of("dev/format", root=root)
        return sorted(str(path.relative_to(root)) for path in root.rglob("*.?pp") if path.read_text(encoding="utf-8") == TIDY)

    def test_format_changes_new_files_only_in_the_folders_of_the_project(self):
        root = self.project(["net/old.cpp"], ["net/new folder/new.hpp", "mine.cpp", "network-build/made.cpp", "net/build/made.cpp"])
        self.assertEqual(self.formatted(root), ["net/new folder/new.hpp", "net/old.cpp"])

    def test_both_checks_name_a_new_file(self):
        root = self.project(["net/old.cpp"], ["net/new.cpp", "mine.cpp"])
        findings = {("dev/format", "--check"): "net/new.cpp: run tools/dev/format", ("dev/check_style.py",): "net/new.cpp:1: spdx"}
        for command, finding in findings.items():
            with self.subTest(command=command):
                done = run_script(*command, root=root)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(finding, done.stdout, done.stderr)
                self.assertNotIn("mine.cpp", done.stdout)

    def test_format_skips_a_deleted_file(self):
        root = self.project(["net/old.cpp", "net/gone.cpp"], [])
        (root / "net/gone.cpp").unlink()
        self.assertEqual(self.formatted(root), ["net/old.cpp"])

    def test_format_works_in_an_unpacked_archive(self):
        root = self.project([], ["net/old.cpp", "build/made.cpp", ".cache/made.cpp"])
        self.assertEqual(self.formatted(root), ["net/old.cpp"])


if __name__ == "__main__":
    unittest.main()
