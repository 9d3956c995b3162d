// SPDX-License-Identifier: Apache-2.0
/// \file `/metrics`, with the names that the usual alerts and dashboards for etcd read.
#pragma once

#include <map>

#include "tools/etcd/last_known.hpp"

namespace atomix::tools::etcd {

/// By the path of gRPC, such as "/etcdserverpb.KV/Range".
using counts_by_method = std::map<std::string, call_counts>;

/// All references outlive the call. Requires: the cluster has `dial_member`.
[[nodiscard]] std::shared_ptr<call_handler> open_metrics(
    backend& cluster, const last_known& known, const counts_by_method& counts, call& c);

}  // namespace atomix::tools::etcd
