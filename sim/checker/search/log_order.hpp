// SPDX-License-Identifier: Apache-2.0
/// \file The order that a replicated log has already: histories of our own simulator tell it.
#pragma once

#include "sim/checker/models/model.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace atomix::checker {

/// Positions in the part, in the order of the log, if that explains all results. Calls that never
/// returned have no known place: one is put in where a result needs it. Nothing if a completed call
/// does not tell its place, or if this order explains nothing: there may be another.
/// Cost: that of sorting, and one or two steps of the model for each operation.
[[nodiscard]] std::optional<std::vector<std::size_t>> order_of_log(model& m, const part& p);

}  // namespace atomix::checker
