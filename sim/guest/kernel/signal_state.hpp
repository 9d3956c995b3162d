// SPDX-License-Identifier: Apache-2.0
/// \file What processes and threads know of signals. The real kernel knows none of it.
#pragma once

#include "sim/guest/base/call_error.hpp"

#include <algorithm>
#include <bit>
#include <csignal>
#include <cstdint>
#include <optional>
#include <vector>

namespace atomix::guest {

/// Bit n - 1 stands for signal n.
using signal_set = std::uint64_t;
inline constexpr int last_signal = 64;

[[nodiscard]] constexpr signal_set only(int signal) {
  return signal_set{1} << static_cast<unsigned>(signal - 1) % unsigned{last_signal};
}
inline constexpr signal_set blockable = ~(only(SIGKILL) | only(SIGSTOP));

/// As `rt_sigaction` takes it.
struct signal_action {
  static constexpr address by_default = 0;
  static constexpr address ignore = 1;

  address handler = by_default;
  word flags = 0;
  address restorer = 0;
  signal_set mask = 0;
};

/// As `sigaltstack` takes it.
struct signal_stack {
  address begin = 0;
  int flags = SS_DISABLE;
  int padding = 0;
  word size = 0;

  [[nodiscard]] bool holds(address pointer) const {
    return pointer > begin && pointer - begin <= size;
  }
};

class pending_signals {
 public:
  /// A standard signal is pending at most once.
  void add(const siginfo_t& info) {
    constexpr int first_queued = 32;
    if (info.si_signo >= first_queued || (all_ & only(info.si_signo)) == 0) queue_.push_back(info);
    all_ |= only(info.si_signo);
  }
  /// Takes the lowest signal of `wanted`.
  std::optional<siginfo_t> take(signal_set wanted) {
    if ((all_ & wanted) == 0) return std::nullopt;
    const auto is_lowest = [lowest = std::countr_zero(all_ & wanted) + 1](const siginfo_t& each) {
      return each.si_signo == lowest;
    };
    const auto found = std::ranges::find_if(queue_, is_lowest);
    const siginfo_t info = *found;
    queue_.erase(found);
    if (std::ranges::none_of(queue_, is_lowest)) all_ &= ~only(info.si_signo);
    return info;
  }
  void drop(signal_set unwanted) {
    while (take(unwanted)) {
    }
  }
  [[nodiscard]] signal_set all() const { return all_; }

 private:
  std::vector<siginfo_t> queue_;
  signal_set all_ = 0;
};

}  // namespace atomix::guest
