// SPDX-License-Identifier: Apache-2.0
/// \file The test that runs: which it is, and the command that runs it alone once more.
#pragma once

#include <string>

namespace atomix::testing {

/// "suite.name" of GoogleTest; empty outside of a test, and with other frameworks.
[[nodiscard]] std::string running_test();

/// Whether GoogleTest has seen an assertion fail in this test; false with other frameworks.
[[nodiscard]] bool has_test_failed();

/// The path of the test program; empty if the system does not tell.
[[nodiscard]] std::string running_program();

/// A line for any shell, wherever that is: runs this test alone, in the directory where this
/// program was started, with one variable set, if one is given. Without a test's name, the program
/// as it was started.
[[nodiscard]] std::string command_again(
    const std::string& variable = {}, const std::string& value = {});

/// `path` as the program finds it when it starts: absolute if it has changed its directory since.
[[nodiscard]] std::string path_from_start(const std::string& path);

}  // namespace atomix::testing
