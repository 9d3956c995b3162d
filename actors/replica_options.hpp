// SPDX-License-Identifier: Apache-2.0
/// \file Checks what a user asks of a replica, and translates it for the actors.
#pragma once

#include "actors/replica.hpp"
#include "actors/rules/replica_setup.hpp"

namespace atomix::actors {

/// Errors: invalid_argument.
[[nodiscard]] absl::StatusOr<replica_setup> setup_from(const replica_options& options);

}  // namespace atomix::actors
