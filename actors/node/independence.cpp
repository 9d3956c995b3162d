// SPDX-License-Identifier: Apache-2.0
#include "actors/node/independence.hpp"

#include <algorithm>

namespace atomix::actors {

void independence::note_slice(const hashed_slice& own, const std::set<node_id>& other_voters) {
  if (own.loaded != loaded_) {
    *this = {};
    loaded_ = own.loaded;
    holds_ = false;
  }
  holds_ = holds_ || std::ranges::includes(found_equal_, other_voters);
}

void independence::note_agreement(const hashed_slice& own, node_id other) {
  if (holds_ || own.loaded != loaded_) return;
  // A slice may be missed, or be asked for again by a new leader.
  const slice_start& due = equal_before_[other];
  const bool continues = own.from.resource == due.resource && own.from.position == due.position;
  if (own.from.resource != 0 && !continues) return;
  equal_before_[other] = own.next.value_or(slice_start{});
  if (!own.next) found_equal_.insert(other);
}

}  // namespace atomix::actors
