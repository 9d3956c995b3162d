// SPDX-License-Identifier: Apache-2.0
#include "sim/cluster/computer.hpp"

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

computer::computer(
    world& w, network& n, std::string name, const std::string& host, std::uint64_t drift_ppm)
    : world_(w),
      network_(n),
      name_(std::move(name)),
      host_(n.paths().add_host(host)),
      chance_(w.chance_for("machine " + name_)),
      drift_ppm_(drift_ppm) {
  draw_clock();
}

void computer::draw_clock() {
  const std::uint64_t drift = chance_.below(2 * drift_ppm_ + 1);
  const sim_time offset = chance_.between(1, 3'600) * second;
  clock_ = local_clock{offset, 1'000'000 - drift_ppm_ + drift};
}

void computer::start() {
  ATOMIX_CHECK(!is_running(), "a computer runs one process at a time");
  network_.paths().set_power(host_, true);
  process_ = std::make_unique<process>(world_, name_, clock_);
  port_ = network_.attach(host_, id());
  announce(computer_event::started);
}

void computer::kill(bool kernel_alive) {
  if (!is_running()) return;
  is_paused_ = false;
  stalls_ = 0;
  port_->detach_now(kernel_alive);
  process_->kill();
}

void computer::end(bool kernel_alive) {
  kill(kernel_alive);
  announce(kernel_alive ? computer_event::killed : computer_event::lost_power);
  port_.reset();
  process_.reset();
}

void computer::switch_off() {
  network_.paths().set_power(host_, false);
  draw_clock();
}

void computer::pause() {
  if (!is_running() || is_paused_) return;
  is_paused_ = true;
  paused_at_ = world_.now();
  ++clock_jumps_;
  if (recorder* const record = world_.recording()) record->paused(host_, true);
  world_.pause(id());
  announce(computer_event::paused);
}

void computer::unpause() {
  if (!std::exchange(is_paused_, false)) return;
  if (recorder* const record = world_.recording()) record->paused(host_, false);
  world_.unpause(id());
  announce(computer_event::unpaused);
}

void computer::thaw() {
  if (!is_paused_) return;
  process_->hold_clock(paused_at_);
  record_clock();
  unpause();
}

void computer::stall() {
  if (!is_running() || stalls_++ != 0) return;
  world_.stall(id());
  announce(computer_event::stalled);
}

void computer::unstall() {
  if (stalls_ == 0) return;
  if (--stalls_ != 0) return;
  world_.unstall(id());
  announce(computer_event::unstalled);
}

void computer::jump_clock(sim_duration by) {
  if (!is_running()) return;
  process_->jump_clock(by);
  ++clock_jumps_;
  record_clock();
}

void computer::set_clock_rate(std::uint64_t rate_ppm) {
  if (!is_running()) return;
  process_->set_clock_rate(rate_ppm);
  record_clock();
}

std::uint64_t computer::clock_ms() const {
  return is_running() ? process_->clock().local(world_.now()) / millisecond : 0;
}

void computer::record_clock() const {
  if (recorder* const record = world_.recording()) record->clock(host_, process_->clock(), false);
}

}  // namespace atomix::sim
