// SPDX-License-Identifier: Apache-2.0
/// \file How the session of an embedded replica reads that replica's state, on the caller's thread.
#pragma once

#include "resources/handle/invoker.hpp"

#include <absl/functional/function_ref.h>

#include <atomic>
#include <mutex>
#include <thread>

namespace atomix::actors {

struct direct_query {
  const resource_name& resource;
  const std::string& operation;
  session_id session;
  index_t seen;
};

struct direct_answer {
  absl::StatusOr<outcome> result;
  std::uint64_t last_event = 0;  ///< the session's last event in the state that was read
};

/// Answers a query directly. Returns nothing if the query must wait. Requires: no actor is running.
using direct_reader = std::function<std::optional<direct_answer>(const direct_query&)>;

/// Held while the actors of a process run. In between, another thread may read their state, which
/// costs far less than two thread switches. The actors wait for one such reader at most.
class actor_lock {
 public:
  // Only the actors' thread calls `lock` and `unlock`.
  void lock();
  void unlock();
  /// From now on `try_between_turns` fails.
  void close();

  /// Runs `act` while no actor runs, and returns its result. Returns false if the actors stay busy,
  /// or the caller already has the lock.
  [[nodiscard]] bool try_between_turns(absl::FunctionRef<bool()> act);

 private:
  std::mutex mutex_;
  std::atomic<bool> is_wanted_ = false;  // the actors are waiting for the lock
  std::atomic<std::thread::id> owner_;
  bool is_closed_ = false;
};

}  // namespace atomix::actors
