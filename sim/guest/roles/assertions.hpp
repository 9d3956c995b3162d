// SPDX-License-Identifier: Apache-2.0
/// \file The assertions that programs write with an SDK of Antithesis.
#pragma once

#include "actors/program/context.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/guest/roles/json_line.hpp"

#include <optional>
#include <string>
#include <utility>

namespace atomix::guest {

/// Passes an assertion on as `sometimes`, or returns the claim and the details of one that fails.
/// Other lines are ignored.
[[nodiscard]] inline std::optional<std::pair<std::string, std::string>> judge_assertion(
    const std::string& line, context& node) {
  const checker::value assertion = field_of(object_in(line), "antithesis_assert");
  const auto is = [&assertion](const char* field, const checker::value& expected) {
    return field_of(assertion, field) == expected;
  };
  if (assertion.is_nil()) return std::nullopt;
  const std::string claim = checker::plain_text_of(field_of(assertion, "message"));
  const bool is_hit = is("hit", true);
  const bool is_sometimes = is("assert_type", "sometimes");
  if (is("must_hit", true))
    node.sometimes(is_hit && (!is_sometimes || is("condition", true)), claim);
  const bool fails = is("assert_type", "reachability") ? !is("must_hit", true)
                                                       : !is_sometimes && !is("condition", true);
  if (!is_hit || !fails) return std::nullopt;
  return std::pair{
      claim,
      "the assertion fails at " + checker::to_text(field_of(assertion, "location")) + " with "
          + checker::brief(field_of(assertion, "details"))};
}

}  // namespace atomix::guest
