// SPDX-License-Identifier: Apache-2.0
/// \file `testing::command` for the command line, which has options in place of variables.
#pragma once

#include "actors/program/context.hpp"
#include "sim/guest/settings/role_settings.hpp"

namespace atomix::guest {

/// An error becomes the mistake of the experiment.
[[nodiscard]] program_function program_of_role(absl::StatusOr<role_settings> role);

}  // namespace atomix::guest
