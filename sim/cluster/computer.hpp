// SPDX-License-Identifier: Apache-2.0
/// \file A simulated computer: a host of the network, a clock, and at most one process.
#pragma once

#include "actors/base/world.hpp"
#include "sim/engine/process.hpp"
#include "sim/network/network.hpp"

#include <cstdint>
#include <memory>
#include <string>

namespace atomix::sim {

/// Writes the log of a process into the trace. `prefix` does not enter the hash.
[[nodiscard]] actors::log_sink log_to_trace(world& w, process_id who, std::string prefix = {});

enum class computer_event : std::uint8_t {
  started,
  stopping,
  killed,
  lost_power,
  paused,
  unpaused,
  stalled,
  unstalled
};

class computer {
 public:
  /// Its clock is up to `drift_ppm` slow or fast.
  computer(
      world& w, network& n, std::string name, const std::string& host, std::uint64_t drift_ppm);

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] host_id host() const { return host_; }
  /// The computer's own generator, so that what happens to other computers does not change its
  /// numbers.
  [[nodiscard]] prng& chance() { return chance_; }
  /// The clock with which a process on this computer starts.
  [[nodiscard]] const local_clock& clock_at_start() const { return clock_; }

  /// `watcher` is told what happens to the process. It may be null.
  void watch(std::function<void(computer_event)> watcher) { watcher_ = std::move(watcher); }
  void announce(computer_event what) const {
    if (watcher_) watcher_(what);
  }
  [[nodiscard]] bool is_paused() const { return is_paused_; }
  [[nodiscard]] bool is_stalled() const { return stalls_ != 0; }

  /// Switches the computer on and starts a process. Requires: no process runs.
  void start();
  /// Stops all actors and connections. Peers are told only if the kernel is alive.
  void kill(bool kernel_alive);
  /// Kills and destroys the process. Requires: all handles to its actors are gone.
  void end(bool kernel_alive);
  /// Switches the computer off. It comes back with another clock.
  void switch_off();

  [[nodiscard]] bool is_running() const { return process_ != nullptr; }
  [[nodiscard]] bool runs(process_id who) const { return is_running() && id() == who; }
  // These four require a running process.
  [[nodiscard]] process_id id() const { return process_->id(); }
  [[nodiscard]] caf::actor_system& system() const { return process_->system(); }
  [[nodiscard]] std::shared_ptr<alarm_clock> timer() const { return process_->timer(); }
  [[nodiscard]] endpoint* port() const { return port_.get(); }

  // These do nothing if no process runs.
  void pause();
  void unpause();
  /// Resumes a paused process whose clock was stopped too, as in a frozen virtual machine.
  void thaw();
  /// Stalls the event loop until each call of `stall` has had its `unstall`.
  void stall();
  void unstall();
  void jump_clock(sim_duration by);
  void set_clock_rate(std::uint64_t rate_ppm);

  /// Whether the process is paused or stalled, and has work waiting.
  [[nodiscard]] bool is_held_up() const { return is_running() && world_.is_held_up(id()); }
  /// Whether the process runs, and has no work left from a pause or a stall.
  [[nodiscard]] bool is_responsive() const { return is_running() && !world_.is_behind(id()); }
  /// The time on the process's clock; 0 if no process runs.
  [[nodiscard]] std::uint64_t clock_ms() const;
  /// The number of clock jumps. Pauses count too, because they look like jumps to the process.
  [[nodiscard]] std::uint64_t clock_jumps() const { return clock_jumps_; }

 private:
  void draw_clock();
  void record_clock() const;

  world& world_;
  network& network_;
  std::string name_;
  host_id host_;
  prng chance_;
  std::uint64_t drift_ppm_;
  local_clock clock_;
  std::function<void(computer_event)> watcher_;
  bool is_paused_ = false;
  sim_time paused_at_ = 0;
  unsigned stalls_ = 0;
  std::uint64_t clock_jumps_ = 0;
  std::unique_ptr<process> process_;
  std::unique_ptr<endpoint> port_;
};

}  // namespace atomix::sim
