// SPDX-License-Identifier: Apache-2.0
/// \file `/metrics`, with the names that the usual alerts and dashboards for etcd read.
#pragma once

#include "server/etcd/last_known.hpp"

#include <map>

namespace atomix::server::etcd {

/// Counts by gRPC path, such as "/etcdserverpb.KV/Range".
using counts_by_method = std::map<std::string, call_counts>;

/// What the admin port's metrics say of this port.
struct port_figures {
  counts_by_method calls;
  std::size_t watchers = 0;  ///< number of watchers that are up to date
  std::size_t held_bytes = 0;
};
[[nodiscard]] std::string admin_metrics(const port_figures& figures);

/// All references outlive the call. Requires: the cluster has `dial_member`.
[[nodiscard]] std::shared_ptr<call_handler> open_metrics(
    backend& cluster, const last_known& known, const counts_by_method& counts, call& c);

}  // namespace atomix::server::etcd
