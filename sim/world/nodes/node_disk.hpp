// SPDX-License-Identifier: Apache-2.0
/// \file The disk of a user's process, through all its lives: the time of its calls, a crash in the
/// middle of the program's code, and damage.
#pragma once

#include "sim/world/disk/disk_worker.hpp"
#include "sim/world/disk/journal_timer.hpp"
#include "sim/world/hosts/simulated_host.hpp"
#include "sim/world/nodes/watched_files.hpp"
#include "sim/world/plans/fault_plan.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::sim {

inline constexpr const char* node_directory = "/files";

/// What crashes have done to programs that had made file calls.
struct crash_counts {
  std::uint64_t all = 0;
  std::uint64_t in_calls = 0;
  std::uint64_t lossy = 0;  ///< power cuts that changed a file or a name
};

class node_disk {
 public:
  enum class thread : std::uint8_t { own, helper };

  /// `lane` is the name of its host, and `name` is unique in the world.
  node_disk(world& w, std::string lane, const std::string& name, const hardware_options& options);
  node_disk(const node_disk&) = delete;
  node_disk& operator=(const node_disk&) = delete;

  [[nodiscard]] disk& media() { return *media_; }
  /// For the temporary files of guests. It has no faults, and is empty after a power cut.
  [[nodiscard]] const std::shared_ptr<disk>& scratch();
  /// Calls `act` right before the present life ends, while its files can still be written.
  void before_end(std::function<void(bool has_power)> act) { before_end_ = std::move(act); }
  /// `watcher` is told of each later call, before a crash can fall into it.
  void watch_calls(std::function<void(const file_call&)> watcher) { watcher_ = std::move(watcher); }
  /// `watcher` is told what each later power cut has lost.
  void watch_losses(std::function<void(const std::vector<std::string>&)> watcher) {
    on_loss_ = std::move(watcher);
  }
  [[nodiscard]] disk_manner& manner() { return manner_; }
  [[nodiscard]] const crash_counts& crashes() const { return crashes_; }
  /// The files of one life. They refuse all calls once that has ended. Calls of the program's own
  /// thread block it. If the trace is read, `show` gets each call as text.
  [[nodiscard]] std::unique_ptr<raft::file_system> files(
      thread of, std::function<void(std::string)> show);

  /// `files` calls this. For a call to another disk, it lets time pass, and a crash fall into it.
  void on_call(const file_call& call, thread of, const std::function<void(std::string)>& show);
  /// Counts and tells what the last power cut has lost on this disk or another one.
  void note_loss(const disk& hit);
  [[nodiscard]] disk_model model() const { return options_.disks; }
  /// Draws how long a sync of the program's own thread takes now.
  [[nodiscard]] sim_duration draw_sync_time();
  /// The next sync blocks nobody, because a thread of a guest has already `waited` for it.
  void excuse_next_sync(sim_duration waited) { waited_for_sync_ = waited; }

  /// Calls `then` once, in the call that the crash `f` waits for. Its argument is false at the
  /// start of a job of the helper thread, which only faults without `file_work` wait for.
  void at_call(const fault& f, std::function<void(bool is_in_call)> then);
  /// Gives up the wait of `f`. Without `file_work`, it gives up that of a later fault too.
  void forget_crash(const fault& f) {
    if (f.file_work == 0 || f.start == waits_since_) at_call_ = nullptr;
  }
  /// Crashes in the middle of a step. The program goes on with files that `end_life` throws away.
  void crash_in_step(bool has_power);
  void end_life(bool has_power);
  void count_crash() { crashes_.all += is_used_ ? 1 : 0; }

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
  [[nodiscard]] std::unique_ptr<disk> new_disk();
  void count_down(std::uint64_t work, bool is_in_call);
  void commit_if_due() { journal_.commit_if_due(media(), world_.now_for_actor()); }
  [[nodiscard]] std::vector<std::pair<std::string, std::uint64_t>> sizes_of_files();

  world& world_;
  std::string lane_;
  const hardware_options& options_;
  prng rng_;
  std::unique_ptr<disk> media_ = new_disk();
  std::unique_ptr<disk> at_crash_;  // the files at `crash_in_step`
  std::shared_ptr<disk> scratch_;
  std::function<void(bool)> before_end_;
  std::function<void(const file_call&)> watcher_;
  std::function<void(const std::vector<std::string>&)> on_loss_;
  bool had_power_at_crash_ = true;
  disk_manner manner_;
  crash_counts crashes_;
  sim_time faults_end_ = 0;  // 0: not set
  journal_timer journal_;
  bool has_counted_loss_ = false;  // of the last power cut
  std::uint64_t life_ = 0;
  bool is_used_ = false;
  file_call::effect last_call_ = file_call::effect::none;
  std::optional<sim_duration> waited_for_sync_;
  std::string job_calls_;  // of the helper thread
  sim_time waits_since_ = 0;
  std::uint64_t work_left_ = 0;  // until `at_call_`
  bool counts_weights_ = false;  // otherwise each blocking call and each job counts as 1
  std::function<void(bool)> at_call_;
};

}  // namespace atomix::sim
