// SPDX-License-Identifier: Apache-2.0
/// \file What processes saw of a disk before a power cut, to describe what they have lost.
#pragma once

#include "sim/world/disk/parts/inode.hpp"

#include <string>
#include <vector>

namespace atomix::sim::disk_parts {

class cache_record {
 public:
  explicit cache_record(const inode_ref& root);

  /// Returns one sentence for each path that has changed since.
  [[nodiscard]] std::vector<std::string> describe_changes(const inode_ref& root) const;

 private:
  names files_;
  std::vector<pages> contents_;  // in the order of `files_`
};

}  // namespace atomix::sim::disk_parts
