// SPDX-License-Identifier: Apache-2.0
/// \file Measures time against the limits of a role, without the delays that the simulator adds.
#pragma once

#include "sim/guest/settings/role_settings.hpp"
#include "sim/world/nodes/guest_stage.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <string>

namespace atomix::guest {

/// How long the simulator has kept each node from running. The guests of a run share one.
struct taken_time {
  std::map<std::size_t, sim::sim_duration> by_node;
};

/// A node may wait for any other one, so the node that was delayed most counts. The sum of all
/// could stop the clock for ever.
class limit_clock {
 public:
  /// Starts now. It may outlive the life of the node, but not the run.
  explicit limit_clock(const sim::guest_link& link)
      : world_(&link.parts.world), taken_(&link.stage.shared<taken_time>()) {}

  [[nodiscard]] sim::sim_time began() const { return began_; }
  [[nodiscard]] bool has_passed(std::chrono::nanoseconds limit) const {
    sim::sim_duration most = 0;
    for (const auto& [node, time] : taken_->by_node) {
      const auto before = taken_before_.by_node.find(node);
      most = std::max(most, time - (before == taken_before_.by_node.end() ? 0 : before->second));
    }
    return world_->now() >= began_ + most + static_cast<sim::sim_duration>(limit.count());
  }

 private:
  const sim::world* world_;
  const taken_time* taken_;
  sim::sim_time began_ = world_->now();
  taken_time taken_before_ = *taken_;
};

/// Returns a text such as "25 s (recovery_timeout)".
[[nodiscard]] inline std::string words_of(const time_limit& limit, const role_settings& role) {
  const auto ms = (role.options.*limit.value).count();
  return absl::StrCat(
      ms % 1'000 == 0 ? ms / 1'000 : ms, ms % 1'000 == 0 ? " s (" : " ms (", limit.key, ")");
}

}  // namespace atomix::guest
