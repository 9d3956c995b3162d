// SPDX-License-Identifier: Apache-2.0
/// \file A machine and its specification, run side by side.
#pragma once

#include "sim/service/resources/reloaded_machine.hpp"
#include "sim/service/resources/specification.hpp"
#include "sim/service/resources/user_type.hpp"

#include "resources/handle/invoker.hpp"
#include "resources/host/machine_host.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

inline constexpr const char* specification_check = "specification";
inline constexpr const char* refusal_effect_check = "refusals change nothing";
inline constexpr const char* reloading_check = "snapshots keep the state";

/// Runs a state machine, and records where its specification differs: in answers, events, expiries,
/// or the state that queries show. A user's machine has the specification that its test gives it,
/// or that of the catalog's type of its name. Otherwise it is only run.
class specified_machine {
 public:
  /// Requires: `machine` is not null, and begins at `version`.
  specified_machine(
      std::string name,
      std::unique_ptr<resources::machine_host> machine,
      resources::type_version version = resources::newest_version);

  /// Applies one log entry. Requires: all `tasks` but the last are session ends or revocations.
  [[nodiscard]] resources::batch_results run(
      resources::clock_mark mark, std::vector<resources::task> tasks);
  /// Whether a command only undoes an earlier one: see `resources::has_undo`.
  [[nodiscard]] bool is_undo(std::string_view operation);
  [[nodiscard]] resources::query_result query(
      session_id session, log_time now, std::string_view operation);
  /// See `specification::also_allows`.
  [[nodiscard]] bool also_allows(std::string_view query, const std::string& result) const {
    return specification_ != nullptr && specification_->also_allows(query, result);
  }

  /// Returns a text such as `read got 1, and should get 2`.
  [[nodiscard]] std::string contrast(
      bool is_query,
      std::string_view operation,
      const specified_answer& told,
      const specified_answer& due) const;
  [[nodiscard]] bool has_users_specification() const { return plain_ != nullptr; }

  /// Whether the machine or its specification has something to expire at `now`.
  [[nodiscard]] bool is_due(log_time now) const {
    return (deadline_ && *deadline_ <= now) || (plain_deadline_ && *plain_deadline_ <= now);
  }
  /// Returns the next time at which the machine or a built-in specification has something to
  /// expire.
  [[nodiscard]] std::optional<log_time> next_deadline() const { return deadline_; }
  [[nodiscard]] std::optional<std::uint64_t> awaited_time_of_day() const {
    return machine_->awaited_time_of_day();
  }
  [[nodiscard]] bool hears_time_of_day() const {
    return machine_->hears_time_of_day() || (plain_ != nullptr && plain_->hears_time_of_day());
  }
  /// Returns the active version of the type.
  [[nodiscard]] resources::type_version version() const { return version_; }
  [[nodiscard]] bool is_obsolete() const { return machine_->is_obsolete(); }
  /// As the specification says.
  [[nodiscard]] bool has_grants() const {
    return specification_ != nullptr && specification_->has_grants();
  }
  [[nodiscard]] std::uint64_t state_hash() const { return machine_->state_hash(); }
  /// Describes the first difference between the two, the first command that a user's machine has
  /// refused after a change of its state, or what a snapshot loses of it; empty if there is none.
  [[nodiscard]] const std::string& disagreement() const { return disagreement_; }
  /// The name of the check that `disagreement` violates.
  [[nodiscard]] const char* violated_check() const { return violated_check_; }
  [[nodiscard]] const specified_keys* keys() const {
    return specification_ == nullptr ? nullptr : specification_->keys();
  }

 private:
  struct done {
    std::optional<specified_answer> answer;
    std::vector<specified_event> events;  // sorted by session, then in order of publication
  };

  [[nodiscard]] done specified(
      resources::clock_mark mark, const std::vector<resources::task>& tasks);
  void compare(
      resources::clock_mark mark,
      const resources::task* asked,
      const resources::batch_results& seen,
      const done& wanted);
  [[nodiscard]] static done done_by(resources::batch_results results);
  [[nodiscard]] done run_plain(const resources::batch& work);
  // These two are defined in specified_machine_reloading.cpp.
  void compare_reloaded(const resources::batch& work, const resources::batch_results& seen);
  void compare_reloaded_query(
      session_id session,
      log_time now,
      std::string_view operation,
      const resources::query_result& seen);
  [[nodiscard]] std::string call_text(bool is_query, std::string_view operation) const;
  [[nodiscard]] std::string events_text(const std::vector<specified_event>& events) const;
  [[nodiscard]] std::pair<std::string, std::string> answer_texts(
      bool is_query,
      std::string_view operation,
      const specified_answer& one,
      const specified_answer& other) const;
  void compare_query(
      session_id session,
      log_time now,
      std::string_view operation,
      const std::string& when,
      const resources::query_result& seen);
  void compare_state(resources::clock_mark mark);
  void compare_answer(
      bool is_query,
      std::string_view operation,
      const std::string& when,
      const specified_answer& seen,
      const specified_answer& wanted);
  [[nodiscard]] std::optional<std::uint64_t> hash_before(const resources::batch& work) const;
  void check_refusal(
      const resources::task& command, const resources::task_reply& reply, std::uint64_t before);
  void object(const std::string& what, const char* check = specification_check);

  resource_name resource_;
  std::unique_ptr<resources::machine_host> machine_;
  const user_type* of_user_;  // `machine_`, if it is a user's
  // At most one of these two is set.
  std::unique_ptr<resources::machine_host> plain_;
  std::unique_ptr<specification> specification_;
  reloaded_machine reloaded_;  // only of a user's machine
  resources::type_version version_;
  std::optional<log_time> deadline_;
  std::optional<log_time> plain_deadline_;
  std::string disagreement_;
  const char* violated_check_ = "";
};

}  // namespace atomix::sim
