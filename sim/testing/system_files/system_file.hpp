// SPDX-License-Identifier: Apache-2.0
/// \file The files of `atomix sim --system` and `--compose`: see docs/use/guests.md and compose.md.
#pragma once

#include "sim/guest/settings/role_settings.hpp"
#include "sim/testing/testing.hpp"

#include <string>
#include <vector>

namespace atomix::guest {

struct system_file {
  testing::experiment_maker experiment;
  testing::options options;  ///< its time, faults and disk
  /// A setting that has no effect with the file's own faults, with its place; empty: none.
  std::string idle_setting = {};
  std::vector<std::string> known = {};  ///< see `testing::search_options`
  /// All settings, with checksums in place of images. The place of the project does not show.
  std::string identity = {};
};

/// Errors: invalid_argument, with the path and the line.
[[nodiscard]] absl::StatusOr<system_file> read_system_file(
    const std::string& path, const debugging& debug);

/// Later files override earlier ones. `images` is a directory, or empty.
/// Requires: there is a file. Errors: invalid_argument, with the service and the key.
[[nodiscard]] absl::StatusOr<system_file> read_compose_files(
    const std::vector<std::string>& paths, const std::string& images, const debugging& debug);

/// Returns the text as UTF-8. Errors: invalid_argument, with the path.
[[nodiscard]] absl::StatusOr<std::string> read_settings_text(
    const std::string& path, std::size_t kibibytes_max);

}  // namespace atomix::guest
