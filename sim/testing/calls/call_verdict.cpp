// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/calls/call_verdict.hpp"

#include "sim/checker/check.hpp"
#include "sim/checker/drawing.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/run/calls/workload_verdict.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <exception>
#include <map>
#include <set>
#include <stdexcept>
#include <utility>

namespace atomix::testing {
namespace {

constexpr const char* shape_check = "calls fit their model";

/// The limits shrink as the kinds of calls with unknown outcomes grow, because each configuration
/// then costs more time and memory.
checker::search_limits limits_for(const checker::history& h) {
  std::set<std::pair<std::string, checker::value>> kinds;
  for (const checker::operation& op : h.operations)
    if (op.known == checker::certainty::unknown) kinds.emplace(op.f, op.argument);
  checker::search_limits limits;
  limits.configurations = 10 * h.operations.size() + limits.configurations / (1 + kinds.size() / 4);
  limits.steps = 4'000'000;
  return limits;
}

// A file has one `:key` for each call, and the model `map` takes that for the key in the map.
void name_key_of_map(sim::call_bar& call) {
  const bool has_content = call.op.f == "put" || call.op.f == "append";
  const checker::value given = call.op.argument;
  const checker::value& key = has_content ? given.items()->front() : given;
  call.op.key = absl::StrCat(call.object(), " ", checker::to_text(key));
  call.op.argument = has_content ? given.items()->back() : checker::value{};
}

/// Judges the calls of one object, and marks them.
class object_judge {
 public:
  object_judge(
      const std::string& object,
      const std::vector<std::size_t>& numbers,
      const declared_model& declared,
      call_verdict& into)
      : object_(checker::brief_text(object)),
        count_(numbers.size()),
        declared_(declared),
        into_(into),
        checked_{{}, numbers} {
    for (const std::size_t number : numbers)
      history_.operations.emplace_back(into.history.calls[number].op).key.reset();
  }

  void judge(const session_finder& sessions, history_end end) {
    if (const auto* const ours = declared_.second.target<built_in_workload>()) {
      if (end == history_end::whole || !may_only_be_stale(*ours->model)) look_for_anomalies(*ours);
      return;
    }
    try {
      const std::unique_ptr<checker::model> model = declared_.second();
      if (model == nullptr) throw std::invalid_argument("its maker has returned null");
      if (!all_fit(*model)) return;
      if (model->has_sessions() && sessions) {
        sessions(checked_, into_.history.calls, type_of(*model));
      } else {
        for (checker::operation& op : history_.operations)
          if (op.known == checker::certainty::failed) op.result = {};
      }
      search(*model);
    } catch (const std::exception& thrown) {
      refuse("exception", absl::StrCat("The model of ", object_, " failed: ", thrown.what()), 0);
    } catch (...) {
      refuse("exception", absl::StrCat("The model of ", object_, " threw"), 0);
    }
  }

 private:
  [[nodiscard]] sim::call_bar& call(std::size_t i) const {
    return into_.history.calls[numbers_[i]];
  }

  static std::string_view type_of(const checker::model& machine) {
    const std::string_view name = machine.name();
    return name.starts_with("machine:") ? name.substr(name.find(':') + 1) : name;
  }

  // Some models allow stale reads, except for the last one. Any read may be the last before a cut.
  [[nodiscard]] bool may_only_be_stale(const checker::workload& model) const {
    if (model.has_transactions()) return false;
    const auto report = model.check(history_);
    const auto is_of_last_read = [](const checker::anomaly& each) {
      return each.name == "lost-element" || each.name == "lost-record"
             || each.name == "wrong-balance";
    };
    return report.ok() && !report->anomalies.empty()
           && std::ranges::all_of(report->anomalies, is_of_last_read);
  }

  void look_for_anomalies(const built_in_workload& ours) {
    const auto judged = sim::judge_workload(*ours.model, declared_.first, numbers_, into_.history);
    if (!judged.ok())
      return refuse(shape_check, absl::StrCat(object_, ": ", judged.status().message()), 0);
    if (const auto& found = judged->found) into_.violations.push_back(*found);
    if (into_.doubt.empty()) into_.doubt = judged->doubt;
    for (std::size_t i = 0; i < numbers_.size(); ++i)
      call(i).initial = ours.initial;
  }

  bool all_fit(const checker::model& model) {
    for (std::size_t i = 0; i < numbers_.size(); ++i) {
      const absl::Status fits = check_shape(model, history_.operations[i]);
      if (fits.ok()) continue;
      const std::string sentence = absl::Substitute(
          "$0: the $1 does not fit the model $2: $3",
          object_,
          with_callers(checker::describe(history_.operations[i])),
          std::string(model.name()),
          fits.message());
      refuse(shape_check, sentence, i);
      return false;
    }
    return true;
  }

