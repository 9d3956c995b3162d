// SPDX-License-Identifier: Apache-2.0
/// \file Joins the shards of a campaign into one result.
#pragma once

#include "sim/testing/search.hpp"

#include <absl/status/statusor.h>

#include <filesystem>
#include <string>

namespace atomix::testing {

struct merged_shards {
  search_result result;
  std::string name;  ///< of the system
  bool aims = false;
};

/// Reads the shards in the directories right below `directory`. A failure of any makes the result
/// invalid. Otherwise it is unknown unless all shards of one campaign are there, and have ended.
/// Errors: invalid_argument – `directory` cannot be read.
[[nodiscard]] absl::StatusOr<merged_shards> merge_shards(const std::filesystem::path& directory);

/// Joins what these shards have learnt, and replaces the file in `corpus` by that. Returns the
/// number of kept runs. Errors: invalid_argument – no shard has a corpus; those of the file system.
[[nodiscard]] absl::StatusOr<std::uint64_t> merge_corpora(
    const std::filesystem::path& directory, const std::filesystem::path& corpus);

}  // namespace atomix::testing
