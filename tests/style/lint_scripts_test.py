# SPDX-License-Identifier: Apache-2.0
"""tools/dev/lint_scripts in tiny projects, with the real linters and the real rules."""

import os
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "dev"))
from scratch_project import ROOT, scratch_project  # noqa: E402

UNLINTED = "tests/style/unlinted_scripts.txt"
UNLINTED_COUNT_MAX = 74  # never rises
COPIES = ("tools/dev/lint_scripts", "tools/dev/project_files.py", ".flake8", ".eslintrc.json")
BAD_PYTHON, BAD_SHELL, BAD_JAVASCRIPT = "import os\n", "# shellcheck shell=sh\nrm $1\n", "nowhere();\n"


class LintScripts(unittest.TestCase):
    def lint(self, files, listed="", **variables):
        """The exit status and the output. As in a checkout, git lists the files, hidden ones too."""
        root = scratch_project(self, COPIES, {UNLINTED: listed, **files})
        subprocess.run(["git", "init", "--quiet"], cwd=root, check=True)
        subprocess.run(["git", "add", "."], cwd=root, check=True)
        done = subprocess.run([sys.executable, "-B", root / "tools/dev/lint_scripts"], env={**os.environ, **variables},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        return done.returncode, done.stdout

    def assert_each_fails(self, files, rule):
        status, output = self.lint(files)
        self.assertEqual(status, 1, output)
        for path in files:
            self.assertRegex(output, rf"(?m)^{path}:\d+: .*{rule}")

    def test_good_scripts_pass(self):
        files = {
            "tools/a.py": f"print('{'x' * 131}')\n",
            "tools/a.sh": '#!/bin/sh\nrm "$1"\n',
            "tools/a.js": "class A { #b = 1; get b() { return this.#b; } }\ndocument.title ||= new A()?.b ?? '';\n",
            "tools/a.mjs": "export const a = 1n;\n",
            "tools/notes.txt": BAD_PYTHON,
        }
        self.assertEqual(self.lint(files), (0, "0 findings\n"))

    def test_bad_python_fails(self):
        self.assert_each_fails({"tests/a_test.py": BAD_PYTHON, "tools/a": "#!/usr/bin/env python3\n" + BAD_PYTHON,
                                ".ci/a": "#!/usr/bin/python3.11 -B\n" + BAD_PYTHON}, "F401")

    def test_bad_shell_fails(self):
        self.assert_each_fails({"tests/a b.sh": BAD_SHELL, "tools/a": "#! /bin/sh -e\n" + BAD_SHELL,
                                ".ci/a": "#!/usr/bin/env -S LANG=C bash\n" + BAD_SHELL}, "SC2086")

    def test_bad_javascript_fails(self):
        self.assert_each_fails({"tests/a.js": BAD_JAVASCRIPT, "tools/a.mjs": BAD_JAVASCRIPT,
                                ".ci/a": "#!/usr/bin/env node\n" + BAD_JAVASCRIPT}, "no-undef")

    def test_the_scripts_of_the_page_share_one_scope(self):
        files = {"sim/report/page/a.js": "function a() {}\n", "sim/report/page/b.js": "a();\n" + BAD_JAVASCRIPT}
        self.assertRegex(self.lint(files)[1], r"\Asim/report/page/b.js:2: 'nowhere' is not defined.*\n1 findings\n")

    def test_a_line_has_at_most_140_characters(self):
        self.assert_each_fails({"tools/a.py": f"print('{'x' * 132}')\n", "tools/a.js": f"alert('{'x' * 131}');\n"}, "(E501|max-len)")

    def test_a_script_in_another_language_fails(self):
        self.assert_each_fails({"tools/a": "#!/usr/bin/perl\n"}, "no linter reads 'perl'")

    def test_the_list_covers_only_its_scripts(self):
        status, output = self.lint({"tools/old.py": BAD_PYTHON, "tools/new.py": BAD_PYTHON}, "# A comment.\ntools/old.py\n")
        self.assertEqual((status, output), (1, "tools/new.py:1: F401 'os' imported but unused\n1 findings\n"))

    def test_an_entry_that_is_no_longer_needed_fails(self):
        status, output = self.lint({"tools/clean.py": "print()\n"}, "tools/clean.py\ntools/gone.py\n")
        self.assertEqual(status, 1)
        self.assertIn(f"{UNLINTED}:1: tools/clean.py has no findings", output)
        self.assertIn(f"{UNLINTED}:2: tools/gone.py does not exist", output)

    def test_the_list_does_not_grow(self):
        listed = [line for line in (ROOT / UNLINTED).read_text(encoding="utf-8").splitlines() if not line.startswith("#")]
        self.assertLessEqual(len(listed), UNLINTED_COUNT_MAX, "correct the script instead of listing it")

    def test_a_missing_linter_fails(self):
        programs = scratch_project(self, (), {})
        (programs / "shellcheck").symlink_to(shutil.which("shellcheck"))
        self.assertEqual(self.lint({}, PATH=str(programs)), (1, "tools/dev/lint_scripts: missing flake8, eslint: run tools/setup\n"))

    def test_a_linter_that_crashes_fails(self):
        programs = scratch_project(self, (), {"flake8": "#!/bin/sh\necho broken >&2\nexit 1\n"})
        status, output = self.lint({}, PATH=f"{programs}:{os.environ['PATH']}")
        self.assertEqual(status, 1)
        self.assertIn("flake8 ended with 1:\nbroken", output)


if __name__ == "__main__":
    unittest.main()
