// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/user_subject.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/service/history/call_book.hpp"
#include "sim/testing/calls/call_verdict.hpp"
#include "sim/testing/campaign/chosen_faults.hpp"
#include "sim/testing/campaign/running_test.hpp"
#include "sim/testing/guest_role.hpp"
#include "sim/testing/user_program.hpp"
#include "sim/world/engine/numbered_names.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::testing {
namespace {

// The last look is taken by a client's first program, so there must be one.
experiment with_a_program(experiment what) {
  if (!what.programs().empty() || (what.processes().empty() && what.roles().empty())) return what;
  const std::string name =
      what.processes().empty() ? what.roles().front().name : what.processes().front().name;
  what.callbacks(name, [](client&, const auto& done) { done(); });
  return what;
}

std::vector<sim::user_node> nodes_of(const experiment& what) {
  std::vector<sim::user_node> all;
  for (const auto& [role, count, main, how] : what.roles()) {
    const guest_role* const guest = how.after_faults ? nullptr : guest_in(main);
    for (std::string& name : sim::numbered_names(role.c_str(), count)) {
      all.push_back(
          {std::move(name),
           role,
           how.faults && !how.after_faults,
           how.disk_damage,
           guest != nullptr,
           guest == nullptr ? 0 : guest->calls_a_second(),
           guest != nullptr && guest->is_strict(),
           guest_in(main) != nullptr});
      if (guest != nullptr) guest->add_commands_to(all.back());
    }
  }
  return all;
}

class user_subject final : public sim::system_under_test {
 public:
  user_subject(experiment what, sim::findings& f, std::shared_ptr<tally> sums)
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

  resources::machine_registry machines() override { return experiment_.machines(on_broken()); }
  resources::machine_registry older_machines() override {
    return experiment_.older_machines(on_broken());
  }

  [[nodiscard]] sim::more_words words() const override {
    return [this](const resource_name& resource, bool is_query, std::string_view operation)
               -> std::optional<sim::described_call> {
      told_operation told = experiment_.tell(resource.type, is_query, operation);
      if (told.f.empty()) return std::nullopt;
      return sim::described_call{resource.name, {}, std::move(told.f), std::move(told.value)};
    };
  }

  std::unique_ptr<sim::program> make_program(
      std::size_t position, sim::program_parts parts, sim::client_holdings&) override {
    return std::make_unique<user_program>(
        std::move(parts), experiment_.programs()[position], experiment_.look(), calls_);
  }

  [[nodiscard]] std::vector<sim::process_program> processes() const override {
    std::vector<sim::process_program> all;
    for (const auto& [name, main, embeds_replica] : experiment_.processes())
      all.push_back({name, main, embeds_replica});
    for (const experiment::named_role& role : experiment_.roles())
      all.push_back({role.name, role.main, false, true, role.how.after_faults});
    return all;
  }

  void on_log(const std::string& host_name, const std::string& line) override {
    for (const claim_on<log_line>& each : experiment_.log_claims()) {
      bool holds = false;
      resources::run_callback({"A log invariant"}, [&] { holds = each.holds({host_name, line}); });
      if (!holds) found_.add(each.claim, "does not hold at the line: " + visible(line), host_name);
    }
  }

  observed begin_call(
      const std::string& host_name,
      std::string_view object,
      const std::string& f,
      const checker::value& argument) override {
    of_nodes_.push_back(calls_.size());
    return calls_.begin(host_name, object, f, argument);
  }

  void on_sometimes(std::string_view claim, bool holds) override {
    sums_->sometimes[std::string(claim)] += holds ? 1 : 0;
  }

  void on_warning(const std::string& sentence) override {
    constexpr std::size_t warnings_max = 50;  // bounded, because their texts may differ in each run
    if (sums_->warnings.size() < warnings_max) sums_->warnings.insert(sentence);
  }

  void on_doubt(const std::string& sentence) override {
    // A run that has halted has its reason already, and only the check of its history is left.
    if (found_.where().halted()) {
      end_ = history_end::cut_short;
      return;
    }
    early_doubt_ = sentence;
    on_warning(sentence);
  }

