// SPDX-License-Identifier: Apache-2.0
/// \file Base of the state that a handle shares with its copies, if it depends on events.
#pragma once

#include "resources/handle/denial_notice.hpp"
#include "resources/handle/invoker.hpp"
#include "resources/handle/listening.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::resources {

/// Receives the states of one session and, while it is pinned, the events of one resource. Used on
/// the session's thread only, where completions, events and states arrive in order. It does not own
/// the session: that would be a cycle.
class resource_observer : public std::enable_shared_from_this<resource_observer> {
 public:
  virtual ~resource_observer() = default;

  /// Requires: owned by a shared pointer; called once.
  void start(const std::shared_ptr<invoker>& session, resource_name resource);
  /// Distinguishes the handles of a session. Any thread may read it.
  [[nodiscard]] std::uint64_t number() const { return number_; }
  /// Calls `then` once no command of `send_restoring` is under way. A user's call that leaves or
  /// resigns may overtake such a command, and must not return before that one is withdrawn.
  void after_restoring(std::function<void()> then);

 protected:
  virtual void on_event(index_t at, std::string_view event) = 0;
  virtual void on_state(session_state state) = 0;
  /// Called when the session may no longer write, so that the machine has ended its waits. Without
  /// `may_read`, no further event comes.
  virtual void on_denied(const denial_notice& notice) = 0;
  /// Called when the resource was deleted, and the machine's event about that may have been
  /// withheld.
  virtual void on_unseen_deletion() {}

  /// Subscribes to events until `unpin`. Meanwhile the session owns this object, even if all
  /// handles are destroyed.
  void pin();
  /// Requires: the caller owns this object too.
  void unpin();
  void pin_while(bool is_needed) { is_needed ? pin() : unpin(); }
  /// Subscribes to events for good. For an observer that is never pinned.
  void listen_to_events();
  /// The deadline for a grant that is being reported: see `invoker::deadline`.
  [[nodiscard]] std::shared_ptr<grant_deadline> deadline() const {
    const auto by = session();
    return by == nullptr ? nullptr : by->deadline();
  }
  /// Does nothing if the session is destroyed.
  void send_command(std::string operation, completion done) const {
    if (const auto by = session()) by->command(resource_, std::move(operation), std::move(done));
  }
  /// Sends a command that no user can repeat: see `command_with_retry`. This object lives until
  /// `done` has run.
  void send_with_retry(
      const std::string& operation, const completion& done, const std::function<bool()>& is_wanted);
  /// Like `send_with_retry`, for a command that restores in the next session what an expiry ended,
  /// or that withdraws such a command.
  void send_restoring(
      const std::string& operation, const completion& done, const std::function<bool()>& is_wanted);
  [[nodiscard]] const std::string& name() const { return resource_.name; }
  /// Returns null if the session is destroyed.
  [[nodiscard]] std::shared_ptr<invoker> session() const { return session_.lock(); }

 private:
  void deny(const denial_notice& notice);

  std::weak_ptr<invoker> session_;
  resource_name resource_;
  std::uint64_t number_ = 0;
  std::size_t restoring_ = 0;  // commands of `send_restoring` under way
  std::vector<std::function<void()>> after_restoring_;
  bool is_pinned_ = false;
  listening events_;
  listening states_;
  listening pinned_;
  listening denials_;
  listening deletions_;  // active since the right to read was lost
};

/// Returns the one `Observer` for all handles of this session and resource. A type of resource may
/// have only one such class.
template <class Observer>
[[nodiscard]] std::shared_ptr<Observer> shared_observer(
    const std::shared_ptr<invoker>& session, const resource_name& resource) {
  return std::static_pointer_cast<Observer>(session->observers().find_or_add(
      resource.type + '\0' + resource.name, [&]() -> std::shared_ptr<void> {
        auto made = std::make_shared<Observer>();
        made->start(session, resource);
        return made;
      }));
}

}  // namespace atomix::resources
