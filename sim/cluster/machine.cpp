// SPDX-License-Identifier: Apache-2.0
#include "sim/cluster/machine.hpp"

#include "sim/recording/recorder.hpp"

#include "raft/base/check.hpp"
#include "raft/base/crc32c.hpp"

#include <utility>

namespace atomix::sim {

actors::log_sink log_to_trace(world& w, process_id who, std::string prefix) {
  return [&w, who, prefix = std::move(prefix)](actors::severity, const std::string& text) {
    w.note(trace_kind::log, who, crc32c(text), [&] { return prefix + text; });
  };
}

machine::machine(
    world& w, network& n, std::string name, const std::string& host, std::uint64_t drift_ppm)
    : world_(w),
      network_(n),
      name_(std::move(name)),
      host_(n.paths().add_host(host)),
      chance_(w.chance_for("machine " + name_)),
      drift_ppm_(drift_ppm) {
  draw_clock();
}

void machine::draw_clock() {
  const std::uint64_t drift = chance_.below(2 * drift_ppm_ + 1);
  const sim_time offset = chance_.between(1, 3'600) * second;
  clock_ = local_clock{offset, 1'000'000 - drift_ppm_ + drift};
}

void machine::start() {
  ATOMIX_CHECK(!is_running(), "a machine runs one process at a time");
  network_.paths().set_power(host_, true);
  process_ = std::make_unique<process>(world_, name_, clock_);
  port_ = network_.attach(host_, id());
  announce(machine_event::started);
}

void machine::kill(bool kernel_alive) {
  if (!is_running()) return;
  is_paused_ = false;
  stalls_ = 0;
  port_->detach_now(kernel_alive);
  process_->kill();
}

void machine::end(bool kernel_alive) {
  kill(kernel_alive);
  announce(kernel_alive ? machine_event::killed : machine_event::lost_power);
  port_.reset();
  process_.reset();
}

void machine::switch_off() {
  network_.paths().set_power(host_, false);
  draw_clock();
}

void machine::pause() {
  if (!is_running() || is_paused_) return;
  is_paused_ = true;
  paused_at_ = world_.now();
  ++clock_jumps_;
  if (recorder* const record = world_.recording()) record->paused(host_, true);
  world_.pause(id());
  announce(machine_event::paused);
}

void machine::unpause() {
  if (!std::exchange(is_paused_, false)) return;
  if (recorder* const record = world_.recording()) record->paused(host_, false);
  world_.unpause(id());
  announce(machine_event::unpaused);
}

void machine::thaw() {
  if (!is_paused_) return;
  process_->hold_clock(paused_at_);
  record_clock();
  unpause();
}

void machine::stall() {
  if (!is_running() || stalls_++ != 0) return;
  world_.stall(id());
  announce(machine_event::stalled);
}

void machine::unstall() {
  if (stalls_ == 0) return;
  if (--stalls_ != 0) return;
  world_.unstall(id());
  announce(machine_event::unstalled);
}

void machine::jump_clock(sim_duration by) {
  if (!is_running()) return;
  process_->jump_clock(by);
  ++clock_jumps_;
  record_clock();
}

void machine::set_clock_rate(std::uint64_t rate_ppm) {
  if (!is_running()) return;
  process_->set_clock_rate(rate_ppm);
  record_clock();
}

std::uint64_t machine::clock_ms() const {
  return is_running() ? process_->clock().local(world_.now()) / millisecond : 0;
}

void machine::record_clock() const {
  if (recorder* const record = world_.recording()) record->clock(host_, process_->clock(), false);
}

}  // namespace atomix::sim
