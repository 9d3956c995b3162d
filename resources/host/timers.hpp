// SPDX-License-Identifier: Apache-2.0
/// \file The timers of one machine, in log time. Part of the replicated state.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/machine.hpp"
#include "resources/state/large_map.hpp"

#include "raft/base/ids.hpp"

#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

namespace atomix::resources {

/// At most one timer per key; ordered by deadline, then key.
class timers {
 public:
  using due_timer = std::pair<log_time, timer_key>;

  void schedule(timer_key key, log_time at) {
    cancel(key);
    deadlines_[key] = at;
    order_.emplace(at, key);
  }
  void cancel(timer_key key) {
    const auto found = deadlines_.find(key);
    if (found == deadlines_.end()) return;
    order_.erase({found->second, key});
    deadlines_.erase(found);
  }
  /// Returns the timers that are due by `now`, in order. They stay set until `take`.
  [[nodiscard]] std::vector<due_timer> due(log_time now) const {
    std::vector<due_timer> result;
    for (auto i = order_.begin(); i != order_.end() && i->first <= now; ++i)
      result.push_back(*i);
    return result;
  }
  /// Removes the timer; false if it was cancelled or moved since `due` returned it.
  [[nodiscard]] bool take(const due_timer& timer) {
    if (order_.erase(timer) == 0) return false;
    deadlines_.erase(timer.second);
    return true;
  }
  [[nodiscard]] std::optional<log_time> next_deadline() const {
    if (order_.empty()) return std::nullopt;
    return order_.begin()->first;
  }
  auto state() { return std::tie(deadlines_); }
  void on_loaded() {
    order_.clear();
    for (const auto& [key, deadline] : deadlines_)
      order_.emplace(deadline, key);
  }
  void walk(state_walk& walk) const { walk_state(*this, walk); }

 private:
  large_map<timer_key, log_time> deadlines_;
  std::set<due_timer> order_;  // the same timers, by deadline
};

}  // namespace atomix::resources
