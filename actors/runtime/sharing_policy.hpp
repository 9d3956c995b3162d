// SPDX-License-Identifier: Apache-2.0
/// \file Decides whether the callback thread should run the event loop (`shared_loop`).
#pragma once

#include <algorithm>
#include <chrono>

namespace atomix::actors {

/// Sharing saves two thread switches for each batch of callbacks, but the loop waits for the batch.
/// So it pays only if batches are frequent and short.
class sharing_policy {
 public:
  using duration = std::chrono::nanoseconds;

  /// Records that the callback thread waited for `idle`, and then ran callbacks for `busy`.
  void note_batch(duration idle, duration busy) {
    // The caps limit the weight of an outlier.
    mean_idle_ += (std::min(idle, 20 * idle_max) - mean_idle_) / smoothing;
    mean_busy_ += (std::min(busy, 8 * busy_max) - mean_busy_) / smoothing;
    penalty_ = std::max(penalty_ - idle - busy, duration{0});
  }
  /// Records that a batch blocked or took long, so that the loop's own thread had to take over.
  void note_stall() { penalty_ += stall_penalty; }

  [[nodiscard]] bool should_share() const {
    return mean_idle_ < idle_max && mean_busy_ < busy_max && penalty_ <= stall_penalty;
  }

 private:
  static constexpr duration idle_max = std::chrono::milliseconds{5};
  static constexpr duration busy_max = std::chrono::microseconds{250};
  static constexpr int smoothing = 16;
  // The first stall is excused: the kernel may have preempted the thread.
  static constexpr duration stall_penalty = std::chrono::milliseconds{500};

  duration mean_idle_ = idle_max * 3 / 2;
  duration mean_busy_{0};
  duration penalty_{0};
};

}  // namespace atomix::actors
