// SPDX-License-Identifier: Apache-2.0
/// \file What one shard of a campaign leaves in its directory, for `merge_shards`.
#pragma once

#include "sim/testing/campaign/environment.hpp"
#include "sim/testing/campaign/totals.hpp"
#include "sim/testing/search.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace atomix::testing {

struct shard_identity {
  shard part;
  std::string campaign;  ///< equal for the shards of one campaign: its options and its build
};

struct shard_record {
  shard_identity identity;
  std::string name;  ///< of the system
  bool aims = false;
  bool has_cluster = false;
  bool has_ended = false;  ///< false if it is still running, or was killed or interrupted
  bool asks_for_faults = false;
  std::vector<std::string> idle_kinds = {};     ///< see `sim::evidence`
  std::vector<std::string> idle_patterns = {};  ///< a warning for each unused entry of `known`
  totals sums = {};
  search_progress progress = {};
  std::vector<failure_group> groups = {};
};

/// Returns a name such as "shard-3-of-16".
[[nodiscard]] std::string directory_of_shard(const shard& part);
/// Replaces the file at once. The files of the groups must be below `directory`.
/// Errors: those of the file system.
[[nodiscard]] absl::Status write_shard_file(
    const shard_record& record, const std::filesystem::path& directory);
/// The directory may have moved since. The text of a group's `smallest` is in its `again`.
/// Errors: not_found; data_loss – the file is damaged, or of another version.
[[nodiscard]] absl::StatusOr<shard_record> read_shard_file(const std::filesystem::path& directory);

}  // namespace atomix::testing
