// SPDX-License-Identifier: Apache-2.0
/// \file The files and directories of a simulated disk, and the operations on them.
#pragma once

#include "sim/world/disk/pages.hpp"
#include "sim/world/disk/sync_scope.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {
struct file_attributes;
}  // namespace atomix::sim

namespace atomix::sim::disk_parts {

struct inode;
using inode_ref = std::shared_ptr<inode>;
using names = std::map<std::string, inode_ref, std::less<>>;

enum class operation_kind : std::uint8_t {
  write,
  truncate,
  sync,
  failed_sync,
  create,  ///< a new name: of a new file or directory, or a hard link
  rename,
  remove,
  sync_directory,
};

[[nodiscard]] constexpr bool is_sync(operation_kind kind) {
  return kind == operation_kind::sync || kind == operation_kind::sync_directory;
}

/// A name in a directory.
struct place {
  inode_ref directory = {};  // null for the root
  std::string path = {};     // without "//", "." and ".."
  inode_ref found = {};      // what had this name when it was looked up

  [[nodiscard]] std::string_view name() const {
    return std::string_view{path}.substr(path.rfind('/') + 1);
  }
};

struct operation {
  operation_kind kind = operation_kind::write;
  inode_ref target = {};
  std::uint64_t offset = 0;  // for a truncate: the new size
  std::string data = {};
  place from = {};         // the name that it takes away
  place to = {};           // the name that it gives
  bool abandoned = false;  // its sync failed, so it looks clean but is not durable
  bool replaces = false;   // a rename that takes the name of another file
  std::uint64_t sequence = 0;
  sync_scope scope = {};  // of a sync

  [[nodiscard]] bool moves_directory() const;
};

/// A file or a directory.
struct inode {
  bool is_directory = false;
  names entries;          // of a directory, as processes see them
  names durable_entries;  // of a directory, as the media hold them
  std::string path;       // its latest name, for reports
  std::size_t links = 0;  // of a file: its names in the cache
  std::size_t handles = 0;
  std::shared_ptr<file_attributes> attributes;  // null until a guest needs them
  std::uint64_t named_at = 0;                   // the sequence of the last change of its names

  pages cache;
  pages media;
  pages settled;                    // what the cache held after `unsynced`; unused without any
  std::vector<operation> unsynced;  // certainly in `cache`, but not in `media`
  std::size_t synced = 0;           // how many of `unsynced` a sync covers
  bool touched = false;             // it is in the list of inodes to settle
  std::map<std::uint64_t, char> corruption;  // by offset: the bits that read wrong

  /// Changes `bytes`, which were read at `offset`.
  void add_corruption(std::uint64_t offset, std::string& bytes) const {
    for (auto at = corruption.lower_bound(offset);
         at != corruption.end() && at->first < offset + bytes.size();
         ++at) {
      char& byte = bytes[at->first - offset];
      byte = static_cast<char>(byte ^ at->second);
    }
  }
};

inline bool operation::moves_directory() const {
  return kind == operation_kind::rename && target->is_directory;
}

}  // namespace atomix::sim::disk_parts
