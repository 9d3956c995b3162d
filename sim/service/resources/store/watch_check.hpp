// SPDX-License-Identifier: Apache-2.0
/// \file Checks that a watch gives exactly the history of its range, in whole revisions.
#pragma once

#include "sim/service/resources/store/specified_keys.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

/// The member functions return a description of what is wrong, or an empty string.
class watch_check {
 public:
  /// A revision, and the event as `text_of_message` has it.
  using change = std::pair<std::int64_t, std::string>;

  struct filters {
    bool skips_puts = false;
    bool skips_deletions = false;
  };

  /// Only the range, `from` and `prev_kv` of `watched` count. A negative `from` means the oldest
  /// revision.
  watch_check(store_proto::Changes watched, filters left_out)
      : watched_(std::move(watched)), left_out_(left_out) {}

  /// Sets the start of a watch that began at the next revision.
  void begin_at(std::int64_t revision) { watched_.set_from(revision); }
  /// Takes the events of one delivery.
  [[nodiscard]] std::string on_events(const std::vector<change>& events);
  [[nodiscard]] std::string on_progress(std::int64_t revision);
  /// Returns the revision up to which the watch needs no further change.
  [[nodiscard]] std::int64_t through() const { return std::max(through_, watched_.from() - 1); }

  [[nodiscard]] std::string compare_with(const specified_keys& keys) const;

 private:
  [[nodiscard]] std::vector<change> changes_in(const specified_keys& keys) const;

  store_proto::Changes watched_;
  filters left_out_;
  std::vector<change> delivered_;
  std::int64_t through_ = 0;
};

}  // namespace atomix::sim
