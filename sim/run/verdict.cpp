// SPDX-License-Identifier: Apache-2.0
#include "sim/run/verdict.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <optional>

namespace atomix::sim {
namespace {

/// Each run takes only some of the kinds, so a smaller campaign may miss one by chance.
constexpr std::uint64_t runs_for_each_kind = 100;
/// Each conditional check applies in some of this many runs.
constexpr std::uint64_t runs_for_each_check = 1'000;

/// As many as chance explains: the default campaign has less than one in a hundred.
std::uint64_t inconclusive_max(std::uint64_t runs) {
  return 5 + runs * 3 / 100;
}

std::optional<gap> gap_in_runs(const evidence& seen) {
  const auto [runs, found, inconclusive] = seen.counts;
  if (seen.is_interrupted) return gap{"it was interrupted", "Let it run to its end."};
  if (runs == 0) return gap{"no run was played", "Ask for more runs, or for fewer shards."};
  const bool has_none_passed = found + inconclusive >= runs;
  if (!has_none_passed && inconclusive <= inconclusive_max(runs)) return std::nullopt;
  if (inconclusive == 0) {
    return gap{
        "no run has passed: all have known failures",
        "Fix a known failure, or leave out the faults that cause it."};
  }
  const char* const remedy =
      "Read the trace of that run. If its faults explain it, play longer runs, or fewer kinds of "
      "faults.";
  if (runs == 1) return gap{seen.doubt, remedy};
  const std::string limit = has_none_passed
                                ? "none has passed"
                                : absl::StrCat("at most ", inconclusive_max(runs), " may be");
  return gap{
      absl::Substitute(
          "$0 of $1 runs are inconclusive, and $2. The first: $3",
          inconclusive,
          runs,
          limit,
          seen.doubt),
      remedy};
}

std::optional<gap> gap_in_faults(const evidence& seen) {
  if (seen.asks_for_faults && !seen.has_effective_fault) {
    return gap{
        "no fault had any effect",
        "Choose faults that can hit the system, or play more or longer runs. To test without "
        "faults, choose the faults \"none\"."};
  }
  if (seen.idle_kinds.empty() || seen.counts.runs < runs_for_each_kind) return std::nullopt;
  return gap{
      "these faults had no effect in any run: " + absl::StrJoin(seen.idle_kinds, ", "),
      "Take them out of the list of faults, or give them what they need: more nodes, time or "
      "runs."};
}

std::optional<gap> gap_in_checks(const evidence& seen) {
  if (seen.idle_checks.empty() || seen.counts.runs < runs_for_each_check) return std::nullopt;
  return gap{
      "these checks applied in no run: " + absl::StrJoin(seen.idle_checks, ", "),
      "A campaign of this size applies all. Find out which change keeps the runs from their "
      "conditions; --checks describes each."};
}

}  // namespace

decision decide(const evidence& seen) {
  if (seen.counts.found > seen.known) return {checker::verdict::invalid};
  std::optional<gap> first = gap_in_runs(seen);
  if (!first && !seen.gaps.empty()) first = seen.gaps.front();
  if (!first) first = gap_in_faults(seen);
  if (!first) first = gap_in_checks(seen);
  return first ? decision{checker::verdict::unknown, *first} : decision{checker::verdict::valid};
}

}  // namespace atomix::sim
