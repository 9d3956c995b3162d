// SPDX-License-Identifier: Apache-2.0
/// \file Runs and judges the test commands that the run's schedule gives to one node.
#pragma once

#include "sim/guest/roles/sdk/assertion_book.hpp"
#include "sim/guest/roles/sdk/test_schedule.hpp"
#include "sim/guest/roles/side_command.hpp"

#include <cstdint>
#include <list>
#include <map>
#include <optional>

namespace atomix::guest {

/// Lives as long as one life of a node, and longer than its kernel.
class test_runner {
 public:
  test_runner(const guest_judge::subject& of, guest_judge& judge, assertion_book& book);
  test_runner(const test_runner&) = delete;
  test_runner& operator=(const test_runner&) = delete;
  ~test_runner() { on_end_of_guest(); }

  /// Judges the commands that have ended, and starts those that are due. Needs a running guest.
  /// Returns whether it has started or killed one.
  bool advance();
  /// Fails the run if it has waited too long for this node. Call this at each turn.
  void check_progress();
  void on_end_of_guest();

 private:
  struct running_test {
    const test_command& command;
    side_command process;
  };
  /// Since when the run waits for something, through all lives of its nodes.
  struct waits {
    std::optional<limit_clock> for_setup_complete;
    std::map<const test_command*, limit_clock> for_command;  // only looked up
    std::optional<limit_clock> for_drivers;
    std::uint64_t started = 0;  ///< numbers the commands in the trace
  };

  void on_end(const running_test& one, int status);
  [[nodiscard]] bool must_kill_drivers() const;

  guest_judge::subject of_;
  guest_judge& judge_;
  assertion_book& book_;
  test_schedule& schedule_ = test_schedule::of(of_.link);
  waits& waits_ = of_.link.stage.shared<waits>();
  std::list<running_test> running_;
};

}  // namespace atomix::guest
