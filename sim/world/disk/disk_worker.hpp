// SPDX-License-Identifier: Apache-2.0
/// \file Runs a simulated node's disk work. The data changes at once, but virtual time passes
/// before it is durable and the caller is told.
#pragma once

#include "actors/base/world.hpp"
#include "sim/world/disk/disk.hpp"
#include "sim/world/engine/world.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>

namespace atomix::sim {

/// Jobs of one lane wait until some time, which may span elections.
struct disk_stall {
  actors::disk_lane lane = actors::disk_lane::log;
  bool is_before_work = false;  ///< otherwise the work is done, and its end is reported late
  sim_time until = 0;
};

/// How fast, and how honest, a node's disk is. Changed by faults while the node runs.
struct disk_manner {
  std::uint64_t slower = 1;     ///< latencies are multiplied by it
  sim_duration sync_takes = 0;  ///< the least time of a sync of the log
  /// The disk says that it synced and did not. Breaks Raft's assumptions: checks must notice. Never
  /// drawn by a fault plan.
  bool lies = false;
  bool has_tiny_steps = false;                   ///< snapshots are written under `tiny_limits`
  std::function<void()> on_job = nullptr;        ///< called when a job begins
  std::uint64_t bytes_per_second = 500'000'000;  ///< the write speed; divided by `slower`
  /// Returns the calls of a job, if the trace has shown them one by one.
  std::function<std::string()> take_calls = nullptr;
  disk_stall stall = {};
  std::uint64_t stalled_jobs = 0;
  sim_time log_idle_since = 0;   ///< the end of the last job of the log
  sim_duration log_latency = 0;  ///< of the last such jobs; an earlier one counts half
};

/// Shows in the trace and the report what the last power cut has done to the disk of that host.
void report_power_cut(world& w, const std::string& host_name, const disk& media);

/// The disk worker of one process. Jobs of a lane follow one another; lanes do not wait for each
/// other. Syncs become durable when the job's latency is over: a power cut before may lose them.
class disk_worker final : public actors::disk_worker {
 public:
  disk_worker(world& w, process_id owner, disk& d, disk_manner& manner);
  ~disk_worker() override;

  void run(actors::disk_lane lane, std::function<void()> work, std::function<void()> done) override;

 private:
  struct job {
    std::function<void()> work;
    std::function<void()> done;
  };
  struct lane_state {
    std::deque<job> waiting;
    bool busy = false;
  };
  void start_next(actors::disk_lane lane);
  void finish(actors::disk_lane lane, std::function<void()> done);
  void tell_work(const disk_counts& before, std::size_t operations, sim_duration latency) const;
  [[nodiscard]] sim_duration draw_latency(actors::disk_lane lane, std::uint64_t written_bytes);
  [[nodiscard]] lane_state& state_of(actors::disk_lane lane) {
    return lanes_[static_cast<std::size_t>(lane)];
  }

  world& world_;
  process_id owner_;
  disk& disk_;
  disk_manner& manner_;
  prng rng_;
  lane_state lanes_[actors::disk_lanes];
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace atomix::sim
