// SPDX-License-Identifier: Apache-2.0
/// \file The options of a role that say which files its guests see: root, image and volumes.
#pragma once

#include "sim/guest/settings/role_settings.hpp"

namespace atomix::guest {

/// Unpacks the role's image, and takes from it what the role does not say. Afterwards the root is
/// an absolute path, and the volumes are apart from each other and from /data.
/// Requires: `options.folder` is absolute. Errors: as `check_settings`.
[[nodiscard]] absl::Status complete_root(role_settings& role);

}  // namespace atomix::guest
