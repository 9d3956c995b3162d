// SPDX-License-Identifier: Apache-2.0
/// \file Checks the calls that users' programs have recorded, each object by its model.
#pragma once

#include "sim/service/history/checked_calls.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/testing/calls/call_models.hpp"
#include "sim/world/engine/violations.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace atomix::testing {

struct call_verdict {
  /// The calls as reports show them: with their order, and with impossible calls marked.
  sim::own_calls history;
  std::vector<sim::violation> violations;  ///< at most one for each object; the earliest first
  std::string doubt;                       ///< why an object was not decided; empty if all were
};

/// A history that is cut short lacks the last reads, after the faults.
enum class history_end : std::uint8_t { whole, cut_short };

/// `calls` are those of `call_book::close`. The search is bounded, and reads no clock. `book`
/// has the sessions of the callers, and may be null.
[[nodiscard]] call_verdict verdict_on(
    std::vector<sim::call_bar> calls,
    const declared_models& models,
    const sim::client_history* book,
    history_end end);

}  // namespace atomix::testing
