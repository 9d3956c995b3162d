// SPDX-License-Identifier: Apache-2.0
#include "sim/world/engine/event_queue.hpp"

#include "raft/base/check.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <functional>
#include <utility>

namespace atomix::sim {

std::string show_time(sim_time at) {
  return absl::StrFormat("%d.%06ds", at / second, at % second / microsecond);
}

std::size_t event_queue::store(event e) {
  if (free_.empty()) {
    ATOMIX_CHECK(slots_.size() >> slot_bits == 0, "events that wait have a number of 24 bits");
    slots_.push_back(std::move(e));
    return slots_.size() - 1;
  }
  const std::size_t slot = free_.back();
  free_.pop_back();
  slots_[slot] = std::move(e);
  return slot;
}

void event_queue::push(event e) {
  const sim_time at = e.at;
  const std::size_t slot = store(std::move(e));
  if (at == last_at_) return present_.push_back(slot);
  heap_.push_back(key{at} << 64U | key{next_sequence_++} << slot_bits | slot);
  std::push_heap(heap_.begin(), heap_.end(), std::greater<>{});
}

std::uint64_t event_queue::keep_place() {
  return std::exchange(next_sequence_, next_sequence_ + (std::uint64_t{1} << slot_bits));
}

void event_queue::push_at_place(std::uint64_t place, action pushes) {
  const std::size_t present = present_.size();
  const std::uint64_t next = std::exchange(next_sequence_, place);
  pushes();
  next_sequence_ = next;
  ATOMIX_CHECK(present_.size() == present, "events at a kept place lie in the future");
}

event event_queue::pop() {
  std::size_t slot = 0;
  // Heap entries that are due now come first: they were pushed before those in `present_`.
  if (!present_.empty() && (heap_.empty() || time_of(heap_.front()) > last_at_)) {
    slot = present_.front();
    present_.pop_front();
  } else {
    std::pop_heap(heap_.begin(), heap_.end(), std::greater<>{});
    last_at_ = time_of(heap_.back());
    slot = static_cast<std::size_t>(heap_.back()) & ((std::size_t{1} << slot_bits) - 1);
    heap_.pop_back();
  }
  free_.push_back(slot);
  return std::move(slots_[slot]);
}

}  // namespace atomix::sim
