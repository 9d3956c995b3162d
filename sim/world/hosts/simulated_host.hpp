// SPDX-License-Identifier: Apache-2.0
/// \file A simulated host: a place in the network, a clock, and at most one process.
#pragma once

#include "actors/base/world.hpp"
#include "sim/world/disk/disk.hpp"
#include "sim/world/hosts/fault_target.hpp"
#include "sim/world/network/network.hpp"

#include <cstdint>
#include <memory>
#include <string>

namespace atomix::sim {

/// The clocks and disks that the hosts of a run have.
struct hardware_options {
  /// The most by which a clock runs slow or fast. Units: parts per million.
  std::uint64_t drift_ppm = 1'000;
  disk_model disks = disk_model::posix;
  /// Changes what power cuts leave on the disks, and nothing else.
  std::uint64_t disk_noise = 0;
  bool disks_lie = false;  ///< for tests of the checks, see `disk_manner::lies`

  [[nodiscard]] prng disk_rng(prng drawn) const {
    return disk_noise == 0 ? drawn : prng{drawn.next() ^ disk_noise};
  }
};

/// Writes the log of a process into the trace. `prefix` does not enter the hash.
[[nodiscard]] actors::log_sink log_to_trace(world& w, process_id who, std::string prefix = {});

class simulated_host final : public fault_target {
 public:
  /// Its clock is up to `drift_ppm` slow or fast.
  simulated_host(
      world& w, network& n, std::string name, const std::string& host, std::uint64_t drift_ppm);

  [[nodiscard]] const std::string& name() const { return name_; }
  /// The host's own generator, so that what happens to other hosts does not change its
  /// numbers.
  [[nodiscard]] prng& rng() { return rng_; }
  /// The clock with which a process on this host starts.
  [[nodiscard]] const local_clock& clock_at_start() const { return clock_; }

  /// `watcher` is told what happens to the process. It may be null.
  void watch(std::function<void(host_event)> watcher) { watcher_ = std::move(watcher); }
  void announce(host_event what) const {
    if (watcher_) watcher_(what);
  }

  /// Switches the host on and starts a process. Requires: no process runs.
  void start();
  /// Stops all actors and connections. Peers are told only if the kernel is alive.
  void kill(bool kernel_alive);
  /// Kills and destroys the process. Requires: all handles to its actors are gone.
  void end(bool kernel_alive);
  /// Switches the host off. It comes back with another clock.
  void switch_off();

  [[nodiscard]] bool runs(process_id who) const { return is_running() && id() == who; }
  // These three require a running process.
  [[nodiscard]] caf::actor_system& system() const { return running().system(); }
  [[nodiscard]] std::shared_ptr<alarm_clock> timer() const { return running().timer(); }
  [[nodiscard]] endpoint* port() const { return port_.get(); }

  void step_clock(const clock_step& step) override;

  /// Whether the process runs, and has no work left from a pause or a stall.
  [[nodiscard]] bool is_responsive() const { return is_running() && !where().is_behind(id()); }
  /// The time on the process's clock; 0 if no process runs.
  [[nodiscard]] std::uint64_t clock_ms() const;
  /// The number of clock jumps. Pauses count too, because they look like jumps to the process.
  [[nodiscard]] std::uint64_t clock_jumps() const { return clock_jumps_; }

 private:
  void draw_clock();
  void on_event(host_event what) override;

  network& network_;
  std::string name_;
  prng rng_;
  std::uint64_t drift_ppm_;
  local_clock clock_;
  std::function<void(host_event)> watcher_;
  std::uint64_t clock_jumps_ = 0;
  std::unique_ptr<endpoint> port_;
};

}  // namespace atomix::sim
