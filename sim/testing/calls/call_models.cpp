// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/calls/call_models.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>

#include <algorithm>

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

bool is_among(const std::vector<std::string>& names, const std::string& object) {
  return std::ranges::any_of(names, [&object](const std::string& name) {
    return name == object || matches_pattern(name, object);
  });
}

std::string scope_of(const declared_models& models, const std::string& object) {
  const declared_model* const declared = model_for(models, object);
  const auto* const ours =
      declared == nullptr ? nullptr : declared->second.target<built_in_workload>();
  return ours != nullptr && ours->model.ok() && ours->model->joins_keys() ? declared->first
                                                                          : object;
}

absl::Status check_declaration(const experiment::model_maker& maker) {
  if (const auto* const ours = maker.target<built_in_workload>()) return ours->model.status();
  const auto* const ours = maker.target<built_in_model>();
  if (ours == nullptr) return absl::OkStatus();
  if (checker::workload::knows(ours->name)) {
    return absl::InvalidArgumentError(
        "declare " + ours->name + " with consistent(), not with linearizable()");
  }
  return checker::make_model(ours->name, ours->initial).status();
}

absl::Status check_shape(const checker::model& model, const checker::operation& op) {
  absl::Status accepted = model.accepts(op);
  if (accepted.ok()) return accepted;
  const bool needs_time = absl::StrContains(accepted.message(), "depends on time");
  return absl::InvalidArgumentError(
      absl::StrCat(
          absl::StripSuffix(accepted.message(), " Is another --model meant?"),
          needs_time ? " Use specified_by, which knows the time." : ""));
}

}  // namespace atomix::testing
