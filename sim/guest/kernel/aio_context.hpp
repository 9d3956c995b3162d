// SPDX-License-Identifier: Apache-2.0
/// \file A context of `io_setup`: its requests in flight, and the ring of their results.
#pragma once

#include "sim/guest/base/real_file.hpp"
#include "sim/guest/files/open_file.hpp"

#include <linux/aio_abi.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace atomix::guest {

/// The guest maps the ring, and may take events from it without a system call, as Seastar and fio
/// do. So the ring alone knows its head.
class aio_context final : public memory_object {
 public:
  /// `events` is the first argument of `io_setup`.
  explicit aio_context(word events);

  int descriptor() override { return ring_.descriptor(); }
  [[nodiscard]] word ring_bytes() const;
  [[nodiscard]] word requested_events() const { return requested_events_; }

  /// Whether the ring has a slot for one more request, besides those in flight.
  [[nodiscard]] bool has_room() const;
  [[nodiscard]] bool is_idle() const { return in_flight_ == 0; }
  /// Requires: `has_room`.
  void begin_request();
  void end_request(const io_event& event);
  /// Calls `work` at that time, unless the context has ended with its process.
  void run_at(guest_clock& clock, moment time, std::function<void()> work);

  [[nodiscard]] word ready_events() const;
  /// Requires: `ready_events` is not 0.
  [[nodiscard]] io_event first_event() const;
  void drop_first_event();

 private:
  [[nodiscard]] std::uint32_t head() const;

  real_file ring_ = real_file::in_memory();
  word requested_events_;
  std::uint32_t slots_;  // one always stays empty, so that a full ring differs from an empty one
  std::uint32_t tail_ = 0;
  word in_flight_ = 0;
  std::vector<std::shared_ptr<timer>> timers_;
};

}  // namespace atomix::guest
