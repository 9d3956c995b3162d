// SPDX-License-Identifier: Apache-2.0
/// \file Ends a wait with a timeout in real time, also during an outage.
///
/// The cluster ends such a wait by itself, and so the result is certain. But it counts log time,
/// which stands still without a leader. So the client gives the wait up if no answer comes.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/invoker.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::resources {

/// How long after its timeout a wait still expects the cluster's answer. It covers the round trips
/// of a distant client, and the commit of the entry that ends the wait.
inline constexpr std::chrono::milliseconds answer_grace{2'000};

/// The race between the answer to a call and the client's timer. Thread-safe.
template <class T>
class timed_wait : public std::enable_shared_from_this<timed_wait<T>> {
 public:
  timed_wait(
      const std::shared_ptr<invoker>& session,
      std::chrono::milliseconds timeout,
      std::shared_ptr<call_control> call)
      : session_(session),
        timeout_(timeout),
        result_(session->callbacks()),
        call_(std::move(call)) {}

  [[nodiscard]] future<T> result() const { return result_.get_future(); }
  void start() { wait(timeout_ + answer_grace, std::chrono::seconds{4}); }
  void on_answer(result_t<T> answer) {
    if (is_decided_.exchange(true)) return;
    call_.reset();
    result_.set(std::move(answer));
  }

 private:
  // A session cannot cancel a timer. The steps double, so that a call with a long timeout and an
  // early answer does not leave its timer behind for long.
  void wait(std::chrono::milliseconds left, std::chrono::milliseconds step_max) {
    const auto session = session_.lock();
    if (session == nullptr) return;
    const std::chrono::milliseconds step = std::min(left, step_max);
    session->call_after(step, [weak = this->weak_from_this(), left, step] {
      const auto self = weak.lock();
      if (self == nullptr) return;
      if (step == left) return self->give_up();
      self->wait(left - step, 2 * step);
    });
  }
  void give_up() {
    if (is_decided_.exchange(true)) return;
    std::exchange(call_, nullptr)->give_up();
    result_.set(unknown_outcome(
        absl::DeadlineExceededError(
            "The wait of " + std::to_string(timeout_.count())
            + " ms was given up, because the cluster has not answered.")));
  }

  const std::weak_ptr<invoker> session_;
  const std::chrono::milliseconds timeout_;
  const promise<T> result_;
  std::shared_ptr<call_control> call_;  // only the winner of the race uses it
  std::atomic<bool> is_decided_ = false;
};

/// Returns the result of `call`, or deadline_exceeded at `answer_grace` after its `timeout`. Then
/// the call is withdrawn, and what it gets too late is given back. A timeout of 0 is no wait: such
/// a call needs its answer as any other call does. Requires: `call` has a control that can abandon
/// it, and is its only future.
template <class T>
[[nodiscard]] future<T> limit_wait(
    const std::shared_ptr<invoker>& session,
    std::optional<std::chrono::milliseconds> timeout,
    const future<T>& call) {
  if (!timeout || timeout->count() <= 0 || *timeout >= longest_wait || call.is_ready()) return call;
  // The race keeps the call's control alive, so the user's futures need one of their own.
  const std::shared_ptr<call_control>& inner = call.control();
  inner->claim();
  const auto race = std::make_shared<timed_wait<T>>(session, *timeout, inner);
  future_access::state(call).attach_at_once(
      [race](future_state<result_t<T>>& ready) { race->on_answer(ready.value()); });
  race->start();
  return race->result().controlled_by(
      std::make_shared<call_control>([inner] { inner->cancel(); }, [inner] { inner->give_up(); }));
}

}  // namespace atomix::resources
