// SPDX-License-Identifier: Apache-2.0
/// \file Waits until actors that were told to end use their directory no more.
#pragma once

#include "actors/base/timer.hpp"
#include "actors/base/world.hpp"

#include <cstddef>
#include <functional>
#include <memory>

namespace atomix::actors {

/// Lives on the actors' thread. Destroying it cancels the call.
class actors_end {
 public:
  /// Calls `then` when `log` is destroyed, and all disk work that was ordered until then is done.
  actors_end(
      caf::actor_system& system,
      disk_worker& disk,
      std::weak_ptr<const void> log,
      std::function<void()> then);

 private:
  void look();

  disk_worker& disk_;
  std::weak_ptr<const void> log_;
  std::function<void()> then_;
  std::shared_ptr<std::size_t> busy_lanes_;  // null until the log is destroyed
  timer next_look_;
};

}  // namespace atomix::actors
