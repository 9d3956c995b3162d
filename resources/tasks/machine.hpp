// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::tasks`: tasks that wait in order, workers that have one task
/// each, and tasks that have failed too often.
///
/// Invariants: a task waits, is assigned to one worker, or has failed; if a task waits, no worker
/// is idle (but for closings that are yet to be settled).
#pragma once

#include "resources/machine/backlog_limit.hpp"
#include "resources/machine/machine.hpp"
#include "resources/tasks/tasks.pb.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

namespace atomix::resources::tasks {

class machine {
 public:
  static constexpr std::string_view type_name = "tasks";
  using commands = op_list<
      proto::Submit,
      proto::Work,
      proto::StopWork,
      proto::Finish,
      proto::Configure,
      proto::Retry,
      proto::Discard>;
  using read_commands = op_list<proto::StopWork>;
  using undo = op_list<proto::StopWork, proto::Finish, proto::Retry, proto::Discard>;
  using queries = op_list<proto::GetCounts, proto::GetFailed>;
  using events = op_list<proto::Assigned, proto::Dismissed, proto::Ended>;
  static constexpr std::uint64_t tries_default = 10;

  void apply(commit_context& c, const proto::Submit& op);
  void apply(commit_context& c, const proto::Work& op);
  void apply(commit_context& c, const proto::StopWork& op);
  void apply(commit_context& c, const proto::Finish& op);
  void apply(commit_context& c, const proto::Configure& op);
  void apply(commit_context& c, const proto::Retry& op);
  void apply(commit_context& c, const proto::Discard& op);
  void query(query_context& c, const proto::GetCounts& op) const;
  void query(query_context& c, const proto::GetFailed& op) const;
  void on_session_closed(commit_context& c, session_id session);
  void settle(commit_context& c);
  void on_deleted(commit_context& c);
  void on_timer(commit_context& /*c*/, timer_key /*key*/) {}
  void on_loaded();
  auto state() { return std::tie(tasks_, waiting_, failed_, workers_, idle_, tries_max_); }

 private:
  using worker_id = std::pair<session_id, std::uint64_t>;  // the session and its number
  struct task {
    std::string content;
    session_id submitter;  // none: the end is not reported
    std::uint64_t tries = 0;
    std::string reason;  // of the last failure
    auto state() { return std::tie(content, submitter, tries, reason); }
  };
  using all_tasks = std::map<index_t, task>;
  using all_workers = std::map<worker_id, index_t>;  // with the task of each; none: it is idle

  void assign(commit_context& c);
  /// Tries again, first of all, or gives up.
  void fail(commit_context& c, index_t number, std::string reason);
  void end(commit_context& c, all_tasks::iterator which, const proto::Ended& how);
  /// The failed ones that an operation concerns.
  template <class Operation>
  [[nodiscard]] std::set<index_t> take_failed(const Operation& op);
  void remove_worker(all_workers::iterator which);

  all_tasks tasks_;
  std::deque<index_t> waiting_;
  std::set<index_t> failed_;
  all_workers workers_;
  std::deque<worker_id> idle_;
  std::uint64_t tries_max_ = 0;  // as configured; 0: not yet
  // Follow from the others.
  std::size_t bytes_ = 0;        // of contents
  std::set<session_id> closed_;  // at this entry, not settled yet
};

}  // namespace atomix::resources::tasks
