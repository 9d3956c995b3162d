// SPDX-License-Identifier: Apache-2.0
/// \file Calls that a machine answers later, with an event: a wait for a lock or for an element, a
/// task that a worker has to do.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/waiting/resource_observer.hpp"

#include <absl/status/status.h>

#include <map>
#include <string>
#include <utility>

namespace atomix::resources {

/// The waiting calls of one or more handles. A subclass calls `settle` from `on_event`. The
/// calls go on when all handles are destroyed, and fail when the session ends.
template <class T>
class pending_requests : public resource_observer {
 public:
  /// `when` ends the error message "The session ended ...". Requires: a string literal.
  explicit pending_requests(const char* when = "before the answer came") : when_(when) {}

  /// Registers a waiting call. `request` is the log index of its command, which the event names.
  void wait(index_t request, promise<T> answer) {
    waiting_.emplace(request, std::move(answer));
    pin();
  }

 protected:
  /// Whether this observer needs events although no call waits. After a change, call `update_pin`.
  [[nodiscard]] virtual bool holds_grants() const { return false; }
  void update_pin() { pin_while(!waiting_.empty() || holds_grants()); }
  [[nodiscard]] bool is_waiting(index_t request) const { return waiting_.contains(request); }
  /// Completes a waiting call. Ignores the requests of other handles.
  void settle(index_t request, result_t<T> answer) {
    const auto found = waiting_.extract(request);
    if (found.empty()) return;
    update_pin();
    found.mapped().set(std::move(answer));
  }
  void on_state(session_state state) override {
    if (state != session_state::expired && state != session_state::closed) return;
    fail_all(unknown_outcome(
        absl::AbortedError(
            "The session ended (" + std::string(to_string(state)) + ") " + when_ + ".")));
  }
  void on_denied(const denial_notice& notice) override { fail_all(notice.error()); }
  void fail_all(const absl::Status& why) {
    const auto failed = std::exchange(waiting_, {});  // a continuation may call `wait` again
    update_pin();
    for (const auto& [request, answer] : failed)
      answer.set(why);
  }

 private:
  const char* when_;
  std::map<index_t, promise<T>> waiting_;
};

}  // namespace atomix::resources
