// SPDX-License-Identifier: Apache-2.0
/// \file Routes the datagrams of one host through the relay. Programs see the names and ports
/// of each other, not those of the relay.
#pragma once

#include "sim/real/run_addresses.hpp"

#include "net/datagrams.hpp"

#include <memory>

namespace atomix::sim::real {

[[nodiscard]] std::shared_ptr<net::datagram_transport> route_datagrams(
    net::datagram_transport& udp, host_routes routes);

}  // namespace atomix::sim::real
