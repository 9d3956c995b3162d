// SPDX-License-Identifier: Apache-2.0
/// \file What all handles of one session and lock share: a session asks for a lock, and holds it,
/// only once at a time.
#pragma once

#include "resources/handle/invoker.hpp"

#include "raft/base/forks.hpp"

#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <string>

namespace atomix::resources::lock {

/// Thread-safe.
class session_turns {
 public:
  [[nodiscard]] static std::shared_ptr<session_turns> of(invoker& session, const std::string& lock);

  /// Calls `ask` now, or in turn once all abandoned waits have ended. Until then the lock would
  /// refuse the request.
  void when_free(std::function<void()> ask);
  void begin_giving_up();
  /// Reports that an abandoned wait has ended, and that any grant it got is being released.
  void end_giving_up();

  /// Remembers the state of the handle that got the last grant.
  void set_holder(const std::weak_ptr<void>& state);
  [[nodiscard]] std::shared_ptr<void> holder();

 private:
  const fork_mark made_;
  std::mutex mutex_;  // guards all below
  std::size_t giving_up_ = 0;
  std::list<std::function<void()>> deferred_;
  std::weak_ptr<void> holder_;
};

}  // namespace atomix::resources::lock
