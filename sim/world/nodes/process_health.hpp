// SPDX-License-Identifier: Apache-2.0
/// \file Judges how each incarnation of a user's process ends, in the simulator and on real
/// processes.
#pragma once

#include "actors/program/running_program.hpp"
#include "sim/world/engine/violations.hpp"

namespace atomix::sim {

/// A program that has returned an error is started again after this time.
inline constexpr sim_duration restart_after_error = 1 * second;

class process_health {
 public:
  process_health(findings& f, std::string program, std::string host_name)
      : findings_(f), program_(std::move(program)), host_name_(std::move(host_name)) {}

  void on_start() { settles_at_ = now() + time_to_settle; }
  void on_healed() { is_healed_ = true; }
  /// Call this before the stop at the end of the run, which no fault hinders.
  void on_last_stop() { is_last_stop_ = true; }

  void on_result(const absl::Status& result) {
    if (const auto broken = actors::broken_claim_in(result))
      return findings_.add(broken->claim, broken->detail, host_name_);
    if (result.ok()) return;
    settles_at_ = ~sim_time{0};
    const std::string text = program_ + ": " + std::string{result.message()};
    // Other errors may follow from the stop itself: calls are cancelled, and channels break.
    const bool is_bad =
        absl::IsDeadlineExceeded(result) || absl::IsDataLoss(result) || absl::IsInternal(result);
    if (is_last_stop_ && is_bad) return findings_.add("processes stop", text, host_name_);
    if (is_healed_ && !is_last_stop_ && ++errors_ == errors_max)
      findings_.add("processes recover", "fails at every start: " + text, host_name_);
  }

  /// Whether the current incarnation has run for some time without failing.
  [[nodiscard]] bool is_settled() const { return now() >= settles_at_; }

 private:
  static constexpr sim_duration time_to_settle = 1 * second;
  // This many restarts outlast any session of an earlier incarnation.
  static constexpr unsigned errors_max = 15;

  [[nodiscard]] sim_time now() const { return findings_.where().now(); }

  findings& findings_;
  std::string program_;
  std::string host_name_;
  sim_time settles_at_ = ~sim_time{0};
  unsigned errors_ = 0;
  bool is_healed_ = false;
  bool is_last_stop_ = false;
};

}  // namespace atomix::sim
