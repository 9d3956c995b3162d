// SPDX-License-Identifier: Apache-2.0
/// \file Keeps the simulator and its guests on one processor. A stop costs twice as much across
/// two.
#pragma once

#include "sim/guest/base/real_file.hpp"

#include <sched.h>

#include <memory>
#include <optional>

namespace atomix::guest {

/// Pins this thread, and the children that it starts, until the object is destroyed. It prefers a
/// processor that no other simulator has taken.
class own_processor {
 public:
  /// All nodes of a thread share one object.
  [[nodiscard]] static std::shared_ptr<own_processor> of_this_thread();

  own_processor();
  own_processor(const own_processor&) = delete;
  own_processor& operator=(const own_processor&) = delete;
  ~own_processor() { ::sched_setaffinity(0, sizeof before_, &before_); }

  /// Leaves the processor to other simulators.
  void give_way() { claim_.reset(); }
  /// Pins this thread to a processor, as the constructor does.
  void choose();
  /// Pins that process to the same processor.
  void pin(pid_t process) const { ::sched_setaffinity(process, sizeof chosen_, &chosen_); }

 private:
  [[nodiscard]] bool take(std::size_t processor);

  cpu_set_t before_{};
  cpu_set_t chosen_{};
  std::optional<real_file> claim_;
};

}  // namespace atomix::guest
