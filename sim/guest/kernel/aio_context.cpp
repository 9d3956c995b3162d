// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/aio_context.hpp"

#include "sim/guest/tracing/processor.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace atomix::guest {

namespace {

/// The start of the ring, as programs expect it. The events follow.
struct ring_header {
  std::uint32_t id = 0;
  std::uint32_t slots = 0;
  std::uint32_t head = 0;
  std::uint32_t tail = 0;
  std::uint32_t magic = 0xa10a'10a1;
  std::uint32_t compatible_features = 1;
  std::uint32_t incompatible_features = 0;
  std::uint32_t header_bytes = sizeof(ring_header);
};

constexpr word offset_of_slot(word slot) {
  return word{sizeof(ring_header)} + slot * word{sizeof(io_event)};
}

// Linux doubles the wish, and fills whole pages.
std::uint32_t slots_for(word events) {
  const word least = 2 * std::max(events, word{4} * processor_count) + 2;
  return static_cast<std::uint32_t>(
      (whole_pages(offset_of_slot(least)) - offset_of_slot(0)) / word{sizeof(io_event)});
}

}  // namespace

aio_context::aio_context(word events) : requested_events_(events), slots_(slots_for(events)) {
  ring_.resize(ring_bytes());
  ring_.write(0, bytes_of(ring_header{.slots = slots_}));
}

word aio_context::ring_bytes() const {
  return offset_of_slot(slots_);
}

bool aio_context::has_room() const {
  return in_flight_ + ready_events() + 1 < slots_;
}

void aio_context::begin_request() {
  ATOMIX_CHECK(has_room(), "each request in flight has a slot for its event");
  ++in_flight_;
}

void aio_context::end_request(const io_event& event) {
  ATOMIX_CHECK(in_flight_ > 0, "only a request in flight ends");
  --in_flight_;
  ring_.write(offset_of_slot(tail_), bytes_of(event));
  tail_ = (tail_ + 1) % slots_;
  ring_.write(offsetof(ring_header, tail), bytes_of(tail_));
}

void aio_context::run_at(guest_clock& clock, moment time, std::function<void()> work) {
  std::erase_if(timers_, [](const std::shared_ptr<timer>& each) { return each->next == never; });
  timers_.push_back(clock.make_timer([work = std::move(work)](std::uint64_t) { work(); }));
  timers_.back()->next = time;
}

// The guest may have written any number there.
std::uint32_t aio_context::head() const {
  return plain_from<ring_header>(ring_.read(0, sizeof(ring_header))).head % slots_;
}

word aio_context::ready_events() const {
  return (tail_ + slots_ - head()) % slots_;
}

io_event aio_context::first_event() const {
  return plain_from<io_event>(ring_.read(offset_of_slot(head()), sizeof(io_event)));
}

void aio_context::drop_first_event() {
  ring_.write(offsetof(ring_header, head), bytes_of((head() + 1) % slots_));
}

}  // namespace atomix::guest
