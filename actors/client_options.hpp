// SPDX-License-Identifier: Apache-2.0
/// \file Checks the options of a client, and turns them into those of its session.
#pragma once

#include "actors/client.hpp"
#include "actors/session/session_options.hpp"

namespace atomix::actors {

/// Errors: invalid_argument – which option is wrong.
[[nodiscard]] absl::StatusOr<session_options> session_options_from(const client_options& options);

}  // namespace atomix::actors
