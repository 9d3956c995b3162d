// SPDX-License-Identifier: Apache-2.0
/// \file Builds the graph of the transactions that took effect.
#pragma once

#include "sim/checker/transactions/dependency.hpp"
#include "sim/checker/transactions/read_checks.hpp"

namespace atomix::checker {

/// Returns the edges of all levels. No edge of processes or real time leaves a transaction whose
/// outcome is unknown. Cost: linear, but for two sorts.
[[nodiscard]] dependency_graph dependencies_of(
    const transaction_history& h, const checked_reads& found);

}  // namespace atomix::checker
