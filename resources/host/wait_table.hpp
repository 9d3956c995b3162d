// SPDX-License-Identifier: Apache-2.0
/// \file What the queries of one replica wait for. It is not replicated state. Pure.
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
  /// The longest wait. It is below the two seconds after which a session takes a query for lost.
  static constexpr std::uint64_t wait_ms_max = 1'000;

  /// Requires: `now_ms` never decreases.
  [[nodiscard]] ticket add(const std::string& resource, key_range range, std::uint64_t now_ms);
  /// Removes a wait, and returns the value for `query_context::first_touch`.
  std::optional<std::uint64_t> remove(ticket wait);

  void touch(const std::string& resource, const std::vector<touched_key>& keys);
  /// Reports that the state of this resource was replaced; without a name, that of all resources.
  void reset(const std::optional<std::string>& resource);

  /// Returns the waits that were woken since the last call, or have timed out.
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
  std::map<ticket, std::uint64_t> deadlines_ms_;  // for the waits that are not woken; ascending
  std::set<ticket> woken_;
  struct of_resource {
    std::set<ticket> all;  // not empty
    range_index untouched;
  };
  std::map<std::string, of_resource> resources_;
};

}  // namespace atomix::resources
