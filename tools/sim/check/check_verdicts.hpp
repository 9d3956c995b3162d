// SPDX-License-Identifier: Apache-2.0
/// \file Checks a history by one model, and puts the result into words.
#pragma once

#include "sim/checker/self_described.hpp"
#include "sim/checker/workload.hpp"

#include <absl/status/statusor.h>

#include "tools/sim/check/check_flags.hpp"
#include "tools/sim/check/check_outcome.hpp"
#include "tools/sim/check/check_page.hpp"

namespace atomix::tools {

/// Takes the part by value, because a copy for the other reading would double the memory. `page`
/// may be null. `is_whole` says that the file has no other part with a result.
/// Errors: invalid_argument – the model is unknown, or does not know an operation.
[[nodiscard]] absl::StatusOr<check_outcome> check_for_linearizability(
    const check_flags& flags, checker::modelled_part part, bool is_whole, check_page* page);

[[nodiscard]] check_outcome outcome_of_anomalies(
    const std::string& source,
    const checker::workload& model,
    const checker::anomaly_report& report,
    double seconds);

}  // namespace atomix::tools
