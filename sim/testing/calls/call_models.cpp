// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/calls/call_models.hpp"

#include "sim/checker/history/brief.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>

#include <cstdint>
#include <vector>

namespace atomix::testing {
namespace {

/// Each `*` matches any text, which may be empty.
bool matches_pattern(std::string_view pattern, std::string_view name) {
  std::size_t star = pattern.find('*');
  if (star == std::string_view::npos || !name.starts_with(pattern.substr(0, star))) return false;
  name.remove_prefix(star);
  pattern.remove_prefix(star + 1);
  while ((star = pattern.find('*')) != std::string_view::npos) {
    const std::size_t at = name.find(pattern.substr(0, star));
    if (at == std::string_view::npos) return false;
    name.remove_prefix(at + star);
    pattern.remove_prefix(star + 1);
  }
  return name.ends_with(pattern);
}

// Our models read the files of other tools too, and so ignore most results that they cannot use.
// In a test, such a result is a mistake. Returns what it should be, or null if it fits.
const char* expected_result(std::string_view model, const checker::operation& op) {
  const checker::value& result = op.result;
  const bool is_number = result.as<std::int64_t>() != nullptr;
  const bool is_bool = result.as<bool>() != nullptr;
  const bool says_nothing = result.is_nil() || result == op.argument;
  if (model == "counter" && op.f == "read") return is_number ? nullptr : "a number";
  if (model == "counter" && op.f == "add-and-get")
    return is_number || says_nothing || result.items() != nullptr ? nullptr : "a number";
  if (model == "set" && op.f == "contains") return is_bool ? nullptr : "true or false";
  if (model == "cas-register" && op.f == "cas")
    return is_bool || says_nothing ? nullptr : "true or false";
  const bool is_grant =
      (model == "lock" && op.f == "acquire") || (model == "election" && op.f == "run");
  return !is_grant || is_number || result.is_nil() ? nullptr : "a token, which is a number,";
}

}  // namespace

const declared_model* model_for(const declared_models& models, const std::string& object) {
  if (const auto exact = models.find(object); exact != models.end()) return &*exact;
  const declared_model* best = nullptr;
  for (const declared_model& each : models) {
    const bool is_longer = best == nullptr || each.first.size() > best->first.size();
    if (is_longer && matches_pattern(each.first, object)) best = &each;
  }
  return best;
}

absl::Status check_shape(
    const experiment::model_maker& maker,
    const checker::model& model,
    const checker::operation& op) {
  if (const absl::Status accepted = model.accepts(op); !accepted.ok()) {
    return absl::InvalidArgumentError(
        absl::StripSuffix(accepted.message(), " Is another --model meant?"));
  }
  const auto* const ours = maker.target<built_in_model>();
  if (ours == nullptr || op.known != checker::certainty::ok) return absl::OkStatus();
  const char* const expected = expected_result(ours->name, op);
  if (expected == nullptr) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat(
          "'", op.f, "' needs ", expected, " as its result, not ", checker::brief(op.result), "."));
}

}  // namespace atomix::testing
