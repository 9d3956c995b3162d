// SPDX-License-Identifier: Apache-2.0
/// \file Finds the changes of a file that a sync covers.
#pragma once

#include "sim/world/disk/parts/inode.hpp"

#include <cstddef>

namespace atomix::sim::disk_parts {

/// Moves the covered changes to the front of `file.unsynced`, and returns where they end. A write
/// that lies partly in the range is split. With `fills_gaps`, a range that makes the file longer
/// covers all of the file.
[[nodiscard]] std::size_t gather_covered(inode& file, const sync_scope& scope, bool fills_gaps);

}  // namespace atomix::sim::disk_parts
