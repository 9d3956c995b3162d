// SPDX-License-Identifier: Apache-2.0
/// \file Calls functions on the actors' thread, by the actors' clock.
#pragma once

#include <caf/actor.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>

namespace atomix::actors {

/// Calls that are due at one moment keep their order. Destroying it takes all of them back.
class scheduled_calls {
 public:
  using duration = std::chrono::nanoseconds;
  using ticket = std::pair<duration, std::uint64_t>;

  explicit scheduled_calls(caf::actor_system& system);
  scheduled_calls(const scheduled_calls&) = delete;
  scheduled_calls& operator=(const scheduled_calls&) = delete;
  ~scheduled_calls() = default;

  [[nodiscard]] duration now() const;
  /// Never calls from within. Even without a wait, sockets have their turn first.
  ticket after(duration wait, std::function<void()> call);
  void cancel(const ticket& which) { calls_.erase(which); }
  /// Not those that are added meanwhile.
  void call_all_now() {
    for (const auto& [which, call] : std::exchange(calls_, {}))
      call();
  }

 private:
  void set_alarm();
  void on_alarm(duration due);

  caf::actor_system& system_;
  std::map<ticket, std::function<void()>> calls_;
  std::set<duration> alarms_;  // on their way: CAF cannot take a delayed message back
  std::uint64_t count_ = 0;
  std::shared_ptr<scheduled_calls*> self_ = std::make_shared<scheduled_calls*>(this);
  caf::actor actor_;
};

}  // namespace atomix::actors
