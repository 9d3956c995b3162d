// SPDX-License-Identifier: Apache-2.0
/// \file The future events of the simulated world, ordered by time, then by when they were
/// scheduled.
#pragma once

#include "sim/world/engine/time.hpp"

#include <absl/functional/any_invocable.h>

#include <cstdint>
#include <deque>
#include <vector>

namespace atomix::sim {

using action = absl::AnyInvocable<void()>;

struct event {
  sim_time at = 0;
  std::uint64_t owner = 0;  ///< the process it belongs to, 0 for the world itself
  action run;
};

/// A priority queue that is stable: of two events at one time the one pushed first comes first.
/// Cost: O(log n) moves of small keys; O(1) for what comes at the time of the last event popped,
/// which is a third of all. The actions themselves stay where they are.
class event_queue {
 public:
  /// Requires: `e` is not earlier than the last event popped.
  void push(event e);
  /// Leaves room in the order of pushes, and returns that place.
  [[nodiscard]] std::uint64_t keep_place();
  /// The events that `pushes` adds count as pushed at that place.
  /// Requires: they are later than the last event popped. A place is used only once.
  void push_at_place(std::uint64_t place, action pushes);
  /// Requires: not empty.
  [[nodiscard]] event pop();
  /// Requires: not empty.
  [[nodiscard]] sim_time next_at() const {
    return present_.empty() ? time_of(heap_.front()) : last_at_;
  }
  [[nodiscard]] bool empty() const { return heap_.empty() && present_.empty(); }
  [[nodiscard]] std::size_t size() const { return heap_.size() + present_.size(); }

 private:
  // Packs time, sequence number and slot into one number, so that a comparison needs no branch.
  __extension__ using key = unsigned __int128;
  static constexpr unsigned slot_bits = 24;

  [[nodiscard]] static sim_time time_of(key k) { return static_cast<sim_time>(k >> 64U); }

  [[nodiscard]] std::size_t store(event e);

  std::vector<key> heap_;
  // Slots of events that were pushed for `last_at_` after that time had come.
  std::deque<std::size_t> present_;
  sim_time last_at_ = 0;
  std::vector<event> slots_;
  std::vector<std::size_t> free_;  // slots without an event
  std::uint64_t next_sequence_ = 0;
};

}  // namespace atomix::sim
