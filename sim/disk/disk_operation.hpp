// SPDX-License-Identifier: Apache-2.0
/// \file What `sim::disk` remembers of what was done to it. Included by its sources only.
#pragma once

#include "sim/disk/disk.hpp"
#include "sim/disk/pages.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim {

enum class operation_kind : std::uint8_t {
  write,
  truncate,
  sync,
  failed_sync,
  create,
  rename,
  remove,
  sync_directory,
};

[[nodiscard]] constexpr bool is_sync(operation_kind kind) {
  return kind == operation_kind::sync || kind == operation_kind::sync_directory;
}

struct disk::operation {
  operation_kind kind = operation_kind::write;
  inode_ref target = {};
  std::uint64_t offset = 0;  // for a truncate: the new size
  std::string data = {};
  std::string path = {};
  std::string to = {};     // for a rename: the new name
  bool abandoned = false;  // its sync failed, so it looks clean but is not durable
};

struct disk::inode {
  pages cache;
  pages media;
  pages settled;                      // what the cache held after `unsynced`; unused without any
  std::vector<operation> unsynced;    // certainly in `cache`, but not in `media`
  std::size_t synced = 0;             // how many of `unsynced` a sync covers
  bool touched = false;               // it is in the list of inodes to settle
  std::map<std::uint64_t, char> rot;  // by offset: the bits that read wrong

  /// Changes `bytes`, which were read at `offset`.
  void add_rot(std::uint64_t offset, std::string& bytes) const;
};

struct disk::mapping {
  inode_ref source;
  std::uint64_t offset = 0;
  std::string seen;  // its size never changes, so views stay valid
  shared_bytes intact;
};

}  // namespace atomix::sim
