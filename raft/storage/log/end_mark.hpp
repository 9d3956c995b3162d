// SPDX-License-Identifier: Apache-2.0
/// \file The file `written` says how far the log has come. Without it, a log that has lost its end
/// together with the seal would look like one that ended there.
///
/// The file is overwritten in place, and synced only when it shows a loss. It names only durable
/// batches, so an old or unreadable mark only proves less.
#pragma once

#include "raft/storage/file_system.hpp"

#include <cstdint>
#include <string>

namespace atomix::raft {

inline constexpr const char* end_mark_name = "written";

/// Records that all batches up to `batch` are durable. It ignores errors.
void write_end_mark(
    file_system& files, const std::string& directory, const std::string& uuid, std::uint64_t batch);

/// Returns the batch in the mark; 0 if it is missing, unreadable, or of another directory.
[[nodiscard]] std::uint64_t read_end_mark(
    file_system& files, const std::string& directory, const std::string& uuid);

}  // namespace atomix::raft
