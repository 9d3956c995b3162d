# SPDX-License-Identifier: Apache-2.0
"""Compiles each public header alone, in the folder that `cmake --install` copies. The environment is that of installed_test.py."""

import concurrent.futures
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from commands import run
from precompiled import CORES, Precompiled

BUILD, CXX = (os.environ[f"ATOMIX_{n}"] for n in ("BUILD", "CXX"))
STRICT = ("-std=c++20", "-Wall", "-Wextra", "-Werror")
# Headers of libraries that are precompiled.
STANDARD = ("absl/status/statusor.h", "chrono", "functional", "memory", "optional", "vector")
PRECOMPILED = (
    (*STANDARD, "google/protobuf/message_lite.h"),
    (*STANDARD, "condition_variable", "mutex"),
    ("absl/strings/str_cat.h", "chrono", "functional", "map", "memory", "google/protobuf/message_lite.h"),
    ("absl/status/statusor.h",),
    ("functional", "ostream", "string", "vector"))
# Operations of a machine are Protobuf messages: its author sees Protobuf. Nobody else does.
FOR_MACHINES = ("machine", "machine_host", "machine_registry", "typed_machine_host", "timers", "state_hash", "listeners",
                "local_invoker", "local_replica", "checked_machine", "user_type", "command", "experiment", "machine_model", "machine_walks", "machine_words", "rapidcheck",
                "testing", "testing_rapidcheck", "command_planner", "versions", "temporary", "machine_check", "machine_contexts",
                "versioned_machine", "batch_order", "migration_context", "revocation", "generated_operations",
                "linearizability", "search", "contexts", "machine_facts", "time_of_day")
OLD_NAME = """
#include <atomix/value.hpp>
#include <atomix/version.hpp>
#if !ATOMIX_VERSION_AT_LEAST(0, 12, 0) || !ATOMIX_VERSION_AT_LEAST(0, 9, 99) || ATOMIX_VERSION_AT_LEAST(ATOMIX_VERSION_MAJOR + 1, 0, 0)
#error wrong version
#endif
auto forget(const atomix::value<>& v) { return v.remove(); }
"""


class Headers(unittest.TestCase):
    def test_each_compiles_alone_and_shows_no_library_of_ours(self):
        include = os.path.join(BUILD, "include")
        headers = sorted(
            os.path.relpath(os.path.join(folder, name), include)
            for folder, _, names in os.walk(os.path.join(include, "atomix")) for name in names)
        self.assertIn("atomix/lock.hpp", headers)
        for earlier in ("actors/version.hpp", "resources/future.hpp", "resources/machine.hpp", "sim/checker/model.hpp"):
            self.assertIn(f"atomix/{earlier}", headers)
        # <atomix/lock.hpp> is one line: with it, what it includes is compiled alone.
        # So is each path of an earlier release. Of several ways to one header, the first is compiled.
        ways = {}
        for header in sorted(headers, key=lambda path: path.count("/")):
            target = self.behind(include, header)
            self.assertIn(target, headers)
            ways.setdefault(target, header)
        headers = sorted(ways.values())
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        compiler = Precompiled((CXX, *STRICT, "-I", include, "-I", os.path.join(include, "atomix")), PRECOMPILED, folder)

        def compile_alone(header):
            source = folder / f"{header.replace('/', '-')}.cpp"
            source.write_text(f"#include <{header}>\nint main() {{}}\n", encoding="utf-8")
            return compiler.check(source)

        with concurrent.futures.ThreadPoolExecutor(CORES) as pool:
            for header, (errors, files) in zip(headers, pool.map(compile_alone, headers)):
                self.assertFalse(errors, f"{header}: {errors}")
                reached = " ".join(files)
                hidden = {"atomix/caf.hpp": ["/asio"], "atomix/asio.hpp": ["/caf/"]}.get(header, ["/caf/", "/asio"])
                if os.path.basename(header)[:-4] not in FOR_MACHINES:
                    hidden.append("google/protobuf")
                for library in hidden:
                    self.assertNotIn(library, reached, header)

    def test_all_but_the_umbrellas_say_that_they_are_internal(self):
        root = Path(BUILD, "include/atomix")
        for path in root.rglob("*.hpp"):
            comment = path.read_text(encoding="utf-8").partition("#pragma once")[0]
            is_marked = "This path is internal" in comment or "/// Internal: " in comment
            self.assertEqual(is_marked, path.parent != root, path)

    def test_macros(self):
        source = Path(self.enterContext(tempfile.TemporaryDirectory()), "old_name.cpp")
        source.write_text(OLD_NAME, encoding="utf-8")
        compiler = [CXX, *STRICT, "-fsyntax-only", "-I", os.path.join(BUILD, "include"), str(source)]
        run(*compiler)
        warned = subprocess.run([*compiler, "-DATOMIX_WARN_DEPRECATED"], capture_output=True, text=True, check=False)
        self.assertIn("this deletes the whole resource", warned.stderr)

    @staticmethod
    def behind(include, header):
        """The header to which this one forwards; itself if it does more."""
        with open(os.path.join(include, header), encoding="utf-8") as file:
            only = re.fullmatch(r'(?://.*\n)+#pragma once\n\n#include "(.*)"\n', file.read())
        return os.path.normpath(os.path.join(os.path.dirname(header), only[1])) if only else header


if __name__ == "__main__":
    unittest.main()
