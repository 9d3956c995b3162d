// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::tasks`: tasks that wait in order, workers that have one task
/// each, and tasks that have failed too often.
///
/// Invariants: a task is delayed, waits, belongs to one worker, or has failed; if a task waits for
/// its first try, no worker is idle (but for closings that are yet to be settled).
///
/// Version 1 adds delays, pauses, time limits, keys and confirmed starts. The timer of a task has
/// the task's number as its key.
#pragma once

#include "resources/machine/backlog_limit.hpp"
#include "resources/machine/machine.hpp"
#include "resources/machine/versions.hpp"
#include "resources/state/large_map.hpp"
#include "resources/state/many_numbers.hpp"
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
  static constexpr unsigned version = 1;
  using commands = op_list<
      proto::Submit,
      proto::Work,
      proto::StopWork,
      proto::Finish,
      proto::Configure,
      proto::Retry,
      proto::Discard,
      proto::Schedule,
      proto::Started,
      proto::Cancel,
      proto::Reconfigure>;
  using read_commands = op_list<proto::StopWork>;
  using freeing_commands = op_list<proto::Work>;
  using undo = op_list<
      proto::StopWork,
      proto::Finish,
      proto::Retry,
      proto::Discard,
      proto::Started,
      proto::Cancel>;
  using queries = op_list<proto::GetCounts, proto::GetFailed, proto::List>;
  using events = op_list<proto::Assigned, proto::Dismissed, proto::Ended, proto::Revoked>;
  using added = op_list<
      added_in<1, proto::Schedule, proto::Started, proto::Cancel, proto::Reconfigure, proto::List>>;

  static constexpr std::uint64_t tries_default = 10;
  static constexpr std::size_t reason_bytes_max = 1024;
  static constexpr std::size_t key_bytes_max = 256;
  /// A worker has this long to end a try that has exceeded its time limit.
  static constexpr std::uint64_t overdue_ms_max = 5'000;

  void apply(commit_context& c, const proto::Submit& op);
  void apply(commit_context& c, const proto::Work& op);
  void apply(commit_context& c, const proto::StopWork& op);
  void apply(commit_context& c, const proto::Finish& op);
  void apply(commit_context& c, const proto::Configure& op);
  void apply(commit_context& c, const proto::Retry& op);
  void apply(commit_context& c, const proto::Discard& op);
  void apply(commit_context& c, const proto::Schedule& op);
  void apply(commit_context& c, const proto::Started& op);
  void apply(commit_context& c, const proto::Cancel& op);
  void apply(commit_context& c, const proto::Reconfigure& op);
  void query(query_context& c, const proto::GetCounts& op) const;
  void query(query_context& c, const proto::GetFailed& op) const;
  void query(query_context& c, const proto::List& op) const;
  void on_session_closed(commit_context& c, session_id session);
  void on_revoked(commit_context& c, session_id session);
  void settle(commit_context& c);
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  void on_loaded();
  /// While space is short, tries still end, but their reasons are not stored.
  [[nodiscard]] static std::optional<std::string> without_data(std::string_view operation);
  auto state() {
    return fields(
        tasks_,
        waiting_,
        failed_,
        workers_,
        idle_,
        tries_max_,
        since<1>(times_, delayed_, retries_, is_holding_, keys_, done_keys_, repeaters_),
        since<1>(confirming_, phases_, failures_));
  }

 protected:
  void retry_at_once_by_default() { times_.pause_ms = times_.pause_max_ms = 0; }

 private:
  using worker_id = std::pair<session_id, std::uint64_t>;  // the session and its number
  struct task {
    std::string content;
    session_id submitter;     // none: the end is not reported
    std::uint64_t tries = 0;  // with one that is only offered
    std::string reason;       // of the last failure
    std::string key;
    auto state() { return fields(content, submitter, tries, reason, since<1>(key)); }
  };
  struct times {
    std::uint64_t pause_ms = 1'000;
    std::uint64_t pause_max_ms = 60'000;
    std::uint64_t limit_ms = 0;
    std::uint64_t key_ms = 3'600'000;
    auto state() { return std::tie(pause_ms, pause_max_ms, limit_ms, key_ms); }
  };
  /// Of a worker that is not idle. The values are in snapshots.
  enum class phase : std::uint8_t {
    running,
    offered,   // its `Started` is to come
    overdue,   // the time limit has passed
    detached,  // the task is no longer its own, but it has not reported the end of its try
  };
  using all_tasks = large_map<index_t, task>;
  using numbers = many_numbers<std::set<index_t>>;
  using all_workers = std::map<worker_id, index_t>;  // with the task of each; none: it is idle

  /// Ends the wait of `retries_` for a preferred worker. No task has this number.
  static constexpr timer_key holding_timer = 0;

  // In machine.cpp.
  void add(commit_context& c, task added_task, std::uint64_t delay_ms);
  void repeat(commit_context& c, index_t number, bool reports);
  /// Puts a task that has no worker before all that wait for their first try.
  void put_first(commit_context& c, index_t number);
  /// Tries again after `pause_ms`, or gives up.
  void fail(commit_context& c, index_t number, std::string_view reason, std::uint64_t pause_ms);
  /// Sends `how` to all sessions that wait for this task.
  void report(commit_context& c, all_tasks::iterator which, proto::Ended how);
  void end(commit_context& c, all_tasks::iterator which, const proto::Ended& how);
  /// Keeps the key of a task that is done.
  void keep_key(commit_context& c, all_tasks::iterator which);
  /// The failed ones that an operation concerns.
  template <class Operation>
  [[nodiscard]] std::set<index_t> take_failed(const Operation& op);
  void reply_configuration(commit_context& c) const;
  [[nodiscard]] std::uint64_t tries_max() const;
  [[nodiscard]] std::uint64_t longest_pause_ms() const;
  [[nodiscard]] std::uint64_t pause_ms_after(std::uint64_t tries) const;
  [[nodiscard]] proto::Stage stage_of(index_t number) const;

  // In machine_workers.cpp.
  void assign(commit_context& c);
  /// False if no preferred worker is idle.
  [[nodiscard]] bool assign_retries(commit_context& c);
  void give(commit_context& c, index_t number, worker_id worker);
  void start_try(commit_context& c, index_t number);
  void fail_try(commit_context& c, index_t number, session_id by, std::string_view reason);
  void exceed_limit(commit_context& c, index_t number);
  void revoke(commit_context& c, index_t number, bool is_cancelled);
  /// Takes a task from its worker, which stays busy.
  void detach(commit_context& c, index_t number);
  /// Requires: it is busy, and owns no task.
  void make_idle(worker_id worker);
  /// Returns the task that it owned, or none, and the phase of its try.
  std::pair<index_t, phase> remove_worker(commit_context& c, all_workers::iterator which);
  [[nodiscard]] phase phase_of(worker_id worker) const;
  [[nodiscard]] std::uint64_t failures_of(session_id session) const;

  all_tasks tasks_;
  many_numbers<std::deque<index_t>> waiting_;
  numbers failed_;
  all_workers workers_;
  std::deque<worker_id> idle_;
  std::uint64_t tries_max_ = 0;  // as configured; 0: not yet
  times times_;
  numbers delayed_;          // until their timers
  numbers retries_;          // wait for a further try
  bool is_holding_ = false;  // `holding_timer` is set
  large_map<std::string, index_t> keys_;
  large_map<index_t, std::string> done_keys_;  // of tasks that are done, until their timers
  std::map<std::pair<index_t, index_t>, session_id> repeaters_;  // by task and request
  std::set<worker_id> confirming_;
  std::map<worker_id, phase> phases_;             // absent: idle or running
  std::map<session_id, std::uint64_t> failures_;  // in a row, of its workers; absent: 0
  // Follow from the others.
  std::size_t bytes_ = 0;                // of contents
  std::map<index_t, worker_id> owners_;  // by task
  std::set<session_id> closed_;          // at this entry, not settled yet
};

}  // namespace atomix::resources::tasks
