// SPDX-License-Identifier: Apache-2.0
#include "sim/service/run/judge_calls.hpp"

#include "sim/run/calls/check_calls.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/run/record_calls.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <optional>
#include <vector>

namespace atomix::sim {
namespace {

/// The search budget for all objects of a run. It is a count, so that the verdict does not depend
/// on a clock.
constexpr std::size_t configurations_max = 20'000;

// Returns the time at which the client saw the violation.
std::optional<sim_time> moment_of(const client_history& book, const history_violation& o) {
  if (!o.call) return std::nullopt;
  const recorded_call& call = book.calls()[*o.call];
  return call.returned ? call.returned_at : call.called;
}

}  // namespace

void add_violations(const client_history& book, const judgement& by_log, findings& found) {
  for (const history_violation& o : by_log.history_violations)
    found.add(o.check, o.sentence, o.client, moment_of(book, o));
}

void ask_models(const client_history& book, const call_places& places, findings& found) {
  std::vector<call_bar> calls = record_calls(book, places);
  checker::search_limits limits;
  limits.configurations = configurations_max;
  static_cast<void>(check_calls(calls, limits));
  count_checked(conditional::models);
  const auto wrong = std::ranges::find(calls, true, &call_bar::impossible);
  if (wrong == calls.end()) return;
  found.add(
      "linearizability",
      absl::StrCat(wrong->object(), ": ", wrong->why),
      wrong->caller,
      wrong->ended());
}

}  // namespace atomix::sim
