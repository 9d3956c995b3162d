// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/disk_threads.hpp"

#include "raft/base/threads.hpp"

#include <absl/cleanup/cleanup.h>
#include <asio/post.hpp>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::chrono::microseconds quick_job_max{150};

/// On Linux a thread has a priority of its own.
void yield_to_others() {
#ifdef __linux__
  constexpr int low_priority = 10;
  (void)setpriority(PRIO_PROCESS, static_cast<id_t>(gettid()), low_priority);
#endif
}

}  // namespace

// Starts all threads now, because a later failure to start one could not be reported.
disk_threads::disk_threads(asio::io_context& loop) : loop_(loop) {
  absl::Cleanup stop_others = [this] {
    stop();
  };
  for (auto& lane : lanes_)
    start(lane);
  std::move(stop_others).Cancel();
}

void disk_threads::start(lane_thread& lane) {
  lane.thread = start_thread_or_throw([this, &lane] {
    // With few CPUs, the threads that answer clients must come first.
    if (&lane == &lanes_[static_cast<std::size_t>(disk_lane::snapshots)]) yield_to_others();
    serve(lane);
  });
}

disk_threads::~disk_threads() {
  stop();
}

void disk_threads::stop() {
  for (auto& lane : lanes_) {
    {
      const std::lock_guard lock{lane.mutex};
      lane.stopping = true;
    }
    lane.wake.post();
    lane.stop.notify_one();
  }
  for (auto& lane : lanes_)
    if (lane.thread.joinable()) lane.thread.join();
  // Jobs hold handles of actors, which must be released first.
  for (auto& lane : lanes_)
    lane.jobs.clear();
}

void disk_threads::run(disk_lane lane, std::function<void()> work, std::function<void()> done) {
  auto& at = lanes_[static_cast<std::size_t>(lane)];
  {
    const std::lock_guard lock{at.mutex};
    if (at.stopping) return;
    const bool is_urgent = lane == disk_lane::log && is_log_quick_;
    if (is_urgent) ++urgent_jobs_;
    at.jobs.push_back({std::move(work), std::move(done), is_urgent});
  }
  at.wake.post();
}

std::optional<disk_threads::job> disk_threads::take(lane_thread& lane) {
  lane.wake.wait();
  const std::lock_guard lock{lane.mutex};
  if (lane.stopping) return std::nullopt;
  job next = std::move(lane.jobs.front());
  lane.jobs.pop_front();
  return next;
}

/// Sleeps as long as the lane has worked, so that others get the disk half of the time.
void disk_threads::rest(lane_thread& lane, std::chrono::steady_clock::duration worked) {
  std::unique_lock lock{lane.mutex};
  lane.stop.wait_for(
      lock, std::min<std::chrono::steady_clock::duration>(worked, std::chrono::seconds{1}), [&] {
        return lane.stopping;
      });
}

void disk_threads::carry_out(job& next) {
  try {
    next.work();
  } catch (...) {
    // `done` may hold handles of actors, which are released on their own thread.
    next.done = [thrown = std::current_exception(), unused = std::move(next.done)] {
      std::rethrow_exception(thrown);
    };
  }
}

void disk_threads::serve(lane_thread& lane) {
  // jemalloc sets up a thread at its first allocation, and crashes if there is no memory then.
  asio::post(loop_, [] {});
  const bool rests = &lane == &lanes_[static_cast<std::size_t>(disk_lane::snapshots)];
  while (auto next = take(lane)) {
    const auto start = std::chrono::steady_clock::now();
    carry_out(*next);
    const auto worked = std::chrono::steady_clock::now() - start;
    if (&lane == &lanes_[static_cast<std::size_t>(disk_lane::log)])
      is_log_quick_ = worked <= quick_job_max;
    asio::post(loop_, std::move(next->done));
    if (next->is_urgent) --urgent_jobs_;
    if (rests) rest(lane, worked);
  }
}

}  // namespace atomix::actors
