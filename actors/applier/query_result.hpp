// SPDX-License-Identifier: Apache-2.0
/// \file Answers one query from the applied state. Pure.
#pragma once

#include "actors/applier/log_applier.hpp"

namespace atomix::actors {

/// Requires: no run, so no resource's actor uses its machine.
[[nodiscard]] resources::query_result result_of_query(
    const log_applier& state, const query_order& q);

}  // namespace atomix::actors
