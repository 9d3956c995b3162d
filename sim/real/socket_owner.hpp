// SPDX-License-Identifier: Apache-2.0
/// \file Finds the process that has dialled a connection, where TLS hides who it says it is.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace atomix::sim::real {

/// Returns the index in `processes` of the one that has a connection from port `from` to port `to`
/// of 127.0.0.1. Returns nothing if none has, or has it any more.
[[nodiscard]] std::optional<std::size_t> owner_of_connection(
    std::uint16_t from, std::uint16_t to, std::span<const pid_t> processes);

}  // namespace atomix::sim::real
