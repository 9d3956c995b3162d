// SPDX-License-Identifier: Apache-2.0
/// \file The times to live of what a container holds. Part of its replicated state.
#pragma once

#include "resources/machine/machine.hpp"
#include "resources/state/large_map.hpp"

#include "raft/base/check.hpp"

#include <cstdint>
#include <string>
#include <tuple>
#include <utility>

namespace atomix::resources {

/// Each key that expires has a timer of the machine. The container stores its number with the key,
/// so that a key without a time to live costs nothing here.
template <class Key>
class expiring {
 public:
  /// Starts a timer that expires `key` in `ttl_ms`, and returns it. Requires: the key has no timer.
  timer_key start(commit_context& c, const Key& key, std::uint64_t ttl_ms) {
    keys_.insert(keys_.end(), {++last_, key});
    c.schedule(last_, later(c.now(), ttl_ms));
    return last_;
  }
  void stop(commit_context& c, timer_key timer) {
    c.cancel(timer);
    keys_.erase(timer);
  }
  void stop_all(commit_context& c) {
    for (const auto& [timer, key] : keys_)
      c.cancel(timer);
    keys_.clear();
  }
  /// Removes an expired timer, and returns its key.
  [[nodiscard]] Key take(timer_key timer) {
    const auto found = keys_.find(timer);
    ATOMIX_CHECK(found != keys_.end(), "a timer of a container belongs to a key");
    Key key = std::move(keys_.change(found));
    keys_.erase(found);
    return key;
  }
  [[nodiscard]] std::size_t size() const { return keys_.size(); }

  auto state() { return std::tie(last_, keys_); }

 private:
  timer_key last_ = 0;
  large_map<timer_key, Key> keys_;
};
using expiring_keys = expiring<std::string>;

}  // namespace atomix::resources
