// SPDX-License-Identifier: Apache-2.0
/// \file A user's program on one simulated host, through all its lives. Only its disk and its
/// clocks stay.
#pragma once

#include "sim/world/faults/node_tags.hpp"
#include "sim/world/hosts/simulated_host.hpp"
#include "sim/world/network/datagrams.hpp"
#include "sim/world/nodes/guest_stage.hpp"
#include "sim/world/nodes/node_disk.hpp"
#include "sim/world/nodes/process_health.hpp"
#include "sim/world/nodes/process_parts.hpp"
#include "sim/world/plans/node_fault_plan.hpp"

#include <functional>
#include <memory>

namespace atomix::sim {

/// What all users' processes of a run share.
struct process_network {
  datagram_network datagrams;
  guest_stage guests;
  node_tags tags = {};
  std::shared_ptr<std::vector<node_address>> hosts = std::make_shared<std::vector<node_address>>();
};

/// Gives each life of a process its session with a cluster. It is empty in a run without one.
using session_opener =
    std::function<void(caf::actor_system&, const actors::world&, actors::program_setup&)>;

struct process_place {
  sim::simulated_host& host;
  session_opener open_session;
  node_address self;
  std::optional<std::size_t> node = {};  ///< its position among the nodes, if it is one
};

/// A user's process. It runs while the run wants it to, and no fault holds it down.
/// Requires, for all calls: between two steps of the world.
class user_process final : public fault_target {
 public:
  user_process(
      const process_parts& parts,
      process_network& shared,
      process_program program,
      process_place place);
  ~user_process() override;

  /// Makes the process run. If it is stopping, it starts again once it has ended.
  void start();
  /// Ends the process, which stays down until `start`.
  void end(ending how);
  void on_host_event(host_event what);

  // Faults.
  /// Keeps the process from starting until each call has had its `release`. It does not end a
  /// running process.
  void hold_down() { ++holds_; }
  void release();
  [[nodiscard]] bool is_held_down() const { return holds_ != 0; }
  /// Ends the process, which starts again at once unless it is held down.
  void crash(ending how);
  /// Like `crash`, in the file call that `f` waits for. `before` is called first.
  void crash_at_file_call(ending how, const fault& f, std::function<void()> before);
  void step_clock(const clock_step& step) override;
  /// Sets the clock's rate, also for later lives.
  void set_clock_rate(std::uint64_t rate_ppm) override;
  /// Ends all faults.
  void heal();

  /// Whether the run wants the process to run, whatever faults do to it meanwhile.
  [[nodiscard]] bool is_wanted() const { return is_wanted_; }
  /// Whether the process is not wanted, or has run for a while without an error. A process that
  /// runs after the faults must have returned ok.
  [[nodiscard]] bool is_settled() const;
  [[nodiscard]] std::string name() const { return place_.host.name() + " " + program_.name; }
  [[nodiscard]] const process_program& program() const { return program_; }
  /// Its position among the nodes, if it is one.
  [[nodiscard]] std::optional<std::size_t> node() const { return place_.node; }
  [[nodiscard]] process_health& health() { return health_; }
  [[nodiscard]] node_disk& storage() { return disk_; }

 private:
  struct life;

  void launch_if_due();
  void launch();
  [[nodiscard]] bool runs_guest() const;
  void boot();
  [[nodiscard]] actors::program_setup setup_of_life(const actors::world& outside);
  void note(const std::string& text) const;
  void on_result(const absl::Status& result);
  void on_tag(const std::string& tag, bool is_set);
  void on_event(host_event what) override;
  void on_exit();
  void interrupt(ending how);
  void destroy_life(bool has_power);

  process_parts parts_;
  process_network& shared_;
  process_program program_;
  process_place place_;
  process_health health_;
  node_disk disk_;
  local_clock clock_;       // its clock between two lives
  sim_time day_ahead_ = 0;  // the time of day minus `clock_`, between two lives
  unsigned holds_ = 0;
  bool has_power_ = false;
  bool is_wanted_ = false;
  bool is_healed_ = false;
  bool has_succeeded_ = false;
  std::unique_ptr<life> life_;
};

}  // namespace atomix::sim
