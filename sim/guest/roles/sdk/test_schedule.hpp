// SPDX-License-Identifier: Apache-2.0
/// \file Decides which test commands a run starts, and when: see docs/use/assertions.md.
#pragma once

#include "sim/guest/settings/test_kinds.hpp"
#include "sim/world/nodes/guest_stage.hpp"

#include "raft/base/prng.hpp"

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

struct test_command {
  std::size_t node = 0;
  std::string path;
  test_kind kind = test_kind::first;
};

/// The guests of a run share one. It holds the run back until its first and last commands are over.
class test_schedule {
 public:
  [[nodiscard]] static test_schedule& of(const sim::guest_link& link);
  test_schedule(sim::guest_stage& stage, prng rng);

  /// Returns whether that is the first such message.
  bool on_setup_complete();
  /// Goes on to the next step of the run, if its time has come.
  void advance();
  /// Returns a command that the node must start now, or null. It counts as running.
  [[nodiscard]] const test_command* take(std::size_t node, sim::sim_time now);
  /// `is_whole` is false if the command was killed, or has ended with its node.
  void on_end(const test_command& ended, bool is_whole);

  /// Whether all nodes are set up, and only that message is missing.
  [[nodiscard]] bool awaits_setup_complete() const;
  /// The command that the run waits for before or after its faults; or null.
  [[nodiscard]] const test_command* awaited() const { return awaited_; }
  /// Whether the faults are over, and the run waits for the drivers to end.
  [[nodiscard]] bool is_draining() const { return step_ == step::draining; }
  [[nodiscard]] bool kills_drivers() const { return is_draining() && kills_drivers_; }

 private:
  enum class step : std::uint8_t { setup, first, driving, draining, last, done };
  /// When a node starts its next command of some kinds, and which.
  struct turn {
    sim::sim_time at = 0;
    const test_command* next = nullptr;
  };

  /// Returns null if there is none. With a `node`, it draws only among the commands of that one.
  [[nodiscard]] const test_command* draw(
      std::initializer_list<test_kind> kinds, std::optional<std::size_t> node = {});
  [[nodiscard]] const test_command* take_driver(std::size_t node, sim::sim_time now);
  [[nodiscard]] const test_command* take_anytime(std::size_t node, sim::sim_time now);
  [[nodiscard]] std::size_t running_drivers();
  void enter(step next, const test_command* awaited = nullptr);

  sim::guest_stage& stage_;
  prng rng_;
  std::vector<test_command> commands_;  // of the run's template
  bool lacks_setup_complete_ = false;
  bool has_setup_complete_ = false;
  step step_ = step::setup;
  const test_command* awaited_ = nullptr;
  const test_command* singleton_ = nullptr;  // null unless it is the run's only driver
  bool has_begun_singleton_ = false;
  std::size_t drivers_max_ = 1;
  sim::sim_duration mean_pause_ = 0;
  bool kills_drivers_ = false;
  bool are_drivers_whole_ = true;
  sim::sim_time serial_waits_until_ = 0;  // no other driver starts before
  std::map<test_kind, std::size_t> running_;
  std::map<std::size_t, turn> driver_turns_;
  std::map<std::size_t, turn> anytime_turns_;
};

}  // namespace atomix::guest
