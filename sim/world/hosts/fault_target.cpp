// SPDX-License-Identifier: Apache-2.0
#include "sim/world/hosts/fault_target.hpp"

#include "sim/world/recording/recorder.hpp"

#include <algorithm>
#include <utility>

namespace atomix::sim {

void fault_target::set_process(std::unique_ptr<process> next) {
  process_ = std::move(next);
  paused_at_.reset();
  stalls_ = 0;
}

void fault_target::pause() {
  if (!is_running() || is_paused()) return;
  paused_at_ = world_.now();
  if (recorder* const record = lane()) record->paused(host_, true);
  world_.pause(id());
  on_event(host_event::paused);
}

void fault_target::unpause(bool has_clock_stood) {
  const auto since = std::exchange(paused_at_, std::nullopt);
  if (!since) return;
  // The process has seen its clock up to the end of its last blocking call.
  const sim_time last_seen = std::max(*since, world_.blocked_until(id()));
  if (has_clock_stood && last_seen < world_.now()) {
    process_->hold_clock(last_seen);
    on_clock_changed();
  }
  if (recorder* const record = lane()) record->paused(host_, false);
  world_.unpause(id());
  on_event(host_event::unpaused);
}

void fault_target::stall() {
  if (!is_running() || stalls_++ != 0) return;
  world_.stall(id());
  on_event(host_event::stalled);
}

void fault_target::unstall() {
  if (stalls_ == 0) return;
  if (--stalls_ != 0) return;
  world_.unstall(id());
  on_event(host_event::unstalled);
}

void fault_target::step_clock(const clock_step& step) {
  if (!is_running() || step.is_time_of_day) return;
  process_->jump_clock(step.by);
  on_clock_changed();
}

// A slower clock must not show an earlier time than the process has seen in its last blocking call.
void fault_target::set_clock_rate(std::uint64_t rate_ppm) {
  if (!is_running()) return;
  const sim_time seen_at = std::max(world_.now(), world_.blocked_until(id()));
  const sim_time seen = process_->clock().local(seen_at);
  process_->set_clock_rate(rate_ppm);
  if (const sim_time shown = process_->clock().local(seen_at); shown < seen)
    process_->jump_clock(seen - shown);
  on_clock_changed();
}

void fault_target::on_clock_changed() {
  if (recorder* const record = lane()) record->clock(host_, process_->clock(), false);
  on_event(host_event::clock_changed);
}

}  // namespace atomix::sim
