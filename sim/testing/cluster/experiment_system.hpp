// SPDX-License-Identifier: Apache-2.0
/// \file Any experiment as a system under test, also one with our cluster.
#pragma once

#include "sim/service/run/cluster_system.hpp"
#include "sim/testing/campaign/tested_system.hpp"
#include "sim/testing/experiment.hpp"

#include <memory>

namespace atomix::testing {

[[nodiscard]] tested_system system_of(const experiment_maker& make);

/// Its runs add their statistics to `sums`. Real runs use this also if there is no cluster.
[[nodiscard]] std::shared_ptr<const sim::cluster_description> describe_cluster(
    const experiment_maker& make, const std::shared_ptr<tally>& sums);

}  // namespace atomix::testing
