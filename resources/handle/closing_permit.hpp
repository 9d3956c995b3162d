// SPDX-License-Identifier: Apache-2.0
/// \file A close refuses all later calls, except those for which it waits: see
/// `invoker::delay_close`.
#pragma once

#include <utility>

namespace atomix::resources {

/// While it lives, the calls that this thread makes pass a close that is waiting.
class closing_permit {
 public:
  closing_permit() : was_held_(std::exchange(flag(), true)) {}
  closing_permit(const closing_permit&) = delete;
  closing_permit& operator=(const closing_permit&) = delete;
  ~closing_permit() { flag() = was_held_; }

  [[nodiscard]] static bool is_held() { return flag(); }

 private:
  static bool& flag() {
    thread_local bool held = false;
    return held;
  }

  bool was_held_;
};

}  // namespace atomix::resources
