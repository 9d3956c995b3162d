// SPDX-License-Identifier: Apache-2.0
/// \file Loops that each repeat an operation of several calls, for some time.
#pragma once

#include "tools/cli/bench/load.hpp"

namespace atomix::tools {

using work_done = std::function<void(const absl::Status&)>;
/// Begins an operation. It calls its argument once, on any thread.
using work_loop = std::function<void(const work_done&)>;

/// Starts operations for `time`, and waits for the last ones. So it counts only whole operations
/// and all of their cost, however long one takes. Without loops it only waits.
/// Errors: that of an operation; cancelled – `is_interrupted`, which is polled, has returned true.
[[nodiscard]] absl::StatusOr<load_result> repeat_for(
    std::chrono::milliseconds time,
    const std::vector<work_loop>& loops,
    const std::vector<pid_t>& servers,
    const std::function<bool()>& is_interrupted);

}  // namespace atomix::tools
