// SPDX-License-Identifier: Apache-2.0
/// \file Options that take a duration or a size.
#pragma once

#include <CLI/CLI.hpp>

#include <chrono>
#include <cstdint>
#include <string>

namespace atomix {

/// These add options with units, as `quantities.hpp` parses them. The current value of `into` is
/// the default.
CLI::Option* add_duration(
    CLI::App& app,
    const std::string& flag,
    std::chrono::milliseconds& into,
    const std::string& description);
CLI::Option* add_size(
    CLI::App& app, const std::string& flag, std::uint64_t& into, const std::string& description);

}  // namespace atomix
