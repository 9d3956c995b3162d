// SPDX-License-Identifier: Apache-2.0
/// \file Answers one query from the applied state. Pure.
#pragma once

#include "actors/applier/log_applier.hpp"

#include <variant>

namespace atomix::actors {

/// Either the resource whose machine must run the query, or the answer itself.
using query_plan = std::variant<resource_number, resources::query_result>;
/// Requires: no run is in progress.
[[nodiscard]] query_plan plan_query(const log_applier& state, const query_order& q);
/// Requires: nothing else uses the machine.
[[nodiscard]] resources::query_result ask_machine(
    const resources::machine_host& host, const query_order& q, log_time now);
/// Whether the query asks for holders. The gateway adds labels to the answer of such a query.
[[nodiscard]] bool asks_for_holders(const query_order& q);

}  // namespace atomix::actors
