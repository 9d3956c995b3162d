// SPDX-License-Identifier: Apache-2.0
/// \file The part of `atomix::tasks<T>` that does not depend on the type: bytes.
#pragma once

#include "resources/handle/handle.hpp"
#include "resources/tasks/tasks_worker.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix {

/// The settings of one list of tasks, for all clients.
struct tasks_config {
  std::uint64_t tries_max = 10;  ///< a task that fails this often is set aside; at least 1
  /// The pause between the first failure of a task and its next try. It doubles with each further
  /// try.
  std::chrono::milliseconds pause{1'000};
  /// The longest pause, unless `pause` is longer. A retry also waits this long for a busy worker
  /// that has failed less often than the idle ones.
  std::chrono::milliseconds pause_max{60'000};
  std::chrono::milliseconds time_limit{0};  ///< a try that takes longer has failed; 0: no limit
  /// How long the key of a finished task is remembered.
  std::chrono::milliseconds key_lifetime{3'600'000};
};

/// Changes of a `tasks_config`. What is absent stays as it is.
struct tasks_changes {
  std::optional<std::uint64_t> tries_max = {};                 ///< see `tasks_config::tries_max`
  std::optional<std::chrono::milliseconds> pause = {};         ///< see `tasks_config::pause`
  std::optional<std::chrono::milliseconds> pause_max = {};     ///< see `tasks_config::pause_max`
  std::optional<std::chrono::milliseconds> time_limit = {};    ///< see `tasks_config::time_limit`
  std::optional<std::chrono::milliseconds> key_lifetime = {};  ///< see `tasks_config::key_lifetime`
};

/// The settings of one submission.
struct task_options {
  /// No worker gets the task before this delay has passed. It counts in log time, which stands
  /// still while there is no leader.
  std::chrono::milliseconds delay{0};
  /// No worker gets the task before this time of day, by the leader's clock: an outage does not
  /// postpone it. A cluster without version 2 of `tasks` takes it as a delay, by this client's
  /// clock.
  std::optional<std::chrono::system_clock::time_point> at = {};
  /// If a task with this key is in the list, or was done within `key_lifetime`, the call refers to
  /// that task and adds none. At most 256 bytes; empty: no key.
  std::string key = {};
  /// The task is due again this long after `at`, and so on, until it is cancelled. Without `at`,
  /// the times count from when it is first due. It keeps its number and its key. Runs do not
  /// overlap, and missed runs are merged into one. 0: it does not repeat.
  std::chrono::milliseconds every{0};
  /// The task replaces the one that has its `key`. If both repeat, and the old one has the same
  /// times or has run, it keeps its number and gets the new content and times, and a run that has
  /// begun goes on. Otherwise the old one is cancelled. Requires a key, and `version 4 of tasks`.
  bool replace = false;
};

/// The result of `tasks_base::counts`.
struct task_counts {
  std::uint64_t waiting = 0;   ///< includes the delayed tasks
  std::uint64_t assigned = 0;  ///< tasks that workers have
  std::uint64_t failed = 0;    ///< tasks that failed in all their tries
  std::uint64_t workers = 0;   ///< registered ones, busy or idle
};

/// A task that failed in all its tries. It is kept for `retry` or `discard`.
template <class T>
struct failed_task {
  index_t number;           ///< the task's number, from `submit`
  T content;                ///< as it was submitted
  std::uint64_t tries = 0;  ///< how often it was tried
  std::string reason;       ///< of the last failure
};

/// The stage of a task. A task that is done is no longer listed.
enum class task_stage : std::uint8_t {
  waiting,   ///< it waits for a worker
  delayed,   ///< it waits for its time, or for the end of a pause
  assigned,  ///< a worker has it
  failed,    ///< it failed in all its tries
};

/// One entry of `tasks::list`.
template <class T>
struct listed_task {
  index_t number;                          ///< the task's number, from `submit`
  T content;                               ///< as it was submitted
  task_stage stage = task_stage::waiting;  ///< at the time of the query
  std::uint64_t tries = 0;                 ///< includes the current try
  std::string reason;                      ///< of the last failure
  std::string key;                         ///< `task_options::key`; empty if it has none
};

/// One entry of `tasks::scheduled`.
template <class T>
struct scheduled_task {
  index_t number;                          ///< the task's number, from `submit`
  T content;                               ///< as it was submitted
  task_stage stage = task_stage::delayed;  ///< at the time of the query
  /// When it is due next. None: at once, or after its delay.
  std::optional<std::chrono::system_clock::time_point> next;
  std::chrono::milliseconds every{0};  ///< `task_options::every`
  std::string key;                     ///< `task_options::key`; empty if it has none
};

/// The task that a submission has added, or has found by its key. A cluster without version 2 of
/// `tasks` does not say what became of a known task: `is_done` is then false and `stage` absent.
struct submitted_task {
  index_t number;  ///< the task's number, from `submit`
  bool was_known =
      false;             ///< nothing was added: this task has the key; see `task_options::replace`
  bool is_done = false;  ///< the known task is done
  std::optional<task_stage> stage = {};  ///< of the known task, unless it is done
  std::string reason = {};               ///< of the last failure of the known task
  bool at_became_delay = false;          ///< see `task_options::at`
};

/// The result of `tasks::run_or_find`.
struct task_run {
  future<submitted_task> submitted;  ///< as from `submit_or_find`
  future<void> ended;                ///< as from `run`
};

/// Whether `run` has ended with this error because its task failed in all its tries, was cancelled,
/// or was deleted with its list. After other errors, such as the end of the session, the task may
/// go on.
[[nodiscard]] bool is_task_failure(const absl::Status& status);

/// The calls of `tasks` that do not depend on its type. Programs use `tasks<T>`.
class tasks_base : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "tasks";

  /// How many tasks are in each stage, and how many workers there are.
  [[nodiscard]] future<task_counts> counts(freshness level = {}) const;
  /// Restarts the failed task `number`, or all failed tasks. Returns how many there were.
  [[nodiscard]] future<std::uint64_t> retry(std::optional<index_t> number = {}) const;
  /// Removes the failed task `number`, or all failed tasks. Returns how many there were. For a
  /// repeating task, it removes only the run that failed.
  [[nodiscard]] future<std::uint64_t> discard(std::optional<index_t> number = {}) const;
  /// Sets the configuration, unless that was done before, and returns the configuration in force.
  /// Errors: invalid_argument – a value is out of its range.
  [[nodiscard]] future<tasks_config> configure(const tasks_config& wanted) const;
  /// Changes the configuration, and returns the new one. Pauses and tries that have begun keep
  /// their times.
  /// Errors: as `configure`.
  [[nodiscard]] future<tasks_config> reconfigure(const tasks_changes& changes) const;
  /// Removes a task in any stage, with its key and its repetitions. A handler that runs is notified
  /// through `revoked`. Returns false if there is no such task, for example because it is done.
  [[nodiscard]] future<bool> cancel(index_t number) const;
  /// `cancel` for the task that has this key. Requires `version 4 of tasks`.
  [[nodiscard]] future<bool> cancel_key(const std::string& key) const;
  /// Repairs a list that has seen a time of day in the future, because clocks were wrong: its time
  /// goes back to `now`, and its repeating tasks go on from there. Returns how many of them are now
  /// due earlier. Does nothing if the list is not ahead of `now`.
  [[nodiscard]] future<std::uint64_t> rewind(std::chrono::system_clock::time_point now) const;

 protected:
  tasks_base(const std::shared_ptr<invoker>& session, const std::string& name);

  [[nodiscard]] future<index_t> submit_bytes(
      std::string content, const task_options& options = {}) const;
  [[nodiscard]] future<void> run_bytes(std::string content, const task_options& options = {}) const;
  [[nodiscard]] future<submitted_task> submit_or_find_bytes(
      std::string content, const task_options& options) const;
  [[nodiscard]] task_run run_or_find_bytes(std::string content, const task_options& options) const;
  [[nodiscard]] task_worker work_on_bytes(
      task_worker::body work,
      const worker_options& options = {},
      task_worker::runs_on where = task_worker::runs_on::callback_thread) const;
  [[nodiscard]] future<std::vector<listed_task<std::string>>> scan(
      index_t after, std::size_t limit, freshness level) const;
  [[nodiscard]] future<std::vector<failed_task<std::string>>> scan_failed(
      index_t after, std::size_t limit, freshness level) const;
  [[nodiscard]] future<std::vector<scheduled_task<std::string>>> scan_scheduled(
      index_t after, std::size_t limit, freshness level) const;

 private:
  struct requests;
  std::shared_ptr<requests> running_;
};

}  // namespace atomix
