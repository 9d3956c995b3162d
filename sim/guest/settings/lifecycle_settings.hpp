// SPDX-License-Identifier: Apache-2.0
/// \file The options of a role that say when its command starts, is healthy, and stops.
#pragma once

#include "sim/guest/settings/role_settings.hpp"

namespace atomix::guest {

/// Afterwards the health check has all its values, or no command. The limits of a start include the
/// time that Docker would give the health check. Errors: as `check_settings`.
[[nodiscard]] absl::Status complete_lifecycle(role_settings& role);

}  // namespace atomix::guest
