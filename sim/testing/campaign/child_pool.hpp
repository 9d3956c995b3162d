// SPDX-License-Identifier: Apache-2.0
/// \file Work in forked children, one for each piece. All begin with the same memory, so a result
/// does not depend on what ran before it or beside it.
#pragma once

#include "sim/testing/accidents/accident.hpp"

#include <absl/status/statusor.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::testing {

/// Guards a fork. A child would inherit the locks that other threads hold, and could never acquire
/// them. So a test that forks waits until no other thread runs a test, and keeps those waiting.
class fork_turn {
 public:
  explicit fork_turn(bool forks);
  fork_turn(const fork_turn&) = delete;
  fork_turn& operator=(const fork_turn&) = delete;
  ~fork_turn();

 private:
  bool forks_;
};

struct child_work {
  std::function<std::string()> answer;  ///< runs in the child
  std::chrono::milliseconds hang_limit;
  bool is_quiet = false;  ///< suppresses the child's standard error
};

struct child_end {
  std::optional<std::string> answer;  ///< absent: the child died
  accident seen;                      ///< what the child recorded about its own crash or hang
  int status = 0;                     ///< as `waitpid` returns it
  std::string errors;                 ///< the tail of the child's standard error
};

/// Children end with their pool, and with the thread that started them.
class child_pool {
 public:
  child_pool();
  child_pool(const child_pool&) = delete;
  child_pool& operator=(const child_pool&) = delete;
  ~child_pool();

  /// Errors: resource_exhausted – the system has no process, descriptor or memory left.
  [[nodiscard]] absl::Status start(std::size_t number, const child_work& work);
  /// Waits for the next child that ends, and returns its number and how it ended. Returns nothing
  /// soon after `sim::is_interrupted` or `gives_up` has become true. Requires: one is running.
  [[nodiscard]] std::optional<std::pair<std::size_t, child_end>> wait(
      const std::function<bool()>& gives_up = {});
  void end_all();

 private:
  class child;
  std::map<std::size_t, std::unique_ptr<child>> children_;
};

/// Starts one child, and waits for it. Errors: as `child_pool::start`; cancelled.
[[nodiscard]] absl::StatusOr<child_end> run_in_child(const child_work& work);

}  // namespace atomix::testing
