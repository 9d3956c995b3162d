// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/check_verdicts.hpp"

#include "sim/checker/drawing.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/suggestions.hpp"
#include "sim/world/record/marks.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include "tools/os/stopwatch.hpp"
#include "tools/sim/sim_text.hpp"

namespace atomix::tools {
namespace {

using checker::verdict;

std::string show_text(
    const checker::history& h, const checker::check_report& report, double seconds, bool order) {
  std::string text = absl::StrFormat(
      "%s: %s (%s, %s, %s, %.2f ms)\n",
      h.source,
      verdict_name(report.answer),
      with_noun(h.operations.size(), "operation"),
      with_noun(report.parts.size(), "object"),
      report.configurations == 0 ? "decided without a search"
                                 : with_noun(report.configurations, "configuration"),
      seconds * 1000);
  const checker::part_report* const bad = report.first(verdict::invalid);
  if (bad != nullptr) {
    if (bad->key) absl::StrAppend(&text, "  object ", checker::brief(*bad->key), "\n");
    absl::StrAppend(&text, "  ", bad->explanation, "\n");
    if (bad->failing) absl::StrAppend(&text, checker::draw(h, *bad));
  } else if (report.answer == verdict::unknown) {
    absl::StrAppend(
        &text, "  A limit was reached before the search ended: raise it with --time-limit.\n");
  }
  if (!order || report.answer != verdict::valid) return text;
  for (const checker::part_report& part : report.parts) {
    if (part.key) absl::StrAppend(&text, "  object ", checker::brief(*part.key), ":\n");
    for (const std::size_t i : part.order)
      absl::StrAppend(&text, "    ", checker::describe(h.operations[i]), "\n");
  }
  return text;
}

nlohmann::ordered_json show_json(
    const checker::history& h, const checker::check_report& report, double seconds) {
  nlohmann::ordered_json j;
  j["file"] = h.source;
  j["verdict"] = verdict_name(report.answer);
  j["operations"] = h.operations.size();
  j["objects"] = report.parts.size();
  j["configurations"] = report.configurations;
  j["seconds"] = seconds;
  const checker::part_report* const bad = report.first(verdict::invalid);
  if (bad == nullptr) return j;
  if (bad->key) j["object"] = checker::to_text(*bad->key);
  j["explanation"] = bad->explanation;
  if (bad->failing) j["operation"] = checker::describe(h.operations[*bad->failing]);
  return j;
}

std::string sentence_about(const checker::other_reading& other) {
  if (other.answer == verdict::valid)
    return absl::StrCat("  It is valid with ", other.options, ", as Knossos judges.\n");
  return absl::Substitute(
      "  It is invalid with $0, which are stricter than Knossos:\n    $1\n",
      other.options,
      other.explanation);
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

int check_for_linearizability(
    const check_flags& flags, checker::modelled_part part, bool may_be_valid, check_page* page) {
  checker::history& h = part.operations;
  const auto model = checker::make_model(part.model, part.initial);
  if (!model.ok()) return refuse_check(model.status());
  const stopwatch watch;
  checker::search_limits limits;
  limits.configurations = ~std::size_t{0};
  limits.stop = [&] {
    return watch.seconds() > flags.seconds;
  };
  const auto report = checker::check(h, **model, limits);
  if (!report.ok()) return refuse_check(report.status());
  const absl::Status judged = checker::check_results_of_writes(h, **model);
  if (!judged.ok()) return refuse_check(judged);
  if (!may_be_valid && report->answer == verdict::valid) {
    const char* const why = "No operation succeeded, so there is nothing to judge.";
    if (page != nullptr) page->add_doubt(why);
    return tell_of_doubt(flags, h.source, h.operations.size(), why);
  }
  if (page != nullptr) page->add(*report, part.numbers);
  const double seconds = watch.seconds();
  // A remark may cost a little more than the verdict did, but not a long search.
  limits.configurations = 100'000 + 4 * (report->configurations + h.operations.size());
  if (flags.wants_json()) {
    auto j = show_json(h, *report, seconds);
    const auto other =
        checker::verdict_of_other_reading(std::move(h), report->answer, **model, limits);
    if (other) j[absl::StrCat(verdict_name(other->answer), "_with")] = other->options;
    print_json(flags, j);
    return verdict_code(report->answer);
  }
  std::cout << show_text(h, *report, seconds, flags.order);
  const std::string value =
      part.initial ? std::string{} : checker::suggest_initial_value(h, *report, part.model, limits);
  if (!value.empty()) std::cout << "  " << value << "\n";
  const auto other =
      checker::verdict_of_other_reading(std::move(h), report->answer, **model, limits);
  if (other) std::cout << sentence_about(*other);
  return verdict_code(report->answer);
}

int tell_of_anomalies(
    const check_flags& flags,
    const std::string& source,
    const checker::workload& model,
    const checker::anomaly_report& report,
    double seconds) {
  if (flags.wants_json()) {
    nlohmann::ordered_json j;
    j["file"] = source;
    j["verdict"] = verdict_name(report.answer);
    j["operations"] = report.operations;
    j["model"] = model.name();
    j["exact"] = !report.may_miss;
    j["seconds"] = seconds;
    j["anomalies"] = json_of_anomalies(report);
    if (report.strongest) j["strongest_levels"] = *report.strongest;
    j["notes"] = report.notes;
    print_json(flags, j);
    return verdict_code(report.answer);
  }
  std::cout << absl::StrFormat(
      "%s: %s (%s, checked for %s, %.2f ms)\n",
      source,
      report.answer == verdict::valid && report.may_miss ? "no anomaly found"
                                                         : verdict_name(report.answer),
      with_noun(report.operations, model.has_transactions() ? "transaction" : "operation"),
      model.property(),
      seconds * 1000);
  for (const checker::anomaly& found : report.anomalies)
    std::cout << "  " << sim::text_of_anomaly(found, "    ") << "\n";
  if (const auto& levels = report.strongest) {
    std::cout << "  Strongest levels "
              << (report.may_miss_levels ? "without an anomaly: " : "that hold: ")
              << (levels->empty() ? "none" : absl::StrJoin(*levels, ", ")) << "\n";
  }
  for (const std::string& note : report.notes)
    std::cout << "  " << note << "\n";
  return verdict_code(report.answer);
}

int tell_of_doubt(
    const check_flags& flags,
    const std::string& source,
    std::optional<std::size_t> operations,
    const std::string& why) {
  if (flags.wants_json()) {
    nlohmann::ordered_json j;
    j["file"] = source;
    j["verdict"] = verdict_name(verdict::unknown);
    if (operations) j["operations"] = *operations;
    j["explanation"] = why;
    print_json(flags, j);
  } else {
    const std::string size = operations ? " (" + with_noun(*operations, "operation") + ")" : "";
    std::cout << source << ": unknown" << size << "\n  " << why << "\n";
  }
  return exit_unknown;
}

}  // namespace atomix::tools
