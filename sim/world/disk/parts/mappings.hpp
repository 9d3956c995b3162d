// SPDX-License-Identifier: Apache-2.0
/// \file The parts of files that processes have mapped into memory. Corruption changes what they
/// show.
#pragma once

#include "sim/world/disk/parts/inode.hpp"

#include "raft/base/shared_bytes.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace atomix::sim::disk_parts {

class mappings {
 public:
  /// Returns a mapping of `bytes`, which were read at `offset`. It lasts while somebody holds a
  /// part of it.
  [[nodiscard]] shared_bytes add(const inode_ref& source, std::uint64_t offset, std::string bytes);
  /// Shows the present corruption of their files in all mappings.
  void refresh();
  [[nodiscard]] bool empty() const;
  /// If `bytes` are a part of a mapping, returns them as they were written; otherwise `bytes`.
  [[nodiscard]] shared_bytes without_corruption(const shared_bytes& bytes) const;

 private:
  struct mapping {
    inode_ref source;
    std::uint64_t offset = 0;
    std::string seen;  // its size never changes, so views stay valid
    shared_bytes intact;
  };

  std::vector<std::weak_ptr<mapping>> all_;
};

}  // namespace atomix::sim::disk_parts
