// SPDX-License-Identifier: Apache-2.0
/// \file The disk of a user's process, through all its lives: blocking calls, a power cut in the
/// middle of the program's code, and damage.
#pragma once

#include "sim/disk/disk_worker.hpp"
#include "sim/faults/fault_plan.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

inline constexpr const char* node_directory = "/files";

class node_disk {
 public:
  /// `lane` is the name of its computer, and `name` is unique in the world.
  node_disk(world& w, std::string lane, const std::string& name);
  node_disk(const node_disk&) = delete;
  node_disk& operator=(const node_disk&) = delete;

  /// References stay valid when the disk is replaced.
  [[nodiscard]] disk& media() { return *disks_.back(); }
  [[nodiscard]] disk_manner& manner() { return manner_; }
  /// The files for the blocking calls of one life. They refuse all calls once that has ended.
  [[nodiscard]] std::unique_ptr<raft::file_system> blocking_files();

  /// Calls `then` once, in the blocking call or background job after the next `skip` ones.
  /// Null: nothing is called.
  void at_call(std::uint64_t skip, std::function<void(bool is_blocking)> then);
  /// Cuts the power in the middle of a step. The program goes on with a disk that is thrown away at
  /// `end_life`.
  void cut_power_in_step();
  void end_life(bool has_power);

  // These two require that no process runs, and that the last one lost its power.
  void replace();
  /// Damages the disk: `kind` is bit_rot, stray_write or bad_sector. Returns a description; empty
  /// if the disk has no data.
  [[nodiscard]] std::string damage(fault_kind kind);

  /// Ends errors, lack of space and slowness after `wait`. This works even if the program keeps
  /// making blocking calls, so that no event of the world can run.
  void end_faults_after(sim_duration wait) { faults_end_ = world_.now() + wait; }
  /// Ends all faults. Flipped bits stay.
  void heal();

 private:
  void on_call(bool is_blocking);
  void on_blocking_call(bool is_sync);
  [[nodiscard]] std::vector<std::pair<std::string, std::uint64_t>> sizes_of_files();

  world& world_;
  std::string lane_;
  prng chance_;
  std::vector<std::unique_ptr<disk>> disks_;  // the last one is in use
  std::unique_ptr<disk> after_cut_;           // what `cut_power_in_step` has left
  disk_manner manner_;
  sim_time faults_end_ = 0;  // 0: not set
  std::uint64_t life_ = 0;
  std::uint64_t calls_to_skip_ = 0;
  std::function<void(bool)> at_call_;
};

}  // namespace atomix::sim
