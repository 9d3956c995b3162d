// SPDX-License-Identifier: Apache-2.0
/// \file Several watchers on one stream of etcd's port. Each begins with the entries of its range,
/// and its events must lead to the entries at every revision that it is told of.
#pragma once

#include "sim/resources/store/watch_check.hpp"

#include <map>

#include "tools/sim/simulated_port.hpp"

namespace atomix::tools {

class port_watchers {
 public:
  explicit port_watchers(simulated_port& port) : port_(port) {}

  /// `entries` are the answer to `range`.
  void add(const kv::Range& range, kv::RangeResult& entries);
  void cancel_one(prng& chance);
  /// Those that have all events through this revision.
  void cancel_those_at(std::int64_t revision);
  void request_progress();
  /// The client takes no responses for some time, or the stream ends.
  void disturb(prng& chance);

  [[nodiscard]] std::size_t size() const { return watchers_.size(); }

 private:
  struct watcher {
    kv::Range range;
    sim::watch_check check;
    bool is_created = false;
    bool is_cancelled = false;  // by this client
  };

  void send(const etcd::api::WatchRequest& request);
  void cancel(std::int64_t id, watcher& gone);
  void on_response(etcd::api::WatchResponse& response);
  void on_events(watcher& of, etcd::api::WatchResponse& response);
  void on_progress(watcher& of, std::int64_t revision);

  simulated_port& port_;
  simulated_port::open_call stream_;
  std::map<std::int64_t, watcher> watchers_;
  std::int64_t last_id_ = 0;
};

}  // namespace atomix::tools
