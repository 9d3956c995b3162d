# SPDX-License-Identifier: Apache-2.0
"""The examples of each promised commit compile, unchanged, against today's public headers.

This test checks only their syntax; earlier_programs_test.py links and runs them. The environment is that of installed_test.py.
"""

import concurrent.futures
import os
import re
import tempfile
import unittest
from pathlib import Path

from commands import run
from earlier_examples import PROMISED, exit_unless_there_is_history, write_examples
from precompiled import CORES, Precompiled

INCLUDE = Path(os.environ["ATOMIX_BUILD"], "include")
# The flags that the targets of the installed package give to their users.
COMPILER = (os.environ["ATOMIX_CXX"], "-std=c++20", f"-I{INCLUDE}", f"-idirafter{INCLUDE / 'atomix'}")
PRECOMPILED_REAL = (("atomix/client.hpp",), ("atomix/context.hpp",))
PRECOMPILED_SIMULATED = (("atomix/testing.hpp", "gtest/gtest.h"),)


def with_local_headers(path):
    """The text of the file, and of the files beside it that it includes."""
    text = path.read_text(encoding="utf-8")
    headers = (path.parent / name for name in re.findall(r'^#include "(.*)"', text, re.M))
    return text + "".join(with_local_headers(header) for header in headers if header.exists())


def is_simulated(source):
    return "<atomix/testing" in with_local_headers(source) or source.stem.endswith("_test")


class EarlierSyntax(unittest.TestCase):
    def test_the_examples_of_each_promised_commit_compile(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="atomix-test-")))
        distinct = {}  # a source that several commits have is compiled once
        for commit in PROMISED:
            write_examples(commit, folder / commit)
            for proto in (folder / commit).rglob("*.proto"):
                run("protoc", "--cpp_out=.", proto.name, folder=str(proto.parent))
            sources = sorted((folder / commit).rglob("*.cpp"))
            self.assertIn(folder / commit / "distributed_lock.cpp", sources)
            for source in sources:
                distinct.setdefault(with_local_headers(source), source)
        real = Precompiled(COMPILER, PRECOMPILED_REAL, folder / "real")
        simulated = Precompiled((*COMPILER, "-DATOMIX_SIMULATION"), PRECOMPILED_SIMULATED, folder / "simulated")
        with concurrent.futures.ThreadPoolExecutor(CORES) as pool:
            results = pool.map(lambda source: (simulated if is_simulated(source) else real).check(source), distinct.values())
            for source, (errors, _) in zip(distinct.values(), results):
                with self.subTest(str(source.relative_to(folder))):
                    if errors:
                        self.fail(f"A public header has changed so that an earlier program no longer compiles: {errors}")


if __name__ == "__main__":
    exit_unless_there_is_history()
    unittest.main()
