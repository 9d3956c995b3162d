// SPDX-License-Identifier: Apache-2.0
/// \file Names a cycle by its edges, and explains each edge in a sentence.
#pragma once

#include "sim/checker/history/anomaly.hpp"
#include "sim/checker/transactions/dependency.hpp"

#include <vector>

namespace atomix::checker {

/// Of a long cycle, only the first edges are explained. Each explained edge is checked against the
/// history. Requires: `cycle` is not empty, and has no helpers.
[[nodiscard]] anomaly explain_cycle(const transaction_history& h, std::vector<dependency> cycle);

}  // namespace atomix::checker
