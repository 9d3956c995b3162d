// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/node_subject.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/testing/campaign/running_test.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <map>
#include <utility>

namespace atomix::testing {

node_subject::node_subject(experiment what, sim::findings& f, std::shared_ptr<tally> sums)
    : experiment_(std::move(what)),
      found_(f),
      calls_(
          f.where(),
          [this](const std::string& object) { return scope_of(experiment_.models(), object); }),
      sums_(std::move(sums)) {
  for (const std::string& claim : experiment_.sometimes_claims())
    sums_->sometimes.try_emplace(claim, 0);
  for (const auto& [object, make] : experiment_.models())
    sums_->checked_calls.try_emplace(object, 0);
}

std::vector<sim::process_program> node_subject::processes() const {
  std::vector<sim::process_program> all;
  for (const auto& [name, main, embeds_replica] : experiment_.processes())
    all.push_back({name, main, embeds_replica});
  for (const experiment::named_role& role : experiment_.roles())
    all.push_back({role.name, role.main, false, true, role.how.after_faults});
  return all;
}

void node_subject::on_log(const std::string& host_name, const std::string& line) {
  for (const claim_on<log_line>& each : experiment_.log_claims()) {
    bool holds = false;
    resources::run_callback({"A log invariant"}, [&] { holds = each.holds({host_name, line}); });
    if (!holds) found_.add(each.claim, "does not hold at the line: " + visible(line), host_name);
  }
}

observed node_subject::begin_call(
    const std::string& host_name,
    std::string_view object,
    const std::string& f,
    const checker::value& argument) {
  of_nodes_.push_back(calls_.size());
  return calls_.begin(host_name, object, f, argument);
}

void node_subject::on_sometimes(std::string_view claim, bool holds) {
  sums_->sometimes[std::string(claim)] += holds ? 1 : 0;
}

void node_subject::on_warning(const std::string& sentence) {
  constexpr std::size_t warnings_max = 50;  // bounded, because their texts may differ in each run
  if (sums_->warnings.size() < warnings_max) sums_->warnings.insert(sentence);
}

void node_subject::on_doubt(const std::string& sentence) {
  // A run that has halted has its reason already, and only the check of its history is left.
  if (found_.where().halted()) {
    end_ = history_end::cut_short;
    return;
  }
  early_doubt_ = sentence;
  on_warning(sentence);
}

void node_subject::on_end_of_guest(const sim::guest_totals& more) {
  for (const auto& [name, count] : more.counts)
    sums_->guests[name] += count;
  for (const auto& [name, count] : more.missing_calls)
    sums_->missing_system_calls[name] += count;
  for (const std::string& file : more.host_files)
    ++sums_->host_files[file];
  for (const auto& [claim, counts] : more.assertions) {
    std::map<std::string, std::uint64_t>& row = sums_->assertions[claim];
    for (const auto& [name, count] : counts)
      row[name] += count;
  }
}

void node_subject::judge() {
  ended_ = calls_.close();
  count_calls_of_nodes();
  count_checked_calls();
  // Another violation has ended the run at once, so it is not the cause of what is found here.
  for (const sim::violation& v : verdict().violations)
    found_.add(v.property, v.sentence, v.where, v.happened);
  if (doubt_.empty()) doubt_ = verdict().doubt;
}

const call_verdict& node_subject::verdict() {
  if (!ended_) ended_ = calls_.close();
  if (!verdict_)
    verdict_ = verdict_on(std::exchange(*ended_, {}), experiment_.models(), sessions_, end_);
  return *verdict_;
}

// The calls of client programs are counted as calls of handles.
void node_subject::count_calls_of_nodes() {
  bool has_success = false;
  for (const std::size_t number : of_nodes_) {
    const checker::certainty known = ended_->at(number).op.known;
    has_success = has_success || known == checker::certainty::ok;
    ++sums_->calls;
    if (known == checker::certainty::ok) ++sums_->acknowledged;
    if (known == checker::certainty::failed) ++sums_->failed;
    if (known == checker::certainty::unknown) ++sums_->unknown;
  }
  if (of_nodes_.empty()) return;
  if (has_success) return doubt_long_silence();
  doubt_ = absl::Substitute(
      "none of the $0 calls of the nodes succeeded. $1",
      of_nodes_.size(),
      hints().if_no_call_succeeds);
}

void node_subject::doubt_long_silence() {
  constexpr sim::sim_duration usual_wait = 3 * sim::second;
  constexpr std::size_t usual_failures = 3;
  const auto start_of = [this](std::size_t number) {
    return static_cast<sim::sim_time>(ended_->at(number).op.call_time_ns);
  };
  const sim::sim_duration span = start_of(of_nodes_.back()) - start_of(of_nodes_.front());
  sim::sim_time since = start_of(of_nodes_.front());
  std::size_t failures = 0;
  for (const std::size_t number : of_nodes_) {
    const sim::sim_duration silence = start_of(number) - since;
    if (failures >= usual_failures && silence > std::max(usual_wait, span / 10 * 9)) {
      doubt_ = "no call of the nodes that began from " + sim::show_time(since) + " to "
               + sim::show_time(start_of(number))
               + " succeeded, which is over nine tenths of the time in which they made calls";
    }
    const bool is_ok = ended_->at(number).is_ok();
    failures = is_ok ? 0 : failures + 1;
    if (is_ok) since = start_of(number);
  }
}

void node_subject::count_checked_calls() {
  constexpr std::size_t others_max = 5;  // a run may have any number of objects
  std::vector<std::string>& others = sums_->objects_without_model;
  std::map<std::string, std::uint64_t> successes;
  for (const sim::call_bar& call : *ended_)
    successes[call.object()] += call.is_ok() ? 1U : 0U;
  for (const auto& [object, count] : successes) {
    if (const declared_model* const declared = model_for(experiment_.models(), object)) {
      sums_->checked_calls[declared->first] += count;
    } else if (!is_among(experiment_.unchecked_objects(), object) && others.size() < others_max) {
      others.push_back(checker::brief_text(object));
    }
  }
}

}  // namespace atomix::testing
