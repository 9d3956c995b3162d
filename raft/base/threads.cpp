// SPDX-License-Identifier: Apache-2.0
#include "raft/base/threads.hpp"

#include "raft/base/signal_mask.hpp"

#include <absl/cleanup/cleanup.h>

#include <optional>
#include <system_error>
#include <utility>

namespace atomix {

std::optional<std::thread> start_thread(std::function<void()> work) {
  try {
    return start_thread_or_throw(std::move(work));
  } catch (const std::system_error&) {
    return std::nullopt;
  }
}

std::thread start_thread_or_throw(std::function<void()> work) {
  // A new thread inherits the mask, so no signal reaches it before it could block that itself.
  const signal_mask before = signal_mask::read();
  const absl::Cleanup restore = [before] {
    before.write();
  };
  signal_mask{}.write();
  return std::thread{[mask = mask_for_descendant(before), work = std::move(work)] {
    enter_library_thread(mask);
    work();
  }};
}

}  // namespace atomix
