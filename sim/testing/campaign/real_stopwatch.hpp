// SPDX-License-Identifier: Apache-2.0
/// \file The real time that a campaign has used. Runs never read it.
#pragma once

#include <sys/resource.h>

#include <chrono>

namespace atomix::testing {

class real_stopwatch {
 public:
  [[nodiscard]] std::chrono::milliseconds elapsed() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(
        std::chrono::steady_clock::now() - start_);
  }
  [[nodiscard]] double seconds() const {
    return std::chrono::duration<double>{std::chrono::steady_clock::now() - start_}.count();
  }
  /// The CPU time of this process, and of the runs that have ended.
  [[nodiscard]] std::chrono::milliseconds cpu_time() const { return cpu_total() - cpu_start_; }

 private:
  [[nodiscard]] static std::chrono::milliseconds cpu_total() {
    std::chrono::microseconds sum{0};
    for (const int whose : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
      rusage used{};
      ::getrusage(whose, &used);
      for (const timeval& part : {used.ru_utime, used.ru_stime})
        sum += std::chrono::seconds{part.tv_sec} + std::chrono::microseconds{part.tv_usec};
    }
    return std::chrono::duration_cast<std::chrono::milliseconds>(sum);
  }

  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::chrono::milliseconds cpu_start_ = cpu_total();
};

}  // namespace atomix::testing
