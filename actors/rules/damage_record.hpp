// SPDX-License-Identifier: Apache-2.0
/// \file What damage a replica has found in its files, and what it has done. It goes into the log
/// and the status.
#pragma once

#include "actors/base/member_status.hpp"
#include "actors/base/world.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace atomix::actors {

/// Used on the actors' thread. It outlives a restart of the actors.
/// Invariant: no more files are repaired than were found damaged.
class damage_record {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  /// `cause` and `plan` are whole sentences.
  void found(const log_sink& log, const std::string& cause, const std::string& plan);
  /// Like `found`, but damage that is not repaired yet counts as the same.
  void found_again(const log_sink& log, const std::string& cause, const std::string& plan);
  /// Marks the last damage as a read error that may pass, until the plan changes.
  void expect_to_pass() { counts_.may_pass = true; }
  /// Says what the replica does now about damage that was found before.
  void change_plan(const log_sink& log, const std::string& plan);
  /// Records that one damaged file is gone.
  void repaired(const log_sink& log, const std::string& how);
  void repaired_all(const log_sink& log, const std::string& how);
  void scrubbed(time_point now) { scrubbed_ = now; }

  [[nodiscard]] bool is_repairing() const { return counts_.mended < counts_.found; }
  [[nodiscard]] damage_status status(time_point now) const;

 private:
  damage_status counts_;
  std::optional<time_point> scrubbed_;
};

}  // namespace atomix::actors
