// SPDX-License-Identifier: Apache-2.0
/// \file The two network interfaces of a node, `lo` and `eth0`, and the three ways to list them.
/// `host` is the node's position among the hosts.
#pragma once

#include "sim/guest/sockets/socket_file.hpp"

#include <net/if.h>

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

namespace atomix::guest {

/// A socket of NETLINK_ROUTE. It lists links, addresses and routes, and changes nothing.
[[nodiscard]] std::shared_ptr<socket_file> make_route_socket(
    const socket_kind& kind, std::size_t host);

/// The answer to SIOCGIFCONF.
[[nodiscard]] std::vector<ifreq> list_interfaces(std::size_t host);
/// Answers another request of `ioctl` for one interface. Throws `call_error`.
[[nodiscard]] ifreq ask_interface(std::size_t host, unsigned request, ifreq question);

/// The text of /proc/net/if_inet6.
[[nodiscard]] std::string text_of_v6_addresses(std::size_t host);

}  // namespace atomix::guest
