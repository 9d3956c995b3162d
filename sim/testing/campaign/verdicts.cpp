// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/verdicts.hpp"

#include "sim/guest/workloads/campaign_gaps.hpp"
#include "sim/run/interruption.hpp"
#include "sim/testing/campaign/assertion_rows.hpp"
#include "sim/testing/campaign/chosen_faults.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

namespace atomix::testing {
namespace {

/// Returns the names whose count is 0, quoted and separated by commas.
std::string names_with_zero(const std::map<std::string, std::uint64_t>& counts) {
  std::vector<std::string> names;
  for (const auto& [name, count] : counts) {
    if (count == 0) names.push_back("\"" + name + "\"");
  }
  return absl::StrJoin(names, ", ");
}

std::string list_of_objects(const std::vector<std::string>& objects) {
  constexpr std::size_t shown_max = 5;
  std::set<std::string> shown;
  for (const std::string& object : objects) {
    if (shown.size() < shown_max) shown.insert("'" + object + "'");
  }
  return absl::StrJoin(shown, ", ");
}

void add_gaps_of_models(tally& sums, extent scope, std::vector<sim::gap>& gaps) {
  const std::string objects = list_of_objects(sums.objects_without_model);
  const std::string without_model = "no model checks the calls on " + objects;
  if (const std::string models = names_with_zero(sums.checked_calls); !models.empty()) {
    std::string reason =
        "the model of " + models + " saw no successful call, so it checked nothing";
    const bool is_any_used =
        std::ranges::any_of(sums.checked_calls, [](const auto& each) { return each.second != 0; });
    if (scope == extent::part && is_any_used) {
      sums.warnings.insert(std::move(reason));
    } else {
      gaps.push_back(
          {objects.empty() ? reason : absl::StrCat(reason, ", and ", without_model),
           "Compare the name in linearizable() with those in call().",
           unused_model_claim});
    }
  }
  if (objects.empty()) return;
  gaps.push_back(
      {without_model,
       "Correct the name, or add a model with experiment::linearizable. If the calls are only for "
       "reports, name them in experiment::unchecked."});
}

void add_gap_of_sometimes(tally& sums, extent scope, std::vector<sim::gap>& gaps) {
  const std::string claims = names_with_zero(sums.sometimes);
  if (claims.empty()) return;
  std::string reason = absl::StrCat("no run made ", claims, " true");
  if (scope == extent::campaign) {
    gaps.push_back(
        {std::move(reason),
         "Play more runs or other faults, or correct the claim.",
         sometimes_claim});
  } else {
    sums.warnings.insert(std::move(reason));
  }
}

void add_gap_of_assertions(tally& sums, extent scope, std::vector<sim::gap>& gaps) {
  std::vector<assertion_row> missed = assertion_rows_of(sums);
  std::erase_if(
      missed, [](const assertion_row& each) { return !each.is_missed() || each.is_known; });
  if (missed.empty()) return;
  std::string reason = absl::StrCat("no run passed \"", visible(missed.front().claim), "\"");
  if (missed.size() > 1) absl::StrAppend(&reason, ", and ", missed.size() - 1, " more assertions");
  if (scope == extent::campaign) {
    gaps.push_back(
        {std::move(reason),
         "Try more runs, a longer time or other faults. To excuse an assertion, add it to known.",
         sometimes_claim});
  } else {
    sums.warnings.insert(std::move(reason));
  }
}

void add_gaps_of_guests(result& r, extent scope, sim::evidence& seen) {
  if (const auto call = guest::call_without_success(r.sums.guests)) {
    if (scope == extent::campaign) {
      seen.gaps.push_back({call->reason, call->remedy});
    } else {
      r.sums.warnings.insert(call->reason);
    }
  }
  const bool has_other_checks =
      r.has_cluster || r.sums.calls != 0 || !r.sums.sometimes.empty() || !r.sums.assertions.empty();
  if (!seen.asks_for_faults || has_other_checks) return;
  if (const auto idle = guest::lack_of_work(r.sums.guests))
    seen.gaps.push_back({idle->reason, idle->remedy});
}

}  // namespace

sim::evidence evidence_of(const totals& sums) {
  sim::evidence seen{static_cast<const sim::run_counts&>(sums), sums.doubt};
  if (sums.runs > 1 && !sums.inconclusive_seeds.empty())
    seen.doubt = absl::StrCat("seed ", sums.inconclusive_seeds.front(), ": ", sums.doubt);
  if (sums.doubt == cut_short_by_until) {
    seen.counts.inconclusive = 0;
    seen.gaps.push_back({cut_short_by_until, "Leave out --until."});
  }
  seen.is_interrupted = sim::is_interrupted();
  seen.asks_for_faults = !sums.planned_faults.empty() || sums.aimed_faults != 0;
  seen.has_effective_fault = !sums.faults.empty() || sums.fired_aimed_faults != 0;
  return seen;
}

sim::evidence evidence_of(
    const totals& sums,
    const std::string& list,
    const std::set<sim::fault_kind>& kinds,
    bool has_plan) {
  sim::evidence seen = evidence_of(sums);
  const bool is_usual = list == usual_faults;
  seen.asks_for_faults = is_usual || !kinds.empty() || (has_plan && seen.asks_for_faults);
  // "all" also includes kinds that this system never draws.
  if (is_usual || absl::StartsWith(absl::StripAsciiWhitespace(list), "all")) return seen;
  for (const sim::fault_kind kind : kinds) {
    std::string name{sim::to_string(kind)};
    if (!sums.faults.contains(name)) seen.idle_kinds.push_back(std::move(name));
  }
  return seen;
}

void judge(result& r, sim::evidence seen, extent scope) {
  if (!r.ok() || seen.counts.found > seen.known) return;
  r.sums.planned_faults.insert(seen.idle_kinds.begin(), seen.idle_kinds.end());
  add_gaps_of_models(r.sums, scope, seen.gaps);
  add_gap_of_sometimes(r.sums, scope, seen.gaps);
  add_gap_of_assertions(r.sums, scope, seen.gaps);
  if (scope == extent::campaign && r.sums.calls != 0 && r.sums.acknowledged == 0)
    seen.gaps.push_back({"no call succeeded in any run", "Read in a trace why the calls fail."});
  add_gaps_of_guests(r, scope, seen);
  const auto [answer, why] = sim::decide(seen);
  if (answer == checker::verdict::valid) return;
  const char* const claim = why.claim == nullptr ? inconclusive_claim : why.claim;
  r.found = finding{claim, why.reason, "the experiment", {}, why.remedy};
}

}  // namespace atomix::testing
