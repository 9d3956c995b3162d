// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/check_outcome.hpp"

#include <absl/strings/str_join.h>

#include <algorithm>
#include <array>
#include <iostream>
#include <utility>

#include "tools/sim/sim_text.hpp"

namespace atomix::tools {
namespace {

// Prints one object per line. Names in histories need not be UTF-8, but JSON must be.
void print_json(const check_outcome& outcome) {
  nlohmann::ordered_json j;
  j["file"] = outcome.source;
  j["verdict"] = verdict_name(outcome.answer);
  if (!outcome.reasons.empty()) j["reason"] = absl::StrJoin(outcome.reasons, " ");
  j.update(outcome.fields);
  if (!outcome.warnings.empty()) j["warnings"] = outcome.warnings;
  std::cout << j.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) << "\n";
}

void print_text(const check_outcome& outcome) {
  std::cout << outcome.source << ": " << verdict_name(outcome.answer)
            << (outcome.summary.empty() ? "" : " (" + outcome.summary + ")") << "\n";
  for (const std::string& reason : outcome.reasons)
    std::cout << "  " << reason << "\n";
  std::cout << outcome.details;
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

int tell(const check_flags& flags, const check_outcome& outcome) {
  for (const std::string& warning : outcome.warnings)
    std::cerr << "atomix check: warning: " << outcome.source << ": " << warning << "\n";
  if (flags.wants_json()) {
    print_json(outcome);
  } else {
    print_text(outcome);
  }
  return verdict_code(outcome.answer);
}

int worse(int one, int other) {
  constexpr std::array order{
      exit_valid, exit_unknown, exit_violation, exit_bad_arguments, exit_internal_error};
  return std::ranges::find(order, one) >= std::ranges::find(order, other) ? one : other;
}

}  // namespace atomix::tools
