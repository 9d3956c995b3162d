// SPDX-License-Identifier: Apache-2.0
/// \file Sends calls to the standard input of a guest, one at a time, and records its answers.
#pragma once

#include "actors/program/context.hpp"
#include "sim/guest/settings/role_settings.hpp"
#include "sim/guest/workloads/campaign_gaps.hpp"
#include "sim/guest/workloads/workload.hpp"
#include "sim/world/nodes/guest_stage.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <utility>

namespace atomix::guest {

/// Lives as long as one life of the guest.
class caller {
 public:
  caller(context& node, const role_settings& role, const sim::guest_link& link);

  /// Returns the line of a call that is due, which is then open. Requires: the guest is ready.
  [[nodiscard]] std::optional<std::string> next_line();
  /// Returns the time until `next_line` or `has_timed_out` may have news.
  [[nodiscard]] std::chrono::nanoseconds time_to_wait() const;
  /// Call this at each turn. Time in which the node was paused hardly counts.
  [[nodiscard]] bool has_timed_out();
  /// Errors: invalid_argument if the line is no answer; data_loss if a last read lacks something.
  [[nodiscard]] absl::Status on_answer(const std::string& line);
  /// The guest has ended, so an open call stays unknown.
  void on_end();
  /// Returns what it adds to `guest_totals::counts`, since the last call.
  [[nodiscard]] guest_counts take_counts() { return std::exchange(counts_, {}); }
  /// The line of the call that has no answer yet; empty if there is none.
  [[nodiscard]] std::string open_line() const { return open_ ? open_->line : ""; }
  /// When that call was sent. Requires: there is one.
  [[nodiscard]] sim::sim_time open_since() const { return open_.value().since; }
  /// Why the answer to the last call was not final, as part of a sentence; empty if it was.
  [[nodiscard]] const std::string& lack() const { return lack_; }

 private:
  struct shared_workload;
  struct open_call {
    guest_call call;
    std::string line;
    observed record;
    sim::sim_time since = 0;
    bool is_last = false;
    std::chrono::nanoseconds waited{0};
  };

  [[nodiscard]] std::optional<guest_call> due_call();
  [[nodiscard]] std::string object_of(const guest_call& call) const;
  [[nodiscard]] absl::Status on_ok(open_call& ended, const value& told);
  void note_progress();
  void settle();
  void add_possible(const std::optional<guest_call>& call);

  context& node_;
  const role_settings& role_;
  const sim::guest_link& link_;
  shared_workload& all_;  // of all nodes with this workload
  std::optional<sim::sim_time> ready_since_;
  sim::sim_time not_before_ = 0;  // a last call that has failed is repeated after a pause
  std::chrono::nanoseconds last_turn_{0};
  std::optional<open_call> open_;
  guest_counts counts_;
  std::string lack_;
};

}  // namespace atomix::guest
