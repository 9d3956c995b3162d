// SPDX-License-Identifier: Apache-2.0
/// \file A value on the command line: as an argument, or any bytes from standard input or a file.
#pragma once

#include <CLI/CLI.hpp>

#include <cstddef>
#include <string>

namespace atomix::tools {

/// Adds `VALUE`, `--stdin` and `--file PATH`, of which exactly one must be given. The bytes are
/// used unchanged, including a final line end. An input is refused, and not read any further,
/// once it exceeds `bytes_max`.
void add_value(
    CLI::App& verb, std::string& into, const std::string& description, std::size_t bytes_max);

}  // namespace atomix::tools
