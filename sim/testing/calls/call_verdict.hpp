// SPDX-License-Identifier: Apache-2.0
/// \file Checks the calls that users' programs have recorded, each object by its model.
#pragma once

#include "sim/checker/history/history.hpp"
#include "sim/run/calls/checked_calls.hpp"
#include "sim/testing/calls/call_models.hpp"
#include "sim/world/engine/violations.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::testing {

struct call_verdict {
  /// The calls as reports show them: with their order, and with impossible calls marked.
  sim::own_calls history;
  std::vector<sim::violation> violations;  ///< at most one for each object; the earliest first
  std::string doubt;                       ///< why an object was not decided; empty if all were
};

/// The calls of one object, as its model gets them.
struct object_history {
  checker::history history;
  /// By operation: its call. An `end-session` has the last call of its session.
  std::vector<std::size_t> numbers;
};

/// Makes each process of a history a session with resources of `type`, for a model that is a
/// machine.
using session_finder = std::function<void(
    object_history& of, const std::vector<sim::call_bar>& calls, std::string_view type)>;

/// A history that is cut short lacks the last reads, after the faults.
enum class history_end : std::uint8_t { whole, cut_short };

/// `calls` are those of `call_book::close`. The search is bounded, and reads no clock. `sessions`
/// may be empty.
[[nodiscard]] call_verdict verdict_on(
    std::vector<sim::call_bar> calls,
    const declared_models& models,
    const session_finder& sessions,
    history_end end);

}  // namespace atomix::testing
