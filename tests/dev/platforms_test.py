# SPDX-License-Identifier: Apache-2.0
"""What a user of another system is told, and the arguments of tools/dev/check_platforms."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def call(*command, **variables):
    return subprocess.run(command, env={**os.environ, **variables}, capture_output=True, text=True, check=False)


class OtherSystems(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))

    def test_setup_lists_the_libraries(self):
        (self.folder / "os-release").write_text("ID=fedora\nVERSION_ID=43\n", encoding="ascii")
        done = call(ROOT / "tools/setup", ATOMIX_OS_RELEASE=str(self.folder / "os-release"))
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stderr, r"(?s)fedora 43.*\nAbseil +20220623.*\nProtobuf +3\.21")

    def old_compiler(self):
        compiler = self.folder / "g++"
        compiler.write_text("#!/bin/sh\necho 'g++ (Debian 12.2.0-14) 12.2.0'\n", encoding="ascii")
        compiler.chmod(0o755)
        return compiler

    def test_setup_refuses_an_old_compiler(self):
        done = call(ROOT / "tools/setup", "--build", PATH=f"{self.old_compiler().parent}:{os.environ['PATH']}")
        self.assertEqual(done.returncode, 1)
        self.assertIn("needs g++ 16 or later, and PATH has 12.2.0. Install it, or run tools/setup --toolchain", done.stderr)

    def test_cmake_refuses_an_old_standard_library(self):
        (self.folder / "version").write_text("#define _GLIBCXX_RELEASE 12\n", encoding="ascii")
        done = call("cmake", "-S", ROOT, "-B", self.folder / "build", f"-DCMAKE_CXX_FLAGS=-I{self.folder}")
        self.assertEqual(done.returncode, 1)
        self.assertIn("Atomix needs GCC 16 or later", done.stderr)

    def test_cmake_names_all_missing_libraries_at_once(self):
        nowhere = [f"-DCMAKE_FIND_ROOT_PATH_MODE_{kind}=ONLY" for kind in ("LIBRARY", "INCLUDE", "PACKAGE")]
        done = call("cmake", "-S", ROOT, "-B", self.folder / "build", f"-DCMAKE_FIND_ROOT_PATH={self.folder}", *nowhere,
                    PKG_CONFIG_LIBDIR=str(self.folder))
        self.assertEqual(done.stderr.count("CMake Error"), 1, done.stderr)
        for name, least in re.findall(r"^([^#\s]+) +(\S+)", (ROOT / "packaging/libraries.txt").read_text(encoding="utf-8"), re.M):
            if name != "pkg-config":
                self.assertRegex(done.stderr, rf"\n +{re.escape(name)} +{least} ")

    def test_an_unknown_part_is_refused_before_any_work(self):
        done = call(ROOT / "tools/dev/check_platforms", "debian-11")
        self.assertEqual(done.returncode, 2)
        self.assertIn("choose from debian-12, debian-13, conda, own-caf, archive, arm64", done.stderr)


if __name__ == "__main__":
    unittest.main()
