// SPDX-License-Identifier: Apache-2.0
/// \file An experiment on real processes, and what it shares with simulated runs.
#pragma once

#include "sim/testing/campaign/environment.hpp"
#include "sim/testing/experiment.hpp"
#include "sim/testing/result.hpp"
#include "sim/world/engine/violations.hpp"
#include "sim/world/plans/fitted_plan.hpp"

namespace atomix::testing {

[[nodiscard]] finding finding_of(const sim::violation& v);
/// Errors: invalid_argument – which option is out of its range.
[[nodiscard]] absl::Status check_options(const options& how);
[[nodiscard]] result run_for_real(
    const experiment_maker& what, const options& how, const environment& chosen);

}  // namespace atomix::testing
