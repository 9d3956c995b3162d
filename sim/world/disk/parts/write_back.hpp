// SPDX-License-Identifier: Apache-2.0
/// \file The changes of a simulated disk that are not durable yet, and the rules that make them so.
#pragma once

#include "sim/world/disk/disk.hpp"
#include "sim/world/disk/parts/inode.hpp"

#include "raft/base/prng.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace atomix::sim::disk_parts {

/// Changes only what the media hold, except in a crash. The functions that `disk` has too are
/// explained there.
class write_back {
 public:
  explicit write_back(disk_model model) : model_(model) {}

  [[nodiscard]] disk_model model() const { return model_; }
  /// Returns the operation, which is now in flight.
  const operation& add(operation done);
  [[nodiscard]] std::uint64_t last_change() const { return sequence_; }
  [[nodiscard]] std::size_t operations_in_flight() const { return in_flight_.size(); }
  /// Whether a write to the file is in flight.
  [[nodiscard]] bool is_writing(const inode_ref& file) const;
  [[nodiscard]] std::string describe_work(std::size_t count) const;

  void complete_syncs();
  /// Requires: the model is ext4.
  void commit_journal();
  void kill(disk_counts& counts);
  /// Afterwards the cache holds what the media hold.
  void crash(const inode_ref& root, prng& rng, disk_counts& counts);

  /// Each keeps its model.
  void swap_changes(write_back& other);
  /// Returns the references to inodes that the changes hold, for a copy of the disk.
  [[nodiscard]] std::vector<inode_ref*> references();
  /// Call when the disk ends. After moves, a directory may hold another in the cache and lie in it
  /// on the media, so that neither would be freed.
  void empty_moved_directories();

 private:
  void carry_out(std::size_t count, bool all_of_it);
  void settle_files(bool all_of_it);
  void settle_names(const inode_ref& directory, std::uint64_t last_covered);
  void commit_journal_up_to(std::uint64_t sequence);
  void touch(const inode_ref& file);
  void note_move(const inode_ref& directory);

  disk_model model_;
  std::vector<operation> in_flight_;       // since `complete_syncs`
  std::vector<operation> unsynced_names_;  // older changes of names that are not durable yet
  std::vector<inode_ref> touched_;         // files that `settle_files` must look at
  std::vector<inode_ref> moved_directories_;
  std::uint64_t sequence_ = 0;   // of the last operation
  std::uint64_t committed_ = 0;  // ext4: the journal holds the operations up to this one
};

}  // namespace atomix::sim::disk_parts
