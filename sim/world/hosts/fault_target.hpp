// SPDX-License-Identifier: Apache-2.0
/// \file What faults do to a running process and its clock. Replicas, clients and users' programs
/// share it.
#pragma once

#include "sim/world/engine/process.hpp"
#include "sim/world/network/links.hpp"

#include <cstdint>
#include <memory>
#include <optional>

namespace atomix::sim {

/// How a process ends.
enum class ending : std::uint8_t {
  power_loss,  ///< the whole host: peers are not told, unsynced writes are lost or torn
  killed,      ///< the process: its kernel resets connections and keeps what was written
  stopped,     ///< a normal shutdown
};

enum class host_event : std::uint8_t {
  started,
  stopping,
  killed,
  lost_power,
  paused,
  unpaused,
  stalled,
  unstalled,
  clock_changed
};

struct clock_step {
  sim_duration by = 0;
  bool is_back = false;         ///< only the time of day can go back
  bool is_time_of_day = false;  ///< false: the monotonic clock jumps too
};

/// Runs one process at a time. Faults do nothing while none runs, and end with the process.
class fault_target {
 public:
  fault_target(const fault_target&) = delete;
  fault_target& operator=(const fault_target&) = delete;
  virtual ~fault_target() = default;

  [[nodiscard]] host_id host() const { return host_; }
  [[nodiscard]] bool is_running() const { return process_ != nullptr; }
  /// Requires: a process runs.
  [[nodiscard]] process_id id() const { return process_->id(); }
  [[nodiscard]] bool is_paused() const { return paused_at_.has_value(); }
  [[nodiscard]] bool is_stalled() const { return stalls_ != 0; }
  /// Whether the process is paused or stalled, and has work waiting.
  [[nodiscard]] bool is_held_up() const { return is_running() && world_.is_held_up(id()); }

  void pause();
  /// With `has_clock_stood`, its clock has stopped too, as in a frozen virtual machine.
  void unpause(bool has_clock_stood = false);
  /// Stalls the event loop until each call of `stall` has had its `unstall`.
  void stall();
  void unstall();
  virtual void step_clock(const clock_step& step);
  virtual void set_clock_rate(std::uint64_t rate_ppm);

 protected:
  /// `has_lane`: the report shows this process as its host.
  fault_target(world& w, host_id host, bool has_lane)
      : world_(w), host_(host), has_lane_(has_lane) {}

  virtual void on_event(host_event what) = 0;
  [[nodiscard]] world& where() const { return world_; }
  [[nodiscard]] process& running() const { return *process_; }
  /// Replaces the process. Null: none runs.
  void set_process(std::unique_ptr<process> next);
  /// Null unless the run is recorded, and the process has a lane.
  [[nodiscard]] recorder* lane() const { return has_lane_ ? world_.recording() : nullptr; }

 private:
  void on_clock_changed();

  world& world_;
  host_id host_;
  bool has_lane_;
  std::optional<sim_time> paused_at_;
  unsigned stalls_ = 0;
  std::unique_ptr<process> process_;
};

}  // namespace atomix::sim
