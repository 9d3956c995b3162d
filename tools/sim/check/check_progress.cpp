// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/check/check_progress.hpp"

#include "command_line/stopwatch.hpp"

#include <absl/strings/str_format.h>

#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <mutex>
#include <utility>

namespace atomix::tools {

check_progress::check_progress(std::string name)
    : name_(std::move(name)),
      reporter_([this](const std::stop_token& stop) { report_until(stop); }) {}

// It does not use std::cerr, which would flush the std::cout of the other thread.
void check_progress::report_until(const std::stop_token& stop) const {
  constexpr std::chrono::seconds period{10};
  const stopwatch watch;
  std::mutex mutex;
  std::unique_lock lock{mutex};
  std::condition_variable_any pause;
  while (!pause.wait_for(lock, stop, period, [&stop] { return stop.stop_requested(); })) {
    absl::FPrintF(
        stderr,
        "atomix check: %s: still %s after %.0f s, %d MiB read\n",
        name_,
        is_reading_ ? "reading" : "checking",
        watch.seconds(),
        read_.load() >> 20U);
  }
}

}  // namespace atomix::tools