  void refuse(const char* claim, const std::string& sentence, std::size_t i) {
    into_.history.checked.add({checker::verdict::unknown, 1, count_, 0, true});
    call(i).why = sentence;
    blame(claim, sentence, i);
  }

  void blame(std::string claim, std::string sentence, std::size_t i) {
    const sim::sim_time at = call(i).ended();
    into_.violations.push_back({std::move(claim), std::move(sentence), at, call(i).caller, at});
  }

  void search(checker::model& model) {
    const auto report = checker::check(history_, model, limits_for(history_));
    if (!report.ok()) return refuse(shape_check, std::string(report.status().message()), 0);
    into_.history.checked.add({report->answer, 1, count_});
    if (report->answer == checker::verdict::unknown) note_doubt();
    if (const auto* const bad = report->first(checker::verdict::invalid)) note_violation(*bad);
    const auto* const ours = declared_.second.target<built_in_model>();
    if (ours != nullptr) name_model(*ours);
    // Orders of separate parts do not combine into an order of the object. A map is shown key by
    // key.
    if (report->parts.size() > 1 && (ours == nullptr || ours->name != "map")) return;
    for (const checker::part_report& part : report->parts) {
      std::uint64_t place = 0;
      for (const std::size_t i : part.order) {
        const bool is_implied = history_.operations[i].f != call(i).op.f;
        if (!is_implied && !call(i).impossible) call(i).order = ++place;
      }
    }
  }

  void note_doubt() {
    if (!into_.doubt.empty()) return;
    into_.doubt = absl::Substitute(
        "the linearizability of $0 was not decided: too many of its $1 calls overlap or have "
        "unknown outcomes. Spread the calls over more objects, write each value only once, call "
        "failed() where a call certainly had no effect, or shorten the runs. A model of your own "
        "should say which operations `overwrites`",
        object_,
        count_);
  }

  // The claim names the pattern, so that shrinking may move the violation to another object.
  void note_violation(const checker::part_report& bad) {
    const std::size_t failing = bad.failing.value_or(0);
    sim::call_bar& wrong = call(failing);
    wrong.impossible = true;
    wrong.why = with_callers(bad.explanation);
    if (!bad.named.empty()) {
      const sim::call_bar& named = call(bad.named.front());
      if (named.is_ok() && named.op.ret < wrong.op.call) wrong.proof = numbers_[bad.named.front()];
    }
    blame(
        "linearizability of " + declared_.first,
        absl::StrCat(object_, ": ", wrong.why, "\n", with_callers(checker::draw(history_, bad))),
        failing);
  }

  // Records the model in the calls, so that `atomix check` gives the same verdict on the history
  // file.
  void name_model(const built_in_model& ours) {
    for (std::size_t i = 0; i < numbers_.size(); ++i) {
      call(i).op.model = ours.name;
      call(i).initial = ours.initial;
      if (ours.name == "map") name_key_of_map(call(i));
    }
  }

  [[nodiscard]] std::string with_callers(const std::string& text) const {
    return sim::with_callers(text, history_, numbers_, into_.history.calls);
  }

  std::string object_;  // the object's name as messages show it
  std::size_t count_;   // of its calls
  const declared_model& declared_;
  call_verdict& into_;
  object_history checked_;
  checker::history& history_ = checked_.history;
  const std::vector<std::size_t>& numbers_ = checked_.numbers;
};

// In Jepsen's histories a write completes with its value, and a failure without an error counts as
// an answer.
void prepare_for_report(sim::call_bar& call) {
  checker::operation& op = call.op;
  if (op.known == checker::certainty::failed) call.error = "no effect";
  if (!call.is_ok()) return;
  call.has_result = !op.result.is_nil() || op.f == "read" || op.f == "get" || op.f == "dequeue";
  if (!call.has_result && (op.f == "write" || op.f == "cas" || op.f == "enqueue"))
    op.result = op.argument;
}

}  // namespace

call_verdict verdict_on(
    std::vector<sim::call_bar> calls,
    const declared_models& models,
    const session_finder& sessions,
    history_end end) {
  std::map<std::string, std::vector<std::size_t>> objects;
  for (std::size_t i = 0; i < calls.size(); ++i)
    objects[scope_of(models, calls[i].object())].push_back(i);
  call_verdict verdict;
  verdict.history.calls = std::move(calls);
  for (const auto& [object, numbers] : objects) {
    if (const declared_model* const declared = model_for(models, object)) {
      object_judge{object, numbers, *declared, verdict}.judge(sessions, end);
    } else {
      verdict.history.checked.without_model += numbers.size();
    }
  }
  std::ranges::for_each(verdict.history.calls, prepare_for_report);
  std::ranges::stable_sort(verdict.violations, {}, &sim::violation::at);
  return verdict;
}

}  // namespace atomix::testing
