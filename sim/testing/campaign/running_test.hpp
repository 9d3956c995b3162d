// SPDX-License-Identifier: Apache-2.0
/// \file Identifies the running test, and builds the command that reruns only this test.
#pragma once

#include <functional>
#include <string>

namespace atomix::testing {

/// Returns GoogleTest's "suite.name"; empty outside of a test, and with other frameworks.
[[nodiscard]] std::string running_test();

/// Whether GoogleTest has seen an assertion fail in this test; false with other frameworks.
[[nodiscard]] bool has_test_failed();

/// Returns the path of the test program; empty if the system does not tell.
[[nodiscard]] std::string running_program();

/// Returns a shell command that works from any directory. It runs only this test, in the directory
/// where this program was started, with `variable` set if one is given. If the test's name is
/// unknown, it repeats the program's command line.
[[nodiscard]] std::string command_again(
    const std::string& variable = {}, const std::string& value = {});

/// Makes a result of `command_again` work from any directory, also if `hints` has given it.
[[nodiscard]] std::string from_any_directory(const std::string& command);

/// Returns `path` such that it is valid in the program's starting directory: absolute if the
/// program has changed its directory since.
[[nodiscard]] std::string path_from_start(const std::string& path);

/// The advice that results give. The defaults are for tests.
struct user_hints {
  /// If set, `command_again` returns what this does: a command for the starting directory.
  std::function<std::string(const std::string& variable, const std::string& value)> command;
  std::string to_see_more =
      "with ATOMIX_TRACE=FILE before it: the trace; ATOMIX_REPORT=DIR: a page";
  std::string to_choose_ext4 = "ATOMIX_DISK=ext4";
  std::string if_no_call_succeeds = "Do they call returned() when they get an answer?";
};
/// A program that is no test changes them before its first campaign.
[[nodiscard]] user_hints& hints();

}  // namespace atomix::testing
