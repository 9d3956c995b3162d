// SPDX-License-Identifier: Apache-2.0
/// \file Answers one query from the applied state. Pure.
#pragma once

#include "actors/applier/log_applier.hpp"

#include <variant>

namespace atomix::actors {

/// The resource whose machine must be asked, or the answer.
using query_plan = std::variant<resource_number, resources::query_result>;
/// Requires: no run.
[[nodiscard]] query_plan plan_query(const log_applier& state, const query_order& q);
/// Requires: nothing else uses the machine.
[[nodiscard]] resources::query_result ask_machine(
    const resources::machine_host& host, const query_order& q, log_time now);
/// The gateway adds labels to the answer of such a query.
[[nodiscard]] bool asks_for_holders(const query_order& q);

}  // namespace atomix::actors
