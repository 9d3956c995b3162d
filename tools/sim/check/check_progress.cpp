// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/check/check_progress.hpp"

#include "command_line/stopwatch.hpp"

#include <absl/strings/str_format.h>
#include <absl/time/time.h>

#include <cstdio>
#include <utility>

namespace atomix::tools {

check_progress::check_progress(std::string name)
    : name_(std::move(name)), reporter_([this] { report_until_end(); }) {}

check_progress::~check_progress() {
  end_.Notify();
}

// It does not use std::cerr, which would flush the std::cout of the other thread.
void check_progress::report_until_end() const {
  const stopwatch watch;
  while (!end_.WaitForNotificationWithTimeout(absl::Seconds(10))) {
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
