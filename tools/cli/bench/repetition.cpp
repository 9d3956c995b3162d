// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/bench/repetition.hpp"

#include <algorithm>
#include <condition_variable>
#include <mutex>

#include "tools/cli/bench/process_usage.hpp"

namespace atomix::tools {
namespace {

// Thread-safe. Operations that outlast an error keep it alive.
class repetition : public std::enable_shared_from_this<repetition> {
 public:
  using clock = std::chrono::steady_clock;

  repetition(std::vector<work_loop> loops, clock::time_point end)
      : loops_(std::move(loops)), end_(end) {}

  absl::StatusOr<histogram> run(const std::function<bool()>& is_interrupted) {
    constexpr std::chrono::milliseconds glance{50};
    for (const work_loop& each : loops_)
      begin_one(each);
    std::unique_lock lock{mutex_};
    while (error_.ok() && (running_ != 0 || clock::now() < end_)) {
      const clock::time_point now = clock::now();
      changed_.wait_until(lock, now < end_ ? std::min(end_, now + glance) : now + glance);
      if (is_interrupted()) error_.Update(absl::CancelledError("The run was interrupted."));
      if (now > end_ + std::chrono::minutes{1}) {
        error_.Update(
            absl::DeadlineExceededError("Operations are still unanswered after a minute."));
      }
    }
    // A late operation would bring back what the caller removes next.
    changed_.wait_for(lock, std::chrono::seconds{2}, [this] { return running_ == 0; });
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
    const std::vector<pid_t>& servers,
    const std::function<bool()>& is_interrupted) {
  const double cpu_before = cpu_seconds(servers);
  const auto began = repetition::clock::now();
  absl::StatusOr<histogram> latencies =
      std::make_shared<repetition>(loops, began + time)->run(is_interrupted);
  if (!latencies.ok()) return latencies.status();
  load_result result;
  result.latencies = *std::move(latencies);
  result.seconds = std::chrono::duration<double>{repetition::clock::now() - began}.count();
  result.server_cpu_seconds = cpu_seconds(servers) - cpu_before;
  result.server_memory_bytes = resident_bytes(servers);
  return result;
}

}  // namespace atomix::tools
