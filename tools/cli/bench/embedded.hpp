// SPDX-License-Identifier: Apache-2.0
/// \file Measures the reads of a replica that is embedded in this process.
#pragma once

#include "tools/cli/bench/load.hpp"

namespace atomix::tools {

/// Joins `servers` as a passive member, and makes one sequential read after the other for `time`.
/// Then it leaves.
[[nodiscard]] absl::StatusOr<load_result> measure_embedded_reads(
    const std::string& servers, bool own_reads, std::chrono::milliseconds time);

}  // namespace atomix::tools
