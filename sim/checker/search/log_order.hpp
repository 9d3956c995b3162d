// SPDX-License-Identifier: Apache-2.0
/// \file Tries the order of the replicated log, which the histories of our own simulator record.
#pragma once

#include "sim/checker/models/model.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace atomix::checker {

/// Returns the part's positions in log order, if that explains all results. Calls that never
/// returned have no known place: one is put in where a result needs it. Returns nothing if a
/// completed call has no log index, or if this order fails: another may still work.
/// Cost: that of sorting, and one or two steps of the model for each operation.
[[nodiscard]] std::optional<std::vector<std::size_t>> order_of_log(model& m, const part& p);

}  // namespace atomix::checker
