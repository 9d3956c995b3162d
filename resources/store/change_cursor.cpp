// SPDX-License-Identifier: Apache-2.0
#include "resources/store/change_cursor.hpp"

#include "instrumentation/planted.hpp"

#include <algorithm>

namespace atomix::resources::store {

std::vector<proto::Event> change_cursor::advance(proto::Changed& answer) {
  next_.set_from(answer.from());
  next_.set_position(answer.position());
  next_.set_store(answer.store());
  through_ = std::min(answer.from() - 1, answer.revision());
  std::ranges::move(*answer.mutable_events(), std::back_inserter(incomplete_));
  const auto end = std::ranges::partition_point(incomplete_, [this](const proto::Event& each) {
    return each.kv().mod_revision() <= through_ || planted(bug::watch_splits_revision);
  });
  std::vector<proto::Event> whole(
      std::make_move_iterator(incomplete_.begin()), std::make_move_iterator(end));
  incomplete_.erase(incomplete_.begin(), end);
  if (planted(bug::progress_overtakes_events) && next_.waits()) through_ = answer.revision();
  return whole;
}

}  // namespace atomix::resources::store
