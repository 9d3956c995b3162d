// SPDX-License-Identifier: Apache-2.0
#include "sim/world/hosts/computer.hpp"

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
    : fault_target(w, n.paths().add_host(host), true),
      network_(n),
      name_(std::move(name)),
      rng_(w.rng_for("machine " + name_)),
      drift_ppm_(drift_ppm) {
  draw_clock();
}

void computer::draw_clock() {
  const std::uint64_t drift = rng_.below(2 * drift_ppm_ + 1);
  const sim_time offset = rng_.between(1, 3'600) * second;
  clock_ = local_clock{offset, 1'000'000 - drift_ppm_ + drift};
}

void computer::start() {
  ATOMIX_CHECK(!is_running(), "a computer runs one process at a time");
  network_.paths().set_power(host(), true);
  set_process(std::make_unique<process>(where(), name_, clock_));
  port_ = network_.attach(host(), id());
  announce(computer_event::started);
}

void computer::kill(bool kernel_alive) {
  if (!is_running()) return;
  port_->detach_now(kernel_alive);
  running().kill();
}

void computer::end(bool kernel_alive) {
  kill(kernel_alive);
  announce(kernel_alive ? computer_event::killed : computer_event::lost_power);
  port_.reset();
  set_process(nullptr);
}

void computer::switch_off() {
  network_.paths().set_power(host(), false);
  draw_clock();
}

void computer::step_clock(const clock_step& step) {
  if (is_running()) ++clock_jumps_;
  fault_target::step_clock(step);
}

void computer::on_event(computer_event what) {
  if (what == computer_event::paused) ++clock_jumps_;
  announce(what);
}

std::uint64_t computer::clock_ms() const {
  return is_running() ? running().clock().local(where().now()) / millisecond : 0;
}

}  // namespace atomix::sim
