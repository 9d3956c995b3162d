// SPDX-License-Identifier: Apache-2.0
/// \file Retries for calls that handles make by themselves, which no user could repeat.
#pragma once

#include "resources/handle/consistency.hpp"
#include "resources/handle/invoker.hpp"

#include <functional>
#include <memory>
#include <string>
#include <utility>

namespace atomix::resources {

/// Whether the call was not sent because no server has opened a session. A later attempt may
/// succeed.
[[nodiscard]] inline bool is_without_session(const absl::Status& error) {
  return absl::IsUnavailable(error) || absl::IsUnauthenticated(error);
}

/// Whether the call failed because its session ended, or there was none. The next call waits for a
/// new session.
[[nodiscard]] inline bool is_outage(const absl::Status& error) {
  return absl::IsAborted(error) || is_without_session(error);
}

/// The error of a call whose client is closing, or has no further session.
[[nodiscard]] inline absl::Status session_has_ended() {
  return absl::FailedPreconditionError("the session has ended: connect again for a new one");
}

/// Makes a call of `session`. While too many others are under way it waits for room, instead of
/// being refused.
inline void call_with_retry(
    const std::shared_ptr<invoker>& session,
    const std::function<void(invoker&, completion)>& call,
    const completion& done) {
  call(*session, [weak = std::weak_ptr(session), call, done](absl::StatusOr<outcome> reply) {
    const auto by = weak.lock();
    if (by == nullptr || !is_too_many_at_once(reply.status())) return done(std::move(reply));
    by->when_there_is_room([weak, call, done](const absl::Status& room) {
      const auto again = weak.lock();
      if (!room.ok() || again == nullptr) return done(room.ok() ? absl::CancelledError() : room);
      call_with_retry(again, call, done);
    });
  });
}

/// Sends a command with `call_with_retry`. `is_wanted` is asked before each try, because other
/// calls can overtake one that waits. If it says no, the command is cancelled. Null: it is always
/// wanted.
inline void command_with_retry(
    const std::shared_ptr<invoker>& session,
    const resource_name& resource,
    const std::string& operation,
    const completion& done,
    const std::function<bool()>& is_wanted = nullptr) {
  call_with_retry(
      session,
      [resource, operation, is_wanted](invoker& by, completion ended) {
        if (is_wanted && !is_wanted()) return ended(absl::CancelledError());
        by.command(resource, operation, std::move(ended));
      },
      done);
}

}  // namespace atomix::resources
