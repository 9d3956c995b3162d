// SPDX-License-Identifier: Apache-2.0
/// \file The nodes of an experiment as a system under test.
#pragma once

#include "sim/run/system_under_test.hpp"
#include "sim/testing/campaign/tested_system.hpp"
#include "sim/testing/experiment.hpp"

namespace atomix::testing {

/// Fills in what every kind of system takes from the experiment.
void describe_experiment(const experiment& what, sim::system_description& into);

/// Returns the system of an experiment without a cluster.
[[nodiscard]] tested_system system_of_nodes(const experiment_maker& make);

}  // namespace atomix::testing
