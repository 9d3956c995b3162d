// SPDX-License-Identifier: Apache-2.0
/// \file The disks of the volumes that several nodes share. They outlive the kernels that use them.
#pragma once

#include "sim/guest/files/lock_table.hpp"
#include "sim/guest/files/stored_volume.hpp"
#include "sim/world/disk/journal_timer.hpp"
#include "sim/world/nodes/watched_files.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace atomix::guest {

/// A node, as shared disks know it.
struct disk_user {
  std::size_t node = 0;
  std::function<sim::sim_time()> time_of_run = [] {
    return sim::sim_time{0};
  };
  std::function<void(const sim::file_call&)> on_call = [](const sim::file_call&) {
  };
};

/// As with a network file system, only the last user has changes that are not durable. They become
/// durable when another node uses the disk. So no node loses what it has seen, unless it crashes.
class shared_disk {
 public:
  shared_disk(const std::string& name, prng rng, sim::disk_model model, std::uint64_t device);
  shared_disk(const shared_disk&) = delete;
  shared_disk& operator=(const shared_disk&) = delete;

  /// Where the volume lies on its disk.
  [[nodiscard]] const std::string& directory() const { return directory_; }
  [[nodiscard]] sim::disk& media() { return media_; }
  [[nodiscard]] const std::shared_ptr<stored_disk>& files() const { return files_; }

  /// All that happens from now on is the work of `user`, which must live during its file calls.
  void use_by(const disk_user& user, moment time_of_day);
  /// Makes all changes durable, those in mapped files too.
  void sync();
  /// Requires: the user has closed its files. Returns whether it was the last user, so that its
  /// changes were at risk. The files of other nodes stay open.
  bool cut_power_of(const disk_user& user);

 private:
  void note_last_user();

  std::string directory_;
  sim::disk media_;
  sim::disk nameless_{prng{0}};  // the removed files that were open at a crash
  sim::journal_timer journal_;
  guest_clock clock_;  // that of the user
  kernel_rules rules_;
  std::unique_ptr<raft::file_system> calls_;
  std::shared_ptr<stored_disk> files_;
  const disk_user* user_ = nullptr;
  std::optional<std::size_t> running_node_;
  std::optional<std::size_t> last_user_;
  std::uint64_t noted_change_ = 0;
  std::uint64_t last_change_of_others_ = 0;  // than `last_user_`
};

class shared_disks {
 public:
  shared_disks(prng rng, sim::disk_model model) : rng_(rng), model_(model) {}

  /// Makes the disk at its first use.
  [[nodiscard]] shared_disk& of(const std::string& volume) {
    const std::uint64_t device = first_shared_device + all_.size();
    return all_.try_emplace(volume, volume, rng_.fork(), model_, device).first->second;
  }
  [[nodiscard]] lock_table& locks() { return locks_; }

 private:
  prng rng_;
  sim::disk_model model_;
  std::map<std::string, shared_disk> all_;
  lock_table locks_;
};

}  // namespace atomix::guest
