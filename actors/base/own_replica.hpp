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
  std::uint64_t last_event = 0;  ///< of the session, in the state that was read
};

/// None: the query must wait. Requires: no actor runs.
using direct_reader = std::function<std::optional<direct_answer>(const direct_query&)>;

/// Held while the actors of a process run. In between, another thread may read their state, which
/// costs far less than two changes of threads. The actors wait for one such reader at most.
class actor_lock {
 public:
  // For the actors' thread.
  void lock();
  void unlock();
  /// From now on `try_between_turns` fails.
  void close();

  /// Returns the result of `act`; false if the actors stay busy, or the caller has the lock.
  [[nodiscard]] bool try_between_turns(absl::FunctionRef<bool()> act);

 private:
  std::mutex mutex_;
  std::atomic<bool> is_wanted_ = false;  // by the actors
  std::atomic<std::thread::id> owner_;
  bool is_closed_ = false;
};

}  // namespace atomix::actors
