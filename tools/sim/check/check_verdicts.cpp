// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/check/check_verdicts.hpp"

#include "command_line/stopwatch.hpp"
#include "sim/checker/drawing.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/seen_changes.hpp"
#include "sim/checker/suggestions.hpp"
#include "sim/world/record/marks.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

#include "tools/sim/sim_text.hpp"

namespace atomix::tools {
namespace {

using checker::verdict;

constexpr const char* limit_reached =
    "A limit was reached before the search ended: raise it with --time-limit.";

checker::search_limits limits_from_now(const check_flags& flags) {
  checker::search_limits limits;
  limits.configurations = ~std::size_t{0};
  limits.stop = [watch = stopwatch{}, seconds = flags.seconds] {
    return watch.seconds() > seconds;
  };
  return limits;
}

check_outcome outcome_of(
    const checker::history& h, const checker::check_report& report, double seconds) {
  check_outcome outcome{h.source, report.answer};
  outcome.summary = absl::StrFormat(
      "%s, %s, %s, %.2f ms",
      with_noun(h.operations.size(), "operation"),
      with_noun(report.parts.size(), "object"),
      report.configurations == 0 ? "decided without a search"
                                 : with_noun(report.configurations, "configuration"),
      seconds * 1000);
  nlohmann::ordered_json& j = outcome.fields;
  j["operations"] = h.operations.size();
  j["objects"] = report.parts.size();
  j["configurations"] = report.configurations;
  j["seconds"] = seconds;
  if (report.answer == verdict::unknown) outcome.doubt(limit_reached);
  const checker::part_report* const bad = report.first(verdict::invalid);
  if (bad == nullptr) return outcome;
  if (bad->key) {
    absl::StrAppend(&outcome.details, "  object ", checker::brief(*bad->key), "\n");
    j["object"] = checker::to_text(*bad->key);
  }
  absl::StrAppend(&outcome.details, "  ", bad->explanation, "\n");
  j["explanation"] = bad->explanation;
  if (!bad->failing) return outcome;
  const std::string drawing = checker::draw(h, *bad);
  outcome.details += drawing;
  j["operation"] = checker::describe(h.operations[*bad->failing]);
  j["drawing"] = drawing;
  return outcome;
}

nlohmann::ordered_json json_of(const checker::operation& op) {
  nlohmann::ordered_json j;
  j["process"] = checker::to_text(op.process);
  j["f"] = op.f;
  if (op.call_line != 0) j["line"] = op.call_line;
  j["text"] = checker::describe(op);
  return j;
}

void add_order(
    const checker::history& h, const checker::check_report& report, check_outcome& outcome) {
  auto objects = nlohmann::ordered_json::array();
  for (const checker::part_report& part : report.parts) {
    nlohmann::ordered_json& object = objects.emplace_back();
    if (part.key) {
      absl::StrAppend(&outcome.details, "  object ", checker::brief(*part.key), ":\n");
      object["object"] = checker::to_text(*part.key);
    }
    nlohmann::ordered_json& operations = object["operations"] = nlohmann::ordered_json::array();
    for (const std::size_t i : part.order) {
      absl::StrAppend(&outcome.details, "    ", checker::describe(h.operations[i]), "\n");
      operations.push_back(json_of(h.operations[i]));
    }
  }
  outcome.fields["order"] = std::move(objects);
}

// Says what another initial value, or other rules, would make of the history.
void add_suggestions(
    const check_flags& flags,
    checker::modelled_part part,
    checker::model& model,
    const checker::check_report& report,
    check_outcome& outcome) {
  // A remark may cost a little more than the verdict did, but not a long search.
  checker::search_limits limits = limits_from_now(flags);
  limits.configurations = 100'000 + 4 * (report.configurations + part.operations.operations.size());
  const auto initial =
      part.initial ? std::nullopt
                   : checker::suggest_initial_value(part.operations, report, part.model, limits);
  if (initial) {
    absl::StrAppend(&outcome.details, "  ", checker::sentence_about(*initial), "\n");
    outcome.fields["valid_with_init"] = checker::to_text(*initial);
  }
  const auto other =
      checker::verdict_of_other_reading(std::move(part.operations), report.answer, model, limits);
  if (!other) return;
  outcome.fields[absl::StrCat(verdict_name(other->answer), "_with")] = other->options;
  if (other->answer == verdict::valid) {
    absl::StrAppend(
        &outcome.details, "  It is valid with ", other->options, ", as Knossos judges.\n");
    return;
  }
  outcome.fields["invalid_because"] = other->explanation;
  outcome.details += absl::Substitute(
      "  It is invalid with $0, which are stricter than Knossos:\n    $1\n",
      other->options,
      other->explanation);
}

// `observed` is the result with nil as a value. The history is valid only without that.
void doubt_nil(const absl::StatusOr<checker::check_report>& observed, check_outcome& outcome) {
  const bool is_undecided = observed.ok() && observed->answer == verdict::unknown;
  const std::string why = !observed.ok() ? std::string{observed.status().message()}
                          : is_undecided ? limit_reached
                                         : observed->explanation();
  outcome.doubt(
      absl::StrCat(
          "The verdict depends on what a result of nil means. It is valid with --nil unobserved: "
          "the client did not record what it saw, as Knossos assumes. It is ",
          is_undecided ? "not decided" : "invalid",
          " with --nil observed: the client saw nil. ",
          why));
  outcome.fields["valid_with"] = "--nil unobserved";
  if (is_undecided) return;
  outcome.fields["invalid_with"] = "--nil observed";
  outcome.fields["invalid_because"] = why;
}

nlohmann::ordered_json json_of_anomalies(const checker::anomaly_report& report) {
  auto all = nlohmann::ordered_json::array();
  for (const checker::anomaly& found : report.anomalies) {
    nlohmann::ordered_json& one = all.emplace_back();
    one["name"] = found.name;
    one["count"] = found.count;
    one["explanation"] = found.sentences;
  }
  return all;
}

}  // namespace

absl::StatusOr<check_outcome> check_for_linearizability(
    const check_flags& flags, checker::modelled_part part, bool is_whole, check_page* page) {
  checker::history& h = part.operations;
  const auto model = checker::make_model(part.model, part.initial);
  if (!model.ok()) return model.status();
  const stopwatch watch;
  // If nobody has said what nil means, both readings must agree. `observed` only adds constraints,
  // so a history that it takes needs no second check.
  const bool is_nil_open = flags.nil.empty() && h.nil == checker::nil_result::unobserved
                           && checker::has_nil_results(h, **model);
  if (is_nil_open) h.nil = checker::nil_result::observed;
  auto report = checker::check(h, **model, limits_from_now(flags));
  std::optional<absl::StatusOr<checker::check_report>> observed;
  if (is_nil_open && (!report.ok() || report->answer != verdict::valid)) {
    h.nil = checker::nil_result::unobserved;
    observed = std::exchange(report, checker::check(h, **model, limits_from_now(flags)));
  }
  if (!report.ok()) return report.status();
  if (absl::Status s = checker::check_results_of_writes(h, **model); !s.ok()) return s;
  const bool is_valid = report->answer == verdict::valid;
  // A result of nil that may be wrong is the more urgent doubt.
  const bool needs_proof = is_valid && is_whole && !observed;
  const char* const lack =
      needs_proof ? checker::lack_of_proof(h, **model, limits_from_now(flags)) : nullptr;
  if (lack != nullptr) return unknown_outcome(h.source, h.operations.size(), lack);
  if (page != nullptr) page->add(*report, part.numbers);
  check_outcome outcome = outcome_of(h, *report, watch.seconds());
  if (is_valid && observed) {
    doubt_nil(*observed, outcome);
    return outcome;
  }
  if (is_valid && flags.order) add_order(h, *report, outcome);
  add_suggestions(flags, std::move(part), **model, *report, outcome);
  return outcome;
}

check_outcome outcome_of_anomalies(
    const std::string& source,
    const checker::workload& model,
    const checker::anomaly_report& report,
    double seconds) {
  check_outcome outcome{source, report.answer};
  outcome.summary = absl::StrFormat(
      "%s, checked for %s, %.2f ms",
      with_noun(report.operations, model.has_transactions() ? "transaction" : "operation"),
      model.property(),
      seconds * 1000);
  nlohmann::ordered_json& j = outcome.fields;
  j["operations"] = report.operations;
  j["model"] = model.name();
  j["seconds"] = seconds;
  j["anomalies"] = json_of_anomalies(report);
  for (const checker::anomaly& found : report.anomalies)
    absl::StrAppend(&outcome.details, "  ", sim::text_of_anomaly(found, "    "), "\n");
  if (const auto& levels = report.strongest) {
    j["strongest_levels"] = *levels;
    const std::string names = levels->empty() ? "none" : absl::StrJoin(*levels, ", ");
    absl::StrAppend(&outcome.details, "  Strongest levels that hold: ", names, "\n");
  }
  std::vector<std::string> notes = report.notes;
  if (report.answer == verdict::unknown) {
    outcome.doubt(notes.front());
    notes.erase(notes.begin());
  }
  for (const std::string& note : notes)
    absl::StrAppend(&outcome.details, "  ", note, "\n");
  j["notes"] = notes;
  return outcome;
}

}  // namespace atomix::tools
