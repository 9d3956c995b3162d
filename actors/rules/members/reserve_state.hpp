// SPDX-License-Identifier: Apache-2.0
/// \file What a reserve knows of the members. It gets no entries, so the leader tells it. Pure.
#pragma once

#include "raft/core/core.hpp"

#include <optional>
#include <set>
#include <string>

namespace atomix::actors {

/// Invariant: the index of the configuration that the leader reported only grows.
class reserve_state {
 public:
  /// `noted_at` is the value of `note::reserve`.
  explicit reserve_state(index_t noted_at) : noted_at_(noted_at) {}

  /// Records that the leader has committed `c` at `index`. Returns false if that was already known.
  bool hear_configuration(index_t index, raft::configuration c);
  /// Returns the configuration that the leader reported, or the one in the log, whichever is newer.
  [[nodiscard]] const raft::configuration& newest(const raft::core& core) const;
  /// The values for `note::reserve`, if they have changed.
  [[nodiscard]] std::optional<std::set<std::string>> update_note(const raft::core& core);
  [[nodiscard]] index_t noted_at() const { return noted_at_; }

 private:
  index_t noted_at_;
  index_t heard_at_;
  raft::configuration heard_;
};

}  // namespace atomix::actors
