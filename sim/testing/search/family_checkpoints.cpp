// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/search/family_checkpoints.hpp"

#include <algorithm>

namespace atomix::testing {

void family_checkpoints::prepare(
    const planned_run& run, runner& runs, std::chrono::milliseconds hang_limit) {
  if (run.family == nullptr || run.family->size == 1 || !refusal_.empty() || find(run) != nullptr)
    return;
  all_.push_back(
      {run.family, std::make_unique<checkpoint>(runs, run.family->beginning, hang_limit)});
}

const checkpoint* family_checkpoints::find(const planned_run& run) const {
  const auto found = std::ranges::find(all_, run.family, &entry::family);
  return found == all_.end() ? nullptr : found->point.get();
}

void family_checkpoints::keep_only(const std::function<bool(const run_family&)>& is_needed) {
  // A single refusal may have a passing cause, such as a guest that was killed from outside.
  constexpr std::uint64_t refusals_max = 3;
  all_.remove_if([&](const entry& each) {
    if (is_needed(*each.family)) return false;
    const std::string why = each.point->refusal();
    refusals_in_a_row_ = why.empty() ? 0 : refusals_in_a_row_ + 1;
    if (refusals_in_a_row_ == refusals_max) refusal_ = why;
    return true;
  });
}

std::chrono::milliseconds family_checkpoints::cpu_time() const {
  std::chrono::milliseconds sum{0};
  for (const entry& each : all_)
    sum += each.point->cpu_time();
  return sum;
}

}  // namespace atomix::testing
