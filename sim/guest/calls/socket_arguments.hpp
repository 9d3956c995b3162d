// SPDX-License-Identifier: Apache-2.0
/// \file Reads and writes the arguments of the calls for sockets.
#pragma once

#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/sockets/socket_file.hpp"

#include <cstdint>
#include <memory>
#include <string_view>

namespace atomix::guest {

[[nodiscard]] std::shared_ptr<socket_file> socket_at(const thread& t, int descriptor);

enum class name_use : std::uint8_t { to_bind, to_reach };

/// Reads a `sockaddr`. The path of a Unix socket is looked up, or else created.
[[nodiscard]] socket_name name_at(
    thread& t, const socket_file& socket, address from, int size, name_use use);
/// Writes as much of `name` as the `socklen_t` at `size` allows, and sets that to its whole size.
/// Does nothing if `to` is null.
void put_name(const thread& t, std::string_view name, address to, address size);

}  // namespace atomix::guest
