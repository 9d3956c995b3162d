// SPDX-License-Identifier: Apache-2.0
#include "sim/real/judgement.hpp"

#include "sim/real/member_logs.hpp"
#include "sim/run/calls/check_calls.hpp"
#include "sim/run/run_record.hpp"
#include "sim/service/run/record_calls.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace atomix::sim::real {
namespace {

constexpr std::chrono::seconds check_time_max{20};

/// Whether clock errors could explain `v`: a client that trusts an expired session would cause it
/// too.
bool rests_on_clocks(const sim::violation& v) {
  constexpr std::array<std::string_view, 3> properties{"believed grants", "lock", "election"};
  return std::find(properties.begin(), properties.end(), v.property) != properties.end();
}

/// Whether `v` says that the cluster did not recover in time after the faults.
bool is_slow_recovery(const sim::violation& v) {
  return v.property == "liveness" && v.where == "cluster";
}

}  // namespace

// Without the log it is unknown which sessions have ended, so any that is not known to be alive may
// have.
judgement::judgement(const sim::client_history& book, bool clocks_trusted, torture_report& report)
    : book_(book), clocks_trusted_(clocks_trusted), report_(report) {
  places_.calls.resize(book.calls().size());
  for (const sim::recorded_session& s : book.sessions())
    if (s.state != session_state::connected) places_.ended[s.id] = index_t{};
}

void judgement::measure_silence(sim_time end_of_faults) {
  end_of_faults_ = end_of_faults;
  std::vector<sim::sim_time> told{0};
  for (const sim::recorded_call& c : book_.calls())
    if (c.ok()) told.push_back(c.returned_at);
  const bool has_success = told.size() > 1;
  std::sort(told.begin(), told.end());
  if (!book_.calls().empty() && told.back() < end_of_faults) told.push_back(end_of_faults);
  for (std::size_t i = 1; i < told.size(); ++i) {
    const sim::sim_duration silence = told[i] - told[i - 1];
    if (silence <= report_.longest_silence) continue;
    report_.longest_silence = silence;
    report_.silent_from = told[i - 1];
  }
  if (!has_success && !book_.calls().empty()) {
    report_.doubts.emplace_back("No call was acknowledged.");
  } else if (std::string lack = book_.lack_of_successes(end_of_faults); !lack.empty()) {
    report_.doubts.push_back(std::move(lack));
  }
}

void judgement::check_log(
    const absl::StatusOr<logs>& on_disk,
    std::uint64_t committed,
    sim::sim_time now,
    const replicas_seen& replicas) {
  if (!on_disk.ok()) return violated("durability", std::string{on_disk.status().message()});
  auto agreed = committed_part(*on_disk, committed);
  if (absl::IsFailedPrecondition(agreed.status())) {
    // The beginning of the log is in a snapshot, so the log cannot be replayed.
    report_.doubts.emplace_back(agreed.status().message());
    return;
  }
  if (!agreed.ok()) return violated("log matching", std::string{agreed.status().message()});
  const auto told = times_told(agreed->size(), now);
  for (std::size_t i = 0; i < agreed->size(); ++i)
    (*agreed)[i].at = told[i];
  report_.log_entries = agreed->size();
  // Calls of other processes are not in the history, so judge progress by the log time, which
  // passes only under a leader.
  const sim_time led = agreed->empty() ? 0 : agreed->back().entry.time.value() * sim::millisecond;
  if (!has_all_calls_ && led + end_of_faults_ / 10 * 9 < now)
    report_.doubts.emplace_back("there was no leader for nine tenths of the time with faults");
  sim::circumstances around{.now = now, .clocks_trusted = clocks_trusted_};
  around.client_lag = static_cast<std::uint64_t>(report_.longest_stall.count()) * sim::millisecond;
  // An entry of which no client was told counts as committed `now`, when the clients are gone.
  around.stood_still = [this, now](std::size_t, sim_time at) {
    return at >= now || stalls_.cover(at);
  };
  sim::judgement all = sim::judge_and_place(book_, *agreed, around, replicas);
  places_ = std::move(all.places);
  history_violations_ = std::move(all.history_violations);
  for (const sim::history_violation& o : history_violations_)
    report_.violations.push_back({o.check, o.sentence, now, o.client});
}

void judgement::check_calls(sim::run_record& out, const more_words& words) {
  out.calls = sim::record_calls(book_, places_, words);
  for (sim::call_bar& c : out.calls) {
    const bool rests_on_clocks = c.op.model == "lock" || c.op.model == "election";
    if (!has_all_calls_ || (rests_on_clocks && !clocks_trusted_)) c.op.model.clear();
  }
  const auto deadline = std::chrono::steady_clock::now() + check_time_max;
  checker::search_limits limits;
  limits.stop = [&] {
    return std::chrono::steady_clock::now() > deadline;
  };
  report_.checked = sim::check_calls(out.calls, limits);
  for (const sim::call_bar& c : out.calls)
    if (c.impossible) violated("linearizability", absl::StrCat(c.object(), ": ", c.why));
  if (report_.checked.answer == checker::verdict::unknown)
    report_.doubts.emplace_back("The history is too hard to check.");
  sim::mark_calls(history_violations_, out.calls);
}

void judgement::add_own_calls(sim::run_record& out, system_under_test& system) {
  own_calls own = system.own_history();
  report_.checked.add(own.checked);
  sim::add_own_calls(std::move(own.calls), out);
  if (std::string doubt = system.doubt(); !doubt.empty())
    report_.doubts.push_back(std::move(doubt));
}

// Returns an upper bound for the commit time of each entry: when a client was first told of it or
// of a later one. Only the members know the exact times.
std::vector<sim::sim_time> judgement::times_told(std::size_t entries, sim::sim_time now) const {
  std::vector<sim::sim_time> told(entries, now);
  for (const sim::recorded_call& c : book_.calls()) {
    if (!c.ok() || c.index.value() == 0 || c.index.value() > entries) continue;
    sim::sim_time& at = told[c.index.value() - 1];
    at = std::min(at, c.returned_at);
  }
  for (std::size_t i = entries; i-- > 1;)
    told[i - 1] = std::min(told[i - 1], told[i]);
  return told;
}

void judgement::weigh() {
  const bool was_overloaded = stalls_.total() > report_.duration / 10;
  const auto is_certain = [&](const sim::violation& v) {
    return !(was_overloaded && is_slow_recovery(v)) && (clocks_trusted_ || !rests_on_clocks(v));
  };
  auto& all = report_.violations;
  const auto doubtful = std::stable_partition(all.begin(), all.end(), is_certain);
  for (auto v = doubtful; v != all.end(); ++v) {
    report_.doubts.push_back(
        absl::Substitute(
            "$0: $1; but this process was stalled for so long that the finding may be false",
            v->where,
            v->sentence));
  }
  all.erase(doubtful, all.end());
}

void judgement::violated(std::string property, std::string sentence) {
  report_.violations.push_back({std::move(property), std::move(sentence), book_.now(), "clients"});
}

}  // namespace atomix::sim::real
