// SPDX-License-Identifier: Apache-2.0
#include "actors/program/scheduled_calls.hpp"

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>

#include <algorithm>

namespace atomix::actors {

scheduled_calls::scheduled_calls(caf::actor_system& system) : system_(system) {
  // CAF dereferences a null pointer for an actor function without arguments.
  const auto alarm = [](const std::weak_ptr<scheduled_calls*>& owner) -> caf::behavior {
    return [owner](std::int64_t due_ns) {
      if (const auto self = owner.lock()) (*self)->on_alarm(duration{due_ns});
    };
  };
  actor_ = system.spawn(alarm, std::weak_ptr{self_});
}

scheduled_calls::duration scheduled_calls::now() const {
  return system_.clock().now().time_since_epoch();
}

scheduled_calls::ticket scheduled_calls::after(duration wait, std::function<void()> call) {
  // Virtual time must pass in a loop of sleeps, and no clock may overflow.
  constexpr duration shortest = std::chrono::microseconds{1};
  constexpr duration longest = std::chrono::years{50};
  const ticket made{now() + std::clamp(wait, shortest, longest), ++count_};
  calls_.emplace(made, std::move(call));
  set_alarm();
  return made;
}

void scheduled_calls::set_alarm() {
  if (calls_.empty()) return;
  const duration present = now();
  const duration due = std::min(calls_.begin()->first.first, present + std::chrono::minutes{1});
  if (!alarms_.empty() && *alarms_.begin() <= due) return;
  alarms_.insert(due);
  caf::delayed_anon_send(actor_, due - present, std::int64_t{due.count()});
}

void scheduled_calls::on_alarm(duration due) {
  const duration present = now();
  while (!calls_.empty() && calls_.begin()->first.first <= present)
    calls_.extract(calls_.begin()).mapped()();
  alarms_.erase(due);
  set_alarm();
}

}  // namespace atomix::actors
