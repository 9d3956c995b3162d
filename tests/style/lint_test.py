#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""tools/dev/lint finds in a batch of sources what clang-tidy finds in each of them."""

import contextlib
import importlib.machinery
import importlib.util
import io
import os
import sys
import tempfile
import types
import unittest
from unittest import mock

TOOLS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "tools", "dev")
sys.path.insert(0, TOOLS)
import source_batches  # noqa: E402

LOADER = importlib.machinery.SourceFileLoader("lint", os.path.join(TOOLS, "lint"))
lint = importlib.util.module_from_spec(importlib.util.spec_from_loader("lint", LOADER))
LOADER.exec_module(lint)

CLEAN = "int twice(int x) { return 2 * x; }\n"
FINDINGS = {
    "clang-analyzer-core.NullDereference": "int first(bool b) {\n  int x = 1;\n  int* p = b ? &x : nullptr;\n  return *p;\n}\n",
    "misc-unused-parameters": "namespace {\nint same(int x, int y) { return x; }\n}\nint one() { return same(1, 2); }\n",
    "cppcoreguidelines-init-variables": "int any(bool b) {\n  int x;\n  if (b) x = 1; else x = 2;\n  return x;\n}\n",
    "readability-identifier-naming": "int TwoWords() { return 2; }\n",
    "misc-redundant-expression": "bool same(int x) { return x == x; }\n",
}


class Batches(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())

    def check(self, *texts):
        """What tools/dev/lint says about these sources, read as one batch: their exit codes and their output."""
        sources = {os.path.join(self.folder, f"{i}.cpp"): text for i, text in enumerate(texts)}
        for path, text in sources.items():
            with open(path, "w", encoding="utf-8") as file:
                file.write(text)
        known = {path: f"c++ -std=c++23 -o {path}.o -c {path}" for path in sources}
        options = types.SimpleNamespace(
            build=lint.write_database(self.folder, known), extra=lint.EXTRA + lint.SHALLOW, fix=False)
        batches = source_batches.batches_of(sources, known, len(sources))
        self.assertEqual(len(batches), 1)
        self.together = not lint.suspects(batches[0], options)
        results = lint.run_batch(batches[0], options, None)
        return [results[path] for path in sources]

    def test_clean_sources_pass_together(self):
        self.assertEqual([code for code, _ in self.check(CLEAN, "int none() { return 0; }\n")], [0, 0])
        self.assertTrue(self.together)

    def test_findings_in_headers_of_the_system_do_not_count(self):
        forward = "#include <caf/fwd.hpp>\n"  # it declares caf::group, which looks like this one
        self.check(forward, "namespace atomix {\nclass group {};\n}\n")
        self.assertTrue(self.together)

    def test_findings_belong_to_their_source(self):
        for name, text in FINDINGS.items():
            with self.subTest(name):
                (clean, _), (guilty, output) = self.check(CLEAN, text)
                self.assertFalse(self.together)
                self.assertEqual(clean, 0)
                self.assertNotEqual(guilty, 0)
                self.assertIn(name, output)

    def test_a_batch_that_does_not_compile_says_why(self):
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            self.assertEqual([code for code, _ in self.check(CLEAN, CLEAN)], [0, 0])
        self.assertRegex(printed.getvalue(), r"reading 2 files one by one.*1\.cpp:1:5: error: redefinition of 'twice'")

    def test_our_namespace_testing_does_not_hide_that_of_googletest(self):
        texts = {"tests/a.cpp": b'#include "outer.hpp"\n', "outer.hpp": b'#include "inner.hpp"\n',
                 "inner.hpp": b"namespace atomix::testing {\n}\n", "tests/b.cpp": b"struct b : testing::Test {};\n", "tests/c.cpp": b""}
        known = {path: "c++" for path in texts if path.endswith(".cpp")}
        with mock.patch.object(lint, "read", texts.get):
            batches = lint.batches_to_read(known, known, 8)
        self.assertEqual([batch.files for batch in batches], [["tests/b.cpp", "tests/c.cpp"], ["tests/a.cpp"]])

    def test_sources_whose_names_clash_are_read_apart(self):
        def unnamed(text):
            return f"namespace {{\n{text}\n}}  // namespace\n"
        texts = {
            "a": unnamed("class first final {"), "b": unnamed("struct first : base {"), "c": unnamed("int second("),
            "d": "int a = first();\n", "e": "namespace second = a;\n", "f": "// first\n"}
        batches = source_batches.batches_of(texts, dict.fromkeys(texts, "c++"), 8)
        self.assertEqual([batch.files for batch in batches], [["a", "c", "f"], ["b", "e"], ["d"]])

    def test_names_in_a_namespace_of_their_own_clash_with_nothing(self):
        texts = {name: f"// {name}\nnamespace {name} {{\nnamespace {{\nclass first {{}};\n}}  // namespace\n}}  // namespace {name}\n"
                 for name in "ab"}
        [batch] = source_batches.batches_of(texts, dict.fromkeys(texts, "c++"), 8)
        self.assertEqual(batch.files, ["a", "b"])

    def test_sources_with_other_options_are_read_apart(self):
        commands = {"a": "c++ -o a.o -c a", "b": "c++ -DX -o b.o -c b", "c": "c++ -o c.o -c c"}
        batches = source_batches.batches_of(dict.fromkeys(commands, ""), commands, 8)
        self.assertEqual([batch.files for batch in batches], [["a", "c"], ["b"]])


class Record(unittest.TestCase):
    def test_a_folder_counts_until_an_input_changes(self):
        texts = {"a/one.cpp": b'#include "b/shared.hpp"\n', "b/two.cpp": b"", "b/shared.hpp": b""}
        known = ["a/one.cpp", "b/two.cpp"]

        def recorded_after(changes, added=()):
            with mock.patch.object(lint, "read", lambda path: {**texts, **changes}.get(path, b"")):
                return lint.recorded_folders([*known, *added])

        self.assertEqual(recorded_after({}), set())
        with mock.patch.object(lint, "read", lambda path: texts.get(path, b"")):
            texts[lint.RECORD] = "\n".join(lint.folder_lines(known).values()).encode()
        self.assertEqual(recorded_after({}), {"a", "b"})
        self.assertEqual(recorded_after({"b/two.cpp": b"int x;"}), {"a"})
        self.assertEqual(recorded_after({"b/shared.hpp": b"int x;"}), {"b"})
        self.assertEqual(recorded_after({}, added=["a/new.cpp"]), {"b"})
        self.assertEqual(recorded_after({".clang-tidy": b"Checks: '*'"}), set())


if __name__ == "__main__":
    unittest.main()
