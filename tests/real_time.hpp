// SPDX-License-Identifier: Apache-2.0
/// \file Real time, for tests with threads and sockets. No other C++ file of the tests may read a
/// clock, sleep or poll.
#pragma once

#include <chrono>
#include <thread>

namespace atomix {

/// Far more than a test ever needs to wait: after this long, it has failed.
inline constexpr std::chrono::milliseconds long_enough{10'000};

class stopwatch {
 public:
  [[nodiscard]] std::chrono::steady_clock::duration elapsed() const { return now() - start_; }

 private:
  static std::chrono::steady_clock::time_point now() { return std::chrono::steady_clock::now(); }
  std::chrono::steady_clock::time_point start_ = now();
};

/// Polls `condition`, and returns whether it became true within `timeout`. Use it only where there
/// is no future or callback to wait for.
template <class Condition>
[[nodiscard]] bool wait_until(
    const Condition& condition, std::chrono::milliseconds timeout = long_enough) {
  // Tests of races must react within microseconds, so a short wait does not sleep.
  constexpr std::chrono::milliseconds pause{1};
  const stopwatch watch;
  while (!condition()) {
    const auto waited = watch.elapsed();
    if (waited > timeout) return false;
    if (waited < pause)
      std::this_thread::yield();
    else
      std::this_thread::sleep_for(pause);
  }
  return true;
}

}  // namespace atomix
