// SPDX-License-Identifier: Apache-2.0
/// \file The disk worker of the real world: one thread per lane, completions posted to the loop.
#pragma once

#include "actors/base/world.hpp"
#include "actors/runtime/wake_signal.hpp"

#include <asio/io_context.hpp>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <thread>

namespace atomix::actors {

class disk_threads final : public disk_worker {
 public:
  explicit disk_threads(asio::io_context& loop);
  ~disk_threads() override;
  /// Finishes the running jobs. Queued jobs and later ones are dropped.
  void stop();
  /// An exception of `work` is thrown again from the loop, in place of calling `done`.
  void run(disk_lane lane, std::function<void()> work, std::function<void()> done) override;
  /// Jobs of the log lane that are not done yet, and should be quick because the last one was.
  [[nodiscard]] const std::atomic<int>& urgent_jobs() const { return urgent_jobs_; }

 private:
  struct job {
    std::function<void()> work;
    std::function<void()> done;
    bool is_urgent = false;
  };
  struct lane_thread {
    std::mutex mutex;
    semaphore_signal wake;  // posted once for each job, and to stop
    std::condition_variable stop;
    std::deque<job> jobs;
    bool stopping = false;
    std::thread thread;
  };
  /// Waits for the next job. Returns nothing once the lane is to stop.
  static std::optional<job> take(lane_thread& lane);
  void start(lane_thread& lane);
  void serve(lane_thread& lane);
  static void carry_out(job& next);
  static void rest(lane_thread& lane, std::chrono::steady_clock::duration worked);

  asio::io_context& loop_;
  lane_thread lanes_[disk_lanes];
  std::atomic<int> urgent_jobs_{0};
  std::atomic<bool> is_log_quick_{true};
};

}  // namespace atomix::actors
