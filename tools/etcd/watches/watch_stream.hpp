// SPDX-License-Identifier: Apache-2.0
/// \file The watchers of one client stream.
#pragma once

#include "tools/etcd/watches/watch_feed.hpp"

namespace atomix::tools::etcd {

/// `cluster` and `feed` outlive the call.
[[nodiscard]] std::shared_ptr<call_handler> open_watches(
    backend& cluster, watch_feed& feed, call& c);

}  // namespace atomix::tools::etcd
