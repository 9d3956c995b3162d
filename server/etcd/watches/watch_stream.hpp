// SPDX-License-Identifier: Apache-2.0
/// \file The watchers of one client stream.
#pragma once

#include "server/etcd/watches/watch_feed.hpp"

namespace atomix::server::etcd {

/// `cluster` and `feed` outlive the call.
[[nodiscard]] std::shared_ptr<call_handler> open_watches(
    backend& cluster, watch_feed& feed, call& c);
/// Serves a stream whose token is not valid. As in etcd, each watcher is cancelled with that
/// reason: only then does Java's client log in again. The stream ends after two seconds.
[[nodiscard]] std::shared_ptr<call_handler> refuse_watches(backend& cluster, call& c);

}  // namespace atomix::server::etcd
