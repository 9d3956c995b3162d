// SPDX-License-Identifier: Apache-2.0
#include "sim/run/calls/checked_calls.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim {

void checked_calls::add(const checked_calls& other) {
  if (other.answer == checker::verdict::invalid || answer == checker::verdict::valid)
    answer = other.answer;
  objects += other.objects;
  calls += other.calls;
  without_model += other.without_model;
  has_misfit = has_misfit || other.has_misfit;
  others.insert(others.end(), other.others.begin(), other.others.end());
}

std::string checked_calls::to_string() const {
  constexpr std::size_t others_max = 3;
  std::string text =
      calls == 0 && without_model == 0 && !others.empty() ? "" : of_linearizability();
  for (std::size_t i = 0; i < std::min(others.size(), others_max); ++i)
    absl::StrAppend(&text, text.empty() ? "" : "; ", others[i]);
  return others.size() > others_max ? text + "; and more" : text;
}

std::string checked_calls::of_linearizability() const {
  const std::string rest =
      absl::StrCat(without_model, without_model == 1 ? " call has" : " calls have", " no model");
  if (calls == 0 && without_model != 0) return "not checked: " + rest;
  if (has_misfit && answer != checker::verdict::invalid)
    return "not checked: a call does not fit its model";
  const char* const verdict = answer == checker::verdict::valid     ? "linearizable"
                              : answer == checker::verdict::invalid ? "not linearizable"
                                                                    : "too large to decide";
  const char* const of = objects == 1 ? " object" : " objects";
  const std::string text = absl::StrCat(verdict, ", ", calls, " calls of ", objects, of);
  return without_model == 0 ? text : absl::StrCat(text, "; ", rest);
}

}  // namespace atomix::sim
