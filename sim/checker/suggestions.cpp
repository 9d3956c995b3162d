// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/suggestions.hpp"

#include "sim/checker/formats/edn.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <absl/strings/str_replace.h>

#include <algorithm>
#include <vector>

namespace atomix::checker {
namespace {

constexpr std::size_t argument_max = 1'000;  // bytes that a user can still copy from a terminal

std::vector<value> seen_by(const operation& op) {
  if (op.f == "read") return {op.result};
  const auto* items = (op.f == "cas" ? op.argument : op.result).items();
  if (items == nullptr || items->empty()) return {};
  if (op.f == "cas") return {items->front()};
  std::vector<value> seen;
  for (const value& micro : *items) {
    const auto* parts = micro.items();
    if (parts != nullptr && parts->size() == 3) seen.push_back(parts->back());
  }
  return seen;
}

bool contains_nil(const value& v) {
  const auto* items = v.items();
  return v.is_nil()
         || (items != nullptr && std::any_of(items->begin(), items->end(), contains_nil));
}

bool has_failure(const history& h) {
  return std::ranges::contains(h.operations, certainty::failed, &operation::known);
}

}  // namespace

bool has_nil_results(const history& h, const model& m) {
  return std::ranges::any_of(h.operations, [&m](const operation& op) {
    return op.known == certainty::ok
           && (contains_nil(op.result) || (m.has_sessions() && op.result == op.argument));
  });
}

std::string sentence_about(const value& initial) {
  const std::string text = to_text(initial);
  const auto read_back = parse_value(text);
  const bool can_be_given = text.size() <= argument_max && read_back.ok() && *read_back == initial;
  const std::string option = can_be_given ? ": --init " + for_shell(text) : ".";
  return cat("It is valid if ", brief(initial), " was there at first", option);
}

std::string for_shell(std::string_view argument) {
  return "'" + absl::StrReplaceAll(std::string{argument}, {{"'", "'\\''"}}) + "'";
}

std::optional<value> suggest_initial_value(
    const history& h,
    const check_report& report,
    const std::string& model_name,
    const search_limits& limits) {
  const part_report* const bad = report.first(verdict::invalid);
  if (bad == nullptr || !bad->failing || !contains(model_name, "register")) return std::nullopt;
  for (const value& seen : seen_by(h.operations[*bad->failing])) {
    const auto other = make_model(model_name, seen);
    if (seen.is_nil() || !other.ok()) continue;
    const auto again = check(h, **other, limits);
    if (again.ok() && again->answer == verdict::valid) return seen;
  }
  return std::nullopt;
}

std::optional<other_reading> verdict_of_other_reading(
    history h, verdict answer, model& m, const search_limits& limits) {
  if (answer == verdict::unknown) return std::nullopt;
  // The strict rules only add constraints, so one direction is enough for each verdict.
  const bool strict = answer == verdict::valid;
  const nil_result nil = strict ? nil_result::observed : nil_result::unobserved;
  if (h.nil == nil && h.failed_cas_observes == strict) return std::nullopt;
  if (!has_failure(h) && !has_nil_results(h, m)) return std::nullopt;
  h.nil = nil;
  h.failed_cas_observes = strict;
  const auto again = check(h, m, limits);
  if (!again.ok() || again->answer == answer || again->answer == verdict::unknown)
    return std::nullopt;
  const char* const rule = strict ? "observed" : "unobserved";
  return other_reading{
      again->answer, cat("--nil ", rule, " --failed-cas ", rule), again->explanation()};
}

}  // namespace atomix::checker
