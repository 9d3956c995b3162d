// SPDX-License-Identifier: Apache-2.0
/// \file The TOML file of `atomix sim --system`: see docs/use/guests.md.
#pragma once

#include "sim/guest/settings/role_settings.hpp"
#include "sim/testing/testing.hpp"

#include <string>
#include <vector>

namespace atomix::guest {

struct system_file {
  testing::experiment_maker experiment;
  testing::options options;  ///< its time, faults and disk
  /// A setting that has no effect with the file's own faults, with its line; empty: none.
  std::string idle_setting = {};
  std::vector<std::string> known = {};  ///< see `testing::search_options`
};

/// Errors: invalid_argument, with the path and the line.
[[nodiscard]] absl::StatusOr<system_file> read_system_file(
    const std::string& path, const debugging& debug);

}  // namespace atomix::guest
