// SPDX-License-Identifier: Apache-2.0
/// \file Operations of resources and their answers as people and checkers of histories read them.
/// Each built-in type describes its own: see `specification.hpp`.
#pragma once

#include "sim/checker/history/history.hpp"

#include "resources/handle/invoker.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::sim {

struct described_call {
  std::string object;  ///< what it works on: "register 1", "map key 1/0"
  std::string model;   ///< of `sim/checker`; empty: none knows this operation
  std::string f;
  checker::value argument;  ///< nil: none
  /// Reads a reply of a user's type. Null for built-in types, which have `describe_answer`.
  std::function<checker::value(const std::string& reply)> read_reply = {};
  [[nodiscard]] std::string text() const {
    return argument.is_nil() ? f : f + " " + checker::to_text(argument);
  }
};

/// What the answer says, to a call that was answered.
struct described_answer {
  checker::certainty outcome = checker::certainty::ok;
  std::optional<checker::value> result;  ///< none: only that the call took effect
  /// Not 0: the call waits, and ends with the event that names this number.
  std::uint64_t waits_for = 0;
};

/// How an event ends a call that waits.
struct described_event {
  std::uint64_t ends = 0;  ///< `waits_for` of that call; 0: none
  checker::certainty outcome = checker::certainty::ok;
  std::optional<checker::value> result;  ///< none: only that the call took effect
};

/// Describes calls to users' resource types. It returns nothing for all other types.
using more_words = std::function<std::optional<described_call>(
    const resource_name& resource, bool is_query, std::string_view operation)>;

[[nodiscard]] described_call describe_call(
    const resource_name& resource,
    bool is_query,
    std::string_view operation,
    const more_words& more = {});
[[nodiscard]] described_answer describe_answer(
    const resource_name& resource,
    bool is_query,
    std::string_view operation,
    std::string_view answer);
/// Describes an event of a resource of this `type`.
[[nodiscard]] described_event describe_event(std::string_view type, std::string_view event);
/// Describes an event, as in `granted (request: 7 token: 23)`; empty if the type is not of the
/// catalog, or has no such event.
[[nodiscard]] std::string event_words(std::string_view type, std::string_view event);

}  // namespace atomix::sim
