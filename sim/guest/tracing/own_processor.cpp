// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/tracing/own_processor.hpp"

#include <absl/strings/str_cat.h>
#include <sys/file.h>

namespace atomix::guest {

std::shared_ptr<own_processor> own_processor::of_this_thread() {
  thread_local std::weak_ptr<own_processor> shared;
  std::shared_ptr<own_processor> found = shared.lock();
  if (found == nullptr) shared = found = std::make_shared<own_processor>();
  return found;
}

own_processor::own_processor() {
  if (::sched_getaffinity(0, sizeof before_, &before_) == 0) choose();
}

void own_processor::choose() {
  const int present = ::sched_getcpu();
  if (present < 0) return;
  std::size_t chosen = to_size(present);
  for (std::size_t step = 0; step < CPU_SETSIZE && !claim_; ++step) {
    const std::size_t next = (to_size(present) + step) % CPU_SETSIZE;
    if (CPU_ISSET(next, &before_) && take(next)) chosen = next;
  }
  CPU_ZERO(&chosen_);
  CPU_SET(chosen, &chosen_);
  pin(0);
}

// An advisory lock on the processor's directory tells other simulators, and leaves nothing behind.
bool own_processor::take(std::size_t processor) {
  try {
    real_file directory =
        real_file::for_reading(absl::StrCat("/sys/devices/system/cpu/cpu", processor));
    if (::flock(directory.descriptor(), LOCK_EX | LOCK_NB) == 0)
      claim_.emplace(std::move(directory));
  } catch (const call_error&) {  // without /sys, the present processor is kept
  }
  return claim_.has_value();
}

}  // namespace atomix::guest
