// SPDX-License-Identifier: Apache-2.0
#include "resources/store/shared_waits.hpp"

namespace atomix::resources::store {

void shared_waits::ask(
    const remote& from, const proto::Changes& query, receiver<proto::Changed> done) {
  std::string encoded = query.SerializeAsString();
  {
    const std::lock_guard lock{mutex_};
    receivers& all = waiting_[encoded];
    all.push_back(std::move(done));
    if (all.size() > 1) return;
  }
  from.query<proto::Changed>(
      query,
      consistency::sequential,
      std::bind_front(&shared_waits::hand_out, shared_from_this(), std::move(encoded)));
}

void shared_waits::hand_out(const std::string& query, absl::StatusOr<proto::Changed> answer) {
  std::unique_lock lock{mutex_};
  const receivers all = std::move(waiting_.extract(query).mapped());
  lock.unlock();
  for (std::size_t i = 0; i + 1 < all.size(); ++i)
    all[i](answer);
  all.back()(std::move(answer));
}

}  // namespace atomix::resources::store
