// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/actors_end.hpp"

#include <chrono>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::chrono::milliseconds between_looks_at_end{10};

}  // namespace

actors_end::actors_end(
    caf::actor_system& system,
    disk_worker& disk,
    std::weak_ptr<const void> log,
    std::function<void()> then)
    : disk_(disk),
      log_(std::move(log)),
      then_(std::move(then)),
      next_look_(system, [this] { look(); }) {
  next_look_.set(next_look_.now() + between_looks_at_end);
}

void actors_end::look() {
  if (busy_lanes_ != nullptr && *busy_lanes_ == 0) return then_();
  next_look_.set(next_look_.now() + between_looks_at_end);
  if (busy_lanes_ != nullptr || !log_.expired()) return;
  busy_lanes_ = std::make_shared<std::size_t>(disk_lanes);
  for (std::size_t lane = 0; lane < disk_lanes; ++lane)
    disk_.run(static_cast<disk_lane>(lane), [] {}, [busy = busy_lanes_] { --*busy; });
}

}  // namespace atomix::actors
