// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/serving/background_work.hpp"

namespace atomix {

bool finish_within(
    const std::vector<std::weak_ptr<background_work>>& all, std::chrono::milliseconds grace) {
  std::vector<std::shared_ptr<background_work>> alive;
  std::vector<future<void>> ends;
  for (const auto& each : all) {
    const auto work = each.lock();
    if (work == nullptr) continue;
    alive.push_back(work);
    ends.push_back(work->finish());
  }
  if (when_all(ends, nullptr).get_for(grace)) return true;
  for (const auto& work : alive)
    work->abandon();
  return false;
}

future<void> when_all(
    const std::vector<future<void>>& all, const std::shared_ptr<callback_queue>& callbacks) {
  const promise<void> joined{callbacks};
  // `joined` is set when the last copy of `pending` is gone. Each future drops its copy when it is
  // ready.
  const std::shared_ptr<void> pending{nullptr, [joined](void*) { joined.set(absl::OkStatus()); }};
  for (const future<void>& each : all) {
    resources::when_ready(each, [joined, pending](const absl::Status& how) {
      if (!how.ok()) joined.set(how);
    });
  }
  return joined.get_future();
}

}  // namespace atomix
