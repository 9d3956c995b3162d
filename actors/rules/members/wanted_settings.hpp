// SPDX-License-Identifier: Apache-2.0
/// \file The features, quota and balancing goal that clients have asked this leader for. Pure.
#pragma once

#include "actors/rules/balancing.hpp"
#include "actors/rules/features.hpp"

#include "raft/core/entry.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>

namespace atomix::actors {

/// A request is kept until the log has it, it cannot be met, or this member no longer leads.
class wanted_settings {
 public:
  void want(const std::set<std::string>& features) {
    features_.insert(features.begin(), features.end());
  }
  void want_quota(std::uint64_t bytes) { quota_ = bytes; }
  void want_goal(const balance_goal& goal) { goal_ = goal; }
  void forget_all() { *this = {}; }
  /// Forgets the requests that `c` already meets, and features that a member lacks.
  void review(const raft::configuration& c, const pending_features& pending);
  /// Writes the requests that can be met to `c`. Requires: `c` is not of format 1.
  void apply(const pending_features& pending, raft::configuration& c) const;

  [[nodiscard]] bool has_features() const { return !features_.empty(); }
  [[nodiscard]] bool is_empty() const { return features_.empty() && !quota_ && !goal_; }

 private:
  std::set<std::string> features_;
  std::optional<std::uint64_t> quota_;
  std::optional<balance_goal> goal_;
};

}  // namespace atomix::actors
