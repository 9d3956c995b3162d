// SPDX-License-Identifier: Apache-2.0
/// \file Finds the user of a role in the files of its root.
#pragma once

#include "sim/guest/settings/role_settings.hpp"

namespace atomix::guest {

/// Sets the role's credentials and home. Requires: its root is absolute, or empty.
/// Errors: as `check_settings`. Throws `filesystem_error`.
[[nodiscard]] absl::Status complete_user(role_settings& role);

}  // namespace atomix::guest
