# SPDX-License-Identifier: Apache-2.0
"""tools/release in a tiny repository, with stand-ins for Helm and for the scripts that it calls."""

import subprocess
import tarfile
import unittest

from scratch_project import output_of, run_script, scratch_project

FILES = {
    ".gitignore": "build/\n",
    "CHANGELOG.md": "## 1.2.3 (a date)\n",
    "actors/base/version.hpp": 'inline constexpr const char* version = "1.2.3";\n',
    "tools/setup": "#!/bin/sh\n",
    "tools/site": '#!/bin/sh\nmkdir "$2" && touch "$2/index.html"\n',
    "tools/package": '#!/bin/bash\ntouch "${!#}/package$([ $# = 2 ] || echo "$1-${2##*/}")"\n',
    "build/kubernetes/bin/helm": '#!/bin/bash\ntouch "${!#}/atomix-$4.tgz"\n',
    "build/one/CMakeCache.txt": "CMAKE_PROJECT_VERSION:STATIC=1.2.3\n",
    "build/two/CMakeCache.txt": "CMAKE_PROJECT_VERSION:STATIC=1.2.3\n",
    "build/old/CMakeCache.txt": "CMAKE_PROJECT_VERSION:STATIC=1.2.2\n",
}


class Release(unittest.TestCase):
    def setUp(self) -> None:
        self.root = scratch_project(self, ["tools/release"], FILES)
        self.out = self.root / "build/releases/1.2.3"
        self.git("init")
        self.commit({})

    def git(self, *arguments: str) -> str:
        settings = ("-c", "user.name=test", "-c", "user.email=test@example.invalid", "-c", "commit.gpgsign=false")
        return subprocess.run(["git", *settings, *arguments], cwd=self.root, capture_output=True, text=True, check=True).stdout

    def commit(self, files: dict[str, str]) -> None:
        for path, text in files.items():
            (self.root / path).write_text(text, encoding="utf-8")
        self.git("add", ".")
        self.git("commit", "-m", "text")

    def assert_refused(self, pattern: str, *arguments: object) -> None:
        done = run_script("release", *arguments, root=self.root)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, pattern)
        self.assertEqual([self.out.exists(), *self.root.glob("build/staged-*")], [False])

    def test_all_files_have_checksums_and_no_tag_is_made(self) -> None:
        output_of("release", root=self.root)
        checked = subprocess.check_output(["sha256sum", "--check", "SHA256SUMS"], cwd=self.out, text=True)
        names = ["atomix-1.2.3-chart.tgz", "atomix-1.2.3-site.tar.gz", "atomix-1.2.3-source.tar.gz", "package", "package--arch-arm64"]
        self.assertCountEqual(checked.splitlines(), [f"{name}: OK" for name in names])
        for archive, member in (("site", "atomix-1.2.3-site/index.html"), ("source", "atomix-1.2.3/CHANGELOG.md")):
            with tarfile.open(self.out / f"atomix-1.2.3-{archive}.tar.gz") as opened:
                self.assertIn(member, opened.getnames())
        self.assertEqual(self.git("tag"), "")

    def test_finished_builds_are_packaged_as_they_are(self) -> None:
        out = self.root / "build/with space"
        output_of("release", "--built", self.root / "build/one", "--built", self.root / "build/two", "--out", out, root=self.root)
        self.assertCountEqual([file.name for file in out.glob("package*")], ["package--built-one", "package--built-two"])

    def test_changed_and_new_files_are_named(self) -> None:
        for path in ("CHANGELOG.md", "new.cpp"):
            (self.root / path).write_text("text", encoding="utf-8")
        self.assert_refused(r"(?s)not clean.*CHANGELOG\.md.*new\.cpp")

    def test_a_change_during_the_build_is_refused(self) -> None:
        self.commit({"tools/package": "#!/bin/sh\ntouch new.cpp\n"})
        self.assert_refused("has changed meanwhile")

    def test_sources_without_git_are_refused(self) -> None:
        (self.root / ".git").rename(self.root / "build/git")
        self.assert_refused("run this in a clone")

    def test_the_change_log_must_have_the_version(self) -> None:
        self.commit({"CHANGELOG.md": "## 1.2.30\n"})
        self.assert_refused("no section '## 1.2.3'")

    def test_a_build_of_another_version_is_refused(self) -> None:
        self.assert_refused("no build of version 1.2.3", "--built", self.root / "build/old")

    def test_an_existing_folder_is_refused(self) -> None:
        self.assert_refused("exists: remove it", "--out", self.root / "build/one")

    def test_a_step_that_fails_leaves_nothing(self) -> None:
        self.commit({"tools/package": "#!/bin/sh\necho no compiler >&2\nexit 1\n"})
        self.assert_refused("no compiler")


if __name__ == "__main__":
    unittest.main()
