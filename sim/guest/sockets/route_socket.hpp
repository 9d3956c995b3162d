// SPDX-License-Identifier: Apache-2.0
/// \file A socket of NETLINK_ROUTE, as rtnetlink(7) describes it for a user without privileges.
#pragma once

#include "sim/guest/ip/address.hpp"
#include "sim/guest/sockets/socket_file.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>

namespace atomix::guest {

/// It tells the links, addresses and routes of the node with the addresses `host`, which never
/// change. It gets the port `free_port`, unless it is bound to another.
[[nodiscard]] std::shared_ptr<socket_file> make_route_socket(
    const socket_kind& kind, const host_addresses& host, std::uint32_t free_port);

}  // namespace atomix::guest
