// SPDX-License-Identifier: Apache-2.0
/// \file A value on the command line: as an argument, or any bytes from standard input or a file.
#pragma once

#include <CLI/CLI.hpp>

#include <string>

namespace atomix::tools {

/// `VALUE`, `--stdin` or `--file PATH`: exactly one of them. Nothing is taken off the bytes, no
/// line end either.
void add_value(CLI::App& verb, std::string& into, const std::string& description);

}  // namespace atomix::tools
