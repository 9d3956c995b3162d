// SPDX-License-Identifier: Apache-2.0
/// \file Watches of one client that wait at the same place of the same range share one query.
#pragma once

#include "resources/store/remote.hpp"

#include <map>
#include <mutex>
#include <string>
#include <vector>

namespace atomix::resources::store {

/// The shared queries of one session and store. Thread-safe.
class shared_waits : public std::enable_shared_from_this<shared_waits> {
 public:
  /// The answer may be older than this call, which is harmless for a cursor that waits.
  void ask(const remote& from, const proto::Changes& query, receiver<proto::Changed> done);

 private:
  using receivers = std::vector<receiver<proto::Changed>>;

  void hand_out(const std::string& query, absl::StatusOr<proto::Changed> answer);

  std::mutex mutex_;                          // guards all below
  std::map<std::string, receivers> waiting_;  // by the encoded query that is under way
};

}  // namespace atomix::resources::store
