// SPDX-License-Identifier: Apache-2.0
#include "actors/health/distance_findings.hpp"

#include "actors/base/escaped_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>
#include <absl/time/time.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <set>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

// If only two voters are up, each differs from the other.
std::string sentence_on_clock(const member_status& of, bool is_alone) {
  const std::int64_t ahead_ms = of.distance.clock_ahead_ms.value_or(0);
  return absl::StrCat(
      "The clock of ",
      escaped(of.name),
      " is ",
      absl::FormatDuration(absl::Seconds(std::abs(ahead_ms) / 1000)),
      ahead_ms > 0 ? " ahead of" : " behind",
      is_alone
          ? " the other voters. Tasks follow the majority. Correct its time of day."
          : " the other voters that it hears. Several clocks differ, so tasks may wait for a late "
            "one. Find out which is wrong.");
}

}  // namespace

// An election takes two round trips to a majority, and the timeout needs a margin beyond that.
void health_rules::add_distance_findings(const member_answers& given, cluster_health& to) {
  std::set<std::uint64_t> seen;
  const member_status* nearest = nullptr;
  std::vector<const member_status*> wrong;
  for (const auto& [endpoint, answer] : given) {
    if (!answer.ok() || !seen.insert(answer->id).second) continue;
    const distance_status& own = answer->distance;
    if (std::abs(own.clock_ahead_ms.value_or(0)) > distance_status::clock_error_ms_max)
      wrong.push_back(&*answer);
    const member_status::peer* const entry = entry_of(*answer, *answer);
    if (entry != nullptr && !entry->learns
        && (nearest == nullptr
            || own.majority_round_trip_ms < nearest->distance.majority_round_trip_ms))
      nearest = &*answer;
  }
  for (const member_status* const each : wrong) {
    to.notes.push_back(
        {health_issue::wrong_clock, each->name, "", sentence_on_clock(*each, wrong.size() == 1)});
  }
  if (nearest == nullptr) return;
  const std::uint64_t trip_ms = nearest->distance.majority_round_trip_ms;
  if (2 * trip_ms <= nearest->distance.election_timeout_ms) return;
  const std::string sentence = absl::Substitute(
      "The members are far apart: a round trip to a majority takes at least $0 ms. Give all "
      "members --election-timeout $1ms.",
      trip_ms,
      (5 * trip_ms + 99) / 100 * 100);
  to.notes.push_back({health_issue::far_apart, "", "", sentence});
}

}  // namespace atomix::actors
