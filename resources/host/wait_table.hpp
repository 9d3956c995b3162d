// SPDX-License-Identifier: Apache-2.0
/// \file What the queries of one replica wait for. It is no replicated state. Pure.
#pragma once

#include "resources/host/machine_host.hpp"
#include "resources/machine/range_index.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::resources {

/// A wait is woken once: by a touch, by a reset, or by its deadline. It goes on noticing these
/// until it is removed, because commands may run before its query is asked again.
class wait_table {
 public:
  using ticket = std::uint64_t;  ///< counts from 1
  /// A session takes a query for lost after two seconds.
  static constexpr std::uint64_t wait_ms_max = 1'000;

  /// Requires: `now_ms` never falls.
  [[nodiscard]] ticket add(const std::string& resource, key_range range, std::uint64_t now_ms);
  /// Returns the value for `query_context::first_touch`.
  std::optional<std::uint64_t> remove(ticket wait);

  void touch(const std::string& resource, const std::vector<touched_key>& keys);
  /// The state of this resource was replaced; none: that of all.
  void reset(const std::optional<std::string>& resource);

  /// Those that were woken since the last call, or are due.
  [[nodiscard]] std::set<ticket> take_woken(std::uint64_t now_ms);
  [[nodiscard]] std::optional<std::uint64_t> deadline_ms() const;
  [[nodiscard]] bool empty() const { return waits_.empty(); }

 private:
  struct wait_state {
    std::string resource;
    key_range range;
    std::optional<std::uint64_t> first_touch;
  };

  void wake(ticket wait, std::optional<std::uint64_t> first_touch);

  ticket last_ = 0;
  std::map<ticket, wait_state> waits_;
  std::map<ticket, std::uint64_t> deadlines_ms_;  // of those that are not woken; ascending
  std::set<ticket> woken_;
  struct of_resource {
    std::set<ticket> all;  // not empty
    range_index untouched;
  };
  std::map<std::string, of_resource> resources_;
};

}  // namespace atomix::resources
