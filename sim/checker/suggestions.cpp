// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/suggestions.hpp"

#include "sim/checker/formats/edn.hpp"
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <absl/strings/str_replace.h>

#include <algorithm>
#include <functional>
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

// Whether the strict and the lenient rules may differ on `op`. If no operation is like that, a
// second check is not needed.
bool may_be_read_otherwise(const model& m, const operation& op) {
  if (op.known != certainty::ok) return op.known == certainty::failed;
  return contains_nil(op.result) || (m.has_sessions() && op.result == op.argument);
}

std::string sentence_about(const value& initial) {
  const std::string text = to_text(initial);
  const auto read_back = parse_value(text);
  const bool can_be_given = text.size() <= argument_max && read_back.ok() && *read_back == initial;
  const std::string option = can_be_given ? ": --init " + for_shell(text) : ".";
  return cat("It is valid if ", brief(initial), " was there at first", option);
}

}  // namespace

std::string for_shell(std::string_view argument) {
  return "'" + absl::StrReplaceAll(std::string{argument}, {{"'", "'\\''"}}) + "'";
}

std::string suggest_initial_value(
    const history& h,
    const check_report& report,
    const std::string& model_name,
    const search_limits& limits) {
  const part_report* const bad = report.first(verdict::invalid);
  if (bad == nullptr || !bad->failing || !contains(model_name, "register")) return {};
  for (const value& seen : seen_by(h.operations[*bad->failing])) {
    const auto other = make_model(model_name, seen);
    if (seen.is_nil() || !other.ok()) continue;
    const auto again = check(h, **other, limits);
    if (again.ok() && again->answer == verdict::valid) return sentence_about(seen);
  }
  return {};
}

std::optional<other_reading> verdict_of_other_reading(
    history h, verdict answer, model& m, const search_limits& limits) {
  if (answer == verdict::unknown) return std::nullopt;
  // The strict rules only add constraints, so one direction is enough for each verdict.
  const bool strict = answer == verdict::valid;
  const nil_result nil = strict ? nil_result::observed : nil_result::unobserved;
  if (h.nil == nil && h.failed_cas_observes == strict) return std::nullopt;
  if (std::ranges::none_of(h.operations, std::bind_front(may_be_read_otherwise, std::cref(m))))
    return std::nullopt;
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
