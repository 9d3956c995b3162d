# SPDX-License-Identifier: Apache-2.0
"""Mistakes in a machine do not compile, and the compiler says why in a few lines. The environment is that of installed_test.py."""

import os
import re
import subprocess
import tempfile
import unittest

from commands import run
from precompiled import FAST_COMPILE

BUILD, CXX = (os.environ[f"ATOMIX_{n}"] for n in ("BUILD", "CXX"))
# As for an installed package: compilers hide warnings in system headers.
FLAGS = ("-std=c++23", "-D_GLIBCXX_CISO646", "-Wall", "-Wextra", "-isystem", os.path.join(BUILD, "include"))
PRELUDE = """
#include <atomix/leadership.hpp>
#include <atomix/machine.hpp>
#include <atomix/machine_registry.hpp>
#include <atomix/of.hpp>
#include <google/protobuf/wrappers.pb.h>
#include <unordered_map>
using namespace atomix::resources;
using Put = google::protobuf::Int64Value;
using Get = google::protobuf::BoolValue;
struct base {
  static constexpr std::string_view type_name = "mine";
  using commands = op_list<Put>;
  void apply(commit_context&, const Put&) {}
  int a = 0, b = 0;
};
"""
STATE = "auto state() { return std::tie(a); }"
MISTAKES = {
    "copies": ("auto state() { return std::make_tuple(a, b); }", "state() returns copies"),
    "constants": ("auto state() const { return std::tie(a); }", "without const"),
    "pointer": ("std::map<int, int*> c; auto state() { return std::tie(c); }", "names a pointer"),
    "smart pointer": ("std::shared_ptr<int> c; auto state() { return std::tie(c); }", "names a pointer"),
    "double": ("std::map<int, std::vector<double>> c; auto state() { return std::tie(a, c); }", "floating-point"),
    "duration": ("std::chrono::duration<double> c; auto state() { return std::tie(c); }", "floating-point"),
    "variant": ("std::variant<int, std::array<int*, 2>> c; auto state() { return std::tie(c); }", "names a pointer"),
    "hash table": ("std::unordered_map<int, int> c; auto state() { return std::tie(c); }", "unordered container"),
    "nested hash table": ("std::map<int, std::unordered_map<int, int>> c; auto state() { return std::tie(a, c); }", "unordered container"),
    "class": ("struct point { int x; } c; auto state() { return std::tie(c); }", "a state() of its own"),
    "no state": ("", "A machine needs"),
    "no query": ("using queries = op_list<Get>;" + STATE, "needs 'void query"),
    "field without version": ("auto state() { return fields(a, since<1>(b)); }", "Raise the machine's"),
    "field in front": ("static constexpr unsigned version = 1; auto state() { return fields(since<1>(b), a); }", "at the end"),
    "operation without version": ("using added = op_list<added_in<1, Put>>;" + STATE, "Added operations"),
    "migration without earlier": ("static constexpr unsigned version = 1; void migrate(commit_context&, const base&) {}" + STATE,
                                  "using earlier"),
    "migration with a status": ("struct old : base {" + STATE + "}; using earlier = old; static constexpr unsigned version = 1;"
                                "absl::Status migrate(commit_context&, const earlier&);" + STATE, "needs 'void migrate"),
    "hook": ("void on_timer(timer_key) {}" + STATE, "A hook is private"),
    "private on_deleted": (STATE + "private: void on_deleted(commit_context&) {}", "A hook is private"),
    "private on_loaded": (STATE + "private: void on_loaded() {}", "A hook is private"),
    "misspelt hook": ("void on_session_close(commit_context&, atomix::session_id) {}" + STATE, "misspelt hook"),
    "returned number": ("int apply(commit_context&, const Put&) { return 1; }" + STATE, "must return a Protobuf message"),
    "returned text": ("using queries = op_list<Get>; absl::StatusOr<std::string> query(query_context&, const Get&) const;" + STATE,
                      "must return a Protobuf message"),
}
# A machine that is sound, and a statement that uses its handle `h` or the lock `l`.
USED = "using queries = op_list<Get>; using events = op_list<Get>; void query(query_context&, const Get&) const;" + STATE
PARAMETERS = ", ".join(f"[[maybe_unused]] {each}" for each in ("machine_registry& all", "atomix::of<mine>& h", "atomix::lock& l"))
LEADS = "atomix::leadership{l, [](std::stop_token%s) { %s }};"
MISUSES = {
    "unlisted message": ("(void)h.call(google::protobuf::Int32Value{});", "either in 'commands' or in 'queries'"),
    "unknown reply": ("(void)h.call(Get{});", "call<Reply>(question)"),
    "reply that is no message": ("(void)h.call<int>(Get{});", "must name the message"),
    "unlisted event": ("(void)h.on<Put>([](const Put&) {});", "the machine's 'events'"),
    "listener of another event": ("(void)h.on<Get>([](const Put&) {});", "must take a 'const Event&'"),
    "leader without a grant": (LEADS % ("", ""), "A leader's function takes"),
    "leader with a status": (LEADS % (", const atomix::fenced_grant&", "return absl::OkStatus();"), "returns nothing"),
}


class Mistakes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.prelude = os.path.join(cls.enterClassContext(tempfile.TemporaryDirectory()), "prelude.hpp")
        with open(cls.prelude, "w", encoding="utf-8") as file:
            file.write(PRELUDE)
        run(FAST_COMPILE, CXX, *FLAGS, "-x", "c++-header", cls.prelude, "-o", cls.prelude + ".gch")

    def compile(self, members, statement="all.add<mine>();"):
        source = f"struct mine : base {{ {members} }};\nvoid use({PARAMETERS}) {{ {statement} }}\n"
        return subprocess.run([FAST_COMPILE, CXX, *FLAGS, "-include", self.prelude, "-fsyntax-only", "-x", "c++", "-"],
                              input=source, capture_output=True, text=True, check=False)

    def assert_one_error(self, said, words):
        errors = [line for line in said.splitlines() if "error:" in line]
        self.assertEqual(len(errors), 1, said)
        self.assertIn(words, errors[0])
        # Each step of an instantiation is one line, below which the compiler quotes the source.
        steps = [line for line in said.splitlines() if not re.match(r" *\d* \|", line)]
        self.assertLessEqual(len(steps), 12, said)

    def test_each_is_one_error_with_its_remedy(self):
        for name, (members, words) in MISTAKES.items():
            with self.subTest(name):
                self.assert_one_error(self.compile(members).stderr, words)

    def test_so_is_each_wrong_call(self):
        for name, (statement, words) in MISUSES.items():
            with self.subTest(name):
                self.assert_one_error(self.compile(USED, statement).stderr, words)

    def test_queries_events_and_hooks_may_be_left_out(self):
        for members in (STATE, "using queries = op_list<>; using events = op_list<>;" + STATE,
                        "using commands = op_list<>; void apply() = delete;" + STATE):
            done = self.compile(members)
            self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    unittest.main()