  void on_end_of_guest(const sim::guest_totals& more) override {
    for (const auto& [name, count] : more.counts)
      sums_->guests[name] += count;
    for (const auto& [name, count] : more.missing_calls)
      sums_->missing_system_calls[name] += count;
    for (const std::string& file : more.host_files)
      ++sums_->host_files[file];
  }

  void judge(const sim::client_history& book) override {
    for (const sim::recorded_call& call : book.calls()) {
      ++sums_->calls;
      if (call.ok()) ++sums_->acknowledged;
      if (call.returned && call.outcome == certainty::not_done) ++sums_->failed;
      if (!call.returned || call.outcome == certainty::unknown) ++sums_->unknown;
    }
    book_ = &book;
    ended_ = calls_.close();
    count_calls_of_nodes();
    count_checked_calls();
    // Another violation has ended the run at once, so it is not the cause of what is found here.
    for (const sim::violation& v : verdict().violations)
      found_.add(v.property, v.sentence, v.where, v.happened);
    if (doubt_.empty()) doubt_ = verdict().doubt;
  }

  [[nodiscard]] std::string doubt() const override {
    return early_doubt_.empty() ? doubt_ : early_doubt_;
  }
  [[nodiscard]] sim::own_calls own_history() override { return verdict().history; }
  [[nodiscard]] sim::message_describer message_words() const override {
    return experiment_.message_words();
  }

 private:
  const call_verdict& verdict() {
    if (!ended_) ended_ = calls_.close();
    if (!verdict_)
      verdict_ = verdict_on(std::exchange(*ended_, {}), experiment_.models(), book_, end_);
    return *verdict_;
  }

  // The calls of client programs are counted as calls of handles.
  void count_calls_of_nodes() {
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

  void doubt_long_silence() {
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

  void count_checked_calls() {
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

  [[nodiscard]] claim_listener on_broken() const {
    return [&f = found_](const std::string& claim, index_t index) {
      const sim::world& w = f.where();
      f.add(
          claim,
          absl::StrCat("does not hold after everything up to index ", index.value()),
          w.running().is_none() ? "the log, replayed" : w.name_of(w.running()));
    };
  }

  experiment experiment_;
  sim::findings& found_;
  sim::call_book calls_;
  const sim::client_history* book_ = nullptr;  // null until the run is judged
  std::shared_ptr<tally> sums_;
  std::vector<std::size_t> of_nodes_;  // positions of the calls of nodes and processes
  // The calls, from the end of the run until its verdict.
  std::optional<std::vector<sim::call_bar>> ended_;
  std::optional<call_verdict> verdict_;
  history_end end_ = history_end::whole;
  std::string doubt_;
  std::string early_doubt_;  // it has ended the run, and so is the cause of any other
};

}  // namespace

absl::Status prepare_guests(const experiment& what) {
  const std::vector<sim::user_node> nodes = nodes_of(what);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const guest_role* const guest = guest_in(
        std::ranges::find(what.roles(), nodes[i].role, &experiment::named_role::name)->main);
    if (absl::Status s = guest == nullptr ? absl::OkStatus() : guest->prepare(nodes, i); !s.ok())
      return s;
  }
  return absl::OkStatus();
}

std::shared_ptr<const sim::system_description> describe_system(
    const experiment_maker& make, const std::shared_ptr<tally>& sums) {
  const auto made = std::make_shared<sim::system_description>();
  experiment given = make();
  made->has_calls = !given.programs().empty() || given.roles().empty();
  if (given.mistake().empty()) made->nodes = nodes_of(given);
  const experiment once = with_a_program(std::move(given));
  made->has_cluster = once.has_cluster();
  made->has_guests = std::ranges::any_of(once.roles(), guest_in, &experiment::named_role::main);
  made->steps = steps_as_toml(once.steps());
  for (const experiment::named_program& each : once.programs())
    made->programs.push_back(each.name);
  for (const experiment::named_process& each : once.processes())
    (each.embeds_replica ? made->embeds_replicas : made->has_processes) = true;
  made->has_versions = once.has_versions();
  made->has_upgrade = once.has_upgrade();
  made->begin = [make, sums](sim::findings& f) -> std::unique_ptr<sim::system_under_test> {
    return std::make_unique<user_subject>(with_a_program(make()), f, sums);
  };
  return made;
}

}  // namespace atomix::testing
