// SPDX-License-Identifier: Apache-2.0
#include "sim/world/hosts/simulated_host.hpp"

#include "raft/base/check.hpp"
#include "raft/base/crc32c.hpp"

#include <utility>

namespace atomix::sim {

actors::log_sink log_to_trace(world& w, process_id who, std::string prefix) {
  return [&w, who, prefix = std::move(prefix)](actors::severity, const std::string& text) {
    w.note(trace_kind::log, who, crc32c(text), [&] { return prefix + text; });
  };
}

simulated_host::simulated_host(
    world& w, network& n, std::string name, const std::string& host, std::uint64_t drift_ppm)
    : fault_target(w, n.paths().add_host(host), true),
      network_(n),
      name_(std::move(name)),
      rng_(w.rng_for("machine " + name_)),
      drift_ppm_(drift_ppm) {
  draw_clock();
}

void simulated_host::draw_clock() {
  const std::uint64_t drift = rng_.below(2 * drift_ppm_ + 1);
  const sim_time offset = rng_.between(1, 3'600) * second;
  clock_ = local_clock{offset, 1'000'000 - drift_ppm_ + drift};
}

void simulated_host::start() {
  ATOMIX_CHECK(!is_running(), "a computer runs one process at a time");
  network_.paths().set_power(host(), true);
  set_process(std::make_unique<process>(where(), name_, clock_));
  port_ = network_.attach(host(), id());
  announce(host_event::started);
}

void simulated_host::kill(bool kernel_alive) {
  if (!is_running()) return;
  port_->detach_now(kernel_alive);
  running().kill();
}

void simulated_host::end(bool kernel_alive) {
  kill(kernel_alive);
  announce(kernel_alive ? host_event::killed : host_event::lost_power);
  port_.reset();
  set_process(nullptr);
}

void simulated_host::switch_off() {
  network_.paths().set_power(host(), false);
  draw_clock();
}

void simulated_host::step_clock(const clock_step& step) {
  if (is_running()) ++clock_jumps_;
  fault_target::step_clock(step);
}

void simulated_host::on_event(host_event what) {
  if (what == host_event::paused) ++clock_jumps_;
  announce(what);
}

std::uint64_t simulated_host::clock_ms() const {
  return is_running() ? running().clock().local(where().now()) / millisecond : 0;
}

}  // namespace atomix::sim
