// SPDX-License-Identifier: Apache-2.0
/// \file The part of `atomix::tasks<T>` that does not depend on the type: bytes.
#pragma once

#include "resources/handle/handle.hpp"
#include "resources/tasks/tasks_worker.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix {

/// Of one list of tasks, for all clients.
struct tasks_config {
  std::uint64_t tries_max = 10;  ///< a task that fails this often is set aside; at least 1
};

struct task_counts {
  std::uint64_t waiting = 0;
  std::uint64_t assigned = 0;  ///< workers have them
  std::uint64_t failed = 0;    ///< in all their tries
  std::uint64_t workers = 0;
};

template <class T>
struct failed_task {
  index_t number;
  T content;
  std::uint64_t tries = 0;
  std::string reason;  ///< of the last failure
};

/// Users take `tasks<T>`.
class tasks_base : public handle {
 public:
  static constexpr std::string_view type_name = "tasks";

  [[nodiscard]] future<task_counts> counts(freshness level = {}) const;
  /// Lets failed tasks start over: this one, or all. Returns how many there were.
  [[nodiscard]] future<std::uint64_t> retry(std::optional<index_t> number = {}) const;
  /// Forgets failed tasks: this one, or all. Returns how many there were.
  [[nodiscard]] future<std::uint64_t> discard(std::optional<index_t> number = {}) const;
  /// Sets the configuration, unless that was done before, and returns what holds.
  /// Errors: invalid_argument – a value is out of its range.
  [[nodiscard]] future<tasks_config> configure(const tasks_config& wanted) const;

 protected:
  tasks_base(const std::shared_ptr<invoker>& session, const std::string& name);

  [[nodiscard]] future<index_t> submit_bytes(std::string content) const;
  [[nodiscard]] future<void> run_bytes(std::string content) const;
  [[nodiscard]] task_worker work_on_bytes(task_worker::body work) const;
  [[nodiscard]] future<std::vector<failed_task<std::string>>> scan_failed(
      index_t after, std::size_t limit, freshness level) const;

 private:
  struct requests;
  std::shared_ptr<requests> running_;
};

}  // namespace atomix
