// SPDX-License-Identifier: Apache-2.0
/// \file Routes the connections of one host through the proxy. A connection begins with a frame
/// that names its two ends. The proxy answers with a frame when it has reached the other end, so a
/// dial fails if nothing listens there or the path is cut.
#pragma once

#include "sim/real/run_addresses.hpp"

#include "net/transport.hpp"

#include <functional>
#include <memory>
#include <optional>

namespace atomix::sim::real {

struct connection_route {
  host_id from = 0;
  host_port to;
};
/// Parses the first frame. Returns nothing unless it names two of these hosts.
[[nodiscard]] std::optional<connection_route> route_in(
    const net::frame& first, const host_counts& hosts);

/// `before_frames` is called before frames of a dialled connection are passed on. It may be null.
[[nodiscard]] std::shared_ptr<net::transport> route_connections(
    net::transport& tcp, host_routes routes, std::function<void()> before_frames = {});

}  // namespace atomix::sim::real
