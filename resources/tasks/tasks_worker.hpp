// SPDX-License-Identifier: Apache-2.0
/// \file A worker of `atomix::tasks`: it gets one task at a time.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/invoker.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace atomix {

/// What a worker is given.
template <class T>
struct assigned_task {
  index_t number;           ///< the same in each try
  std::uint64_t tries = 1;  ///< with this one
  T content;
};

/// Gets tasks for as long as it lives, also in the next session if its own expires. Then the tasks
/// of the old session are tried again, by any worker.
class task_worker {
 public:
  /// Ready when the task has ended; its status says how.
  using body = std::function<future<void>(const assigned_task<std::string>&)>;

  task_worker() = default;
  task_worker(const std::shared_ptr<invoker>& session, const resource_name& tasks, body work);
  task_worker(task_worker&&) noexcept = default;
  task_worker& operator=(task_worker&& other) noexcept;
  task_worker(const task_worker&) = delete;
  task_worker& operator=(const task_worker&) = delete;
  ~task_worker() { stop(); }

  /// Once the cluster has taken note. Requires: not stopped.
  /// Errors: aborted, unavailable – the session expired, or the cluster is out of reach. The worker
  ///         then starts in the next session.
  [[nodiscard]] future<void> ready() const;
  /// Takes no further task. Does not wait: one that is being done is finished and reported.
  void stop();

 private:
  struct state;
  std::shared_ptr<state> state_;
};

}  // namespace atomix
