// SPDX-License-Identifier: Apache-2.0
/// \file Joins the shards of a campaign into one result.
#pragma once

#include "sim/testing/search.hpp"

#include <absl/status/statusor.h>

#include <filesystem>
#include <string>
#include <vector>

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

/// Adds what these shards have learnt to the file in `corpus`. Returns a warning for each problem,
/// because the verdict does not depend on that.
[[nodiscard]] std::vector<std::string> merge_corpora(
    const std::filesystem::path& directory, const std::filesystem::path& corpus);

}  // namespace atomix::testing
