// SPDX-License-Identifier: Apache-2.0
/// \file Watches of one client that wait at the same place of the same range share one query, and
/// the work on its answer.
#pragma once

#include "resources/store/change_cursor.hpp"
#include "resources/store/remote.hpp"
#include "resources/store/store_entry.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace atomix::resources::store {

/// Where a watch stands. Watches with equal queries have equal cursors.
struct watch_place {
  explicit watch_place(change_cursor at)
      : cursor(std::move(at)), encoded_query(cursor.next().SerializeAsString()) {}

  change_cursor cursor;
  std::string encoded_query;
};

/// What one answer brings a watch.
struct watch_step {
  std::shared_ptr<const watch_place> reached;
  std::vector<std::vector<store_event<>>> revisions;  ///< the events of each whole revision
  store_revision present = 0;                         ///< the revision of the store
};
using shared_step = std::shared_ptr<const watch_step>;

/// Returns the error of a query for changes, which may be that they are compacted.
[[nodiscard]] absl::Status error_in(const absl::StatusOr<proto::Changed>& answer);

/// The shared queries of one session and store. Thread-safe.
class shared_waits : public std::enable_shared_from_this<shared_waits> {
 public:
  /// Sends the query of `at`. One that waits may be under way already: its answer is then older
  /// than this call, which is harmless.
  void ask(
      const remote& from, const std::shared_ptr<const watch_place>& at, receiver<shared_step> done);

 private:
  using receivers = std::vector<receiver<shared_step>>;

  void hand_out(const std::string& query, const absl::StatusOr<shared_step>& step);

  std::mutex mutex_;                          // guards all below
  std::map<std::string, receivers> waiting_;  // by the encoded query that is under way
};

}  // namespace atomix::resources::store
