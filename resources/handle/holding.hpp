// SPDX-License-Identifier: Apache-2.0
/// \file One grant as the client sees it: a lock, permits, a leadership.
#pragma once

#include "resources/handle/grant_deadline.hpp"
#include "resources/handle/listening.hpp"

#include "raft/base/forks.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

namespace atomix::resources {

/// It is held until it is lost or given up; only the first of these counts. Thread-safe.
class holding : public std::enable_shared_from_this<holding> {
 public:
  /// It is lost at `deadline` at the latest. Null: the session has none.
  [[nodiscard]] static std::shared_ptr<holding> until(std::shared_ptr<grant_deadline> deadline);

  /// By the clock, so possibly before `lose`. Lock-free.
  [[nodiscard]] bool is_held() const { return doubts_ == 0 && is_in_force(); }
  /// The same, but true also while it is in doubt.
  [[nodiscard]] bool is_in_force() const;
  /// `is_held` is false while the result lives: a call that may release the grant is under way.
  [[nodiscard]] listening doubt();

  void lose() { end(stage::lost); }
  /// False if it has ended before.
  bool give_up() { return end(stage::given_up); }
  /// Calls `listener` inside `lose`. False, and it does not, if that is over already.
  [[nodiscard]] bool on_lost(std::function<void()> listener);

 private:
  enum class stage : std::uint8_t { held, lost, given_up };
  bool end(stage how);

  const fork_mark made_;
  std::shared_ptr<grant_deadline> deadline_;
  std::atomic<stage> stage_ = stage::held;
  std::atomic<int> doubts_ = 0;
  std::mutex mutex_;  // guards all below, and changes of `stage_`
  listening alarm_;
  std::vector<std::function<void()>> listeners_;
};

/// What the copies of a `fenced_grant` share.
struct grant_parts {
  index_t token;
  std::shared_ptr<holding> state;
  std::weak_ptr<invoker> session;
  std::string resource;                   ///< its name
  std::function<future<bool>()> release;  ///< is called at most once, on any thread
};

}  // namespace atomix::resources
