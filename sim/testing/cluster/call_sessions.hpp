// SPDX-License-Identifier: Apache-2.0
/// \file Finds the sessions in which recorded calls were made, for a model that is a machine.
#pragma once

#include "sim/service/history/client_history.hpp"
#include "sim/testing/calls/call_verdict.hpp"
#include "sim/world/record/record.hpp"

#include <string_view>
#include <vector>

namespace atomix::testing {

/// Makes each process of `of` a session, and adds an `end-session` for each session that may have
/// ended. That returns when the log has the end. A refusal stays one only if its session was open.
/// Calls to resources of `type` in `book` show the sessions. A caller that has made none, as in a
/// process of a real run, keeps its processes.
void add_sessions(
    object_history& of,
    const std::vector<sim::call_bar>& calls,
    const sim::client_history& book,
    std::string_view type);

}  // namespace atomix::testing
