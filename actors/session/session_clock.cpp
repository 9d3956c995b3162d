// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_clock.hpp"

#include <utility>

namespace atomix::actors {
namespace {

// A clock for sessions whose callbacks expect the loop's thread. It rings late, or not at all.
class reluctant_clock final : public alarm_clock {
 public:
  reluctant_clock(std::shared_ptr<alarm_clock> timer, bool rings)
      : timer_(std::move(timer)), rings_(rings) {}

  [[nodiscard]] std::uint64_t now_ms() const override { return timer_->now_ms(); }
  // The loop's head start counts from when the timer wakes: the whole process may have been paused.
  void call_at(std::uint64_t due_ms, std::function<void()> then) override {
    if (!rings_) return;
    timer_->call_at(due_ms, [weak = std::weak_ptr{timer_}, then = std::move(then)] {
      if (const auto timer = weak.lock()) timer->call_at(timer->now_ms() + head_start_ms, then);
    });
  }
  void call_aside(std::function<void()> work) override { timer_->call_aside(std::move(work)); }

 private:
  // A client gives its session up at least 50 ms before the cluster does.
  static constexpr std::uint64_t head_start_ms = 20;

  const std::shared_ptr<alarm_clock> timer_;
  const bool rings_;
};

}  // namespace

std::shared_ptr<alarm_clock> clock_for_session(
    std::shared_ptr<alarm_clock> timer, const session_options& options) {
  if (timer == nullptr || options.notices != nullptr) return timer;
  return std::make_shared<reluctant_clock>(std::move(timer), !options.has_one_thread);
}

}  // namespace atomix::actors
