// SPDX-License-Identifier: Apache-2.0
/// \file What a power cut leaves of the changes that are not durable.
#pragma once

#include "sim/world/disk/disk.hpp"
#include "sim/world/disk/parts/inode.hpp"

#include "raft/base/prng.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace atomix::sim::disk_parts {

class power_cut {
 public:
  /// `rng` and `counts` outlive this object.
  power_cut(disk_model model, prng& rng, disk_counts& counts)
      : model_(model), rng_(rng), counts_(counts) {}

  /// Makes some of these changes of names durable. For the models without a journal.
  void keep_some_names(const std::vector<operation>& changes);
  /// Tears the files with unsynced writes, and then replaces the cache by what the media hold. With
  /// ext4, the journal holds the operations up to `committed`.
  void empty_cache(const inode_ref& root, std::uint64_t committed);

 private:
  void tear(inode& file);
  void tear_in_order(inode& file, std::uint64_t committed);
  void mix_pages(pages& left, const pages& wanted, std::size_t count);

  disk_model model_;
  prng& rng_;
  disk_counts& counts_;
};

}  // namespace atomix::sim::disk_parts
