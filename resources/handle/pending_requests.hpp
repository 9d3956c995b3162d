// SPDX-License-Identifier: Apache-2.0
/// \file Calls that a machine answers later, by an event: a request that waits for an element, a
/// task that a worker has to do.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/invoker.hpp"
#include "resources/handle/listening.hpp"

#include <absl/status/status.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::resources {

/// The calls of one handle and its copies that wait. All of this is used on the session's thread
/// only, where completions, events and changes of state come in order.
template <class T>
class pending_requests : public std::enable_shared_from_this<pending_requests<T>> {
 public:
  /// Gives the event's answer to `settle`, if it has one.
  using event_reader = std::function<void(pending_requests&, std::string_view event)>;

  [[nodiscard]] static std::shared_ptr<pending_requests> of(
      const std::shared_ptr<invoker>& session, const std::string& resource, event_reader read) {
    auto made = std::make_shared<pending_requests>();
    const std::weak_ptr<pending_requests> weak = made;
    made->session_ = session;
    made->events_ = {
        session,
        session->listen(
            resource, [weak, read = std::move(read)](index_t /*at*/, std::string_view event) {
              if (const auto here = weak.lock()) read(*here, event);
            })};
    made->states_ = {session, session->watch_state([weak](session_state state) {
                       if (const auto here = weak.lock()) here->follow(state);
                     })};
    return made;
  }

  /// `number`: the index of the command, which the event names.
  void wait(index_t number, promise<T> answer) {
    // The session keeps this while something waits: the answer must be heard, even if all handles
    // are gone.
    const auto by = session_.lock();
    if (waiting_.empty() && by != nullptr)
      kept_ = {by, by->watch_state([self = this->shared_from_this()](session_state) {})};
    waiting_.emplace(number, std::move(answer));
  }
  /// Nothing if another handle waits for it.
  void settle(index_t number, result_t<T> answer) {
    const auto found = waiting_.extract(number);
    if (found.empty()) return;
    const listening kept = waiting_.empty() ? std::move(kept_) : listening{};
    found.mapped().set(std::move(answer));
  }

 private:
  void follow(session_state state) {
    if (state != session_state::expired && state != session_state::closed) return;
    const listening kept = std::move(kept_);
    // A promise may call out, even back to here.
    for (const auto& [number, answer] : std::exchange(waiting_, {})) {
      answer.set(unknown_outcome(absl::AbortedError(
          "The session ended (" + std::string(to_string(state)) + ") before the answer came.")));
    }
  }

  std::weak_ptr<invoker> session_;
  std::map<index_t, promise<T>> waiting_;
  listening events_;
  listening states_;
  listening kept_;
};

}  // namespace atomix::resources
