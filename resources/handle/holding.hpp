// SPDX-License-Identifier: Apache-2.0
/// \file One grant as the client sees it: a lock, permits, a leadership.
#pragma once

#include "resources/handle/fenced_grant.hpp"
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

/// The grant is held until it is lost or given up, whichever comes first. Thread-safe.
class holding : public std::enable_shared_from_this<holding> {
 public:
  /// Creates a holding that is lost at `deadline` at the latest. Null: the session has no deadline.
  [[nodiscard]] static std::shared_ptr<holding> until(std::shared_ptr<grant_deadline> deadline);

  /// Whether the grant is held. It reads the clock, so it may turn false before `lose` is called.
  /// Lock-free.
  [[nodiscard]] bool is_held() const { return doubts_ == 0 && is_in_force(); }
  /// Like `is_held`, but also true while the grant is in doubt.
  [[nodiscard]] bool is_in_force() const;
  /// `is_held` is false while the result lives: a call that may release the grant is under way.
  [[nodiscard]] listening doubt();

  void lose() { end(stage::lost); }
  /// Ends the holding without a loss. Returns false if it had already ended.
  bool give_up() { return end(stage::given_up); }
  /// Records that the user no longer relies on the grant, even if it is lost already.
  void dismiss() { is_dismissed_ = true; }
  /// Whether `dismiss` was called, or the grant was given up.
  [[nodiscard]] bool is_dismissed() const { return is_dismissed_ || stage_ == stage::given_up; }
  /// Registers `listener` to be called inside `lose`. Returns false, and drops it, if the grant is
  /// already lost.
  [[nodiscard]] bool on_lost(std::function<void()> listener);
  /// Like `on_lost`, but `listener` is also called inside `give_up`.
  [[nodiscard]] bool on_ended(std::function<void()> listener);

 private:
  enum class stage : std::uint8_t { held, lost, given_up };
  bool end(stage how);

  const fork_mark made_;
  std::shared_ptr<grant_deadline> deadline_;
  std::atomic<stage> stage_ = stage::held;
  std::atomic<int> doubts_ = 0;
  std::atomic<bool> is_dismissed_ = false;
  std::mutex mutex_;  // guards all below, and changes of `stage_`
  listening alarm_;
  std::vector<std::function<void()>> listeners_;
  std::vector<std::function<void()>> end_listeners_;
};

class session_releases;

/// What the copies of a `fenced_grant` share.
struct grant_parts {
  index_t token;
  std::shared_ptr<holding> state;
  std::weak_ptr<invoker> session;
  std::string resource;                   ///< the name of the resource
  std::function<future<bool>()> release;  ///< is called at most once, on any thread
  /// Null: no other handle of the session can release this grant.
  std::shared_ptr<const session_releases> releases = nullptr;
};

struct grant_access {
  /// Null if the grant was moved from.
  [[nodiscard]] static const std::shared_ptr<const grant_parts>& parts(const fenced_grant& of) {
    return of.parts_;
  }
  /// Counts a guard of this grant among the `held_guards` of its session, while the result lives.
  [[nodiscard]] static listening guard(const fenced_grant& of);
};

}  // namespace atomix::resources
