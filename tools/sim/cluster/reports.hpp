// SPDX-License-Identifier: Apache-2.0
/// \file `atomix sim --report DIR`: reports of runs as files.
#pragma once

#include "sim/run/run.hpp"
#include "sim/run/shrink.hpp"

#include <absl/status/status.h>

#include <optional>

#include "tools/sim/cluster/run_text.hpp"

namespace atomix::tools {

/// Creates the directory in advance, so that an error shows before a long run.
/// Errors: as `sim::write_report`, each with a remedy.
[[nodiscard]] absl::Status prepare_reports(const sim_flags& flags);

/// Writes the report of a recorded run, and of its shrunk version if there is one. Prints the paths
/// on standard output, or the error on standard error. Returns whether it succeeded.
bool write_reports(
    const sim::run_report& report,
    const std::optional<sim::shrunk>& small,
    const sim::run_options& options,
    const sim_flags& flags);

}  // namespace atomix::tools
