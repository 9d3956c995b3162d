// SPDX-License-Identifier: Apache-2.0
/// \file A machine of the catalog and its specification, run side by side.
#pragma once

#include "sim/resources/specification.hpp"

#include "resources/handle/invoker.hpp"
#include "resources/host/machine_host.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

/// Does what the machine does, and notes where the specification would have done something else: in
/// answers, events, what ends by itself and when, or the state that queries show. Machines that are
/// not of the catalog have no specification and are only run; one that takes the name of a machine
/// of the catalog is compared with that one's.
class specified_machine {
 public:
  /// Requires: `machine` is not null, and begins at `version`.
  specified_machine(
      std::string name,
      std::unique_ptr<resources::machine_host> machine,
      resources::type_version version = resources::newest_version);

  /// One entry; at most one of `tasks` is neither the end of a session nor a revocation, and
  /// that is the last one.
  [[nodiscard]] resources::batch_results run(
      resources::clock_mark mark, std::vector<resources::task> tasks);
  /// Whether a command only takes back what an earlier one did, see `resources::has_undo`.
  [[nodiscard]] bool is_undo(std::string_view operation);
  [[nodiscard]] resources::query_result query(
      session_id session, log_time now, std::string_view operation);
  /// See `specification::also_allows`.
  [[nodiscard]] bool also_allows(std::string_view query, const std::string& result) const {
    return specification_ != nullptr && specification_->also_allows(query, result);
  }

  /// When either of the two has something to do.
  [[nodiscard]] std::optional<log_time> next_deadline() const { return deadline_; }
  [[nodiscard]] std::optional<std::uint64_t> awaited_time_of_day() const {
    return machine_->awaited_time_of_day();
  }
  [[nodiscard]] bool hears_time_of_day() const { return machine_->hears_time_of_day(); }
  /// The version in force.
  [[nodiscard]] resources::type_version version() const { return version_; }
  [[nodiscard]] bool is_obsolete() const { return machine_->is_obsolete(); }
  [[nodiscard]] std::uint64_t state_hash() const { return machine_->state_hash(); }
  /// In one sentence, where they parted first; empty while they agree.
  [[nodiscard]] const std::string& disagreement() const { return disagreement_; }
  [[nodiscard]] const specified_keys* keys() const {
    return specification_ == nullptr ? nullptr : specification_->keys();
  }

 private:
  struct done {
    std::optional<specified_answer> answer;
    std::vector<specified_event> events;  // by session, then in order
  };

  [[nodiscard]] done specified(
      resources::clock_mark mark, const std::vector<resources::task>& tasks);
  void compare(
      resources::clock_mark mark,
      const resources::task* asked,
      const resources::batch_results& seen,
      const done& wanted);
  void compare_state(resources::clock_mark mark);
  void compare_answer(
      bool is_query,
      std::string_view operation,
      const std::string& when,
      const specified_answer& seen,
      const specified_answer& wanted);
  void object(const std::string& what);

  resource_name resource_;
  std::unique_ptr<resources::machine_host> machine_;
  std::unique_ptr<specification> specification_;  // null: there is none
  resources::type_version version_;
  std::optional<log_time> deadline_;
  std::string disagreement_;
};

}  // namespace atomix::sim
