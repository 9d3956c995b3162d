// SPDX-License-Identifier: Apache-2.0
/// \file An experiment on real processes.
#pragma once

#include "sim/testing/campaign/environment.hpp"
#include "sim/testing/experiment.hpp"
#include "sim/testing/result.hpp"

namespace atomix::testing {

[[nodiscard]] result run_for_real(
    const experiment_maker& what, const options& how, const environment& chosen);

}  // namespace atomix::testing
