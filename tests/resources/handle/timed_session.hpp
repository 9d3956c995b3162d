// SPDX-License-Identifier: Apache-2.0
/// \file A session with a deadline, whose clock and timer a test moves by hand. To the handles it
/// looks as if their event loop had stalled: no state changes when the deadline passes.
#pragma once

#include "resources/handle/grant_deadline.hpp"
#include "resources/handle/invoker.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace atomix {

class manual_clock final : public alarm_clock {
 public:
  [[nodiscard]] std::uint64_t now_ms() const override { return now_ms_; }
  void call_at(std::uint64_t due_ms, std::function<void()> then) override {
    alarms_.emplace(due_ms, std::move(then));
  }
  void call_aside(std::function<void()> work) override { work(); }

  /// No alarm rings before `ring`.
  void move_to(std::uint64_t ms) { now_ms_ = ms; }
  void ring() {
    while (!alarms_.empty() && alarms_.begin()->first <= now_ms_)
      alarms_.extract(alarms_.begin()).mapped()();
  }

 private:
  std::uint64_t now_ms_ = 1;
  std::multimap<std::uint64_t, std::function<void()>> alarms_;
};

class timed_session final : public invoker {
 public:
  static constexpr std::uint64_t until_ms = 9'001;

  explicit timed_session(std::shared_ptr<invoker> behind) : behind_(std::move(behind)) {}

  [[nodiscard]] manual_clock& time() const { return *clock_; }
  /// How often a listener was given an event.
  [[nodiscard]] std::size_t deliveries() const { return *deliveries_; }

  void command(const resource_name& resource, std::string operation, completion done) override {
    behind_->command(resource, std::move(operation), std::move(done));
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    behind_->query(resource, std::move(operation), level, std::move(done));
  }
  listener_id listen(const std::string& resource, event_listener listener) override {
    return behind_->listen(
        resource, [count = deliveries_, listener](index_t at, std::string_view event) {
          ++*count;
          listener(at, event);
        });
  }
  listener_id watch_state(state_listener listener) override {
    return behind_->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override { behind_->forget(listener); }
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) override {
    behind_->call_after(delay, then);
  }
  [[nodiscard]] std::shared_ptr<grant_deadline> deadline() const override { return deadline_; }
  [[nodiscard]] std::shared_ptr<alarm_clock> clock() const override { return clock_; }

 private:
  std::shared_ptr<invoker> behind_;
  std::shared_ptr<manual_clock> clock_ = std::make_shared<manual_clock>();
  std::shared_ptr<grant_deadline> deadline_ = std::make_shared<grant_deadline>(clock_, until_ms);
  std::shared_ptr<std::size_t> deliveries_ = std::make_shared<std::size_t>(0);
};

}  // namespace atomix
