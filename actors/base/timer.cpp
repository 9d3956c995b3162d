// SPDX-License-Identifier: Apache-2.0
#include "actors/base/timer.hpp"

#include <utility>

namespace atomix::actors {
namespace {

timer_actor::behavior_type waiting_timer(
    timer_actor::pointer, const std::weak_ptr<const std::function<void()>>& call) {
  return {[call](const timer_due&) {
    if (const auto ring = call.lock()) (*ring)();
  }};
}

}  // namespace

timer::timer(caf::actor_system& system, std::function<void()> ring)
    : system_(system),
      ring_(std::make_shared<const std::function<void()>>([this, ring = std::move(ring)] {
        is_set_ = false;
        ring();
      })),
      actor_(system.spawn(waiting_timer, std::weak_ptr{ring_})) {}

void timer::set(time_point due) {
  if (std::exchange(is_set_, true)) return;
  caf::delayed_anon_send(actor_, due - now(), timer_due{});
}

}  // namespace atomix::actors
