// SPDX-License-Identifier: Apache-2.0
/// \file Simulates a client's callback thread, which falls behind its event loop.
#pragma once

#include "sim/world/engine/world.hpp"

#include "resources/handle/callbacks/callback_queue.hpp"

#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace atomix::sim {

/// Runs callbacks in order, in batches that each wait for up to `delay_max`.
class delayed_callbacks final : public callback_queue,
                                public std::enable_shared_from_this<delayed_callbacks> {
 public:
  delayed_callbacks(world& where, process_id owner, sim_duration delay_max, prng rng)
      : world_(where), owner_(owner), delay_max_(delay_max), rng_(rng) {}

  void post(std::function<void()> callback) override {
    if (has_ended_) return;
    waiting_.push_back(std::move(callback));
    if (waiting_.size() == 1) run_later();
  }

  /// While it is blocked, no callback runs.
  void set_blocked(bool is_blocked) {
    is_blocked_ = is_blocked;
    run_later();
  }

  [[nodiscard]] bool is_empty() const { return waiting_.empty(); }
  /// Drops the queued callbacks, and all later ones.
  void end() {
    has_ended_ = true;
    const auto dropped = std::exchange(waiting_, {});
  }

 private:
  void run_later() {
    world_.after(rng_.below(delay_max_ + 1), owner_, [self = shared_from_this()] {
      if (self->is_blocked_) return;
      for (const auto& each : std::exchange(self->waiting_, {}))
        resources::run_callback({"A callback"}, each);
    });
  }

  world& world_;
  process_id owner_;
  sim_duration delay_max_;
  prng rng_;
  std::vector<std::function<void()>> waiting_;
  bool is_blocked_ = false;
  bool has_ended_ = false;
};

}  // namespace atomix::sim
