// SPDX-License-Identifier: Apache-2.0
// Files of records. Each record has a size and a checksum, so that a reader finds a torn write.
#pragma once

#include <atomix/context.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace libraft_example::records {

using atomix::raft::file_system;

// The records before the first one that is torn. A missing file has none.
absl::StatusOr<std::vector<std::string>> read(file_system& files, const std::string& path);
// Adds a record, and syncs it.
absl::Status append(file_system& files, const std::string& path, std::string_view record);
// After a crash the file has its old records, or only this one.
absl::Status replace(file_system& files, const std::string& path, std::string_view record);

}  // namespace libraft_example::records
