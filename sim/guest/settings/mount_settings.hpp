// SPDX-License-Identifier: Apache-2.0
/// \file The mounts of a role, and the test commands that its guests find in their files.
#pragma once

#include "sim/guest/settings/role_settings.hpp"

#include <string>

namespace atomix::guest {

/// Whether the simulated kernel makes up the files at this path, or it is the root itself.
[[nodiscard]] bool belongs_to_kernel(const std::string& path);

// Both require that the role's root is absolute, or empty. Errors: as `check_settings`. They throw
// `filesystem_error`.

/// Afterwards the paths of the mounts and of their sources are absolute, and have no links.
[[nodiscard]] absl::Status complete_mounts(testing::command_options& options);
/// Requires: the mounts are complete.
[[nodiscard]] absl::Status find_test_commands(role_settings& role);

}  // namespace atomix::guest
