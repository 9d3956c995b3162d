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
STRICT = ("-std=c++23", "-D_GLIBCXX_CISO646", "-Wall", "-Wextra", "-Werror")
# Headers of libraries that are precompiled.
STANDARD = ("absl/status/statusor.h", "chrono", "functional", "memory", "optional", "vector")
PRECOMPILED = (
    (*STANDARD, "google/protobuf/message_lite.h"),
    (*STANDARD, "condition_variable", "mutex"),
    ("absl/strings/str_cat.h", "chrono", "functional", "map", "memory", "google/protobuf/message_lite.h"),
    ("absl/status/statusor.h",),
    ("functional", "ostream", "string", "vector"))
# Operations of a machine are Protobuf messages: its author sees Protobuf. Nobody else does.
FOR_MACHINES = ("machine", "machine_host", "machine_registry", "server_main", "typed_machine_host", "timers", "state_hash", "listeners",
                "local_invoker", "local_replica", "checked_machine", "user_type", "command", "experiment", "machine_model", "machine_walks", "machine_words", "rapidcheck",
                "testing", "testing_rapidcheck", "command_planner", "versions", "temporary", "machine_check", "machine_contexts",
                "versioned_machine", "batch_order", "migration_context", "revocation", "generated_operations",
                "linearizability", "search", "contexts", "machine_facts", "time_of_day", "hook_check", "of", "op_list", "listener_command",
                "event_audience", "machine_hooks", "declared_reply", "parse_as_written", "reply")
VERSION = """
#include <atomix/version.hpp>
#if !ATOMIX_VERSION_AT_LEAST(0, 12, 0) || !ATOMIX_VERSION_AT_LEAST(0, 9, 99) || ATOMIX_VERSION_AT_LEAST(ATOMIX_VERSION_MAJOR + 1, 0, 0)
#error wrong version
#endif
"""
HANDLES = ("value<>", "counter", "lock", "queue<>", "map<>", "multimap<>", "set<>", "store<>")


class Headers(unittest.TestCase):
    def test_each_compiles_alone_and_shows_no_library_of_ours(self):
        include = os.path.join(BUILD, "include")
        headers = sorted(
            os.path.relpath(os.path.join(folder, name), include)
            for folder, _, names in os.walk(os.path.join(include, "atomix")) for name in names)
        self.assertIn("atomix/lock.hpp", headers)
        # <atomix/lock.hpp> is one line: with it, what it includes is compiled alone.
        ways = {}
        for header in sorted(headers, key=lambda path: path.count("/")):
            target = self.behind(include, header)
            self.assertIn(target, headers)
            ways.setdefault(target, header)
        headers = sorted(ways.values())
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        compiler = Precompiled((CXX, *STRICT, "-I", include), PRECOMPILED, folder)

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

    def test_only_umbrellas_forward_to_another_header(self):
        include = os.path.join(BUILD, "include")
        internal = [str(path.relative_to(include)) for path in Path(include).glob("atomix/*/**/*.hpp")]
        self.assertIn("atomix/resources/handle/future.hpp", internal)
        self.assertEqual([header for header in internal if self.behind(include, header) != header], [])

    def test_all_but_the_umbrellas_say_that_they_are_internal(self):
        root = Path(BUILD, "include/atomix")
        for path in root.rglob("*.hpp"):
            comment = path.read_text(encoding="utf-8").partition("#pragma once")[0]
            is_marked = "This path is internal" in comment or "/// Internal: " in comment
            self.assertEqual(is_marked, path.parent != root, path)

    def test_macros(self):
        source = Path(self.enterContext(tempfile.TemporaryDirectory()), "version.cpp")
        source.write_text(VERSION, encoding="utf-8")
        run(CXX, *STRICT, "-fsyntax-only", "-I", os.path.join(BUILD, "include"), str(source))

    def test_remove_without_an_argument_is_an_error_that_names_destroy(self):
        text = "".join(f"#include <atomix/{each.removesuffix('<>')}.hpp>\n" for each in HANDLES)
        text += "".join(f"void forget(const atomix::{each}& it) {{ (void)it.remove(); }}\n" for each in HANDLES)
        said = subprocess.run([CXX, "-std=c++23", "-fsyntax-only", "-isystem", os.path.join(BUILD, "include"), "-x", "c++", "-"],
                              input=text, capture_output=True, text=True, check=False).stderr
        errors = said.split("error:")[1:]
        self.assertEqual(len(errors), len(HANDLES), said)
        for each in errors:
            self.assertIn("call destroy()", each)

    @staticmethod
    def behind(include, header):
        """The header to which this one forwards; itself if it does more."""
        with open(os.path.join(include, header), encoding="utf-8") as file:
            only = re.fullmatch(r'(?://.*\n)+#pragma once\n\n#include "(.*)"\n', file.read())
        return os.path.normpath(os.path.join(os.path.dirname(header), only[1])) if only else header


if __name__ == "__main__":
    unittest.main()
