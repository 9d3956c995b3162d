// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/check/check_outcome.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <array>
#include <iostream>
#include <utility>

#include "tools/sim/sim_text.hpp"

namespace atomix::tools {
namespace {

// One object per line. Names in histories need not be UTF-8, but JSON must be.
std::string json_line_of(const check_outcome& outcome) {
  nlohmann::ordered_json j;
  j["file"] = outcome.source;
  j["verdict"] = verdict_name(outcome.answer);
  if (!outcome.reasons.empty()) j["reason"] = absl::StrJoin(outcome.reasons, " ");
  j.update(outcome.fields);
  if (!outcome.warnings.empty()) j["warnings"] = outcome.warnings;
  return j.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

std::string lines_of(const check_outcome& outcome) {
  const std::string summary = outcome.summary.empty() ? "" : " (" + outcome.summary + ")";
  std::string text =
      absl::StrCat(outcome.source, ": ", verdict_name(outcome.answer), summary, "\n");
  for (const std::string& reason : outcome.reasons)
    absl::StrAppend(&text, "  ", reason, "\n");
  return text + outcome.details;
}

}  // namespace

check_outcome unknown_outcome(
    std::string source, std::optional<std::size_t> operations, std::string why) {
  check_outcome outcome{std::move(source)};
  outcome.doubt(std::move(why));
  if (!operations) return outcome;
  outcome.summary = with_noun(*operations, "operation");
  outcome.fields["operations"] = *operations;
  return outcome;
}

std::string output_of(const check_flags& flags, const check_outcome& outcome) {
  return flags.wants_json() ? json_line_of(outcome) : lines_of(outcome);
}

int tell(const check_flags& flags, const check_outcome& outcome) {
  for (const std::string& warning : outcome.warnings)
    std::cerr << "atomix check: warning: " << outcome.source << ": " << warning << "\n";
  std::cout << output_of(flags, outcome);
  return verdict_code(outcome.answer);
}

int worse(int one, int other) {
  constexpr std::array order{
      exit_valid, exit_unknown, exit_violation, exit_bad_arguments, exit_internal_error};
  return std::ranges::find(order, one) >= std::ranges::find(order, other) ? one : other;
}

}  // namespace atomix::tools
