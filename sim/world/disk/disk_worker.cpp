// SPDX-License-Identifier: Apache-2.0
#include "sim/world/disk/disk_worker.hpp"

#include "sim/world/engine/random_delay.hpp"
#include "sim/world/recording/recorder.hpp"

#include "instrumentation/limit.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace atomix::sim {
namespace {

constexpr sim_duration longest_latency = 5 * second;

}  // namespace

void report_power_cut(world& w, const std::string& host_name, const disk& media) {
  if (!w.trace().is_read()) return;
  constexpr std::size_t shown_max = 8;
  const std::vector<std::string>& all = media.last_loss();
  for (const std::string& each : all)
    w.remark(trace_kind::disk, "after the power cut of " + host_name + ", " + visible(each));
  recorder* const record = w.recording();
  if (record == nullptr || all.empty()) return;
  std::string words = absl::StrJoin(absl::MakeSpan(all).subspan(0, shown_max), "; ");
  if (all.size() > shown_max) absl::StrAppend(&words, "; and ", all.size() - shown_max, " more");
  record->disk_worked(host_name, {0, w.now(), w.now(), "lost", visible(words)});
}

disk_worker::disk_worker(world& w, process_id owner, disk& d, disk_manner& manner)
    : world_(w), owner_(owner), disk_(d), manner_(manner), rng_(w.rng_of_life(owner, "disk")) {}

disk_worker::~disk_worker() {
  *alive_ = false;
}

void disk_worker::run(
    actors::disk_lane lane, std::function<void()> work, std::function<void()> done) {
  state_of(lane).waiting.push_back({std::move(work), std::move(done)});
  if (!state_of(lane).busy) start_next(lane);
}

void disk_worker::start_next(actors::disk_lane lane) {
  lane_state& state = state_of(lane);
  if (state.waiting.empty()) return;
  state.busy = true;
  const disk_stall stall = manner_.stall;
  const bool is_stalled = stall.lane == lane && world_.now() < stall.until;
  manner_.stalled_jobs += is_stalled ? 1 : 0;
  if (is_stalled && stall.is_before_work) {
    return world_.at(stall.until, owner_, [this, lane, alive = alive_] {
      if (*alive) start_next(lane);
    });
  }
  if (manner_.on_job) manner_.on_job();
  job next = std::move(state.waiting.front());
  state.waiting.pop_front();
  const disk_counts before = disk_.counts();
  const std::size_t operations = disk_.operations_in_flight();
  const sim_duration worked = world_.time_apart([&] {
    std::optional<tiny_limits> limits;
    if (manner_.has_tiny_steps && lane == actors::disk_lane::snapshots) limits.emplace();
    world_.run_for(owner_, next.work);
  });
  const sim_duration latency = worked + draw_latency(lane, disk_.counts().bytes - before.bytes)
                               + (is_stalled ? stall.until - world_.now() : 0);
  if (lane == actors::disk_lane::log) {
    manner_.log_idle_since = world_.now() + latency;
    manner_.log_latency = std::max(latency, manner_.log_latency / 2);
  }
  if (world_.trace().is_read()) tell_work(before, operations, latency);
  // The device works on while the process is paused; only a power cut, or the end of the process,
  // stops it.
  world_.after(
      latency, process_id{}, [this, lane, alive = alive_, done = std::move(next.done)]() mutable {
        if (*alive) finish(lane, std::move(done));
      });
}

// Adds the disk work to the trace, and to the record of the run if there is one.
void disk_worker::tell_work(
    const disk_counts& before, std::size_t operations, sim_duration latency) const {
  const disk_counts& now = disk_.counts();
  const bool failed =
      now.failed_writes != before.failed_writes || now.failed_syncs != before.failed_syncs;
  const std::size_t added = std::max(disk_.operations_in_flight(), operations) - operations;
  std::string words = manner_.take_calls ? manner_.take_calls() : "";
  if (added == 0 && !failed) return;
  if (!manner_.take_calls) {
    words = absl::StrCat(
        visible(disk_.describe_work(added)), " (", now.bytes - before.bytes, " bytes)");
    world_.remark(trace_kind::disk, "a job begins: " + words, owner_);
  }
  const char* const what = failed ? "failed" : now.syncs != before.syncs ? "sync" : "write";
  if (recorder* const record = world_.recording()) {
    record->disk_worked(
        world_.name_of(owner_), {0, world_.now(), world_.now() + latency, what, words});
  }
}

void disk_worker::finish(actors::disk_lane lane, std::function<void()> done) {
  world_.note(trace_kind::disk, owner_, static_cast<std::uint64_t>(lane), [&] {
    if (manner_.take_calls) return std::string{"a job ends"};
    return std::string{lane == actors::disk_lane::log ? "a log job" : "a background job"} + " ends";
  });
  if (!manner_.lies) disk_.complete_syncs();
  world_.after(0, owner_, [this, lane, done = std::move(done)] {
    state_of(lane).busy = false;
    done();
    if (!state_of(lane).busy) start_next(lane);
  });
}

sim_duration disk_worker::draw_latency(actors::disk_lane lane, std::uint64_t written_bytes) {
  if (lane == actors::disk_lane::machines) return rng_.between(1, 50) * microsecond;
  sim_duration latency = 50 * microsecond + draw_exponential(rng_, 100 * microsecond);
  if (rng_.chance(1, 300)) latency += 20 * millisecond;
  if (lane != actors::disk_lane::log) latency *= 4;
  latency += written_bytes * second / manner_.bytes_per_second;
  // The latency is capped, so that even the slowest work ends before the fault-free window begins.
  const sim_duration least = lane == actors::disk_lane::log ? manner_.sync_takes : 0;
  return std::min(least + latency * manner_.slower, longest_latency);
}

}  // namespace atomix::sim
