// SPDX-License-Identifier: Apache-2.0
#include "tools/bench/repetition.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>

#include "tools/bench/process_usage.hpp"

namespace atomix::tools {
namespace {

// Thread-safe. Operations that outlast an error keep it alive.
class repetition : public std::enable_shared_from_this<repetition> {
 public:
  using clock = std::chrono::steady_clock;

  repetition(std::vector<work_loop> loops, clock::time_point end)
      : loops_(std::move(loops)), end_(end) {}

  absl::StatusOr<histogram> run() {
    for (const work_loop& each : loops_)
      begin_one(each);
    std::unique_lock lock{mutex_};
    const auto is_over = [this] {
      return running_ == 0 || !error_.ok();
    };
    if (!changed_.wait_until(lock, end_ + std::chrono::minutes{1}, is_over))
      error_ = absl::DeadlineExceededError("Operations are still unanswered after a minute.");
    if (!error_.ok()) return error_;
    return latencies_;
  }

 private:
  void begin_one(const work_loop& loop) {
    loop([self = shared_from_this(), &loop, began = clock::now()](const absl::Status& result) {
      if (self->goes_on_after(began, result)) self->begin_one(loop);
    });
  }

  bool goes_on_after(clock::time_point began, const absl::Status& result) {
    const clock::time_point now = clock::now();
    const std::lock_guard lock{mutex_};
    error_.Update(result);
    latencies_.add(static_cast<std::uint64_t>((now - began) / std::chrono::nanoseconds{1}));
    if (error_.ok() && now < end_) return true;
    --running_;
    changed_.notify_one();
    return false;
  }

  const std::vector<work_loop> loops_;
  const clock::time_point end_;
  std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  std::size_t running_ = loops_.size();
  histogram latencies_;
  absl::Status error_;
};

}  // namespace

absl::StatusOr<load_result> repeat_for(
    std::chrono::milliseconds time,
    const std::vector<work_loop>& loops,
    const std::vector<pid_t>& servers) {
  const double cpu_before = cpu_seconds(servers);
  const auto began = repetition::clock::now();
  absl::StatusOr<histogram> latencies = std::make_shared<repetition>(loops, began + time)->run();
  if (!latencies.ok()) return latencies.status();
  std::this_thread::sleep_until(began + time);
  load_result result;
  result.latencies = *std::move(latencies);
  result.seconds = std::chrono::duration<double>{repetition::clock::now() - began}.count();
  result.server_cpu_seconds = cpu_seconds(servers) - cpu_before;
  result.server_memory_bytes = resident_bytes(servers);
  return result;
}

}  // namespace atomix::tools
