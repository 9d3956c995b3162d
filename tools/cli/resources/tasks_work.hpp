// SPDX-License-Identifier: Apache-2.0
/// \file `atomix tasks work`: a worker that runs a command for each task.
#pragma once

#include <chrono>
#include <cstdint>

#include "tools/cli/resources/resource_verbs.hpp"

namespace atomix::tools {

struct work_arguments : verb_arguments {
  std::uint64_t concurrency = 1;
  std::chrono::milliseconds grace{5'000};  ///< time that running commands get after a signal
};

/// Works until a signal or `count` ends it. Requires: this process has no other threads yet.
[[nodiscard]] int work_on_tasks(const work_arguments& a);

/// Returns a time of day in RFC 3339, or "never".
[[nodiscard]] std::string time_text(std::chrono::system_clock::time_point time);

}  // namespace atomix::tools
