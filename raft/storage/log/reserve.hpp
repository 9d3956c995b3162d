// SPDX-License-Identifier: Apache-2.0
/// \file The file `reserve` of a data directory. It holds no data: it keeps room for the entries
/// and the snapshot by which an operator gets out of a full disk.
#pragma once

#include "raft/storage/file_system.hpp"

#include <cstdint>
#include <string>

namespace atomix::raft {

/// The size of the reserve: a sixteenth of the disk, and at most 16 MiB.
[[nodiscard]] std::uint64_t reserve_bytes(const disk_space& space);
/// The size that the reserve has; 0 if there is none. A crash may have left it too short.
[[nodiscard]] std::uint64_t reserved_bytes(file_system& files, const std::string& directory);
/// Creates the reserve anew. If that fails, there is no reserve.
void create_reserve(file_system& files, const std::string& directory, std::uint64_t bytes);
/// Deletes the reserve. Returns false if there was none.
bool release_reserve(file_system& files, const std::string& directory);

}  // namespace atomix::raft
