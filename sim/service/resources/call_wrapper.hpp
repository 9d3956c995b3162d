// SPDX-License-Identifier: Apache-2.0
/// \file The ways in which users make a call: under a fence, with a deadline, in a coroutine, or
/// without ever reading its result. They apply to the calls of all generators.
///
/// One rule judges a call that is given up: what the cluster has handed to it reaches its caller,
/// or goes back. A generator's final read looks for grants and tasks, and `taken_element` follows
/// the elements of a queue.
#pragma once

#include "actors/program/context.hpp"
#include "sim/world/engine/time.hpp"

#include "resources/handle/fenced_grant.hpp"
#include "resources/handle/holding.hpp"
#include "resources/handle/listening.hpp"
#include "resources/handle/time_limit.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

namespace atomix::sim {

enum class wrapping : std::uint8_t {
  none,
  fence,             ///< under a grant that is held
  lost_fence,        ///< under a grant that is lost
  fence_lost_after,  ///< under a grant that is lost as soon as the call has returned
  // Each of the others gives the call up after a delay:
  cancel,
  chained_cancel,   ///< the future of a `chain` that begins with the call is cancelled
  deadline,         ///< `context::within`
  handle_deadline,  ///< `handle::within`
  task_deadline,    ///< `context::within`, around a task that awaits the call
  timed_out_read,   ///< `get_for` runs out, and the future is destroyed
  coroutine,        ///< a task awaits the call, and is destroyed
  drop,             ///< the future is destroyed
};

/// Wraps the next call of one program.
class call_wrapper {
 public:
  explicit call_wrapper(std::function<context&()> program) : program_(std::move(program)) {}

  /// With `is_last`, the client closes its session as soon as it has made the call.
  void choose(wrapping how, sim_duration delay = 0, bool is_last = false);
  [[nodiscard]] bool is_last() const { return is_last_; }
  [[nodiscard]] wrapping chosen() const { return how_; }
  [[nodiscard]] bool has_fence() const { return how_ != wrapping::none && how_ < wrapping::cancel; }
  /// Whether the calls that were given up have their results.
  [[nodiscard]] bool is_settled() const { return *unsettled_ == 0; }

  /// Returns a grant of `holder` for the next call, if a fence is chosen.
  [[nodiscard]] std::optional<fenced_grant> begin_fence(const std::shared_ptr<invoker>& holder);
  /// Call this when the call has returned. Returns the fence that it had.
  [[nodiscard]] wrapping end_fence();

  /// `end` gets the result, or cancelled if that is never read. Requires: no fence is chosen.
  template <class T>
  void wrap(invoker& session, const future<T>& call, std::function<void(result_t<T>)> end) {
    ++*unsettled_;
    // A continuation would decode the result, which a handle takes for a read.
    resources::future_access::state(call).attach_at_once(
        [unsettled = unsettled_](const auto& /*ready*/) { --*unsettled; });
    context& c = program_();
    const wrapping how = std::exchange(how_, wrapping::none);
    if (how == wrapping::cancel || how == wrapping::chained_cancel) {
      const future<T> outer = how == wrapping::cancel ? call : chained(call);
      c.call_after(delay_, [outer] { outer.cancel(); }).detach();
      return outer.then(std::move(end));
    }
    if (how == wrapping::handle_deadline) {
      const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(delay_);
      return resources::with_time_limit(session, timeout, call).then(std::move(end));
    }
    if (how == wrapping::deadline) return c.within(delay_, call).then(std::move(end));
    if (how == wrapping::timed_out_read && call.get_for({})) return call.then(std::move(end));
    open_ = std::make_shared<open_call>(
        [end] { end(unknown_outcome(absl::CancelledError("it is given up"))); });
    if (how == wrapping::drop || how == wrapping::timed_out_read)
      return hold(std::make_shared<future<T>>(call));
    run(how, read_result(call, open_, std::move(end)));
  }
  /// Gives up the call whose result is not read yet, if there is one.
  void give_up();

 private:
  struct open_call {
    std::function<void()> on_given_up;  // null: the call has ended
    std::shared_ptr<void> held = {};    // its future, or the task that awaits it

    void give_up();
  };

  static future<void> chained(const future<void>& call) { return call; }
  template <class T>
  static future<T> chained(const future<T>& call) {
    return chain<T>(call, [](const T& value) { return ready_future<T>(value); });
  }

  // NOLINTBEGIN(performance-unnecessary-value-param): the frame keeps them.
  template <class T>
  static task<> read_result(
      future<T> call, std::shared_ptr<open_call> open, std::function<void(result_t<T>)> end) {
    result_t<T> result = co_await call;
    if (std::exchange(open->on_given_up, nullptr)) end(std::move(result));
  }
  // NOLINTEND(performance-unnecessary-value-param)
  void run(wrapping how, task<> reader);
  /// A task of the program owns `held` until the delay has passed, or the program ends.
  void hold(std::shared_ptr<void> held);

  const std::function<context&()> program_;
  wrapping how_ = wrapping::none;
  std::chrono::nanoseconds delay_{};
  bool is_last_ = false;
  std::shared_ptr<resources::holding> fence_;  // of the call that is being made
  std::shared_ptr<open_call> open_;
  std::shared_ptr<std::size_t> unsettled_ = std::make_shared<std::size_t>(0);
};

}  // namespace atomix::sim
