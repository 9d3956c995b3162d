// SPDX-License-Identifier: Apache-2.0
/// \file Checks that a watch gives exactly the history of its range, in whole revisions.
#pragma once

#include "sim/resources/store/specified_keys.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

/// Its functions return what is wrong, or an empty text.
class watch_check {
 public:
  /// A revision, and the event as `text_of_message` has it.
  using change = std::pair<std::int64_t, std::string>;

  struct filters {
    bool skips_puts = false;
    bool skips_deletions = false;
  };

  /// Of `watched`, the range, `from` and `prev_kv` count. A negative `from`: the oldest revision.
  watch_check(store_proto::Changes watched, filters left_out)
      : watched_(std::move(watched)), left_out_(left_out) {}

  /// For a watch that began at the next revision.
  void begin_at(std::int64_t revision) { watched_.set_from(revision); }
  /// One delivery.
  [[nodiscard]] std::string on_events(const std::vector<change>& events);
  [[nodiscard]] std::string on_progress(std::int64_t revision);
  /// It needs no change up to this revision.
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
