// SPDX-License-Identifier: Apache-2.0
/// \file A place in the history of a range. It is all the state of a watch, so resuming is asking
/// again. Pure.
#pragma once

#include "resources/store/store.pb.h"

#include <cstdint>
#include <vector>

namespace atomix::resources::store {

class change_cursor {
 public:
  explicit change_cursor(proto::Changes start) : next_(std::move(start)) {}

  /// The query to send.
  [[nodiscard]] const proto::Changes& next() const { return next_; }
  /// Makes later queries wait if there are no changes, and skip compactions that concern only other
  /// keys.
  void wait_from_now_on() {
    next_.set_waits(true);
    next_.set_follows(true);
  }
  /// Takes the answer to that query. Returns the events of the revisions that are complete now.
  /// Requires: the answer does not say `compacted`.
  [[nodiscard]] std::vector<proto::Event> advance(proto::Changed& answer);
  /// The revision up to which all events were returned; 0 before the first answer.
  [[nodiscard]] std::int64_t through() const { return through_; }

 private:
  proto::Changes next_;
  std::vector<proto::Event> incomplete_;  // events of the revision that `next_` continues
  std::int64_t through_ = 0;
};

}  // namespace atomix::resources::store
