// SPDX-License-Identifier: Apache-2.0
// Damage that recovery finds without reading a record.
#include "raft/storage/recovery.hpp"
#include "raft/storage/segment.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::raft {

absl::StatusOr<std::uint64_t> last_segment(
    const std::string& directory, const std::vector<std::string>& names, std::uint64_t first) {
  std::vector<std::uint64_t> found;
  for (const std::string& name : names) {
    const auto sequence = sequence_of(name);
    if (sequence && *sequence >= first) found.push_back(*sequence);
  }
  std::sort(found.begin(), found.end());
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (found[i] == first + i) continue;
    return damaged(absl::StrCat(directory, "/", segment_name(first + i), " is missing."));
  }
  return found.empty() ? 0 : found.back();
}

}  // namespace atomix::raft
