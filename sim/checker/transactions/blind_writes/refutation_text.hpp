// SPDX-License-Identifier: Apache-2.0
/// \file Explains why the writes have no order: a cycle, and for each inferred order
/// on it, the cycle that the other order would close.
#pragma once

#include "sim/checker/history/anomaly.hpp"
#include "sim/checker/transactions/blind_writes/order_search.hpp"

#include <vector>

namespace atomix::checker {

/// What messages call the writes that the search orders.
[[nodiscard]] const char* name_of_open_writes(const transaction_history& h);

/// Each cycle that is shown is found again in `known`, apart from the search. Of a long proof, only
/// the last steps are shown. Requires: `search_write_order` has returned these conflicts.
[[nodiscard]] anomaly explain_refutation(
    const transaction_history& h,
    const write_index& index,
    const dependency_graph& known,
    const isolation& level,
    const std::vector<order_conflict>& conflicts);

}  // namespace atomix::checker
